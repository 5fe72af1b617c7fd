#include "store/operations/group_lifecycle.hpp"

#include "store/log/folders.hpp"
#include "store/read/describe.hpp"

#include <fmt/format.h>

namespace durability::store {

void GroupLifecycle::open_group(const OpenGroup& command, Out& out) {
    const auto refuse = [&](Error error) {
        out.push_back(GroupOpened{command.ticket, tl::unexpected(std::move(error)), {}});
    };
    Group* const known = groups_.find(command.meta.key);
    Result<GroupHandle> handle = known != nullptr ? known->handle : add_group(command.meta, out);
    if (!handle) return refuse(std::move(handle.error()));
    Group& group = *groups_[*handle];
    if (group.is_leaving()) {
        group.opening.push_back(command);
        return;
    }
    if (!group.is_loaded()) {
        if (recovery_.has_failed())
            return refuse({Errc::unavailable, 0, "the store could not be loaded"});
        group.opening.push_back(command);
        return recovery_.load_first(group.handle);
    }
    group.meta.storage = command.meta.storage;
    migration_.consider(group.handle);
    writers_.follow_rule(group, command.meta, out);
    const bool changed = known != nullptr && takes_effect(group.meta, command.meta) &&
                         editor_.apply_contract(group, command.meta);
    writers_.update_expiry_dates(group, out);
    if (!changed || !group.has_folder) return answer_opened(command.ticket, group, out);
    // It is served with a disk that does not take the new contract, too.
    groups_.schedule_work(group).answers.push_back(
        [this, &group, ticket = command.ticket](const Status& /*outcome*/, Out& to) {
            answer_opened(ticket, group, to);
        });
}

void GroupLifecycle::answer_waiting(Group& group, Out& out) {
    if (group.is_leaving() || !group.is_loaded()) return;
    for (const OpenGroup& waiting : std::exchange(group.opening, {}))
        open_group(waiting, out);
}

void GroupLifecycle::remove_group(const RemoveGroup& command, Out& out) {
    Group* const group = groups_.find(command.key);
    if (group == nullptr || group->is_leaving()) return;
    if (!is_removable(*group)) {
        out.push_back(GroupKept{group->meta});
        return;
    }
    std::vector<WriterIndex> writers;
    for (WriterIndex index = 0; index < group->writers.size(); ++index) {
        if (group->writers[index].in_use) writers.push_back(index);
    }
    if (!writers.empty()) writers_.expire_writers(*group, writers);
    group->phase = Group::Phase::leaving;
    groups_.schedule_work(*group).remove = true;
}

Result<GroupHandle> GroupLifecycle::add_group(const GroupMeta& meta, Out& out) {
    auto group = std::make_unique<Group>();
    group->meta = meta;
    group->hash = hash_of(meta.key);
    group->place = meta.storage;
    group->folder = folder_of(options_, group->hash, group->place);
    // What peers will know of the topic from now on is among the records.
    if (group->on_disk() && records_.is_behind()) {
        return fail(
            Errc::unavailable,
            fmt::format("open topic {}: {} cannot be written", meta.key.topic, records_.path()));
    }
    if (groups_.is_taken(group->folder)) {
        return fail(Errc::invalid_argument,
                    fmt::format("open topic {}: its folder {} belongs to another topic",
                                meta.key.topic,
                                group->folder));
    }
    if (lock_.is_lost()) {
        return fail(
            Errc::unavailable,
            fmt::format("open topic {}: the store has lost {}", meta.key.topic, group->folder));
    }
    if (auto removed = remove_incomplete(files_, group->folder); !removed)
        return tl::unexpected(removed.error());
    const auto there = files_.list(group->folder);
    if (!there && there.error().code != Errc::not_found) return tl::unexpected(there.error());
    group->has_folder = there.has_value();
    // A file of that name that was of no use at the start is kept for whoever wants to look at it.
    if (group->has_folder && files_.open(join(group->folder, layout::meta), OpenMode::read_only)) {
        const auto moved = quarantine(files_, group->folder, layout::meta);
        if (!moved) return tl::unexpected(moved.error());
    }
    // The folder may hold segments whose metadata was lost: they belong to this group, and this is
    // it.
    Group& added = groups_.add(std::move(group));
    if (auto recovered = recovery_.recover_group(added, out); !recovered) {
        groups_.take_back();
        return tl::unexpected(recovered.error());
    }
    if (added.has_folder) groups_.schedule_work(added).meta = true;
    return added.handle;
}

void GroupLifecycle::answer_opened(std::uint64_t ticket, const Group& group, Out& out) const {
    out.push_back(GroupOpened{ticket, describe(segments_, group), arrivals_.next() - 1});
    // Those who asked before were told when it began.
    if (quota_.has_backlog(group.handle)) out.push_back(GroupBacklog{group.handle, true});
}

}  // namespace durability::store
