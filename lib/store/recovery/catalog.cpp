#include "store/recovery/catalog.hpp"

#include "store/log/group_meta.hpp"
#include "store/tables/arbiter.hpp"
#include "store/tables/instances.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <queue>
#include <span>
#include <tuple>
#include <utility>

namespace durability::store {

// Turns the frames of one log into index entries and into what is known about its writer.
class GroupLoader::Sink final : public FrameSink {
  public:
    Sink(GroupLoader& loader, LogId log, SourceWriter& writer)
        : loader_(loader),
          log_(log),
          writer_(writer),
          keyed_(loader.group_.meta.key.keyed),
          place_(static_cast<std::uint16_t>(loader.segments_[log].writer)) {}

    // Of the samples since the last call: the log counts them, and what can go on does.
    void end_batch() {
        loader_.segments_.add_frames(loader_.segments_[log_], std::exchange(bytes_, 0));
        batch_ = 0;
        loader_.feed_early();
    }

    bool on_frame(std::uint64_t offset, const FrameHeader& header, ByteView body) override {
        switch (header.kind) {
            case FrameKind::sample:
                return on_sample(offset, header.flags, body);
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
                return meta && meta->key == loader_.group_.meta.key;
            }
            case FrameKind::writer_qos: {
                auto policies = WriterPolicies::decode(body);
                if (policies) writer_.policies = std::move(*policies);
                return policies.has_value();
            }
            case FrameKind::expiry: {
                const auto expiry = decode_expiry(body);
                if (!expiry) return false;
                writer_.retired = expiry->retired;
                writer_.expires = expiry->date;
                writer_.delay = expiry->delay;
                return true;
            }
            case FrameKind::checkpoint:
            case FrameKind::checkpoint_end:
            case FrameKind::record:
            case FrameKind::record_erased:
                return false;
        }
        return false;
    }

  private:
    bool on_sample(std::uint64_t offset, std::uint8_t flags, ByteView body) {
        SampleFrame& frame = frame_;
        if (!decode_sample(flags, body, frame)) return false;
        writer_.known.insert(SequenceNumber{frame.number});
        if (is_unregister(flags))
            writer_.last_unregister =
                std::max(writer_.last_unregister, SequenceNumber{frame.number});
        SampleIndex::Entry& entry = loader_.collected_.entries.emplace_back();
        entry.arrival = frame.arrival;
        entry.number = {frame.number};
        entry.source_timestamp = frame.source_timestamp;
        entry.log = log_;
        entry.offset8 = static_cast<std::uint32_t>(offset / 8);
        entry.payload_size = static_cast<std::uint32_t>(frame.payload.size());
        entry.writer = place_;
        entry.flags = flags;
        loader_.collected_.received.push_back(frame.received);
        if (keyed_) loader_.collected_.keys.push_back(key_of(loader_.group_, frame, writer_.guid));
        bytes_ += frame_size(body.size());
        if (++batch_ == batch_size) end_batch();
        return true;
    }

    static constexpr std::size_t batch_size = 256;  // stays in the first-level cache

    GroupLoader& loader_;
    LogId log_;
    SourceWriter& writer_;
    bool keyed_;
    std::uint16_t place_;
    SampleFrame frame_;  // here, since clearing it anew costs as much as decoding
    std::size_t batch_{0};
    std::uint64_t bytes_{0};
};

std::uint64_t GroupLoader::largest_unsynced_log() const {
    constexpr std::uint64_t most = std::uint64_t{1} << 40U;  // the limit may be none
    return options_.segment_bytes +
           2 * (std::min(options_.limits.uncommitted_bytes, most) + options_.limits.sample_size);
}

Status GroupLoader::load(Out& out) {
    while (true) {
        const auto complete = step(out);
        if (!complete) {
            reset();  // the group may go, so nothing may be left that belongs to it
            return tl::unexpected(complete.error());
        }
        if (*complete) return {};
    }
}

