#include "store/recovery/catalog.hpp"

#include "base/advice.hpp"
#include "model/instance_number.hpp"
#include "store/api/record_schema.hpp"
#include "store/log/folders.hpp"
#include "store/log/group_meta.hpp"
#include "store/tables/instances.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <queue>
#include <span>
#include <tuple>
#include <utility>

namespace durability::store {
namespace {

// A frame does not say that its sample has moved from another group. If other writers' samples had
// arrived meanwhile, its source has one of these records.
bool may_have_moved(const RecordFile& records, const Guid& source) {
    return std::ranges::any_of(
        std::array{RecordType::moving, RecordType::overtaken}, [&](RecordType type) {
            return records.table().contains({spec_of(type).kind, source_key(type, source)});
        });
}

}  // namespace

void RecoveryParts::report_damage(Out& out,
                                  const std::string& path,
                                  const ScanResult& scan,
                                  Fields more) const {
    more.insert(more.begin(),
                {{"file", path},
                 {"offset", std::to_string(scan.good_end)},
                 {"reason", std::string(scan.reason)}});
    reporter_.report(out, EventKind::CorruptLog, std::move(more));
}

void RecoveryParts::report_torn(Out& out, const std::string& path, const ScanResult& scan) const {
    reporter_.report(out,
                     EventKind::TornTailTruncated,
                     {{"file", path},
                      {"offset", std::to_string(scan.good_end)},
                      {"bytes", std::to_string(scan.file_size - scan.good_end)},
                      {"reason", std::string(scan.reason)}});
}

void RecoveryParts::remove_leftover(const std::string& path) const {
    if (!segments_.is_read_only()) std::ignore = files_.remove(path);
}

// Turns the frames of one log into index entries and into what is known about its writer.
class GroupLoader::Sink {
  public:
    Sink(GroupLoader& loader, LogId log, WriterIndex writer)
        : loader_(loader), log_(log), place_(writer), writer_(loader.group_.writers[writer]) {}

    // Counts the frames since the last call. Feeds what was collected as soon as nothing that is
    // still to be read can come in between: a large log need not be collected as a whole.
    void end_batch() {
        loader_.segments_.add_frames(loader_.segments_[log_], std::exchange(bytes_, 0));
        const Collected& collected = loader_.collected_;
        if (collected.entries.empty()) return;
        // Arrival numbers ascend within a log.
        const Arrival last = collected.entries.back().arrival;
        if (last >= collected.waiting && last < loader_.found_[loader_.next_log_ - 1].next)
            loader_.feed_collected();
    }

    bool operator()(std::uint64_t offset, const FrameHeader& header, ByteView body) {
        switch (header.kind) {
            case FrameKind::sample:
                return on_sample(offset, header, body, nullptr);
            case FrameKind::commit:
            case FrameKind::set:
                return true;
            case FrameKind::marks: {
                auto numbers = decode_marks(body);
                if (numbers) writer_.known = std::move(*numbers);
                return numbers.has_value();
            }
            case FrameKind::group: {
                const auto meta = decode_group_meta(body);
                has_other_contract = meta && meta->contract != loader_.group_.meta.contract;
                return meta && meta->key == loader_.group_.meta.key;
            }
            case FrameKind::writer_qos: {
                auto policies = WriterPolicies::decode(body);
                // A change of QoS goes to the disk, and not to the write buffer.
                if (policies && !(is_buffer() && writer_.policies.qos()))
                    writer_.policies = std::move(*policies);
                return policies.has_value();
            }
            case FrameKind::expiry: {
                const auto expiry = decode_expiry(body);
                if (!expiry) return false;
                writer_.retired = expiry->retired;
                writer_.expires = expiry->date;
                writer_.delay = expiry->delay;
                writer_.ended_in = expiry->ended_in;
                return true;
            }
            case FrameKind::checkpoint:
                return is_buffer() && decode_arrivals(body, evicted);
            case FrameKind::unread:
            case FrameKind::version:
            case FrameKind::content:
            case FrameKind::linked:
            case FrameKind::checkpoint_end:
            case FrameKind::record:
            case FrameKind::record_erased:
                return false;
        }
        return false;
    }

