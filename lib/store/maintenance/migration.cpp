#include "store/maintenance/migration.hpp"

#include <fmt/format.h>

namespace durability::store {

void Migration::consider_all() {
    if (move_) move_->waits = false;
    for (const auto& group : groups_) {
        if (group->is_loaded() && group->place() != group->meta.storage)
            misplaced_.insert(group->handle);
    }
}

void Migration::begin(Out& out) {
    if (lock_.is_lost() || misplaced_.empty()) return;
    writer_.flush(out);
    for (auto at = misplaced_.begin(); at != misplaced_.end() && !move_;) {
        Group* const group = groups_.contains(*at) ? groups_[*at].get() : nullptr;
        if (group != nullptr &&
            (group->is_degraded() || groups_.has_work(*group) || !buffers_of(*group).empty())) {
            ++at;  // its files are not as they will be
            continue;
        }
        at = misplaced_.erase(at);
        if (group != nullptr) try_move(*group, out);
    }
}

std::optional<Chore> Migration::next_step() const {
    if (!move_ || move_->waits || lock_.is_lost()) return std::nullopt;
    const Group& group = *groups_[move_->group];
    Chore chore;
    if (group.move_stage == MoveStage::clearing) {
        chore.steps.emplace_back([folder = move_->not_needed](FileSystem& files) {
            return remove_folder(files, folder);
        });
        return chore;
    }
    chore.group = group.handle;
    if (group.move_stage == MoveStage::copying) {
        chore.steps.emplace_back(
            [copy = move_->copy](FileSystem& files) { return copy->go_on(files); });
        return chore;
    }
    if (!group.on_disk()) chore.sync_directory(options_.disk_directory);
    chore.remove(join(move_->target, layout::incomplete));
    if (group.on_disk()) {
        chore.steps.emplace_back(
            [marker = join(group.folder, layout::incomplete)](FileSystem& files) {
                return write_file(files, marker, {}, false);
            });
    } else {
        // Status says "disk" from here on. The move has taken effect even if this sync fails; the
        // next job repeats it.
        chore.steps.emplace_back([folder = move_->target](FileSystem& files) {
            std::ignore = files.sync_directory(folder);
            return Status{};
        });
    }
    return chore;
}

Group* Migration::finish_step(const Status& outcome, Out& out) {
    if (!move_) return nullptr;
    Group& group = *groups_[move_->group];
    if (lock_.is_lost() || (group.move_stage == MoveStage::clearing && outcome)) {
        group.move_stage = MoveStage::none;
        move_.reset();
        return nullptr;
    }
    if (group.move_stage == MoveStage::clearing) {
        move_->waits = true;
        return nullptr;
    }
    if (!outcome) {
        report_blocked(group,
                       EventKind::StoreDegraded,
                       outcome.error().text(),
                       {{"folder", move_->target}, {"reason", outcome.error().text()}},
                       out);
        return cancel(group);
    }
    if (group.move_stage == MoveStage::deciding) {
        change_place(group);
        return &group;
    }
    // It may belong here again, or its files may have failed meanwhile.
    if (group.place() == group.meta.storage || !group.trouble.empty()) return cancel(group);
    if (move_->copy->is_complete()) group.move_stage = MoveStage::deciding;
    return nullptr;
}

Group* Migration::stop() {
    misplaced_.clear();
    return move_ ? cancel(*groups_[move_->group]) : nullptr;
}

void Migration::check_invariants() const {
    for (const auto& group : groups_) {
        invariant(
            (group->move_stage != MoveStage::none) == (move_ && move_->group == group->handle),
            "one group migrates at a time");
        invariant(!is_being_copied(*group) || group->is_degraded(),
                  "a folder takes no writes while it is copied");
    }
}

void Migration::try_move(Group& group, Out& out) {
    if (group.place() == group.meta.storage) {
        group.stays.clear();
        return;
    }
    const std::string target = folder_of(options_, group.hash, group.meta.storage);
    if (!group.has_folder) {
        // It begins there. Where something lies in its way it goes with its first samples.
        const auto there = files_.list(target);
        if (there || there.error().code != Errc::not_found) return;
        groups_.set_place(group, group.meta.storage, target);
        return;
    }
    if (std::ranges::any_of(segments_of(group), [this](LogId id) {
            return segments_[id].file.patch && !segments_[id].file.patch->empty();
        })) {
        const std::string reason = "recent.log has some of its samples until the next start";
        return report_blocked(group, EventKind::StoreDegraded, reason, {{"reason", reason}}, out);
    }
    const std::string_view limit = quota_.exceeded_limit_after_move(group);
    if (!limit.empty()) {
        report_blocked(group,
                       EventKind::ResourceLimit,
                       fmt::format("{} is reached", limit),
                       {{"limit", std::string(limit)}},
                       out);
        return;
    }
    compactor_.abandon_rewrite_of(group);
    segments_.seal_all(group);
    health_.suspend(group);
    group.move_stage = MoveStage::copying;
    move_ = Move{group.handle,
                 target,
                 std::make_shared<FolderCopy>(group.folder, target, !group.on_disk()),
                 target};
}

Group* Migration::cancel(Group& group) {
    if (!is_being_copied(group)) return nullptr;
    group.move_stage = MoveStage::clearing;
    return &group;
}

void Migration::change_place(Group& group) {
    move_->not_needed = group.folder;
    groups_.set_place(
        group, group.on_disk() ? StorageKind::memory : StorageKind::disk, move_->target);
    group.move_stage = MoveStage::clearing;
    group.stays.clear();
    segments_.switch_storage(group);
    for (SourceWriter& writer : group.writers)
        writer.synced = std::min(writer.known.greatest(), segments_.last_durable(writer));
    if (group.place() != group.meta.storage) misplaced_.insert(group.handle);
    // Its name is to last, and what its metadata say is to be true.
    GroupWork& work = groups_.schedule_work(group);
    work.make_folder = work.meta = true;
    writer_.mark_folder_dirty(group);
}

void Migration::report_blocked(
    Group& group, EventKind kind, std::string reason, Fields fields, Out& out) {
    // Said once, however often it is tried.
    if (!std::exchange(group.stays, std::move(reason)).empty()) return;
    fields.emplace_back("topic", group.meta.key.topic);
    fields.emplace_back(
        "effect",
        fmt::format("it stays {}, and is tried again", group.on_disk() ? "on disk" : "in memory"));
    reporter_.report(out, kind, std::move(fields));
}

}  // namespace durability::store
