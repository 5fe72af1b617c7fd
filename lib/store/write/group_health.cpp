#include "store/write/group_health.hpp"

#include <fmt/format.h>

namespace durability::store {

void GroupHealth::degrade(Group& group, const Error& error, Out& out) {
    suspend(group);
    if (!group.trouble.empty()) return;
    group.trouble = error.text();
    reporter_.report(
        out,
        EventKind::StoreDegraded,
        {{"topic", group.meta.key.topic}, {"folder", group.folder}, {"reason", error.text()}});
}

void GroupHealth::degrade_for_space(Group& group, const Error& error, Out& out) {
    degrade(group, error, out);
    group.lacks_space = group.on_disk() && !lock_.is_lost();
}

void GroupHealth::suspend(Group& group) {
    if (!group.is_degraded()) degraded_.push_back(group.handle);
    group.health = Group::Health::degraded;
    group.lacks_space = false;
}

void GroupHealth::set_healthy(Group& group, Out& out) {
    group.health = Group::Health::healthy;
    group.lacks_space = false;
    std::erase(degraded_, group.handle);
    if (!std::exchange(group.trouble, {}).empty()) {
        reporter_.report(out,
                         EventKind::StoreRecovered,
                         {{"topic", group.meta.key.topic}, {"folder", group.folder}});
    }
}

void GroupHealth::report_failures(Out& out) {
    for (const auto& [handle, error] : segments_.take_failures())
        degrade(*groups_[handle], error, out);
}

void GroupHealth::check_folders(Out& out) {
    if (lock_.is_lost()) return;
    // It is always there, so whoever empties the folder takes it too.
    if (!records_.is_there())
        lose(options_.disk_directory, "records.log was removed while in use", out);
    if (!recent_.is_there()) recent_.close();
    if (const std::string* const folder = lock_.displaced_directory())
        lose(*folder, "the folder was moved, removed or replaced while in use", out);
}

void GroupHealth::lose(const std::string& folder, const std::string& reason, Out& out) {
    if (lock_.is_lost()) return;
    lock_.set_lost();
    const Error error{Errc::io, 0, fmt::format("{}: {}", folder, reason)};
    records_.give_up();
    recent_.close();
    for (const auto& segment : segments_.slots()) {
        if (segment) segment->file.on_sync_failed();
    }
    for (const auto& group : groups_) {
        group->health = Group::Health::degraded;
        group->lacks_space = false;
        group->trouble = error.text();
    }
    reporter_.report(
        out,
        EventKind::StoreDegraded,
        {{"folder", folder},
         {"reason", reason},
         {"action", "the daemon exits; the next start recovers the files that are there"}});
    out.push_back(StoreLost{error});
}

void GroupHealth::check_invariants() const {
    if (lock_.is_lost()) return;
    for (const auto& group : groups_) {
        invariant(std::ranges::count(degraded_, group->handle) == (group->is_degraded() ? 1 : 0),
                  "exactly the degraded groups are retried");
    }
}

}  // namespace durability::store