Result<bool> GroupLoader::step(Out& out) {
    out_ = &out;
    if (!begun_) {
        if (auto done = begin(); !done) return tl::unexpected(std::move(done.error()));
    }
    if (next_log_ < found_.size()) {
        runs_.push_back(collected_.entries.size());
        if (!collected_.entries.empty())
            waiting_ = std::max(waiting_, collected_.entries.back().arrival);
        if (auto done = load_log(found_[next_log_++]); !done) return tl::unexpected(done.error());
        if (next_log_ < found_.size()) return false;
        // Setting a log aside changes what the others amount to, so everything is read again
        // without it; once, however many there are.
        begun_ = !any_set_aside_;
        if (!begun_) return false;
    }
    feed_collected();
    finish_writers();
    const auto is_damaged_log = [](const std::string& name) {
        return awaits_repair(name) && parse_log_name(name_before(name)).has_value();
    };
    group_.set_aside = static_cast<std::uint64_t>(std::ranges::count_if(names_, is_damaged_log));
    group_.damaged_files = skipped_.size() + group_.set_aside;
    return true;
}

void GroupLoader::reset() {
    for (SourceWriter& writer : group_.writers) {
        const std::vector<LogId> of_writer = writer.logs;
        for (const LogId id : of_writer)
            segments_.release(id);
        groups_.remove_samples(writer.retained);
    }
    group_.writers.clear();
    group_.by_guid.clear();
    group_.ownership = {};
    group_.histories.clear();
    if (group_.meta.contract.scope == ContractScope::topic) {
        group_.histories.push_back(std::make_unique<History>(group_.meta.key.keyed));
    }
    found_.clear();
    names_.clear();
    next_segment_.clear();
    with_others_.clear();
    checkpoint_.reset();
    checkpoint_at_ = 0;
    last_fed_ = waiting_ = 0;
    collected_ = {};
    runs_.clear();
}

Status GroupLoader::list_folder() {
    if (!group_.has_folder) return {};
    auto entries = files_.list(group_.folder);
    if (!entries) return tl::unexpected(std::move(entries.error()));
    for (const DirectoryEntry& entry : *entries) {
        names_.insert(entry.name);
        const std::string path = join(group_.folder, entry.name);
        const std::string_view name = entry.name;
        if (entry.kind == FileKind::regular) {
            if (name == layout::meta || name == layout::checkpoint) continue;
            // The number of a log that is set aside stays taken, so that the name of a repaired
            // file is free.
            const bool aside = is_set_aside(name);
            if (const auto log = parse_log_name(aside ? name_before(name) : name)) {
                std::uint32_t& next = next_segment_[log->writer];
                next = std::max(next, log->segment + 1);
                if (aside || skipped_.contains(entry.name)) {
                    with_others_.insert(log->writer);
                } else {
                    found_.push_back({*log, entry.name});
                }
                continue;
            }
            if (aside) continue;
            if (is_leftover(name)) {
                if (!segments_.is_read_only()) std::ignore = files_.remove(path);
                continue;
            }
        }
        reporter_.report(*out_, EventKind::ForeignFile, {{"file", path}});
    }
    std::ranges::sort(found_, {}, &FoundLog::name);
    return {};
}

Status GroupLoader::load_checkpoint() {
    if (!group_.has_folder) return {};
    auto file = read_checkpoint(files_, group_.folder);
    if (!file && is_unreadable(file.error())) {
        // As without one. The next list replaces it.
        reporter_.report(*out_,
                         EventKind::CorruptLog,
                         {{"file", join(group_.folder, layout::checkpoint)},
                          {"reason", file.error().text()},
                          {"topic", group_.meta.key.topic}});
        return {};
    }
    if (!file) return tl::unexpected(std::move(file.error()));
    if (!*file) return {};
    if ((*file)->checkpoint && (*file)->scan.header.group == group_.hash) {
        checkpoint_ = std::move((*file)->checkpoint);
        arrivals_.note_recovered(checkpoint_->as_of);
        return {};
    }
    if ((*file)->scan.verdict == TailVerdict::newer) {
        return fail(
            Errc::version,
            fmt::format(
                "read {}: {}", join(group_.folder, layout::checkpoint), (*file)->scan.reason));
    }
    return set_aside(std::string(layout::checkpoint), (*file)->scan);
}

