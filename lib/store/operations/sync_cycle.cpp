#include "store/operations/sync_cycle.hpp"

namespace durability::store {

void SyncCycle::settle(Out& out) {
    if constexpr (costly_invariants) {
        segments_.check_invariants();
        groups_.check_invariants();
    }
    quota_.note_use();
    if (!recovery_.is_loading()) compactor_.bound_dead_frames();
    health_.report_failures(out);
    chores_.run_memory_work(out);
    quota_.end_backlog(out);
    groups_.report_empty(out);

    committer_.commit_written(out);
    drop_removed_groups(out);
}

std::optional<SyncWork> SyncCycle::begin_sync(Out& out, bool interval_due) {
    settle(out);
    retry_.retry_disk_groups(out);
    const bool all = committer_.must_sync_all(interval_due);
    migration_.begin(out);
    SyncWork job = committer_.new_job();
    add_group_work(job, out);
    compactor_.add_slice_sync(job);
    add_migration_step(job);
    retry_.add_retried_groups(job, out);
    committer_.complete_job(job, all, out);
    // At the end of a job the folders are looked at.
    if (!job.is_empty()) return job;
    health_.check_folders(out);
    // Nothing of theirs has to be synced.
    retry_.finish_job(job, out);
    if (!job.healing.empty()) {
        SyncWork none = committer_.new_job();
        committer_.take_watermarks(none, out);
    }
    return std::nullopt;
}

void SyncCycle::end_sync(SyncWork& work, Out& out) {
    committer_.apply_outcome(work, out);
    for (const Chore& chore : work.chores)
        chore.done(chore.outcome, out);
    retry_.finish_job(work, out);
    quota_.end_backlog(out);

    committer_.commit_job(work, out);
    drop_removed_groups(out);
}

Status SyncCycle::close(Out& out) {
    writer_.flush(out);
    if (Group* const group = migration_.stop()) retry_.retry_group(*group, out);
    migration_.drop_candidates();
    committer_.close_write_ahead_log();
    retry_.request(out);
    writer_.mark_all_dirty();
    // A job may leave work for the next.
    constexpr int most_rounds = 4;
    for (int round = 0; round < most_rounds; ++round) {
        auto job = begin_sync(out, true);
        if (!job) break;
        run_sync(*job);
        end_sync(*job, out);
    }
    if (lock_.is_lost()) return {};  // which was said
    compactor_.abandon_rewrite();
    writer_.flush(out);
    Status result{};
    if (!health_.degraded_groups().empty())
        result = fail(Errc::io, groups_[health_.degraded_groups().front()]->trouble);
    costly_invariant(
        [&] {
            return std::ranges::all_of(segments_.slots(), [&](const auto& segment) {
                return !segment || !segment->file.needs_sync() || segment->obsolete ||
                       groups_[segment->group]->is_degraded();
            });
        },
        "each log is synced, or its topic is degraded");
    writer_.write_final_commit_frames(out);
    if (auto done = records_.sync(); !done && result) result = done;
    return result;
}

void SyncCycle::add_group_work(SyncWork& job, Out& out) {
    std::vector<GroupHandle> later;
    for (const GroupHandle handle : groups_.take_work_order()) {
        Group& group = *groups_[handle];
        if (!groups_.has_work(group)) continue;
        if (!group.is_degraded()) committer_.add_files_of(job, group, out);
        if (group.is_degraded()) {  // also if a file could not be opened just now
            later.push_back(handle);
            continue;
        }
        job.chores.push_back(chores_.plan(group));
    }
    groups_.requeue_work(later);
}

void SyncCycle::add_migration_step(SyncWork& job) {
    std::optional<Chore> chore = migration_.next_step();
    if (!chore) return;
    chore->done = [this](const Status& outcome, Out& out) {
        if (Group* const group = migration_.finish_step(outcome, out))
            retry_.retry_group(*group, out);
    };
    job.chores.push_back(std::move(*chore));
}

// Not before everything that was under way has been finished: it may name them.
void SyncCycle::drop_removed_groups(Out& out) {
    for (const GroupHandle handle : chores_.take_removed_groups()) {
        invariant(groups_[handle]->by_guid.empty(), "a group that goes has no writers");
        committer_.forget_group(handle);
        writer_.forget_group(handle);
        quota_.forget_group(handle);
        health_.forget_group(handle);
        segments_.forget_group(handle);
        const std::vector<OpenGroup> waiting = std::move(groups_[handle]->opening);
        groups_.remove(handle);
        for (const OpenGroup& command : waiting)
            lifecycle_.open_group(command, out);
    }
}

}  // namespace durability::store
