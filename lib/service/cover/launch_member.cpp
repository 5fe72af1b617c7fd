#include "service/cover/launch_member.hpp"

#include "base/byte_strings.hpp"
#include "service/core/timing.hpp"

namespace durability::service {

bool started_together(const LaunchMember& one, const LaunchMember& other) {
    if (one.process == other.process) return true;
    if (one.process_group != 0 && other.process_group != 0)
        return one.process_group == other.process_group;
    return one.started <= after(other.started, Timing::launch_spread) &&
           other.started <= after(one.started, Timing::launch_spread);
}

bool is_respawn(const LaunchMember& earlier, const LaunchMember& later) {
    return earlier.process_group == 0 && later.process_group == 0 && !earlier.node.empty() &&
           earlier.node == later.node;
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
    if (!in.ok()) return std::nullopt;
    return member;
}

}  // namespace durability::service
