#include "store/repair/group_repair.hpp"

#include "store/log/group_meta.hpp"

#include <algorithm>
#include <unordered_set>

namespace durability::store {

// Samples of a damaged file, and whether it says that it is another topic's.
class GroupRepair::Sink {
  public:
    Sink(Source& source, const Group& group) : source_(source), group_(group) {}

    bool operator()(std::uint64_t offset, const FrameHeader& header, ByteView body) {
        if (offset != next_ || certain_runs_.empty())
            certain_runs_.push_back(offset == file_header_size);
        next_ = offset + frame_size(header.payload_length);
        const std::size_t run = certain_runs_.size() - 1;
        if (header.kind == FrameKind::commit) {
            // It names its own place, which no copy of another file's bytes does.
            const auto commit = decode_commit(body);
            if (commit && commit->offset == offset) certain_runs_.back() = true;
            return commit.has_value();
        }
        if (header.kind == FrameKind::expiry) return keep(expiries_, run, decode_expiry(body));
        if (header.kind == FrameKind::writer_qos)
            return keep(policies_, run, WriterPolicies::decode(body));
        if (header.kind == FrameKind::set) return keep(sets_, next_, decode_set(body));
        if (header.kind == FrameKind::group) {
            const auto meta = decode_group_meta(body);
            if (meta && hash_of(meta->key) != group_.hash) other_topic = true;
            return meta.has_value();
        }
        if (header.kind != FrameKind::sample) return true;
        SampleFrame frame;
        if (!decode_sample(header.flags, body, frame)) return false;
        source_.samples.push_back(
            {entry_of(frame, offset), offset, run, key_of(group_, frame, source_.log.writer)});
        return true;
    }

    // After the last frame: leaves in the source only what can be trusted.
    void finish(Arrival unknown_arrival) {
        for (const auto& [run, expiry] : expiries_) {
            if (certain_runs_[run]) source_.expiry = expiry;
        }
        for (const auto& [run, policies] : policies_) {
            if (certain_runs_[run]) source_.policies = policies;
        }
        remove_half_sets();
        remove_strays(unknown_arrival);
    }
    bool other_topic{false};

  private:
    static bool keep(auto& frames, std::uint64_t place, const auto& decoded) {
        if (decoded) frames.emplace_back(place, *decoded);
        return decoded.has_value();
    }
    void count_unreadable(const Found& found) {
        source_.report.unreadable += sample_frame_size(found.entry.flags, found.entry.payload_size);
    }
    // Takes out coherent sets of which not every sample is whole.
    void remove_half_sets() {
        std::vector<Found>& samples = source_.samples;
        for (const auto& [offset, set] : sets_) {
            const auto begin = std::ranges::lower_bound(samples, offset, {}, &Found::offset);
            auto end = begin;
            while (end != samples.end() && end->offset - offset < set.length)
                ++end;
            if (end - begin == std::ptrdiff_t{set.samples}) continue;
            std::for_each(begin, end, [this](const Found& found) { count_unreadable(found); });
            samples.erase(begin, end);
        }
    }
    // Takes out what cannot be the file's own.
    void remove_strays(Arrival unknown_arrival) {
        const std::vector<Found> samples = std::exchange(source_.samples, {});
        std::vector<Arrival> arrivals;
        std::vector<bool> certain;
        for (const Found& found : samples) {
            const bool possible = found.entry.arrival > 0 && found.entry.arrival < unknown_arrival;
            arrivals.push_back(possible ? found.entry.arrival : 0);
            certain.push_back(possible && certain_runs_[found.run]);
        }
        const std::vector<bool> fits = fitting(arrivals, certain);
        for (std::size_t i = 0; i < samples.size(); ++i) {
            if (fits[i]) source_.samples.push_back(samples[i]);
            if (!fits[i]) count_unreadable(samples[i]);
        }
    }

