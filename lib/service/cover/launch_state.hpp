// On whom the cover of a launch depends: its own processes, its launcher, or the companions of a
// program that was started alone. See "Launches" in durabilityd-ros2(7). Pure.
#pragma once

#include "service/cover/launch_member.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <vector>

namespace durability::service {

// A member or a launcher, and its times in this run of the daemon. min(): before this run.
struct LocalParticipant : LaunchMember {
    MonoTime found{MonoTime::min()};
    MonoTime probed{MonoTime::min()};
};
using LocalParticipants = std::map<GuidPrefix, LocalParticipant>;

struct LaunchState {
    // All but the first and the last are states of a single process that has gone.
    enum class Kind : std::uint8_t {
        running,
        launcher_runs,
        launcher_lost,    // without a goodbye, so far
        launcher_exited,  // after the end of its only child
        companions_run,
        alone,  // nothing ends its cover
        ended,
    };
    Kind kind{Kind::ended};
    std::vector<GuidPrefix> witnesses{};  // an answer of one of them shows that the cover lasts
    friend bool operator==(const LaunchState&, const LaunchState&) = default;
};

// Notes the end of a participant in those that it was a companion of, and returns them.
// `ran_until` gives the latest time at which a participant counts as running.
[[nodiscard]] std::vector<GuidPrefix> note_companion_end(
    LocalParticipants& all,
    const GuidPrefix& companion,
    const std::function<MonoTime(const GuidPrefix&)>& ran_until);

// `launch` has the members of one launch, and is not empty. A process does not count if it has left
// cleanly long before the end of another.
[[nodiscard]] bool has_several_processes(const LocalParticipants& all,
                                         const std::set<GuidPrefix>& launch);
// Once all members have gone: those that had shut down long before. Their cover has ended with the
// launch, although the last process counts as one that ran alone.
[[nodiscard]] std::vector<GuidPrefix> early_leavers(const LocalParticipants& all,
                                                    const std::set<GuidPrefix>& launch);
[[nodiscard]] LaunchState state_of_launch(const LocalParticipants& all,
                                          const std::set<GuidPrefix>& launch);

}  // namespace durability::service
