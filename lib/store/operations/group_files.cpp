#include "store/operations/group_files.hpp"

#include "store/log/checkpoint.hpp"
#include "store/log/group_meta.hpp"

#include <tuple>

namespace durability::store {

Chore GroupFiles::plan(Group& group) {
    GroupWork work = groups_.take_work(group);
    const bool durable = group.on_disk();
    const Rewrite* const finished = compactor_.finished_rewrite(group);
    const bool swap = finished != nullptr;
    Chore chore;
    chore.group = group.handle;
    // What has changed before its first sample came is written with that.
    if (!group.has_folder) work.meta = false;
    if (work.make_folder && durable) chore.sync_directory(options_.disk_directory);
    if (swap && durable) chore.sync(finished->target);
    // The checkpoint before the metadata: what an old contract had evicted must not come back under
    // a larger one. And before anything is removed: else what that had replaced could come back.
    const bool drops_frames = swap || !work.obsolete.empty();
    if (group.has_folder && (work.checkpoint || drops_frames)) {
        Buffer checkpoint = checkpoint_of(group);
        if (durable) group.wear.add(checkpoint.size(), reporter_.mono());
        chore.replace(join(group.folder, layout::checkpoint), std::move(checkpoint), durable);
        // Not every file system keeps the order of two names.
        if (durable && (work.meta || drops_frames)) chore.sync_directory(group.folder);
    }
    if (work.put_away) {
        chore.steps.emplace_back([folder = group.folder](FileSystem& files) {
            return put_away_segments(files, folder);
        });
    }
    if (work.meta)
        chore.replace(
            join(group.folder, layout::meta), encode_meta_file(group.meta, group.hash), durable);
    if (swap) {
        chore.steps.emplace_back([from = finished->target_path,
                                  to = segments_[finished->log].file.path()](FileSystem& files) {
            return files.rename(from, to);
        });
    }
    add_removals(chore, group, work);
    // Each step ends in a commit of the file system's journal, or is part of one.
    if (durable && !chore.steps.empty())
        group.wear.add(chore.steps.size() * WearMeter::bytes_per_sync, reporter_.mono());
    chore.done = [this, &group, work = std::move(work), swap, drained = buffer_.drained(group)](
                     const Status& outcome, Out& out) {
        if (outcome) buffer_.remove_drained(group, drained);
        finish(group, work, swap, outcome, out);
    };
    return chore;
}

Chore GroupFiles::plan_folder(Group& group) {
    group.work.make_folder = false;
    Chore chore;
    chore.group = group.handle;
    if (group.on_disk()) chore.sync_directory(options_.disk_directory);
    chore.done = [this, &group](const Status& outcome, Out& out) {
        if (outcome) return;
        group.work.make_folder = true;
        health_.degrade(group, outcome.error(), out);
    };
    return chore;
}

bool GroupFiles::run_now(Group& group, Out& out) {
    const Chore chore = plan(group);
    const Status outcome = chore.carry_out(files_);
    chore.done(outcome, out);
    return outcome.has_value();
}

void GroupFiles::run_memory_work(const std::function<bool(const Group&)>& is_held, Out& out) {
    for (const GroupHandle handle : groups_.with_work()) {
        Group& group = *groups_[handle];
        if (!group.on_disk() && !group.is_degraded() && !group.is_being_replaced && !is_held(group))
            std::ignore = run_now(group, out);
    }
}

Buffer GroupFiles::checkpoint_of(const Group& group) const {
    std::vector<Arrival> retained;
    visit_retained(group, [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
        retained.push_back(entry.arrival);
    });
    for (const LogId id : segments_of(group)) {
        for (const ReplacedFrame& frame : segments_[id].replaced)
            retained.push_back(frame.entry.arrival);
    }
    const Arrival newest = group.appended > 0 ? arrivals_.next() - 1 : group.unread.seen_through();
    const Arrival as_of = std::min(newest, segments_.written_through(group));
    invariant(!group.on_disk() || group.replacements.newest_released <= as_of,
              "a checkpoint leaves out no sample whose replacement a power cut could take");
    return encode_checkpoint(group.unread.checkpoint(as_of, std::move(retained)), group.hash);
}

void GroupFiles::add_removals(Chore& chore, const Group& group, const GroupWork& work) const {
    for (const LogId id : work.obsolete) {
        if (segments_[id].file.exists()) chore.remove(segments_[id].file.path());
    }
    const bool removes_folder = work.remove && group.has_folder;
    if (removes_folder) {
        // The checkpoint last of what has content, as ever; a folder without segments and metadata
        // is nobody's.
        if (group.on_disk() && !work.obsolete.empty()) chore.sync_directory(group.folder);
        chore.remove(join(group.folder, layout::checkpoint));
        chore.remove(join(group.folder, layout::meta));
    }
    if (!chore.steps.empty() && group.on_disk()) chore.sync_directory(group.folder);
    if (!removes_folder) return;
    chore.steps.emplace_back([folder = group.folder](FileSystem& files) {
        std::ignore =
            files.remove_directory(folder);  // unless it is empty, the next start tries again
        return Status{};
    });
}

void GroupFiles::finish(Group& group, GroupWork work, bool swap, const Status& outcome, Out& out) {
    const std::vector<GroupWork::Answer> answers = std::exchange(work.answers, {});
    if (outcome) {
        if (work.remove) removed_groups_.push_back(group.handle);
        if (swap) compactor_.swap_in();
        if (work.put_away) {
            group.damaged_files -= std::exchange(group.set_aside, 0);
            group.unread.forget_quarantined();
        }
        for (const LogId id : work.obsolete) {
            compactor_.on_removed(id);
        }
        if (!work.obsolete.empty()) quota_.offer_space(out);
        for (const GroupWork::Expired& expired : work.expired)
            writers_.finish_expiry(group, expired, out);
    } else {
        if (swap) compactor_.abandon_rewrite();
        if (work.remove) {
            // Its metadata may be gone already.
            group.phase = Group::Phase::open;
            work.meta = work.checkpoint = true;
            out.push_back(GroupKept{group.meta});
        }
        // Once the group is healed it is all done again, with what has come to it meanwhile.
        groups_.restore_work(group, work);
        health_.degrade(group, outcome.error(), out);
    }
    for (const GroupWork::Answer& answer : answers)
        answer(outcome, out);
    lifecycle_.answer_waiting(group, out);
}

}  // namespace durability::store
