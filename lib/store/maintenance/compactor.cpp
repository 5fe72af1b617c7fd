#include "store/maintenance/compactor.hpp"

#include <tuple>

namespace durability::store {

namespace {

// Dead frames may take so large a part of what live ones may take.
constexpr std::uint64_t part_of_dead = 4;
constexpr std::uint64_t slice_bytes = 1U << 20U;
constexpr std::uint32_t slice_entries = 1U << 18U;
constexpr std::uint64_t window_bytes = 256U << 10U;

bool is_whole(ByteView bytes, std::uint32_t salt, Arrival arrival) {
    SampleFrame frame;
    return decode_sample_frame(bytes, salt, frame) && frame.arrival == arrival &&
           sample_frame_size(frame.flags, frame.payload.size()) == bytes.size();
}

}  // namespace

CompactionBegun Compactor::compact(const CompactGroup& command) {
    if (!groups_.contains(command.group))
        return {command.ticket, command.group, no_such_group(command.group)};
    std::uint64_t count = 0;
    for (const SourceWriter& writer : groups_[command.group]->writers) {
        for (const LogId id : writer.logs) {
            Segment& segment = segments_[id];
            const bool empty = segment.live_frames == 0 && !segments_.is_last_written(id);
            if (segment.obsolete || (segment.dead_bytes() == 0 && !empty)) continue;
            queue_.request(id);
            if (queue_.is_scheduled(id)) ++count;
        }
    }
    return {command.ticket, command.group, count};
}

std::uint64_t Compactor::dead_bound(StorageKind storage) const {
    return quota_.effective_limit(storage) / part_of_dead;
}

bool Compactor::is_crowded() const {
    return segments_.usage().disk.dead > dead_bound(StorageKind::disk) ||
           segments_.usage().memory.dead > dead_bound(StorageKind::memory);
}

bool Compactor::work_due() const {
    return rewrite_ ? rewrite_->stage == Rewrite::Stage::copying : !queue_.empty();
}

void Compactor::do_slice(Out& out) {
    if (!work_due()) return;
    if (rewrite_) return continue_rewrite(out);
    if (const auto id = queue_.pop()) begin_compaction(*id, out);
}

void Compactor::add_slice_sync(SyncWork& job) {
    if (!rewrite_ || rewrite_->stage != Rewrite::Stage::syncing) return;
    Chore chore;
    chore.sync(rewrite_->target);
    chore.done = [this](const Status& outcome, Out& /*out*/) {
        if (!rewrite_ || rewrite_->stage != Rewrite::Stage::syncing) return;
        rewrite_->stage = Rewrite::Stage::copying;
        if (!outcome) abandon_rewrite();
    };
    job.chores.push_back(std::move(chore));
}

const Rewrite* Compactor::finished_rewrite(const Group& group) {
    if (!rewrite_ || rewrite_->stage != Rewrite::Stage::finishing ||
        segments_[rewrite_->log].group != group.handle)
        return nullptr;
    if (!segments_[rewrite_->log].obsolete) return &*rewrite_;
    abandon_rewrite();
    return nullptr;
}

void Compactor::swap_in() {
    Rewrite& job = *rewrite_;
    Segment& segment = segments_[job.log];
    Group& group = *groups_[segment.group];

    segments_.adopt_file(job.log, job.target, job.salt, job.size);
    segments_.change_frames(segment, [&] { segment.sample_bytes = job.copied; });
    SampleIndex& index = history_of(group, group.writers[segment.writer]).index;
    auto at = job.moved.empty() ? index.end_position() : index.lower_bound(job.moved[0].first);
    for (const auto& [arrival, offset] : job.moved) {
        while (at != index.end_position() && index.at(at).arrival < arrival)
            ++at;
        if (at == index.end_position() || index.at(at).arrival != arrival) continue;
        if (invariant(index.at(at).log == job.log, "what is rewritten stands in its log still"))
            index.at(at).offset8 = static_cast<std::uint32_t>(offset / 8);
    }
    for (ReplacedFrame& frame : segment.replaced) {
        const auto moved = std::ranges::lower_bound(
            job.moved, frame.entry.arrival, {}, [](const auto& one) { return one.first; });
        if (invariant(moved != job.moved.end() && moved->first == frame.entry.arrival,
                      "a rewrite keeps the frames whose replacements are not on disk"))
            frame.entry.offset8 = static_cast<std::uint32_t>(moved->second / 8);
    }
    segment.copies = {};  // the same job has synced the older segments
    ++compactions_;
    const LogId id = job.log;
    rewrite_.reset();
    segments_.unpin();
    queue_.consider(id);
}

void Compactor::on_removed(LogId id) {
    if (segments_.is_being_rewritten(id)) abandon_rewrite();
    segments_.release(id);
    ++compactions_;
}

void Compactor::abandon_rewrite() {
    if (!rewrite_) return;
    queue_.want(rewrite_->log);
    std::ignore = files_.remove(rewrite_->target_path);  // else the next start does
    rewrite_.reset();
    segments_.unpin();
}

void Compactor::abandon_rewrite_of(const Group& group) {
    if (rewrite_ && segments_[rewrite_->log].group == group.handle) abandon_rewrite();
}

void Compactor::check_invariants() const {
    for (LogId id = 0; id < segments_.end_of_ids(); ++id) {
        invariant(segments_.is_being_rewritten(id) == (rewrite_ && id == rewrite_->log),
                  "exactly the segment that is being rewritten is pinned");
    }
}

void Compactor::bound_dead_frames(StorageKind storage) {
    const Usage& usage = segments_.usage()[storage];
    const std::uint64_t bound = dead_bound(storage);
    if (usage.dead <= std::max(bound, threshold_[storage])) return;
    std::vector<LogId> candidates;
    for (LogId id = 0; id < segments_.end_of_ids(); ++id) {
        if (segments_.find(id) && segments_[id].storage == storage && !segments_[id].is_buffer &&
            segments_[id].dead_bytes() > 0)
            candidates.push_back(id);
    }
    // Those first that give back most.
    std::ranges::sort(
        candidates, std::greater{}, [this](LogId id) { return segments_[id].dead_bytes(); });
    std::uint64_t left = usage.dead;
    for (const LogId id : candidates) {
        if (left <= bound / 2) break;
        queue_.request(id);
        if (queue_.is_scheduled(id)) left -= segments_[id].dead_bytes();
    }
    threshold_[storage] = left + bound / 2;
}

void Compactor::begin_compaction(LogId id, Out& out) {
    Segment& segment = segments_[id];
    Group& group = *groups_[segment.group];
    // The next sweep considers it again.
    if (segment.obsolete || segment.file.failed() || !segments_.may_drop_frames(group)) return;
    SourceWriter& writer = group.writers[segment.writer];
    const bool newest = segments_.is_last_written(id);
    const bool is_active = segments_.active_of(writer.logs) == id;
    if (is_active && !queue_.is_wanted(id)) {
        // What is appended from now on goes to a new segment. When only the newest samples are
        // kept, it replaces everything in this one before long, and there is nothing to copy.
        writer_.flush(out);
        segments_.seal(writer.logs);
        return queue_.postpone(id);
    }
    if (is_active) segments_.seal(writer.logs);
    // Its numbers are in the marks of a newer segment.
    if (!newest && segment.live_frames == 0) return segments_.mark_obsolete(id);
    writer_.flush(out);
    if (auto opened = segments_.open(segment); !opened || segment.file.failed()) return;

    const std::string path = segment.file.path() + std::string(layout::temporary_suffix);
    const auto target = files_.open(path, OpenMode::create);
    if (!target) return;
    const std::uint32_t salt = new_salt();
    const Buffer front = segment_front(group, segment.file.name(), writer.policies, salt);
    rewrite_ = {
        .log = id, .target = *target, .target_path = path, .salt = salt, .size = front.size()};
    segments_.pin(id);
    queue_.on_rewrite_begun(id);  // what is purged from now on may be copied before
    if (auto done = rewrite_->target->write(0, front); !done) abandon_rewrite();
}

bool Compactor::take_slice(Rewrite& job, std::vector<SampleIndex::Entry>& frames) const {
    const Segment& segment = segments_[job.log];
    Group& group = *groups_[segment.group];
    const SampleIndex& index = history_of(group, group.writers[segment.writer]).index;
    const Arrival from = job.cursor;
    std::uint64_t bytes = 0;
    std::uint32_t seen = 0;
    auto at = index.lower_bound(from);
    for (; at != index.end_position() && bytes < slice_bytes && seen < slice_entries;
         ++at, ++seen) {
        const SampleIndex::Entry& entry = index.at(at);
        job.cursor = entry.arrival + 1;
        if (entry.dead || entry.log != job.log) continue;
        frames.push_back(entry);
        bytes += sample_frame_size(entry.flags, entry.payload_size);
    }
    const bool is_last = at == index.end_position();
    for (const ReplacedFrame& held : segment.replaced) {
        if (held.entry.arrival >= from && (is_last || held.entry.arrival < job.cursor))
            frames.push_back(held.entry);
    }
    if (!segment.replaced.empty()) std::ranges::sort(frames, {}, &SampleIndex::Entry::arrival);
    return is_last;
}

void Compactor::continue_rewrite(Out& out) {
    Rewrite& job = *rewrite_;
    Segment& segment = segments_[job.log];
    Group& group = *groups_[segment.group];
    if (segment.obsolete || segment.file.failed() || !segments_.may_drop_frames(group))
        return abandon_rewrite();
    if (auto opened = segments_.open(segment); !opened) return abandon_rewrite();

    std::string failure = "found while compacting";
    Buffer bytes;
    bytes.reserve(slice_bytes);
    Buffer window;
    std::uint64_t window_at = 0;
    std::vector<SampleIndex::Entry> frames;
    const bool is_last = take_slice(job, frames);
    for (const SampleIndex::Entry& entry : frames) {
        const std::uint64_t size = sample_frame_size(entry.flags, entry.payload_size);
        // Neighbours are mostly kept together, and a call for each would take most of the time.
        if (entry.offset() < window_at || entry.offset() + size > window_at + window.size()) {
            window_at = entry.offset();
            window.resize(std::max(size, window_bytes));
            const auto got = segment.file.read(window_at, window);
            window.resize(got ? *got : 0);
            if (!got) failure = got.error().text();
        }
        const std::uint64_t skip = entry.offset() - window_at;
        if (skip + size > window.size() ||
            !is_whole(ByteView(window).subspan(skip, size), segment.file.salt(), entry.arrival)) {
            // Copying damage would hide it. The file stays as it is, for `verify` and `repair`.
            reporter_.report(out,
                             EventKind::CorruptLog,
                             {{"file", segment.file.path()},
                              {"offset", std::to_string(entry.offset())},
                              {"reason", failure},
                              {"topic", group.meta.key.topic}});
            segment.unreadable = true;
            return abandon_rewrite();
        }
        job.moved.emplace_back(entry.arrival, job.size + bytes.size());
        const auto begin = window.begin() + static_cast<std::ptrdiff_t>(skip);
        bytes.insert(bytes.end(), begin, begin + static_cast<std::ptrdiff_t>(size));
    }
    salt_frames(bytes, segment.file.salt() ^ job.salt);
    write_slice(group, bytes, is_last);
}

void Compactor::write_slice(Group& group, const Buffer& bytes, bool complete) {
    Rewrite& job = *rewrite_;
    if (group.on_disk()) group.wear.add(bytes.size(), reporter_.mono());
    if (!bytes.empty()) {
        if (auto done = job.target->write(job.size, bytes); !done) return abandon_rewrite();
        job.size += bytes.size();
        job.copied += bytes.size();
    }
    if (complete) {
        if (auto done = end_copying(); !done) abandon_rewrite();
    } else if (group.on_disk()) {
        job.stage = Rewrite::Stage::syncing;
    }
}

Status Compactor::end_copying() {
    Rewrite& job = *rewrite_;
    Segment& segment = segments_[job.log];
    Group& group = *groups_[segment.group];
    SourceWriter& writer = group.writers[segment.writer];
    Buffer back;
    if (segments_.is_last_written(job.log)) {
        encode_marks(segments_.written_numbers(writer), back);
        // An older segment may say otherwise.
        if (writer.retired || writer.logs.size() > 1) encode_expiry(writer.expiry(), back);
    }
    // It vouches for what is synced together with it: both become the segment by one rename.
    encode_commit({job.size + back.size(), job.size + back.size()}, back);
    salt_frames(back, job.salt);
    if (auto done = job.target->write(job.size, back); !done) return done;
    job.size += back.size();
    job.stage = Rewrite::Stage::finishing;
    groups_.schedule_work(group);
    return {};
}

}  // namespace durability::store