    bool operator()(const IndexedFrame& frame) {
        if (frame.header.kind != FrameKind::sample)
            return (*this)(frame.offset, frame.header, frame.body);
        return on_sample(
            frame.offset, frame.header, frame.body, loader_.group_.keys ? &frame.key : nullptr);
    }

    bool has_other_contract{false};  // than the group has now
    std::vector<Arrival> evicted;    // see WriteBuffer::compact()

  private:
    [[nodiscard]] bool is_buffer() const { return loader_.segments_[log_].is_buffer; }

    // `body` may lack the payload. `found_key`: the result of key_of(), if that needs the payload.
    bool on_sample(std::uint64_t offset,
                   const FrameHeader& header,
                   ByteView body,
                   const std::optional<InstanceKey>* found_key) {
        if (!decode_sample(header.flags, body, frame_)) return false;
        Collected& collected = loader_.collected_;
        SampleIndex::Entry& entry = collected.entries.emplace_back() = entry_of(frame_, offset);
        entry.payload_size += header.payload_length - static_cast<std::uint32_t>(body.size());
        entry.log = log_;
        entry.writer = static_cast<std::uint16_t>(place_);
        writer_.note_number(entry);
        collected.received.push_back(frame_.received);
        if (loader_.group_.meta.key.keyed) {
            const auto& key = collected.keys.emplace_back(
                found_key != nullptr ? *found_key : key_of(loader_.group_, frame_, writer_.guid));
            if (key && (!frame_.key || key->hash != frame_.key->hash))
                collected.has_new_keys = true;
        }
        bytes_ += frame_size(header.payload_length);
        if (collected.entries.size() % batch_size == 0) end_batch();
        return true;
    }

    static constexpr std::size_t batch_size = 256;  // stays in the first-level cache

