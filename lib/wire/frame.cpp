#include "wire/frame.hpp"

#include "wire/acknack.hpp"
#include "wire/data.hpp"
#include "wire/data_frag.hpp"
#include "wire/gap.hpp"
#include "wire/heartbeat.hpp"
#include "wire/heartbeat_frag.hpp"
#include "wire/nack_frag.hpp"
#include "wire/parameter_list.hpp"

namespace durability::wire {
namespace {

// Extra flags and octetsToInlineQos.
constexpr std::size_t octets_before_data_endpoints = 4;

bool carries_sample(const Frame& frame) {
    return frame.id == submessage_id::data || frame.id == submessage_id::data_frag;
}

}  // namespace

bool has_content(const Frame& frame) {
    switch (frame.id) {
        case submessage_id::data:
        case submessage_id::data_frag:
        case submessage_id::heartbeat:
        case submessage_id::heartbeat_frag:
        case submessage_id::acknack:
        case submessage_id::nack_frag:
        case submessage_id::gap:
            return true;
        default:
            return false;
    }
}

Decoded<Submessage> decode_content(const Frame& frame) {
    switch (frame.id) {
        case submessage_id::data:
            return decode_data(frame.body, frame.flags);
        case submessage_id::data_frag:
            return decode_data_frag(frame.body, frame.flags);
        case submessage_id::heartbeat:
            return decode_heartbeat(frame.body, frame.flags);
        case submessage_id::heartbeat_frag:
            return decode_heartbeat_frag(frame.body, frame.flags);
        case submessage_id::acknack:
            return decode_acknack(frame.body, frame.flags);
        case submessage_id::nack_frag:
            return decode_nack_frag(frame.body, frame.flags);
        case submessage_id::gap:
            return decode_gap(frame.body, frame.flags);
        default:
            return decode_failure(DecodeError::unsupported);
    }
}

Decoded<FrameEndpoints> endpoints_of(const Frame& frame) {
    ByteReader in(frame.body);
    if (carries_sample(frame)) in.skip(octets_before_data_endpoints);
    const EntityId reader{in.u32_big()};
    const EntityId writer{in.u32_big()};
    if (!in.ok()) return decode_failure(DecodeError::truncated);
    const bool is_from_reader =
        frame.id == submessage_id::acknack || frame.id == submessage_id::nack_frag;
    return is_from_reader ? FrameEndpoints{reader, writer, true} : FrameEndpoints{writer, reader};
}

Decoded<ByteView> payload_of(const Frame& frame) {
    constexpr unsigned payload_flags = submessage_flag::data_payload | submessage_flag::data_key;
    if (!carries_sample(frame) ||
        (frame.id == submessage_id::data && (frame.flags & payload_flags) == 0))
        return ByteView{};
    ByteReader in(frame.body, order_of(frame.flags));
    in.skip(2);
    in.skip(in.u16());
    const ByteView rest = in.rest();
    if (!in.ok()) return decode_failure(DecodeError::bad_length);
    static_assert(submessage_flag::data_inline_qos == submessage_flag::data_frag_inline_qos);
    if ((frame.flags & submessage_flag::data_inline_qos) == 0) return rest;
    const auto inline_qos = parameter_list_size(rest, order_of(frame.flags));
    if (!inline_qos) return decode_failure(inline_qos.error());
    return rest.subspan(*inline_qos);
}

}  // namespace durability::wire
