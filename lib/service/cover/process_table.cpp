#include "service/cover/process_table.hpp"

#include "base/invariant.hpp"
#include "service/core/timing.hpp"

#include <algorithm>

namespace durability::service {

LocalProcess ProcessTable::watch(const discovery::ParticipantData& participant, bool is_launcher) {
    if (!options_.find_process) return {};
    const LocalProcess process = options_.find_process(participant);
    if (process.id == 0 || !options_.watch_process || !options_.watch_process(process.id))
        return process;
    const bool has_leader =
        process.group != 0 && process.group != process.id && options_.watch_process(process.group);
    watched_[participant.guid.prefix] = {process.id, has_leader ? process.group : 0, is_launcher};
    return process;
}

std::vector<GuidPrefix> ProcessTable::on_ended(std::uint32_t id,
                                               ProcessEnd end,
                                               bool is_final,
                                               MonoTime now) {
    invariant(id != 0 && end.kind != ProcessEnd::Kind::none, "a known process has ended");
    // A node that leads its process group has launched nothing.
    const bool is_node = std::ranges::any_of(watched_, [id](const auto& entry) {
        return entry.second.id == id && !entry.second.is_launcher;
    });
    std::vector<GuidPrefix> participants;
    for (auto& [participant, process] : watched_) {
        if (process.leader == id) {
            process.leader = 0;
            if (!is_node && process.outcome.time == MonoTime::max()) process.leader_ended = now;
        }
        if (process.id != id) continue;
        participants.push_back(participant);
        Outcome& outcome = process.outcome;
        outcome = {end, std::min(outcome.time, now)};
        outcome.end.follows_launcher =
            outcome.time < after(process.leader_ended, Timing::launch_shutdown);
        if (is_final) {
            process.id = 0;
            awaited_.erase(participant);
        } else if (is_awaited(participant)) {
            awaited_[participant] = after(now, Timing::exit_status);
        }
    }
    return participants;
}

void ProcessTable::on_gone(const GuidPrefix& participant, bool has_said_goodbye, MonoTime now) {
    const auto found = watched_.find(participant);
    if (found == watched_.end() || found->second.id == 0) return;
    const bool shuts_down = has_said_goodbye && found->second.outcome.time == MonoTime::max();
    awaited_[participant] = after(now, shuts_down ? Timing::launch_shutdown : Timing::exit_status);
}

std::vector<GuidPrefix> ProcessTable::tick(MonoTime now) {
    std::vector<GuidPrefix> overdue;
    std::erase_if(awaited_, [&](const auto& entry) {
        if (entry.second <= now) overdue.push_back(entry.first);
        return entry.second <= now;
    });
    return overdue;
}

MonoTime ProcessTable::next_deadline() const {
    MonoTime due = MonoTime::max();
    for (const auto& [participant, until] : awaited_)
        due = std::min(due, until);
    return due;
}

void ProcessTable::forget(const GuidPrefix& participant) {
    awaited_.erase(participant);
    const auto found = watched_.find(participant);
    if (found != watched_.end() &&
        (found->second.id == 0 || found->second.outcome.time == MonoTime::max()))
        watched_.erase(found);
}

ProcessTable::Outcome ProcessTable::outcome_of(const GuidPrefix& participant,
                                               MonoTime last_heard) const {
    const auto found = watched_.find(participant);
    // A participant that has outlived the watched process was not of that process.
    if (found == watched_.end() ||
        after(found->second.outcome.time, Timing::launch_shutdown) < last_heard)
        return {{ProcessEnd::Kind::unknown}, last_heard};
    return found->second.outcome;
}

}  // namespace durability::service
