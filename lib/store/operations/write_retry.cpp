#include "store/operations/write_retry.hpp"

#include <tuple>

namespace durability::store {

void WriteRetry::request(Out& out) {
    if (lock_.is_lost()) return;
    records_.try_again();
    retry_all(StorageKind::memory, out);
    disk_retry_due_ = true;
}

void WriteRetry::retry_disk_groups(Out& out) {
    if (std::exchange(disk_retry_due_, false)) retry_all(StorageKind::disk, out);
}

void WriteRetry::retry_group(Group& group, Out& out) {
    if (lock_.is_lost() || is_being_copied(group)) return;
    writer_.flush(out);
    const std::uint64_t room = quota_.free_space(group.place);
    // What is dead gives back as much as soon as segments can be rewritten; the reserve is there to
    // do it.
    if (group.unsafe_bytes > std::max(room, segments_.usage()[group.place].dead))
        return health_.degrade(group, quota_.no_space_error(group), out);
    Moved moved;
    Status done{};
    for (WriterIndex index = 0; index < group.writers.size() && done; ++index) {
        if (group.writers[index].in_use) done = move_pending(group, index, moved);
    }
    finish_move(group, moved);
    if (!done && done.error().code == Errc::not_found)
        return health_.lose(group.folder, "the folder was removed while in use", out);
    // What is left is moved by the next attempt.
    if (!done) return health_.degrade(group, done.error(), out);
    if (group.on_disk()) return GroupHealth::set_healing(group);
    if (groups_.has_work(group) && !chores_.run_now(group, out)) return;
    finish_retry(group, out);
}

void WriteRetry::add_retried_groups(SyncWork& job, Out& out) {
    for (const GroupHandle handle : health_.degraded_groups()) {
        Group& group = *groups_[handle];
        if (!group.is_healing()) continue;
        committer_.add_files_of(job, group, out);
        if (!group.is_healing()) continue;  // a file could not be opened
        if (groups_.has_work(group)) job.chores.push_back(chores_.plan(group));
        job.healing.push_back(handle);
    }
}

void WriteRetry::finish_job(const SyncWork& work, Out& out) {
    health_.report_failures(out);
    for (const GroupHandle handle : work.healing) {
        Group& group = *groups_[handle];
        if (group.is_healing()) finish_retry(group, out);
    }
}

void WriteRetry::retry_all(StorageKind storage, Out& out) {
    const std::vector<GroupHandle> degraded = health_.degraded_groups();
    for (const GroupHandle handle : degraded) {
        if (groups_[handle]->place == storage) retry_group(*groups_[handle], out);
    }
}

void WriteRetry::finish_retry(Group& group, Out& out) {
    const bool any_failed = std::ranges::any_of(
        group.writers, [this](const SourceWriter& writer) { return segments_.has_failed(writer); });
    if (!invariant(!any_failed, "the logs of a topic that is healed take what is written")) {
        health_.suspend(group);  // the next attempt moves what is left
        return;
    }
    health_.set_healthy(group, out);
    for (const LogId id : segments_of(group)) {
        if (segments_[id].wanted) queue_.consider(id);
    }
    // Marks that waited for this are committed by the next begin_sync().
    committer_.resume_commits(group);
}

Status WriteRetry::move_pending(Group& group, WriterIndex index, Moved& moved) {
    if (!segments_.has_failed(group.writers[index])) return {};
    // One new segment for everything that is not durable, because its marks speak for all of the
    // writer's numbers.
    const std::vector<LogId> all = group.writers[index].logs;
    std::vector<PendingFrame> frames = segments_.pending_originals(all, Lacking::own_sync);
    // What stands in a younger segment and is durable there stays there, so that the segments of a
    // writer stay in arrival order.
    auto& places = moved.places;
    for (const LogId id : all) {
        const Segment& segment = segments_[id];
        if (segment.obsolete) continue;
        for (const auto& [arrival, offset] : segment.copies) {
            if (offset < segment.file.safe()) places.emplace(arrival, Place{id, offset});
        }
    }
    std::erase_if(frames,
                  [&](const PendingFrame& frame) { return places.contains(frame.arrival); });
    const auto made = writer_.create_segment(group, index, frames);
    if (!made) return tl::unexpected(made.error());

    // Nothing below can fail: the frames are written to the new file, finish_move() does the rest.
    for (const auto& [arrival, offset] : *made)
        places.emplace(arrival, Place{group.writers[index].logs.back(), offset});
    for (const LogId id : all) {
        Segment& segment = segments_[id];
        segment.copies = {};
        if (!segment.obsolete && (segment.file.failed() || segment.file.pending_bytes() > 0))
            moved.from.push_back(id);
    }
    return {};
}

void WriteRetry::finish_move(Group& group, const Moved& moved) {
    // It has copied what goes, or lacks what comes.
    compactor_.abandon_rewrite_of(group);
    relocate(group, moved);
    for (const LogId id : moved.from) {
        Segment& source = segments_[id];
        invariant(!source.in_job, "a log is not cut while a job syncs it");
        // A file that can be opened again is cut; one that cannot stays as it is.
        if (source.file.exists()) std::ignore = segments_.open(source);
        segments_.change_file(source, [&] { source.file.give_up_pending(); });
        // Of one that was never synced nothing is left.
        if (source.file.safe() > 0) continue;
        if (!source.file.exists() || remove_if_present(files_, source.file.path()))
            segments_.release(id);
    }
}

void WriteRetry::relocate(Group& group, const Moved& moved) {
    const auto& places = moved.places;
    if (places.empty() || moved.from.empty()) return;
    Arrival first = max_arrival;
    for (const auto& [arrival, place] : places)
        first = std::min(first, arrival);
    std::vector<bool> has_moved(segments_.end_of_ids(), false);
    for (const LogId id : moved.from)
        has_moved[id] = true;
    for (const auto& history : group.histories) {
        SampleIndex& samples = history->index;
        for (auto at = samples.lower_bound(first); at != samples.end_position(); ++at) {
            SampleIndex::Entry& entry = samples.at(at);
            if (entry.dead || !has_moved[entry.log]) continue;
            Segment& source = segments_[entry.log];
            if (entry.offset() < source.file.pending_begin()) continue;
            const auto place = places.find(entry.arrival);
            if (!invariant(place != places.end(), "what a log gives up stands in another"))
                continue;
            Segment& target = segments_[place->second.log];
            entry.log = place->second.log;
            entry.offset8 = static_cast<std::uint32_t>(place->second.offset / 8);
            const std::uint64_t size = sample_frame_size(entry.flags, entry.payload_size);
            segments_.change_frames(source, [&] {
                source.live_bytes -= size;
                source.sample_bytes -= size;
            });
            --source.live_frames;
            segments_.change_frames(target, [&] { target.live_bytes += size; });
            ++target.live_frames;
        }
    }
}

}  // namespace durability::store