Status GroupLoader::begin() {
    reset();
    if (auto done = list_folder(); !done) return done;
    if (auto done = load_checkpoint(); !done) return done;
    // Of one writer a segment begins where the last one ends, or repeats a little of it. Of several
    // everything is merged.
    if (!found_.empty() && found_.front().name.writer == found_.back().name.writer) {
        found_.back().next = max_arrival;
        for (std::size_t i = found_.size() - 1; i > 0; --i)
            found_[i - 1].next = std::min(found_[i].next, first_arrival(found_[i]));
    }
    // The sink holds on to its writer, so the table must not move while logs are read.
    group_.writers.reserve(next_segment_.size());
    if (options_.key_finders) group_.keys = options_.key_finders(group_.meta);
    begun_ = true;
    any_set_aside_ = false;
    next_log_ = 0;
    return {};
}

Arrival GroupLoader::first_arrival(const FoundLog& found) const {
    class FirstSample final : public FrameSink {
      public:
        bool on_frame(std::uint64_t, const FrameHeader& header, ByteView body) override {
            if (header.kind != FrameKind::sample) return true;
            SampleFrame frame;
            arrival = decode_sample(header.flags, body, frame) ? frame.arrival : 0;
            return false;  // enough
        }
        Arrival arrival{max_arrival};
    };
    FirstSample first;
    return scan_path(files_, join(group_.folder, found.file_name), first) ? first.arrival : 0;
}

// Somebody has taken away the right to read it, or the disk the sectors.
Status GroupLoader::leave(const std::string& file_name, const Error& why) {
    if (why.code == Errc::permission) group_.forbidden = why.text();
    return leave(file_name, EventKind::CorruptLog, why.text());
}

// Left alone, and named.
Status GroupLoader::leave(const std::string& file_name, EventKind kind, std::string reason) {
    reporter_.report(*out_,
                     kind,
                     {{"file", join(group_.folder, file_name)},
                      {"reason", std::move(reason)},
                      {"topic", group_.meta.key.topic},
                      {"action", "left as it is"}});
    skipped_.insert(file_name);
    if (const auto log = parse_log_name(file_name)) with_others_.insert(log->writer);
    return {};
}

Status GroupLoader::load_log(const FoundLog& found) {
    const std::string path = join(group_.folder, found.file_name);
    if (const Error* const why = recent_.why_waiting(path)) return leave(found.file_name, *why);
    auto opened =
        files_.open(path, segments_.is_read_only() ? OpenMode::read_only : OpenMode::read_write);
    if (!opened) {
        // Beside a daemon a file may go between listing and opening.
        if (segments_.is_read_only() && opened.error().code == Errc::not_found) return {};
        if (is_unreadable(opened.error())) return leave(found.file_name, opened.error());
        return tl::unexpected(std::move(opened.error()));
    }
    File& file = **opened;
    std::array<std::uint8_t, file_header_size> bytes{};
    FileHeader header;
    const auto got = file.read(0, bytes);
    if (got && decode_file_header({bytes.data(), *got}, header) == HeaderVerdict::good &&
        is_misplaced(header, group_.hash, found.name)) {
        return leave(found.file_name,
                     EventKind::ForeignFile,
                     "the file header names another writer, segment or topic than the file name");
    }

    const WriterIndex index = obtain_writer(group_, found.name.writer);
    SourceWriter& writer = group_.writers[index];
    const LogId id = segments_.add(
        group_, index, LogFile(group_.folder, found.name, segments_.safety_for(group_)));
    Sink sink(*this, id, writer);
    auto scanned = scan_file(file, sink);
    sink.end_batch();
    if (!scanned) {
        if (!is_unreadable(scanned.error())) return tl::unexpected(std::move(scanned.error()));
        // What was read of it is in the tables: all again without it.
        any_set_aside_ = true;
        return leave(found.file_name, scanned.error());
    }
    const ScanResult& scan = *scanned;
    switch (scan.verdict) {
        case TailVerdict::damaged:
            any_set_aside_ = true;
            return set_aside(found.file_name, scan);
        case TailVerdict::newer:
            return refuse_newer(path, scan);
        case TailVerdict::foreign:
            if (told_.insert(path).second)
                reporter_.report(*out_, EventKind::ForeignFile, {{"file", path}});
            segments_.release(id);
            return {};
        case TailVerdict::torn:
            if (!scan.header_read && scan.file_size > largest_unsynced_log()) {
                segments_.release(id);
                return leave(
                    found.file_name, EventKind::ForeignFile, "no log, and too large for a new one");
            }
            if (!segments_.is_read_only()) {
                if (auto cut = cut_tail(path, scan, file); !cut) return cut;
            }
            if (!scan.header_read) {
                segments_.release(id);
                return {};
            }
            break;
        case TailVerdict::clean:
            break;
    }
    if (auto done = finish_log(id, scan, file); !done) return done;
    if (segments_.is_read_only() && segments_.open_count() < options_.limits.open_files / 2) {
        // Beside a daemon the name may soon lead to another file, or to none.
        segments_.keep_open(id, std::move(*opened));
    }
    return {};
}

