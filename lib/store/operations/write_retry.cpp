#include "store/operations/write_retry.hpp"

#include <cerrno>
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
    const std::uint64_t room = quota_.free_space(group.place());
    // What is dead gives back as much as soon as segments can be rewritten; the reserve is there to
    // do it.
    const std::uint64_t dead =
        segments_.usage()[group.place()].dead + group.replacements.held_bytes;
    // After a purge, the frames that wait need no space at all.
    const bool is_empty = group.lacks_space && group.replacements.held_bytes == 0 &&
                          std::ranges::all_of(group.histories, [](const auto& one) {
                              return one->index.size() == 0;
                          });
    Status done = is_empty ? Status{} : segments_.sync_tails(group);
    if (done && !is_empty && group.unsafe_bytes > std::max(room, dead))
        return health_.degrade_for_space(group, quota_.no_space_error(group), out);
    if (is_empty) groups_.schedule_work(group).checkpoint = true;
    Moved moved;
    for (WriterIndex index = 0; index < group.writers.size() && done; ++index) {
        if (group.writers[index].in_use) done = move_pending(group, index, is_empty, moved);
    }
    finish_move(group, moved);
    if (!done && done.error().code == Errc::not_found)
        return health_.lose(group.folder, "the folder was removed while in use", out);
    // What is left is moved by the next attempt.
    if (!done && done.error().sys_errno == ENOSPC)
        return health_.degrade_for_space(group, done.error(), out);
    if (!done) return health_.degrade(group, done.error(), out);
    if (group.flush.first_buffered == 0) evictor_.release(group);
    if (!buffers_of(group).empty()) groups_.schedule_work(group);
    if (group.on_disk()) return GroupHealth::set_healing(group);
    if (groups_.has_work(group) && !chores_.run_now(group, out)) return;
    finish_retry(group, out);
}

void WriteRetry::add_retried_groups(SyncWork& job,
                                    const std::function<bool(const Group&)>& is_held,
                                    Out& out) {
    for (const GroupHandle handle : health_.degraded_groups()) {
        Group& group = *groups_[handle];
        if (!group.is_healing()) continue;
        committer_.add_files_of(job, group, out);
        if (!group.is_healing()) continue;  // a file could not be opened
        if (groups_.has_work(group) && !is_held(group)) job.chores.push_back(chores_.plan(group));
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
        if (groups_[handle]->place() == storage) retry_group(*groups_[handle], out);
    }
}

void WriteRetry::finish_retry(Group& group, Out& out) {
    if (!invariant(!segments_.has_failed(group),
                   "the logs of a topic that is healed take what is written")) {
        health_.suspend(group);  // the next attempt moves what is left
        return;
    }
    health_.set_healthy(group, out);
    for (const LogId id : segments_of(group)) {
        if (queue_.is_wanted(id)) queue_.consider(id);
    }
    // Marks that waited for this are committed by the next begin_sync().
    committer_.resume_commits(group);
}

Status WriteRetry::move_pending(Group& group, WriterIndex index, bool is_empty, Moved& moved) {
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
    std::erase_if(frames, [&](const PendingFrame& frame) {
        return is_empty || places.contains(frame.arrival);
    });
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
    if (moved.from.empty()) return;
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
    const auto follow = [&](SampleIndex::Entry& entry) {
        if (!has_moved[entry.log] || entry.offset() < segments_[entry.log].file.pending_begin())
            return;
        const auto place = places.find(entry.arrival);
        if (invariant(place != places.end(), "what a log gives up stands in another"))
            segments_.relocate(entry, place->second.log, place->second.offset);
    };
    for (const auto& history : group.histories) {
        SampleIndex& samples = history->index;
        for (auto at = samples.lower_bound(first); at != samples.end_position(); ++at) {
            if (!samples.at(at).dead) follow(samples.at(at));
        }
    }
    for (const LogId id : moved.from) {
        for (ReplacedFrame& frame : std::exchange(segments_[id].replaced, {})) {
            follow(frame.entry);
            segments_[frame.entry.log].replaced.push_back(frame);
        }
    }
}

}  // namespace durability::store
