#include "store/write/segment_writer.hpp"

#include "store/log/group_meta.hpp"

#include <tuple>

namespace durability::store {

Buffer segment_front(const Group& group,
                     const LogName& name,
                     const WriterPolicies& policies,
                     std::uint32_t salt) {
    Buffer front;
    encode_file_header({.compatible_flags = group.meta.key.keyed ? ended_first_flag : 0,
                        .incompatible_flags = incompatible_flags_of(group.meta.key),
                        .writer = name.writer,
                        .group = group.hash,
                        .segment = name.segment,
                        .salt = salt},
                       front);
    encode_group_frame(group.meta, front);
    policies.encode(front);
    salt_frames(std::span(front).subspan(file_header_size), salt);
    return front;
}

bool SegmentWriter::is_full(const Group& group, const Segment& segment, std::uint64_t size) const {
    // One that repeats older ones goes on until these are synced: the next would repeat it all
    // again.
    if (segment.file.failed() || !segment.copies.empty()) return false;
    const std::uint64_t end = segment.file.end();
    if (!group.on_disk()) return end + size >= segment_bytes(group);
    // The next segment would repeat what is not synced, which only a sample is worth.
    if (end - segment.file.safe() >= large_value) return size > 0 && end >= segment_bytes(group);
    if (end >= segment_bytes(group)) return true;
    if (size < large_value || segment.sample_bytes == 0 || group.meta.key.keyed) return false;
    const Contract contract = group.writers[segment.writer].policies.contract(group.meta);
    return contract.history == ContractHistory::keep_last && contract.depth == 1;
}

LogId SegmentWriter::active_segment(Group& group, WriterIndex index, Out& out, std::uint64_t size) {
    SourceWriter& writer = group.writers[index];
    if (const auto active = segments_.active_of(writer.logs)) {
        const LogId id = *active;
        const Segment& segment = segments_[id];
        if (!is_full(group, segment, size)) return id;
        // What the next one's marks speak about is in a file.
        flush(out);
        if (segment.file.failed()) return id;
        segments_.seal(writer.logs);
        queue_.consider(id);
    }
    // While a topic is healed its files take what is written, as far as known.
    if (!group.is_degraded() || group.is_healing()) {
        // The next segment's marks must not be on disk before the samples they speak about: what is
        // not yet durable stands in both, and counts once (LOG-FORMAT.md, section 6).
        auto made = create_segment(
            group, index, segments_.pending_originals(writer.logs, Lacking::own_sync));
        if (made) {
            segments_[writer.logs.back()].copies = std::move(*made);
            return writer.logs.back();
        }
        health_.degrade(group, made.error(), out);
    }
    return add_unwritten_segment(group, index);
}

LogId SegmentWriter::add_unwritten_segment(Group& group, WriterIndex index) {
    SourceWriter& writer = group.writers[index];
    LogFile file(group.folder, {writer.guid, writer.next_segment++}, segments_.safety_for(group));
    file.fail_from_start();
    return segments_.add(group, index, std::move(file));
}

LogId SegmentWriter::segment_for(Group& group, WriterIndex index, std::uint64_t size, Out& out) {
    if (quota_.reserve_space(group, size)) {
        const LogId id = active_segment(group, index, out, size);
        add_to_batch(id);
        return id;
    }
    // The bytes wait in memory, and are not acknowledged. The segments so far stay as they are, so
    // that they can be compacted meanwhile.
    auto id = segments_.active_of(group.writers[index].logs);
    if (!id || !segments_[*id].file.failed()) {
        flush(out);
        id = add_unwritten_segment(group, index);
    }
    health_.degrade_for_space(group, quota_.no_space_error(group), out);
    add_to_batch(*id);
    return *id;
}

Result<Placements> SegmentWriter::create_segment(Group& group,
                                                 WriterIndex index,
                                                 const std::vector<PendingFrame>& content) {
    SourceWriter& writer = group.writers[index];
    LogFile file(group.folder, {writer.guid, writer.next_segment}, segments_.safety_for(group));
    const std::uint32_t salt = new_salt();
    Buffer front = segment_front(group, file.name(), writer.policies, salt);
    if (writer.known.has_open_holes() && !content.empty()) {
        // A power cut may leave the content without the marks behind it.
        const std::size_t at = front.size();
        const PendingFrame lowest = std::ranges::min(content, {}, &PendingFrame::number);
        encode_marks(writer.flushed_numbers().below(lowest.number), front);
        salt_frames(std::span(front).subspan(at), salt);
    }
    Placements placements;
    // Behind the content: whoever reads that a number is known has read the sample too.
    Buffer frames;
    for (const PendingFrame& frame : content) {
        const std::size_t at = frames.size();
        placements.emplace_back(frame.arrival, front.size() + at + frame.lead);
        frames.insert(frames.end(), frame.bytes.begin(), frame.bytes.end());
        salt_frames(std::span(frames).subspan(at), frame.salt);
    }
    encode_marks(writer.flushed_numbers(), frames);
    // An older segment may say otherwise.
    if (!writer.logs.empty()) encode_expiry(writer.expiry(), frames);
    salt_frames(frames, salt);

    if (auto made = make_folder(group); !made) return tl::unexpected(std::move(made.error()));
    segments_.reserve_descriptor();
    auto handle = files_.open(file.path(), OpenMode::create);
    if (!handle) return tl::unexpected(std::move(handle.error()));
    Status done = (*handle)->write(0, front);
    if (done) done = (*handle)->write(front.size(), frames);
    if (!done) {
        std::ignore = files_.remove(file.path());
        return tl::unexpected(std::move(done.error()));
    }

    // Nothing below can fail. Older segments are only given up by work that first syncs this one,
    // because it says what they knew.
    if (group.on_disk() || options_.media.is_runtime_on_disk)
        group.wear.add(front.size() + frames.size(), reporter_.mono());
    file.adopt_written(salt, front.size(), std::move(frames));
    file.file = std::move(*handle);
    const LogId id = segments_.add(group, index, std::move(file));
    for (const PendingFrame& frame : content)
        segments_.add_frames(segments_[id], frame.bytes.size() - frame.lead);
    ++writer.next_segment;
    mark_dirty(id);
    mark_folder_dirty(group);
    return placements;
}

void SegmentWriter::add_to_batch(LogId id) {
    if (batch_.insert(id)) touched_.insert(id);
}

Buffer& SegmentWriter::batch_of(Group& group, WriterIndex index, Out& out) {
    const LogId id = active_segment(group, index, out, 0);
    add_to_batch(id);
    return segments_[id].file.batch();
}

void SegmentWriter::write_expiry(Group& group, WriterIndex index, Out& out) {
    const SourceWriter& writer = group.writers[index];
    encode_expiry(writer.expiry(), batch_of(group, index, out));
}

void SegmentWriter::forget_numbers(Group& group, WriterIndex index, Out& out) {
    SourceWriter& writer = group.writers[index];
    writer.known.clear();
    writer.synced = writer.last_unregister = writer.passed = {};
    encode_marks(writer.known, batch_of(group, index, out));
}

void SegmentWriter::flush(Out& out) {
    for (const LogId id : batch_.order()) {
        Segment* const listed = segments_.find(id);
        if (listed == nullptr) continue;
        Segment& segment = *listed;
        Group& group = *groups_[segment.group];
        Status ready = segment.file.failed() ? Status{} : segments_.open(segment);
        if (!ready) segment.file.on_sync_failed();
        Status done{};
        const std::uint64_t bytes = segment.file.end() - segment.file.size();
        segments_.change_file(segment, [&] { done = segment.file.write_batch(); });
        const bool wears =
            segment.storage == StorageKind::disk || options_.media.is_runtime_on_disk;
        if (wears && !segment.file.failed()) group.wear.add(bytes, reporter_.mono());
        if (!ready) done = ready;
        if (!done) health_.degrade(group, done.error(), out);
        mark_dirty(id);
        quota_.report_backlog(group, out);
    }
    batch_.clear();
    health_.report_failures(out);
}

void SegmentWriter::write_commit_frames(Out& out) {
    for (const LogId id : touched_.take_all()) {
        Segment& segment = segments_[id];
        const Group& group = *groups_[segment.group];
        if (segment.obsolete || (group.is_buffered() && !segment.is_buffer)) continue;
        // There is more to vouch for when it is synced itself, and a copy would lack this.
        const bool must_wait = segment.file.is_backed() || is_being_copied(group);
        if (!must_wait && segment.file.add_commit_frame()) batch_.insert(id);
        if (must_wait || segment.file.awaits_commit_frame()) touched_.insert(id);
    }
    flush(out);
}

void SegmentWriter::write_all_commit_frames(Out& out) {
    touched_.clear();
    for (LogId id = 0; id < segments_.end_of_ids(); ++id) {
        if (segments_.find(id) && !segments_[id].unreadable) touched_.insert(id);
    }
    write_commit_frames(out);
}

void SegmentWriter::add_commit_frames(const Group& group) {
    for (const LogId id : segments_of(group)) {
        Segment& segment = segments_[id];
        if (!segment.unreadable && !segment.obsolete && segment.file.add_commit_frame())
            batch_.insert(id);
    }
}

void SegmentWriter::mark_all_dirty() {
    for (LogId id = 0; id < segments_.end_of_ids(); ++id) {
        if (segments_.find(id) && segments_[id].file.needs_sync()) dirty_.insert(id);
    }
}

void SegmentWriter::mark_folder_dirty(Group& group) {
    if (group.on_disk()) dirty_folders_.insert(group.handle);
}

void SegmentWriter::add_dirty_folders(SyncWork& job, bool all) {
    const std::vector<GroupHandle> dirty = dirty_folders_.order();
    for (const GroupHandle handle : dirty) {
        Group& group = *groups_[handle];
        // Together with its segments: one whose name may be lost is as good as not synced.
        if (!job.has_group[handle] && (!all || group.is_degraded())) continue;
        dirty_folders_.erase(handle);
        job.has_group[handle] = true;
        job.folders.push_back({handle, group.folder});
    }
}

void SegmentWriter::check_invariants() const {
    invariant(batch_.empty(), "each command writes its batch");
    for (const GroupHandle handle : dirty_folders_.order())
        invariant(groups_[handle] != nullptr, "a folder to be synced belongs to a group");
}

std::uint64_t SegmentWriter::segment_bytes(const Group& group) const {
    if (group.on_disk()) {
        // The rewrite of a segment has to fit into the reserve.
        const std::uint64_t half = options_.limits.reserve_disk / 2;
        if (half == 0) return options_.segment_bytes;
        return std::min(options_.segment_bytes, std::max(options_.compaction_floor, half));
    }
    // There is little space: what is replaced is to go with its whole segment, without a copy.
    constexpr std::uint64_t part_of_log = 32;
    return std::min(
        options_.segment_bytes,
        std::max(options_.compaction_floor, quota_.effective_limit(group.place()) / part_of_log));
}

// With the first segment. What is acknowledged waits for the metadata too: both are of the next
// job.
Status SegmentWriter::make_folder(Group& group) {
    if (group.has_folder) return {};
    if (auto made = files_.make_directory(group.folder); !made) return made;
    group.has_folder = group.work.make_folder = group.work.meta = true;
    groups_.schedule_work(group);
    return {};
}

void SegmentWriter::mark_dirty(LogId id) {
    if (segments_[id].file.waits_for_sync()) dirty_.insert(id);
}

}  // namespace durability::store
