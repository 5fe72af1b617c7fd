#include "service/cover/launch_member.hpp"

#include "base/byte_strings.hpp"
#include "service/core/timing.hpp"

#include <string_view>

namespace durability::service {
namespace {

bool are_in_other_control_groups(const LaunchMember& one, const LaunchMember& other) {
    return one.control_group != 0 && other.control_group != 0 &&
           one.control_group != other.control_group;
}

}  // namespace

bool is_launcher(const LaunchMember& member) {
    const std::string_view node = member.node;
    const std::string_view stem = node.substr(0, node.find_last_not_of("0123456789") + 1);
    return stem.size() < node.size() && stem.ends_with("/launch_ros_");
}

bool started_together(const LaunchMember& one, const LaunchMember& other) {
    if (one.container != other.container) return false;
    if (one.process == other.process) return true;
    if (one.process_group != 0 && other.process_group != 0)
        return one.process_group == other.process_group;
    return !are_in_other_control_groups(one, other) &&
           one.started <= after(other.started, Timing::launch_spread) &&
           other.started <= after(one.started, Timing::launch_spread);
}

bool is_respawn(const LaunchMember& earlier, const LaunchMember& later) {
    return earlier.process_group == 0 && later.process_group == 0 && !earlier.node.empty() &&
           earlier.node == later.node && earlier.container == later.container &&
           !are_in_other_control_groups(earlier, later);
}

bool is_long_before(MonoTime goodbye, MonoTime crash) {
    return goodbye != MonoTime::min() && after(goodbye, Timing::launch_shutdown) <= crash;
}

Buffer encode(const LaunchMember& member) {
    Buffer value;
    ByteWriter out(value);
    out.bytes(member.launch.octets);
    out.bytes(member.process.octets);
    out.i64(member.started.time_since_epoch().count());
    out.u32(member.process_group);
    out.u8(member.is_gone ? 1 : 0);
    write_sized_text(out, member.node);
    out.bytes(member.launcher.octets);
    out.i64(member.covered_since.time_since_epoch().count());
    out.i64(member.last_heard.time_since_epoch().count());
    out.u8(member.has_said_goodbye ? 1 : 0);
    out.u8(member.has_companions ? 1 : 0);
    out.i64(member.companions_left.time_since_epoch().count());
    write_sized_text(out, member.container);
    out.u64(member.control_group);
    out.u8(member.has_error_exit ? 1 : 0);
    return value;
}

std::optional<LaunchMember> decode_launch_member(ByteView value) {
    ByteReader in(value);
    LaunchMember member;
    member.launch.octets = in.octets<12>();
    member.process.octets = in.octets<12>();
    member.started = MonoTime{Duration{in.i64()}};
    member.process_group = in.u32();
    member.is_gone = in.u8() != 0;
    member.node = read_sized_text(in);
    if (in.ok() && in.remaining() > 0) {
        member.launcher.octets = in.octets<12>();
        member.covered_since = MonoTime{Duration{in.i64()}};
        member.last_heard = MonoTime{Duration{in.i64()}};
        member.has_said_goodbye = in.u8() != 0;
        member.has_companions = in.u8() != 0;
        if (member.has_companions) member.companions_left = MonoTime::max();
    }
    if (in.ok() && in.remaining() > 0) {
        member.companions_left = MonoTime{Duration{in.i64()}};
        member.container = read_sized_text(in);
        member.control_group = in.u64();
    }
    if (in.ok() && in.remaining() > 0) member.has_error_exit = in.u8() != 0;
    if (!in.ok()) return std::nullopt;
    return member;
}

}  // namespace durability::service
