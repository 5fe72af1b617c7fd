#include "store/tables/segment_table.hpp"

namespace durability::store {

LogId SegmentTable::add(Group& group, WriterIndex writer, LogFile file) {
    return insert(group, writer, std::move(file), false);
}

LogId SegmentTable::add_buffer(Group& group, WriterIndex writer, LogFile file) {
    invariant(group.on_disk(), "only a group on disk has a write buffer");
    return insert(group, writer, std::move(file), true);
}

std::vector<LogId>& SegmentTable::list_of(const Segment& segment) const {
    SourceWriter& writer = groups_[segment.group]->writers[segment.writer];
    return segment.is_buffer ? writer.buffers : writer.logs;
}

void SegmentTable::seal_all(const Group& group) {
    for (const SourceWriter& writer : group.writers)
        seal(writer.logs);
}

bool SegmentTable::is_last_written(LogId id) const {
    const std::vector<LogId>& logs = list_of(*slots_[id]);
    const auto last = std::find_if(
        logs.rbegin(), logs.rend(), [this](LogId one) { return !slots_[one]->file.failed(); });
    return last != logs.rend() && *last == id;
}

void SegmentTable::relocate(SampleIndex::Entry& entry, LogId to, std::uint64_t offset) {
    Segment& source = *slots_[entry.log];
    Segment& target = *slots_[to];
    const std::uint64_t size = sample_frame_size(entry.flags, entry.payload_size);
    change_frames(source, [&] {
        source.live_bytes -= size;
        source.sample_bytes -= size;
    });
    --source.live_frames;
    change_frames(target, [&] { target.live_bytes += size; });
    ++target.live_frames;
    entry.log = to;
    entry.offset8 = static_cast<std::uint32_t>(offset / 8);
}

LogId SegmentTable::insert(Group& group, WriterIndex writer, LogFile file, bool is_buffer) {
    if (free_.empty()) {
        free_.push_back(end_of_ids());
        slots_.emplace_back();
        sealed_.push_back(false);
    }
    const LogId id = free_.back();
    free_.pop_back();
    const StorageKind storage = is_buffer ? StorageKind::memory : group.place();
    usage_[storage].files += file.size();
    group.unsafe_bytes += file.pending_bytes();
    pending_bytes_ += file.pending_bytes();
    if (file.file) {
        file.last_used = ++use_counter_;
        open_.push_back(id);
    }
    const std::uint64_t serial = next_serial_++;
    slots_[id] = std::make_unique<Segment>(
        Segment{std::move(file), group.handle, writer, serial, serial, storage, is_buffer});
    std::vector<LogId>& list = list_of(*slots_[id]);
    seal(list);
    list.push_back(id);
    sealed_[id] = false;
    return id;
}

void SegmentTable::release(LogId id) {
    Segment& segment = *slots_[id];
    Group& group = *groups_[segment.group];
    invariant(!is_being_rewritten(id), "a rewrite ends before its segment is released");
    std::erase(open_, id);
    std::erase(list_of(segment), id);
    group.unsafe_bytes -= segment.file.pending_bytes();
    pending_bytes_ -= segment.file.pending_bytes();
    usage_[segment.storage].files -= segment.file.size();
    change_frames(segment, [&] { segment.live_bytes = segment.sample_bytes = 0; });
    slots_[id].reset();
    free_.push_back(id);
}

void SegmentTable::mark_obsolete(LogId id) {
    Group& group = *groups_[slots_[id]->group];
    slots_[id]->obsolete = true;
    groups_.schedule_work(group).obsolete.push_back(id);
}

void SegmentTable::adopt_file(LogId id,
                              std::shared_ptr<File> file,
                              std::uint32_t salt,
                              std::uint64_t size) {
    Segment& segment = *slots_[id];
    change_file(segment, [&] { segment.file.adopt_synced(salt, size, size); });
    segment.serial = next_serial_++;
    segment.is_unchecked = false;  // the rewrite has checked each frame that it has copied
    keep_open(id, std::move(file));
}

void SegmentTable::set_lacks_rule(Group& group, bool lacks_rule) {
    if (group.lacks_rule == lacks_rule) return;
    for (const std::vector<LogId>& ids : {segments_of(group), buffers_of(group)}) {
        for (const LogId id : ids) {
            std::uint64_t& sum = without_rule_[slots_[id]->storage];
            sum = lacks_rule ? sum + slots_[id]->live_bytes : sum - slots_[id]->live_bytes;
        }
    }
    groups_.set_lacks_rule(group, lacks_rule);
}

void SegmentTable::switch_storage(Group& group) {
    const bool lacks_rule = group.lacks_rule;
    set_lacks_rule(group, false);
    const Usage moved = usage_of(group);
    Usage& from = usage_[group.on_disk() ? StorageKind::memory : StorageKind::disk];
    for (const auto bytes : {&Usage::files, &Usage::live, &Usage::dead}) {
        from.*bytes -= moved.*bytes;
        usage_[group.place()].*bytes += moved.*bytes;
    }
    for (const LogId id : segments_of(group)) {
        Segment& segment = *slots_[id];
        segment.storage = group.place();
        change_file(segment, [&] { segment.file.go_on_in(group.folder, safety_for(group)); });
        segment.serial = next_serial_++;
        segment.copies = {};
    }
    set_lacks_rule(group, lacks_rule);
    std::erase_if(open_, [this](LogId id) { return !slots_[id]->file.file; });
}

Status SegmentTable::open(Segment& segment) {
    segment.file.last_used = ++use_counter_;
    if (segment.file.file) return {};
    if (!segment.file.exists())
        return fail(Errc::internal, "open " + segment.file.path() + ": never made");
    reserve_descriptor();
    if (pinned_file_ && slots_[pinned_].get() == &segment) {
        // Its name may lead to the new file already.
        segment.file.file = pinned_file_;
    } else {
        const auto& patch = segment.file.patch;
        auto file = files_.open(segment.file.path(),
                                read_only_ || patch ? OpenMode::read_only : OpenMode::read_write);
        if (!file) return tl::unexpected(std::move(file.error()));
        segment.file.file = patch ? with_patch(std::move(*file), patch) : std::move(*file);
    }
    for (const LogId id : list_of(segment)) {
        if (slots_[id].get() == &segment) open_.push_back(id);
    }
    return {};
}

void SegmentTable::reserve_descriptor() {
    const std::size_t most = std::max<std::size_t>(8, options_.limits.open_files);
    if (open_.size() < most / 2) return;
    // One that is not synced has to stay open until it is, or a failure could go unnoticed.
    const auto clean_ones = [this] {
        return std::partition(open_.begin(), open_.end(), [this](LogId id) {
            return slots_[id]->file.waits_for_sync();
        });
    };
    auto clean = clean_ones();
    if (clean == open_.end()) {
        if (open_.size() < most) return;  // the next job syncs them
        sync_least_used(most / 4);
        clean = clean_ones();
    }
    // Every open segment was looked at, so a good part of them is closed.
    const auto count = std::min(open_.end() - clean, static_cast<std::ptrdiff_t>(most / 8));
    const auto kept = open_.end() - count;
    std::ranges::nth_element(clean, kept, open_.end(), std::greater{}, [this](LogId id) {
        return slots_[id]->file.last_used;
    });
    for (auto id = kept; id != open_.end(); ++id)
        slots_[*id]->file.file.reset();
    open_.erase(kept, open_.end());
}

Status SegmentTable::sync_tails(Group& group) {
    for (const LogId id : segments_of(group)) {
        Segment& segment = *slots_[id];
        if (!segment.file.holds_tail() || segment.obsolete) continue;
        Status done{};
        change_file(segment,
                    [&] { done = segment.file.sync_tail(files_, options_.disk_directory); });
        if (!done) return done;
        SourceWriter& writer = group.writers[segment.writer];
        if (pending_frames(writer.logs, Lacking::own_sync).empty())
            writer.synced = written_numbers(writer).greatest();
    }
    return {};
}

void SegmentTable::keep_open(LogId id, std::shared_ptr<File> file) {
    slots_[id]->file.file = std::move(file);
    if (std::ranges::find(open_, id) == open_.end()) open_.push_back(id);
}

Usage SegmentTable::usage_of(const Group& group) const {
    Usage sum;
    for (const LogId id : segments_of(group))
        sum.add(*slots_[id]);
    return sum;
}

StoreUse SegmentTable::use() const {
    return {groups_.total_samples(),
            usage_.disk.live,
            usage_.memory.live,
            groups_.retired_writers(),
            open_count(),
            pending_bytes_};
}

Safety SegmentTable::safety_for(const Group& group) const {
    if (!group.on_disk()) return Safety::written;
    return options_.sync == SyncPolicy::none ? Safety::none : Safety::synced;
}

bool SegmentTable::has_failed(const SourceWriter& writer) const {
    return std::ranges::any_of(writer.logs, [this](LogId id) {
        return slots_[id]->file.failed() && !slots_[id]->obsolete;
    });
}

bool SegmentTable::has_failed(const Group& group) const {
    return std::ranges::any_of(group.writers,
                               [this](const SourceWriter& writer) { return has_failed(writer); });
}

std::vector<PendingFrame> SegmentTable::unwritten_frames(const SourceWriter& writer) const {
    std::vector<LogId> failed = writer.logs;
    std::erase_if(failed, [this](LogId id) { return !slots_[id]->file.failed(); });
    return pending_originals(failed, Lacking::own_sync);
}

Arrival SegmentTable::written_through(const Group& group) const {
    Arrival last = group.flush.first_buffered == 0 ? max_arrival : group.flush.first_buffered - 1;
    if (!group.is_degraded()) return last;
    for (const SourceWriter& writer : group.writers) {
        const std::vector<PendingFrame> frames = unwritten_frames(writer);
        if (!frames.empty()) last = std::min(last, frames.front().arrival - 1);
    }
    return last;
}

NumberSet SegmentTable::written_numbers(const SourceWriter& writer) const {
    const std::vector<PendingFrame> frames = unwritten_frames(writer);
    if (frames.empty()) return writer.flushed_numbers();
    return writer.flushed_numbers().below(
        std::ranges::min(frames, {}, &PendingFrame::number).number);
}

bool SegmentTable::may_drop_frames(const Group& group) const {
    if (!group.is_degraded()) return true;
    return group.lacks_space && !is_being_copied(group) &&
           group.replacements.newest_released <= written_through(group);
}

bool SegmentTable::is_leaving(const SourceWriter& writer) const {
    const auto is_obsolete = [this](LogId id) { return slots_[id]->obsolete; };
    return writer.leaving && std::ranges::all_of(writer.logs, is_obsolete) &&
           std::ranges::all_of(writer.buffers, is_obsolete);
}

std::vector<PendingFrame> SegmentTable::pending_frames(const std::vector<LogId>& of,
                                                       Lacking lacking) const {
    std::vector<PendingFrame> frames;
    for (const LogId id : of) {
        if (slots_[id]->obsolete) continue;
        const LogFile& file = slots_[id]->file;
        const auto parts = lacking == Lacking::any_copy ? file.unbacked() : file.pending();
        for (const LogFile::Pending& part : parts) {
            const std::uint32_t salt = file.salt();
            ByteView rest = part.bytes;
            std::uint64_t lead = 0;
            FrameHeader header;
            while (rest.size() >= lead + frame_header_size &&
                   decode_frame_header(rest.data() + lead, salt, header)) {
                const std::uint64_t size = lead + frame_size(header.payload_length);
                if (header.kind == FrameKind::set) {
                    lead = size;
                    continue;
                }
                SampleFrame sample;
                const ByteView body = rest.subspan(lead + frame_header_size, header.payload_length);
                if (header.kind == FrameKind::sample && decode_sample(header.flags, body, sample)) {
                    frames.push_back({sample.arrival,
                                      SequenceNumber{sample.number},
                                      rest.first(size),
                                      salt,
                                      lead,
                                      slots_[id]->has_copy_of(sample.arrival)});
                }
                rest = rest.subspan(size);
                lead = 0;
            }
        }
    }
    // Segments come in order: the original comes before its copy.
    sort_by_arrival(frames, [](const PendingFrame& frame) { return frame.arrival; });
    return frames;
}

std::vector<PendingFrame> SegmentTable::pending_originals(const std::vector<LogId>& of,
                                                          Lacking lacking) const {
    std::vector<PendingFrame> frames = pending_frames(of, lacking);
    std::erase_if(frames, [](const PendingFrame& frame) { return frame.is_copy; });
    return frames;
}

SequenceNumber SegmentTable::last_durable(const SourceWriter& writer) const {
    // Under the other policies what is written is acknowledged, and only what could not be written
    // is not.
    const bool waits_for_sync = options_.sync == SyncPolicy::commit;
    std::vector<LogId> unsafe;
    std::ranges::copy_if(writer.logs, std::back_inserter(unsafe), [&](LogId id) {
        return waits_for_sync || slots_[id]->file.failed();
    });
    // A buffer has pending frames only if it has failed.
    unsafe.insert(unsafe.end(), writer.buffers.begin(), writer.buffers.end());
    SequenceNumber last = std::max(writer.known.settled(), writer.passed);
    for (const PendingFrame& frame : pending_originals(unsafe, Lacking::any_copy))
        last = std::min(last, previous(frame.number));
    return last;
}

void SegmentTable::check_invariants() const {
    ByStorage<Usage> sums;
    ByStorage<std::uint64_t> without_rule;
    std::uint64_t pending = 0;
    for (const auto& segment : slots_) {
        if (!segment) continue;
        if (groups_[segment->group]->lacks_rule)
            without_rule[segment->storage] += segment->live_bytes;
        sums[segment->storage].add(*segment);
        invariant(segment->replaced.size() <= segment->live_frames,
                  "a replaced frame counts as live until its replacement is on disk");
        pending += segment->file.pending_bytes();
    }
    invariant(sums.disk == usage_.disk && sums.memory == usage_.memory && pending == pending_bytes_,
              "octets in use are those of the logs");
    invariant(
        without_rule.disk == without_rule_.disk && without_rule.memory == without_rule_.memory,
        "the bytes without a rule are those of such groups");
    for (const LogId id : open_)
        invariant(slots_[id] != nullptr, "an open segment is in the table");
}

// Of the open segments that wait for a sync, those that were used longest ago. The store waits for
// them, so they are synced at the same time.
void SegmentTable::sync_least_used(std::size_t count) {
    std::vector<LogId> waiting;
    std::ranges::copy_if(open_, std::back_inserter(waiting), [this](LogId id) {
        // Of two syncs of a file only the first says that it failed.
        return slots_[id]->file.waits_for_sync() && !slots_[id]->in_job;
    });
    std::ranges::sort(waiting, {}, [this](LogId id) { return slots_[id]->file.last_used; });
    waiting.resize(std::min(count, waiting.size()));
    std::vector<Status> outcomes(waiting.size());
    files_.for_each(waiting.size(), [&](std::size_t i) {
        const LogFile& segment = slots_[waiting[i]]->file;
        outcomes[i] = segment.file->sync();
        if (outcomes[i] && !segment.is_named())
            outcomes[i] = files_.sync_directory(segment.folder());
    });
    for (std::size_t i = 0; i < waiting.size(); ++i) {
        Segment& segment = *slots_[waiting[i]];
        if (outcomes[i]) {
            change_file(segment, [&] { segment.file.on_synced(segment.file.size()); });
            segment.file.set_named();
        } else {
            segment.file.on_sync_failed();
            failures_.emplace_back(segment.group, std::move(outcomes[i].error()));
        }
    }
}

}  // namespace durability::store
