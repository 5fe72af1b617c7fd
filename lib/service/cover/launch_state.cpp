#include "service/cover/launch_state.hpp"

#include <algorithm>
#include <optional>

namespace durability::service {
namespace {

// On Ctrl-C the launcher says goodbye first. A child that is heard after that crashes at its exit.
LaunchState state_by_launcher(const LocalParticipants& all,
                              const std::set<GuidPrefix>& child,
                              const GuidPrefix& prefix,
                              MonoTime child_heard) {
    using Kind = LaunchState::Kind;
    const auto found = all.find(prefix);
    if (found == all.end()) return {Kind::ended};
    const LaunchMember& launcher = found->second;
    if (!launcher.is_gone) return {Kind::launcher_runs, {prefix}};
    if (!child.contains(launcher.launch)) return {Kind::ended};
    if (!launcher.has_said_goodbye) return {Kind::launcher_lost};
    return {child_heard <= launcher.last_heard ? Kind::launcher_exited : Kind::ended};
}

LaunchState state_by_companions(const LocalParticipants& all,
                                MonoTime program_heard,
                                MonoTime companions_left) {
    using Kind = LaunchState::Kind;
    LaunchState state{is_long_before(companions_left, program_heard) ? Kind::alone : Kind::ended};
    for (const auto& [prefix, other] : all) {
        if (!other.is_gone && other.covered_since < program_heard)
            state.witnesses.push_back(prefix);
    }
    if (!state.witnesses.empty()) state.kind = Kind::companions_run;
    return state;
}

MonoTime last_heard_of(const LocalParticipants& all, const std::set<GuidPrefix>& launch) {
    MonoTime heard = MonoTime::min();
    for (const GuidPrefix& prefix : launch)
        heard = std::max(heard, all.at(prefix).last_heard);
    return heard;
}

bool has_left_early(const LaunchMember& member, MonoTime end_of_launch) {
    return member.has_said_goodbye && is_long_before(member.last_heard, end_of_launch);
}

}  // namespace

std::vector<GuidPrefix> note_companion_end(
    LocalParticipants& all,
    const GuidPrefix& companion,
    const std::function<MonoTime(const GuidPrefix&)>& ran_until) {
    std::vector<GuidPrefix> changed;
    const LaunchMember& ended = all.at(companion);
    if (ended.covered_since == MonoTime::max()) return changed;
    const MonoTime left = ended.has_said_goodbye ? ended.last_heard : MonoTime::max();
    for (auto& [prefix, program] : all) {
        const bool was_earlier = ended.last_heard != MonoTime::min() &&
                                 ended.last_heard <= std::max(program.found, program.started);
        const bool was_later = ran_until(prefix) <= ended.covered_since;
        if (program.process == ended.process || !program.has_companions || was_earlier ||
            was_later || left <= program.companions_left)
            continue;
        program.companions_left = left;
        changed.push_back(prefix);
    }
    return changed;
}

bool has_several_processes(const LocalParticipants& all, const std::set<GuidPrefix>& launch) {
    const MonoTime end = last_heard_of(all, launch);
    const LaunchMember* first = nullptr;
    for (const GuidPrefix& prefix : launch) {
        const LaunchMember& member = all.at(prefix);
        if (has_left_early(member, end)) continue;
        if (first == nullptr) first = &member;
        if (member.process != first->process) return true;
    }
    return false;
}

std::vector<GuidPrefix> early_leavers(const LocalParticipants& all,
                                      const std::set<GuidPrefix>& launch) {
    const MonoTime end = last_heard_of(all, launch);
    std::vector<GuidPrefix> leavers;
    for (const GuidPrefix& prefix : launch) {
        if (!all.at(prefix).is_gone) return {};
        if (has_left_early(all.at(prefix), end)) leavers.push_back(prefix);
    }
    return leavers;
}

LaunchState state_of_launch(const LocalParticipants& all, const std::set<GuidPrefix>& launch) {
    using Kind = LaunchState::Kind;
    LaunchState running{Kind::running};
    GuidPrefix launcher = unknown_prefix;
    std::optional<MonoTime> companions_left;  // nothing: the crashed program has had none
    for (const GuidPrefix& prefix : launch) {
        const LaunchMember& member = all.at(prefix);
        if (!member.is_gone) running.witnesses.push_back(prefix);
        if (member.launcher != unknown_prefix) launcher = member.launcher;
        if (member.has_companions && member.covered_since != MonoTime::max() &&
            (!member.has_said_goodbye || member.has_error_exit))
            companions_left = std::max(companions_left, std::optional(member.companions_left));
    }
    if (!running.witnesses.empty()) return running;
    if (has_several_processes(all, launch)) return {Kind::ended};
    const MonoTime heard = last_heard_of(all, launch);
    if (launcher != unknown_prefix) return state_by_launcher(all, launch, launcher, heard);
    return companions_left ? state_by_companions(all, heard, *companions_left)
                           : LaunchState{Kind::alone};
}

}  // namespace durability::service