    Source& source_;
    const Group& group_;
    std::uint64_t next_{0};
    // Whether the frames of a run are where they were written, for each run: from the beginning of
    // the file, or around a commit frame.
    std::vector<bool> certain_runs_;
    std::vector<std::pair<std::size_t, ExpiryFrame>> expiries_;     // with the run each is in
    std::vector<std::pair<std::size_t, WriterPolicies>> policies_;  // likewise
    std::vector<std::pair<std::uint64_t, SetFrame>> sets_;  // with the offset of the first sample
};

Result<std::uint64_t> GroupRepair::measure() {
    const auto entries = store_.files.list(group_.folder);
    if (!entries) return tl::unexpected(entries.error());
    std::set<LogName> loaded;
    for (const LogId id : segments_of(group_))
        loaded.insert(store_.segments[id].file.name());
    std::uint64_t bytes = 0;
    for (const auto& [name, kind] : *entries) {
        const bool aside = awaits_repair(name);
        const auto log = parse_log_name(aside ? name_before(name) : name);
        if (kind != FileKind::regular || !log || (!aside && loaded.contains(*log))) continue;
        Source& source = sources_.emplace_back();
        source.name = name;
        source.log = *log;
        source.in_place = !aside;
        source.report.path = join(group_.folder, name);
        source.report.topic = group_.meta.key.topic;
        auto file = store_.files.open(source.report.path, OpenMode::read_only);
        if (!file) {
            if (auto left = leave(source, file.error()); !left) return tl::unexpected(left.error());
            continue;
        }
        const auto size = (*file)->size();
        if (!size) return size;
        bytes += *size;
        source.file = std::move(*file);
    }
    // The report names the files that cannot be opened first.
    std::stable_partition(sources_.begin(), sources_.end(), std::mem_fn(&Source::is_refused));
    return bytes;
}

// A file that cannot be read is named; the others are repaired.
Status GroupRepair::leave(Source& source, const Error& why) {
    if (!is_unreadable(why)) return tl::unexpected(why);
    source.report.reason = why.text();
    return {};
}

std::string GroupRepair::refusal(const FoundHeader& front,
                                 const Source& source,
                                 bool other_topic) const {
    if (front.verdict == HeaderVerdict::newer) return "written by a newer version";
    const bool named = front.verdict == HeaderVerdict::good;
    if (named && front.header.type != FileType::log) return "its header says that it is no log";
    if (named && front.header.writer != source.log.writer)
        return "its header names another writer than the file name";
    if (named && source.in_place && front.header.segment != source.log.segment)
        return "its header names another segment than the file name";
    if (other_topic || (named && front.header.group != group_.hash))
        return "it holds samples of another topic";
    // Without a sound header and without a single sample there is nothing that makes it ours.
    return !named && source.in_place && source.samples.empty() ? "not a file of this store" : "";
}

Status GroupRepair::read_source(Source& source, const OnWork& on_work, WorkProgress& work) {
    RepairedFile& report = source.report;
    work.file = report.path;
    WatchedFile watched(*source.file, on_work, work);
    Sink sink(source, group_);
    const auto result = salvage(watched, std::ref(sink));
    if (!result) return leave(source, result.error());
    source.salt = result->header.salt;
    work.done += result->file_size;
    report.bytes = result->file_size;
    report.unreadable = result->unreadable;
    report.reason = refusal(*result, source, sink.other_topic);
    sink.finish(unknown_arrival_);
    report.found = source.samples.size();
    return {};
}

// Which of the arrival numbers in question stand in logs that are whole, retained or not.
Result<GroupRepair::WholeFrames> GroupRepair::find_whole_frames() const {
    std::unordered_set<Arrival> wanted;
    for (const Source& source : sources_) {
        for (const Found& found : source.samples)
            wanted.insert(found.entry.arrival);
    }
    WholeFrames whole;
    if (wanted.empty()) return whole;
    for (const LogId id : segments_of(group_)) {
        const LogFile& log = store_.segments[id].file;
        const auto on_sample = [&](std::uint64_t /*offset*/, const SampleFrame& frame) {
            if (wanted.contains(frame.arrival)) whole[frame.arrival] = {log.name(), {frame.number}};
        };
        const auto scanned = scan_path(store_.files, log.path(), sample_sink(on_sample));
        if (!scanned) return tl::unexpected(scanned.error());
    }
    return whole;
}

void GroupRepair::judge(const WholeFrames& whole) {
    // Of each sequence number that was found, whether the store retains it.
    std::map<std::pair<Guid, SequenceNumber>, bool> is_retained;
    for (const Source& source : sources_) {
        for (const Found& found : source.samples)
            is_retained[{source.log.writer, found.entry.number}] = false;
    }
    visit_retained(group_, [&](const SampleIndex::Entry& entry, const SampleIndex&) {
        retained_.insert(entry.arrival);
        const Guid& writer = group_.writers[store_.segments[entry.log].writer].guid;
        const auto known = is_retained.find({writer, entry.number});
        if (known != is_retained.end()) known->second = true;
    });
    std::set<Arrival> taken = retained_;  // arrival numbers that are spoken for
    const auto listed = [this](const Found& found) {
        return std::ranges::binary_search(checkpoint_.retained, found.entry.arrival);
    };
    for (Source& source : sources_) {
        // A list made after the file was set aside cannot name what only that file has. A log of
        // the same name is what an earlier repair, cut off, made of it.
        source.exact = std::ranges::any_of(source.samples, [&](const Found& found) {
            const auto other = whole.find(found.entry.arrival);
            return listed(found) && (other == whole.end() || other->second.first == source.log);
        });
        source.as_of = source.exact ? checkpoint_.as_of_for(source.log, true) : 0;
        for (Found& found : source.samples) {
            as_of_ = std::max(as_of_, found.entry.arrival);
            const std::pair id{source.log.writer, found.entry.number};
            const auto other = whole.find(found.entry.arrival);
            const bool elsewhere = other != whole.end();
            const bool another =
                elsewhere && id != std::pair(other->second.first.writer, other->second.second);
            const bool dead = (found.entry.arrival <= source.as_of && !listed(found)) ||
                              checkpoint_.is_purged(source.as_of,
                                                    found.entry.arrival,
                                                    source.log.writer,
                                                    found.key ? &*found.key : nullptr);
            if (another || dead || !taken.insert(found.entry.arrival).second || is_retained[id])
                continue;
            found.fate = elsewhere ? Fate::listed : Fate::added;
        }
    }
}

const WriterPolicies& GroupRepair::policies_of(const Guid& guid) const {
    static const WriterPolicies of_group;
    const WriterPolicies* newest = &of_group;
    std::uint32_t segment = 0;
    const SourceWriter* const writer = find_writer(group_, guid);
    if (writer != nullptr && writer->policies.qos() && !writer->logs.empty()) {
        newest = &writer->policies;
        segment = store_.segments[writer->logs.back()].file.name().segment;
    }
    for (const Source& source : sources_) {
        if (source.is_refused() || source.log.writer != guid || !source.policies.qos()) continue;
        if (source.log.segment <= segment) continue;
        newest = &source.policies;
        segment = source.log.segment;
    }
    return *newest;
}

// What comes back takes its place by arrival number among what is retained, under the rule.
void GroupRepair::retain_all() {
    struct Item {
        SampleIndex::Entry entry;
        const InstanceKey* key;
        Guid writer;
    };
    std::vector<Item> items;
    visit_retained(group_, [&](const SampleIndex::Entry& entry, const SampleIndex& index) {
        const bool has_key = group_.meta.key.keyed && entry.instance != SampleIndex::none;
        const InstanceKey* const key = has_key ? &index.instance(entry.instance).key : nullptr;
        items.push_back({entry, key, group_.writers[store_.segments[entry.log].writer].guid});
    });
    visit_returning([&](const Source& source, const Found& found) {
        items.push_back({found.entry, found.key ? &*found.key : nullptr, source.log.writer});
        items.back().entry.writer = static_cast<std::uint16_t>(
            find_index(group_, source.log.writer).value_or(~WriterIndex{0}));
    });
    std::ranges::sort(items, {}, [](const Item& item) { return item.entry.arrival; });
    const bool keyed = group_.meta.key.keyed;
    const bool per_writer = group_.meta.contract.scope != ContractScope::topic;
    std::map<Guid, SampleIndex> histories;
    std::vector<SampleIndex::Entry> evicted;
    for (const Item& item : items) {
        SampleIndex& index =
            histories.try_emplace(per_writer ? item.writer : unknown_guid, keyed).first->second;
        const auto has_it = [&](const auto& history) {
            return history.second.find_instance(*item.key) != SampleIndex::none;
        };
        const bool is_elsewhere = item.key != nullptr && index.is_operation(item.entry) &&
                                  std::ranges::any_of(histories, has_it);
        const Contract contract = policies_of(item.writer).contract(group_.meta);
        const Displaced displaced =
            retain(index, keyed, contract, item.entry, item.key, evicted, is_elsewhere);
        for (auto& history : histories)
            follow_disposes(history.second, displaced, evicted);
        final_list_.insert(item.entry.arrival);
    }
    for (const SampleIndex::Entry& entry : evicted)
        final_list_.erase(entry.arrival);
    for (Source& source : sources_) {
        for (Found& found : source.samples) {
            if (!final_list_.contains(found.entry.arrival)) found.fate = Fate::already;
        }
    }
}

Status GroupRepair::read(const OnWork& on_work, WorkProgress& work) {
    as_of_ = group_.unread.seen_through();
    if (sources_.empty() && group_.unread.missing() == 0) return {};
    std::set<LogName> left_in_place;
    for (Source& source : sources_) {
        if (auto done = source.is_refused() ? Status{} : read_source(source, on_work, work); !done)
            return done;
        if (source.in_place && source.is_refused()) left_in_place.insert(source.log);
    }
    for (Source& source : sources_) {
        // What comes back of a log takes the log's name, which a file that is left may have.
        if (!source.is_refused() && left_in_place.contains(source.log))
            source.report.reason = log_name(source.log) + " is in its place, and is left";
        if (source.is_refused()) source.samples.clear();
    }
    auto list = read_checkpoint(store_.files, group_.folder, group_.hash);
    if (!list && list.error().code != Errc::not_found && !is_unreadable(list.error()))
        return tl::unexpected(list.error());
    if (list && list->checkpoint) checkpoint_ = std::move(*list->checkpoint);
    const auto whole = find_whole_frames();
    if (!whole) return tl::unexpected(whole.error());
    judge(*whole);
    retain_all();
    return {};
}

void GroupRepair::add_reports(std::vector<RepairedFile>& reports) const {
    if (sources_.empty() && group_.unread.missing() > 0) {
        RepairedFile& report = reports.emplace_back();
        report.path = join(group_.folder, layout::checkpoint);
        report.topic = group_.meta.key.topic;
        report.action = RepairAction::replaced;
        report.reason = fmt::format("listed samples in no file: {}", group_.unread.missing());
    }
    for (const Source& source : sources_) {
        RepairedFile& report = reports.emplace_back(source.report);
        if (source.is_refused()) continue;
        report.added =
            static_cast<std::uint64_t>(std::ranges::count_if(source.samples, &Found::belongs));
        report.already = report.found - report.added;
        report.action = report.added > 0 ? RepairAction::restored : RepairAction::nothing_added;
        if (report.found == 0) report.reason = "no whole sample is in it";
    }
}

}  // namespace durability::store
