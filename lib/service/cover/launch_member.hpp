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
    GuidPrefix launch;   // names the launch: the participant that it began with
    GuidPrefix process;  // equal for the participants of one process
    MonoTime started{};
    std::uint32_t process_group{0};  // 0: not known
    bool is_gone{false};
    std::string node;  // its first ROS 2 node; empty: it has none
    friend bool operator==(const LaunchMember&, const LaunchMember&) = default;
};

// By process group if both are known, and otherwise by the time of their starts.
[[nodiscard]] bool started_together(const LaunchMember& one, const LaunchMember& other);
// Whether `later` is the respawn of `earlier`, where no process group tells.
[[nodiscard]] bool is_respawn(const LaunchMember& earlier, const LaunchMember& later);

[[nodiscard]] Buffer encode(const LaunchMember& member);
// Nothing for bytes of another kind.
[[nodiscard]] std::optional<LaunchMember> decode_launch_member(ByteView value);

}  // namespace durability::service