Status GroupLoader::finish_log(LogId id, const ScanResult& scan, File& file) {
    Segment& log = segments_[id];
    segments_.change_file(log,
                          [&] { log.file.adopt(scan.header.salt, scan.good_end, scan.covered); });
    // Segments are read in order. One of an older format does not grow any more.
    group_.writers[log.writer].has_active =
        scan.header.version == store_format_version && scan.header.salt != 0;
    // A process that was killed leaves frames in the page cache only, and the name of a new log.
    // They are acknowledged from now on, so they have to be on disk first.
    const bool vouched = scan.covered + commit_frame_size >= scan.good_end;
    if (!group_.on_disk() || vouched || segments_.is_read_only()) return {};
    // A disk that takes no writes at the moment is no reason not to start.
    if (log.file.safety() == Safety::synced)
        std::ignore = write_again(file, scan.covered, scan.good_end);
    if (auto done = file.sync(); !done) return done;
    return sync_names();
}

Status GroupLoader::sync_names() {
    if (!std::exchange(folders_synced_, true)) {
        if (auto done = files_.sync_directory(options_.disk_directory); !done) return done;
    }
    if (std::exchange(folder_synced_, true)) return {};
    return files_.sync_directory(group_.folder);
}

Status GroupLoader::cut_tail(const std::string& path, const ScanResult& scan, File& file) {
    const std::uint64_t keep = scan.header_read ? scan.good_end : 0;
    reporter_.report(*out_,
                     EventKind::TornTailTruncated,
                     {{"file", path},
                      {"offset", std::to_string(keep)},
                      {"bytes", std::to_string(scan.file_size - keep)},
                      {"reason", std::string(scan.reason)}});
    if (!scan.header_read) {
        if (auto done = files_.remove(path); !done) return done;
        return group_.on_disk() ? files_.sync_directory(group_.folder) : Status{};
    }
    if (auto done = file.truncate(keep); !done) return done;
    return group_.on_disk() ? file.sync() : Status{};
}

Status GroupLoader::set_aside(const std::string& file_name, const ScanResult& scan) {
    const std::string target = free_corrupt_name(
        file_name, [this](const std::string& name) { return names_.contains(name); });
    reporter_.report(
        *out_,
        EventKind::CorruptLog,
        {{"file", join(group_.folder, file_name)},
         {"offset", std::to_string(scan.good_end)},
         {"reason", std::string(scan.reason)},
         {"topic", group_.meta.key.topic},
         {"moved_to", segments_.is_read_only() ? std::string() : join(group_.folder, target)}});
    if (segments_.is_read_only()) {
        skipped_.insert(file_name);
        return {};
    }
    auto done = files_.rename(join(group_.folder, file_name), join(group_.folder, target));
    if (done && group_.on_disk()) done = files_.sync_directory(group_.folder);
    if (done) names_.insert(target);
    return done;
}

