// One participant of a launch, its record in the store (store/LOG-FORMAT.md), and the rule by
// which two participants were started together. Pure.
#pragma once

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "model/guid.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace durability::service {

struct LaunchMember {
    // Names the launch: the participant that it began with. Of a launcher: its latest child.
    GuidPrefix launch;
    GuidPrefix process;  // equal for the participants of one process
    MonoTime started{};
    std::uint32_t process_group{0};  // 0: not known
    bool is_gone{false};
    std::string node;                         // its first ROS 2 node; empty: it has none
    GuidPrefix launcher{};                    // that started it; unknown_prefix: none is known
    MonoTime covered_since{MonoTime::max()};  // its first sample under cover; max(): it has none
    MonoTime last_heard{MonoTime::min()};     // set when it is gone; min(): not known
    bool has_said_goodbye{false};
    bool has_companions{false};  // or has had
    // The last goodbye of a companion. max(): one has ended without; min(): none has ended.
    MonoTime companions_left{MonoTime::min()};
    std::string container{};         // its address on a bridge; empty: it is in the host's network
    std::uint64_t control_group{0};  // the cgroup id of its socket; 0: not known
    bool has_error_exit{false};      // see ProcessEnd::is_error_exit()
    friend bool operator==(const LaunchMember&, const LaunchMember&) = default;
};

// Whether it is the node `launch_ros_PID` of `ros2 launch`, which is no member of its launch.
[[nodiscard]] bool is_launcher(const LaunchMember& member);
// By the first of these that tells: the containers' addresses, the process groups, different
// control groups, the times of their starts.
[[nodiscard]] bool started_together(const LaunchMember& one, const LaunchMember& other);
// Whether `later` is the respawn of `earlier`, where no process group tells.
[[nodiscard]] bool is_respawn(const LaunchMember& earlier, const LaunchMember& later);
// Whether a goodbye came so long before `crash` that it was no part of a shutdown.
[[nodiscard]] bool is_long_before(MonoTime goodbye, MonoTime crash);

[[nodiscard]] Buffer encode(const LaunchMember& member);
// Nothing for bytes of another kind.
[[nodiscard]] std::optional<LaunchMember> decode_launch_member(ByteView value);

}  // namespace durability::service
