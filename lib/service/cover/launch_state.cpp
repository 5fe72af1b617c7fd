#include "service/cover/launch_state.hpp"

#include <algorithm>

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

LaunchState state_by_companions(const LocalParticipants& all, MonoTime program_heard) {
    LaunchState state;
    for (const auto& [prefix, other] : all) {
        if (!other.is_gone && other.covered_since < program_heard)
            state.witnesses.push_back(prefix);
    }
    if (!state.witnesses.empty()) state.kind = LaunchState::Kind::companions_run;
    return state;
}

}  // namespace

bool has_several_processes(const LocalParticipants& all, const std::set<GuidPrefix>& launch) {
    const GuidPrefix& first = all.at(*launch.begin()).process;
    return std::ranges::any_of(launch,
                               [&](const GuidPrefix& one) { return all.at(one).process != first; });
}

LaunchState state_of_launch(const LocalParticipants& all, const std::set<GuidPrefix>& launch) {
    using Kind = LaunchState::Kind;
    LaunchState running{Kind::running};
    GuidPrefix launcher = unknown_prefix;
    MonoTime heard = MonoTime::min();
    bool has_companions = false;
    for (const GuidPrefix& prefix : launch) {
        const LaunchMember& member = all.at(prefix);
        if (!member.is_gone) running.witnesses.push_back(prefix);
        if (member.launcher != unknown_prefix) launcher = member.launcher;
        heard = std::max(heard, member.last_heard);
        if (member.has_companions && member.covered_since != MonoTime::max() &&
            !member.has_said_goodbye)
            has_companions = true;
    }
    if (!running.witnesses.empty()) return running;
    if (has_several_processes(all, launch)) return {Kind::ended};
    if (launcher != unknown_prefix) return state_by_launcher(all, launch, launcher, heard);
    return has_companions ? state_by_companions(all, heard) : LaunchState{Kind::alone};
}

}  // namespace durability::service