void GroupLoader::feed(std::size_t at) {
    const SampleIndex::Entry& entry = collected_.entries[at];
    const WallTime received = collected_.received[at];
    // After a failed write frames may stand in two files; the first one counts.
    if (entry.arrival <= last_fed_) return;
    last_fed_ = entry.arrival;
    arrivals_.note_recovered(entry.arrival, received);
    Segment& log = segments_[entry.log];
    History& history = history_of(group_, group_.writers[log.writer]);
    const bool keyed = group_.meta.key.keyed;
    const InstanceKey* const key = keyed ? usable(history.index, collected_.keys[at]) : nullptr;
    if (checkpoint_ && entry.arrival <= checkpoint_->as_of) {
        const std::vector<Arrival>& kept = checkpoint_->retained;
        while (checkpoint_at_ < kept.size() && kept[checkpoint_at_] < entry.arrival)
            ++checkpoint_at_;
        if (checkpoint_at_ == kept.size() || kept[checkpoint_at_] != entry.arrival) return;
        history.index.append(entry, key);
    } else {
        retain(history.index,
               keyed,
               group_.writers[log.writer].policies.contract(group_.meta),
               entry,
               key,
               evictor_.pending(),
               ends_elsewhere(group_, entry, key));
    }
    if (is_exclusive(group_))
        Arbiter(group_, segments_.slots())
            .record({log.writer, &entry, key, received}, Ruling::accept);
    history.note_received(entry.arrival, received, group_.meta.contract.max_age, false);
    if ((entry.flags & sample_flag::lifecycle_mask) != 0 && key != nullptr) {
        history.note_ending(*key, entry.arrival, received, false);
    }
    segments_.add_retained(
        log, 1, entry.payload_size, sample_frame_size(entry.flags, entry.payload_size));
    if (!evictor_.pending().empty()) evictor_.account(group_);
}

bool GroupLoader::feed_together(std::size_t begin, std::size_t end) {
    const auto row = std::span(collected_.entries).subspan(begin, end - begin);
    Segment& log = segments_[row.front().log];
    const Contract contract = group_.writers[log.writer].policies.contract(group_.meta);
    if (group_.meta.key.keyed || is_exclusive(group_) || contract.max_age != infinite_duration ||
        (checkpoint_ && row.front().arrival <= checkpoint_->as_of))
        return false;
    Arrival last = last_fed_;
    std::uint64_t payload = 0;
    std::uint64_t frames = 0;
    for (const SampleIndex::Entry& entry : row) {
        if (entry.arrival <= last) return false;
        last = entry.arrival;
        payload += entry.payload_size;
        frames += sample_frame_size(entry.flags, entry.payload_size);
    }
    History& history = history_of(group_, group_.writers[log.writer]);
    if (!has_room_for(history.index, contract, row.size(), payload)) return false;
    history.index.append(row);
    const auto received = std::span(collected_.received).subspan(begin, end - begin);
    history.note_received(last, received.back(), contract.max_age, false);
    last_fed_ = last;
    arrivals_.note_recovered(last, std::ranges::max(received));
    segments_.add_retained(log, row.size(), payload, frames);
    return true;
}

void GroupLoader::feed_early() {
    if (collected_.entries.empty()) return;
    // Arrival numbers ascend within a log.
    const Arrival last = collected_.entries.back().arrival;
    if (last >= waiting_ && last < found_[next_log_ - 1].next) feed_collected();
}

void GroupLoader::feed_collected() {
    struct Run {
        std::size_t at;
        std::size_t end;
        std::size_t log;
    };
    const auto& entries = collected_.entries;
    // Of a frame that stands in two segments the one in the older segment counts, so that the
    // segments of a writer stay in arrival order whatever is compacted.
    const auto later = [&entries](const Run& a, const Run& b) {
        return std::pair(entries[a.at].arrival, a.log) > std::pair(entries[b.at].arrival, b.log);
    };
    std::priority_queue<Run, std::vector<Run>, decltype(later)> queue(later);
    for (std::size_t i = 0; i < runs_.size(); ++i) {
        const std::size_t end = i + 1 < runs_.size() ? runs_[i + 1] : entries.size();
        if (runs_[i] < end) queue.push({runs_[i], end, i});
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
    runs_.assign(1, 0);
    waiting_ = 0;
}

void GroupLoader::finish_writers() {
    for (SourceWriter& writer : group_.writers) {
        writer.next_segment = std::max<std::uint32_t>(1, next_segment_[writer.guid]);
        writer.synced = writer.known.greatest();  // finish_log() saw to it
        groups_.count_if_retired(writer);
    }
    for (const Guid& guid : with_others_)
        group_.taken_segments[guid] = next_segment_[guid];
    Arbiter(group_, segments_.slots()).finish_recovery();
    group_.evicted = 0;
    queue_.consider_group(group_);
}

}  // namespace durability::store