    GroupLoader& loader_;
    LogId log_;
    WriterIndex place_;
    SourceWriter& writer_;
    SampleFrame frame_;  // here, since clearing it anew costs as much as decoding
    std::uint64_t bytes_{0};
};

std::uint64_t GroupLoader::largest_unsynced_log() const {
    constexpr std::uint64_t most = std::uint64_t{1} << 40U;  // the limit may be none
    return options_.segment_bytes +
           2 * (std::min(options_.limits.uncommitted_bytes, most) + options_.limits.sample_size);
}

Result<bool> GroupLoader::step(Out& out) {
    out_ = &out;
    if (!begun_) {
        if (auto done = begin(); !done) return tl::unexpected(std::move(done.error()));
    }
    if (next_log_ < found_.size()) {
        collected_.runs.push_back(collected_.entries.size());
        if (!collected_.entries.empty())
            collected_.waiting = std::max(collected_.waiting, collected_.entries.back().arrival);
        if (auto done = load_log(found_[next_log_++]); !done) return tl::unexpected(done.error());
        if (next_log_ < found_.size()) return false;
        // Setting a log aside changes what the others amount to, so everything is read again
        // without it; once, however many there are.
        begun_ = !any_set_aside_;
        if (!begun_) return false;
    }
    feed_collected();
    finish_unread();
    // Instances that were split have been joined, and may exceed their depth.
    if (collected_.has_new_keys) evictor_.trim_histories(group_);
    finish_writers();
    group_.damaged_files = skipped_.size() + group_.set_aside;
    return true;
}

void GroupLoader::reset() {
    takeovers_.take(group_.handle);
    for (SourceWriter& writer : group_.writers) {
        while (!writer.logs.empty())
            segments_.release(writer.logs.front());
        while (!writer.buffers.empty())
            segments_.release(writer.buffers.front());
        groups_.remove_samples(group_, writer.retained);
    }
    group_.writers.clear();
    group_.by_guid.clear();
    group_.ownership = {};
    group_.histories.clear();
    if (group_.meta.contract.scope == ContractScope::topic) {
        group_.histories.push_back(std::make_unique<History>(group_.meta.key.keyed));
    }
    group_.taken_segments.clear();
    group_.set_aside = 0;
    found_.clear();
    unread_.clear();
    group_.replacements = {};
    next_segment_.clear();
    checkpoint_ = {};
    collected_ = {};
}

Status GroupLoader::list_folder() {
    auto entries = files_.list(group_.folder);
    if (!entries) return tl::unexpected(std::move(entries.error()));
    listing_ = std::move(*entries);
    for (const auto& [name, kind] : listing_) {
        const bool aside = is_set_aside(name);
        const auto log = parse_log_name(aside ? name_before(name) : name);
        if (log && awaits_repair(name)) ++group_.set_aside;
        const bool is_ours =
            log || aside || name == layout::meta || name == layout::checkpoint || is_leftover(name);
        if (kind != FileKind::regular || !is_ours) {
            reporter_.report(*out_, EventKind::ForeignFile, {{"file", join(group_.folder, name)}});
            continue;
        }
        if (is_leftover(name)) remove_leftover(join(group_.folder, name));
        if (!log) continue;
        // The number of a log that is set aside stays taken, so that the name of a repaired file is
        // free.
        next_segment_[log->writer] = std::max(next_segment_[log->writer], log->segment + 1);
        if (aside || skipped_.contains(name)) {
            if (!is_repaired(name)) unread_.push_back({*log, 0, aside});
            group_.taken_segments.try_emplace(log->writer);  // finish_writers() sets the number
        } else {
            found_.push_back({*log});
        }
    }
    std::ranges::sort(found_, {}, &FoundLog::name);
    return {};
}

void GroupLoader::list_buffer() {
    if (!group_.on_disk() || options_.memory_directory.empty()) return;
    const std::string folder = buffer_folder_of(options_, group_.hash);
    const auto entries = files_.list(folder);
    if (!entries) {
        if (entries.error().code == Errc::not_found || !told_.insert(folder).second) return;
        return reporter_.report(*out_,
                                EventKind::CorruptLog,
                                {{"file", folder},
                                 {"reason", entries.error().text()},
                                 {"topic", group_.meta.key.topic}});
    }
    for (const auto& [name, kind] : *entries) {
        const auto log = parse_log_name(name);
        if (!log || kind != FileKind::regular) continue;
        next_segment_[log->writer] = std::max(next_segment_[log->writer], log->segment + 1);
        if (skipped_.contains(name)) {
            unread_.push_back({*log});
            group_.taken_segments.try_emplace(log->writer);
        } else {
            found_.push_back({*log, true});
        }
    }
}

Status GroupLoader::load_checkpoint() {
    const std::string path = join(group_.folder, layout::checkpoint);
    auto file = read_checkpoint(files_, group_.folder, group_.hash);
    if (!file) {
        if (file.error().code == Errc::not_found) return {};
        if (!is_unreadable(file.error())) return tl::unexpected(std::move(file.error()));
        // As without one. The next list replaces it.
        reporter_.report(
            *out_,
            EventKind::CorruptLog,
            {{"file", path}, {"reason", file.error().text()}, {"topic", group_.meta.key.topic}});
        return {};
    }
    if (file->scan.verdict == TailVerdict::newer) return refuse_newer(path, file->scan);
    if (!file->checkpoint) {
        set_aside(group_.folder, std::string(layout::checkpoint), file->scan);
        return {};
    }
    checkpoint_ = std::move(*file->checkpoint);
    arrivals_.note_recovered(checkpoint_.as_of);
    return {};
}

Status GroupLoader::begin() {
    reset();
    if (group_.has_folder) {
        if (auto done = list_folder(); !done) return done;
        if (auto done = load_checkpoint(); !done) return done;
    }
    list_buffer();
    if (options_.key_finders) group_.keys = options_.key_finders(group_.meta);
    // Of one writer a segment begins where the last one ends, or repeats a little of it. Of several
    // everything is merged.
    if (!found_.empty() && !found_.back().is_buffer &&
        found_.front().name.writer == found_.back().name.writer) {
        found_.back().next = max_arrival;
        for (std::size_t i = found_.size() - 1; i > 0; --i)
            found_[i - 1].next = std::min(found_[i].next, first_arrival(found_[i]));
    }
    // The sink holds on to its writer, so the table must not move while logs are read.
    group_.writers.reserve(next_segment_.size());
    begun_ = true;
    any_set_aside_ = false;
    next_log_ = 0;
    return {};
}

std::string GroupLoader::folder_of(const FoundLog& log) const {
    return log.is_buffer ? buffer_folder_of(options_, group_.hash) : group_.folder;
}

IndexReplay GroupLoader::replay_index_of(
    const FoundLog& log,
    File& file,
    const std::function<bool(const IndexedFrame&)>& on_frame) const {
    if (options_.index_floor == 0 || !group_.on_disk() || log.is_buffer ||
        patches_.contains(path_of(log)) || file.size().value_or(0) < options_.index_floor)
        return {};
    const auto front = read_header(file);
    if (!front || front->verdict != HeaderVerdict::good) return {};
    return replay_index(files_,
                        join(index_folder_of(options_), index_name(group_.hash, log.name)),
                        file,
                        {front->header.salt, key_rule_of(group_)},
                        on_frame);
}

Arrival GroupLoader::first_arrival(const FoundLog& log) const {
    if (patches_.contains(path_of(log))) return 0;
    const auto file = files_.open(path_of(log), OpenMode::read_only);
    if (!file) return 0;
    Arrival first = max_arrival;
    const auto on_frame = [&](std::uint64_t, const FrameHeader& header, ByteView body) {
        if (header.kind != FrameKind::sample) return true;
        SampleFrame frame;
        first = decode_sample(header.flags, body, frame) ? frame.arrival : 0;
        return false;  // enough
    };
    const IndexReplay indexed = replay_index_of(log, **file, [&](const IndexedFrame& frame) {
        return on_frame(frame.offset, frame.header, frame.body);
    });
    if (first != max_arrival) return first;
    return scan_file(**file, on_frame, indexed.rest) ? first : 0;
}

// Somebody has taken away the right to read it, or the disk the sectors.
Status GroupLoader::leave(const FoundLog& log, const Error& why) {
    if (!is_unreadable(why)) return tl::unexpected(why);
    if (why.code == Errc::permission) group_.forbidden = why.text();
    return leave(log, EventKind::CorruptLog, why.text());
}

// Left alone, and named.
Status GroupLoader::leave(const FoundLog& log, EventKind kind, std::string reason) {
    reporter_.report(*out_,
                     kind,
                     {{"file", path_of(log)},
                      {"reason", std::move(reason)},
                      {"topic", group_.meta.key.topic},
                      {"action", "left as it is"}});
    skipped_.insert(log_name(log.name));
    unread_.push_back({log.name});
    group_.taken_segments.try_emplace(log.name.writer);
    return {};
}

Result<std::shared_ptr<File>> GroupLoader::open_log(const FoundLog& log,
                                                    std::shared_ptr<const Patch>& patch) const {
    const std::string path = path_of(log);
    const auto patched = patches_.find(path);
    if (patched == patches_.end() && !segments_.is_read_only()) {
        auto file = files_.open(path, OpenMode::read_write);
        if (file || file.error().code != Errc::permission) return file;
        patch = std::make_shared<Patch>();
    }
    auto file = files_.open(path, OpenMode::read_only);
    if (file && patched != patches_.end()) {
        patch = patched->second;
        if (!patch) return fail(Errc::io, "read " + path + " for recent.log", EIO);
    }
    return file && patch ? with_patch(std::move(*file), patch) : file;
}

Status GroupLoader::load_log(const FoundLog& log) {
    const bool read_only = segments_.is_read_only();
    LogFile log_file(
        folder_of(log), log.name, log.is_buffer ? Safety::written : segments_.safety_for(group_));
    auto file = open_log(log, log_file.patch);
    // Beside a daemon a file may go between listing and opening.
    if (!file && read_only && file.error().code == Errc::not_found) return {};
    if (!file) return leave(log, file.error());
    const auto front = read_header(**file);
    if (front && front->verdict == HeaderVerdict::good &&
        is_misplaced(front->header, group_.hash, log.name))
        return leave(log,
                     EventKind::ForeignFile,
                     "the file header names another writer, segment or topic than the file name");

    const WriterIndex index = obtain_writer(group_, log.name.writer);
    const LogId id = log.is_buffer ? segments_.add_buffer(group_, index, std::move(log_file))
                                   : segments_.add(group_, index, std::move(log_file));
    const bool has_older_order = group_.meta.key.keyed && front &&
                                 front->verdict == HeaderVerdict::good &&
                                 (front->header.compatible_flags & ended_first_flag) == 0;
    if (has_older_order) collected_.oldest_first.insert(id);
    Sink sink(*this, id, index);
    const IndexReplay indexed = replay_index_of(log, **file, std::ref(sink));
    segments_[id].index = indexed.extent;
    segments_[id].is_unchecked = indexed.rest.offset > file_header_size;
    const auto scan = scan_file(**file, std::ref(sink), indexed.rest);
    sink.end_batch();
    if (scan && scan->verdict == TailVerdict::newer) return refuse_newer(path_of(log), *scan);
    const bool is_damaged = scan && scan->verdict == TailVerdict::damaged;
    if (scan && !is_damaged && !scan->header_read) {
        segments_.release(id);
        return dismiss(log, *scan);
    }
    Status done = scan ? Status{} : tl::unexpected(scan.error());
    if (done && !is_damaged) done = finish_log(segments_[id], *scan, **file);
    if (!done || is_damaged) {
        // What was read of it is in the tables: all again without it.
        any_set_aside_ = true;
        if (!done) return leave(log, done.error());
        set_aside(folder_of(log), log_name(log.name), *scan);
        return {};
    }
    std::ranges::copy(sink.evicted, std::back_inserter(collected_.evicted));
    std::ranges::sort(collected_.evicted);
    // Segments are read in order. One of an older format does not grow any more. Nor does an
    // unchecked one, whose quarantine would take the new samples along.
    const SourceWriter& writer = group_.writers[index];
    if (log.is_buffer || scan->header.version < common_format || scan->header.salt == 0 ||
        has_older_order || sink.has_other_contract || segments_[id].file.patch ||
        segments_[id].file.holds_tail() || segments_[id].is_unchecked)
        segments_.seal(log.is_buffer ? writer.buffers : writer.logs);
    // Beside a daemon the name may soon lead to another file, or to none.
    if (read_only && segments_.open_count() < options_.limits.open_files / 2)
        segments_.keep_open(id, std::move(*file));
    return {};
}

Status GroupLoader::dismiss(const FoundLog& log, const ScanResult& scan) {
    const std::string path = path_of(log);
    if (scan.verdict == TailVerdict::foreign) {
        if (told_.insert(path).second)
            reporter_.report(*out_, EventKind::ForeignFile, {{"file", path}});
        // Repair may still find samples behind a lost file header.
        unread_.push_back({log.name});
        group_.taken_segments.try_emplace(log.name.writer);
        return {};
    }
    if (scan.file_size > largest_unsynced_log())
        return leave(log, EventKind::ForeignFile, "no log, and too large for a new one");
    if (segments_.is_read_only()) return {};
    report_torn(*out_, path, scan);
    // After a failure the next start tries again.
    if (files_.remove(path) && group_.on_disk())
        std::ignore = files_.sync_directory(folder_of(log));
    return {};
}

Status GroupLoader::finish_log(Segment& log, const ScanResult& scan, File& file) {
    const bool on_disk = log.storage == StorageKind::disk;
    const bool may_write = !segments_.is_read_only() && !log.file.patch;
    if (scan.verdict == TailVerdict::torn && may_write) {
        report_torn(*out_, log.file.path(), scan);
        // A tail that stays must not be followed by anything.
        if (!file.truncate(scan.good_end) || (on_disk && !file.sync()))
            log.file.patch = std::make_shared<Patch>();
    }
    segments_.change_file(log,
                          [&] { log.file.adopt(scan.header.salt, scan.good_end, scan.covered); });
    // A process that was killed leaves frames in the page cache only, and the name of a new log.
    // They are acknowledged from now on, so they have to be on disk first.
    const bool vouched = scan.covered + commit_frame_size >= scan.good_end;
    if (!on_disk || vouched || segments_.is_read_only()) return {};
    if (!log.file.patch && sync_found(log.file, scan, file)) return {};
    // A disk that takes no writes at the moment is no reason not to start.
    if (log.file.safety() == Safety::none) {
        if (!log.file.patch) log.file.patch = std::make_shared<Patch>();
        return {};
    }
    Status done{};
    segments_.change_file(log, [&] { done = log.file.hold_tail(file); });
    return done;
}

Status GroupLoader::sync_found(const LogFile& log, const ScanResult& scan, File& file) {
    Status done =
        log.safety() == Safety::synced ? write_again(file, scan.covered, scan.good_end) : Status{};
    if (done) done = file.sync();
    // The name of the folder, and those in it: once, however many logs need it.
    if (done && !folders_synced_) done = files_.sync_directory(options_.disk_directory);
    if (!done) return done;
    folders_synced_ = true;
    if (!folder_synced_) done = files_.sync_directory(group_.folder);
    folder_synced_ = done.has_value();
    return done;
}

void GroupLoader::set_aside(const std::string& folder,
                            const std::string& file_name,
                            const ScanResult& scan) {
    const std::string path = join(folder, file_name);
    std::string target =
        join(group_.folder, free_name(file_name, layout::corrupt_suffix, listing_));
    if (segments_.is_read_only() ||
        !(folder == group_.folder ? files_.rename(path, target) : move_to_disk(path, target))) {
        target.clear();
        skipped_.insert(file_name);
    } else if (group_.on_disk()) {
        // If a power cut undoes the rename, the next start repeats it.
        std::ignore = files_.sync_directory(group_.folder);
    }
    report_damage(*out_, path, scan, {{"topic", group_.meta.key.topic}, {"moved_to", target}});
}

// Repair does not see the memory folder.
Status GroupLoader::move_to_disk(const std::string& from, const std::string& to) {
    const auto file = files_.open(from, OpenMode::read_only);
    if (!file) return tl::unexpected(file.error());
    Buffer content((*file)->size().value_or(0));
    if (const auto got = (*file)->read(0, content); !got) return tl::unexpected(got.error());
    const std::string temporary =
        join(group_.folder, layout::checkpoint) + std::string(layout::temporary_suffix);
    Status done = write_file(files_, temporary, content, true);
    if (done) done = files_.rename(temporary, to);
    return done ? files_.remove(from) : done;
}

bool GroupLoader::take_listed(Arrival arrival) {
    const std::vector<Arrival>& kept = checkpoint_.retained;
    std::size_t& next = collected_.checkpoint_at;
    while (next < kept.size() && kept[next] < arrival)
        collected_.unseen.push_back(kept[next++]);
    const bool is_listed = next < kept.size() && kept[next] == arrival;
    if (is_listed) ++next;
    return is_listed;
}

void GroupLoader::make_room() {
    if (std::exchange(collected_.has_made_room, true)) return;
    const auto is_evicted = [this](const SampleIndex::Entry& entry) {
        return std::ranges::binary_search(collected_.evicted, entry.arrival);
    };
    for (const auto& history : group_.histories)
        history->index.remove_if(is_evicted, evictor_.pending());
    evictor_.hold(group_, false);
}

namespace {

// Names the instances that WriterLifecycle::resume() can only guess.
void note_replaced(Group& group, WriterIndex author, const InstanceKey* key, Timestamp written) {
    if (key != nullptr && group.by_guid.size() > 1)
        group.writers[author].replaced.add(number_of(*key), written);
}

}  // namespace

void GroupLoader::restore_claim(Arbiter::Candidate sample) {
    if (may_have_moved(records_, group_.writers[sample.writer].guid))
        sample.moved = sample.received;
    Arbiter(group_, segments_.slots()).record(sample, Ruling::accept);
}

void GroupLoader::feed(std::size_t at) {
    const SampleIndex::Entry& entry = collected_.entries[at];
    const WallTime received = collected_.received[at];
    // After a failed write frames may stand in two files; the first one counts.
    if (entry.arrival <= collected_.last_fed) return;
    collected_.last_fed = entry.arrival;
    arrivals_.note_recovered(entry.arrival);
    Segment& log = segments_[entry.log];
    History& history = history_of(group_, group_.writers[log.writer]);
    group_.writers[log.writer].note_arrival(entry.arrival,
                                            recovered_start(group_, entry, received));
    const bool keyed = group_.meta.key.keyed;
    const InstanceKey* const key = keyed ? usable(history.index, collected_.keys[at]) : nullptr;
    const bool is_listed = take_listed(entry.arrival);
    const Arrival seen = checkpoint_.as_of_for(log.file.name(), false);
    if (!is_listed && entry.arrival <= seen)
        return note_replaced(group_, log.writer, key, entry.source_timestamp);
    // The list does not tell what a purge has done to samples that it could not see.
    if ((!is_listed || checkpoint_.has_unread(log.file.name())) &&
        checkpoint_.is_purged(seen, entry.arrival, log.file.name().writer, key))
        return;
    if (collected_.repeats.is_repeat(*this, history.index, entry)) return;
    if (is_listed && !checkpoint_.is_partial) {
        history.index.append(entry, key);
    } else {
        if (!is_listed) takeovers_.note(group_, entry, received, key, std::nullopt);
        if (keyed && !collected_.evicted.empty() && entry.arrival > collected_.evicted.back())
            make_room();
        retain_in(group_,
                  history.index,
                  group_.writers[log.writer].policies.contract(group_.meta),
                  {&entry, key},
                  evictor_.pending(),
                  collected_.oldest_first.contains(entry.log) ? EvictionOrder::oldest_first
                                                              : EvictionOrder::ended_first);
    }
    if (is_exclusive(group_)) restore_claim({log.writer, &entry, key, received});
    history.note_received(entry.arrival, received, group_.meta.contract.max_age);
    if ((entry.flags & sample_flag::lifecycle_mask) != 0 && key != nullptr) {
        history.note_ending(*key, entry.arrival, {entry.arrival, received});
    }
    segments_.add_retained(
        log, 1, entry.payload_size, sample_frame_size(entry.flags, entry.payload_size));
    for (const SampleIndex::Entry& evicted : evictor_.pending()) {
        if (const WriterIndex author = segments_[evicted.log].writer; author != log.writer)
            note_replaced(group_, author, key, evicted.source_timestamp);
    }
    if (!evictor_.pending().empty()) evictor_.account_replaced(group_, entry.arrival, log, key);
}

bool GroupLoader::feed_together(std::size_t begin, std::size_t end) {
    const auto row = std::span(collected_.entries).subspan(begin, end - begin);
    Segment& log = segments_[row.front().log];
    const Contract contract = group_.writers[log.writer].policies.contract(group_.meta);
    if (group_.meta.key.keyed || is_exclusive(group_) || contract.max_age != infinite_duration ||
        row.front().arrival <= checkpoint_.as_of ||
        (!checkpoint_.purges.empty() && row.front().arrival <= checkpoint_.purges.back().through))
        return false;
    Arrival last = collected_.last_fed;
    std::uint64_t payload = 0;
    std::uint64_t frames = 0;
    for (const SampleIndex::Entry& entry : row) {
        if (entry.arrival <= last || is_keyless_unregister(false, entry)) return false;
        last = entry.arrival;
        payload += entry.payload_size;
        frames += sample_frame_size(entry.flags, entry.payload_size);
    }
    History& history = history_of(group_, group_.writers[log.writer]);
    if (!has_room_for(history.index, contract, row.size(), payload) ||
        !collected_.repeats.take_if_ascending(log.writer, row))
        return false;
    const WallTime first = collected_.received[begin];
    group_.writers[log.writer].note_arrival(row.front().arrival,
                                            recovered_start(group_, row.front(), first));
    takeovers_.note(group_, row.front(), first, nullptr, std::nullopt);
    history.index.append(row);
    const auto received = std::span(collected_.received).subspan(begin, end - begin);
    history.note_received(last, received.back(), contract.max_age);
    collected_.last_fed = last;
    arrivals_.note_recovered(last);
    segments_.add_retained(log, row.size(), payload, frames);
    return true;
}

void GroupLoader::feed_collected() {
    struct Run {
        std::size_t at;
        std::size_t end;
    };
    const auto& entries = collected_.entries;
    // Of a frame that stands in two segments the one in the older segment counts, so that the
    // segments of a writer stay in arrival order whatever is compacted.
    const auto later = [&entries](const Run& a, const Run& b) {
        return std::pair(entries[a.at].arrival, a.at) > std::pair(entries[b.at].arrival, b.at);
    };
    std::priority_queue<Run, std::vector<Run>, decltype(later)> queue(later);
    for (std::size_t i = 0; i < collected_.runs.size(); ++i) {
        const std::size_t end =
            i + 1 < collected_.runs.size() ? collected_.runs[i + 1] : entries.size();
        if (collected_.runs[i] < end) queue.push({collected_.runs[i], end});
    }
    while (!queue.empty()) {
        Run run = queue.top();
        queue.pop();
        // As long as no other run comes first, this one goes on.
        const Arrival limit = queue.empty() ? max_arrival : entries[queue.top().at].arrival;
        const std::size_t begin = run.at++;
        while (run.at < run.end && entries[run.at].arrival < limit)
            ++run.at;
        if (!feed_together(begin, run.at)) {
            for (std::size_t at = begin; at < run.at; ++at)
                feed(at);
        }
        if (run.at < run.end) queue.push(run);
    }
    collected_.entries.clear();
    collected_.received.clear();
    collected_.keys.clear();
    collected_.runs.assign(1, 0);
    collected_.waiting = 0;
}

void GroupLoader::finish_unread() {
    if (std::vector<Arrival>& evicted = collected_.evicted; !evicted.empty()) {
        evictor_.evict_if(group_, [&](const SampleIndex::Entry& entry) {
            return std::ranges::binary_search(evicted, entry.arrival);
        });
        evictor_.hold(group_, false);
    }
    std::ignore = take_listed(max_arrival);
    for (UnreadSegment& segment : unread_)
        segment.as_of = checkpoint_.as_of_for(segment.name, segment.is_quarantined);
    group_.unread = {std::move(unread_),
                     std::move(collected_.unseen),
                     checkpoint_.purges,
                     std::max(checkpoint_.as_of, collected_.last_fed)};
    // Beside a daemon, compaction removes files while they are listed.
    if (group_.unread.missing() == 0 || segments_.is_read_only()) return;
    reporter_.report(
        *out_,
        EventKind::CorruptLog,
        {{"file", group_.folder},
         {"reason", fmt::format("retained samples are in no file: {}", group_.unread.missing())},
         {"topic", group_.meta.key.topic},
         {"action",
          format_advice("restore the missing files, or run {repair} to give up their samples")}});
}

void GroupLoader::finish_writers() {
    for (SourceWriter& writer : group_.writers) {
        writer.next_segment = std::max<std::uint32_t>(1, next_segment_[writer.guid]);
        writer.synced = segments_.written_numbers(writer).greatest();
        groups_.count_if_retired(writer);
    }
    if (segments_.has_failed(group_)) {
        if (const Status done = segments_.sync_tails(group_); !done) {
            segments_.note_failure(group_.handle, done.error());
        } else if (buffers_of(group_).empty()) {
            evictor_.release(group_);
        }
    }
    for (auto& [guid, next] : group_.taken_segments)
        next = next_segment_[guid];
    Arbiter(group_, segments_.slots()).finish_recovery();
    group_.evicted = 0;
    queue_.consider_group(group_);
}

}  // namespace durability::store
