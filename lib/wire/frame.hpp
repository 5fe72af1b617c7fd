// A submessage as it lies in a message, before it is decoded (RTPS 2.5, 9.4.5.1). Pure.
#pragma once

#include "base/byte_reader.hpp"
#include "wire/submessage.hpp"

namespace durability::wire {

struct Frame {
    std::uint8_t id{0};
    std::uint8_t flags{0};
    ByteView body;

    // With its header.
    [[nodiscard]] ByteView whole() const {
        return {body.data() - submessage_header_size, body.size() + submessage_header_size};
    }
};

// Takes the first submessage off `rest`. Only the last submessage may have a length that is not a
// multiple of 4, because the next one would not be aligned (9.4.1).
[[nodiscard]] inline Decoded<Frame> take_frame(ByteView& rest) {
    if (rest.size() < submessage_header_size) return decode_failure(DecodeError::truncated);
    Frame frame;
    frame.id = rest[0];
    frame.flags = rest[1];
    ByteReader in(rest.subspan(2, 2), order_of(frame.flags));
    std::size_t length = in.u16();
    const std::size_t available = rest.size() - submessage_header_size;
    const bool may_be_empty =
        frame.id == submessage_id::pad || frame.id == submessage_id::info_timestamp;
    if (length == 0 && !may_be_empty) length = available;
    if (length > available) return decode_failure(DecodeError::truncated);
    if (length % 4 != 0 && length != available) return decode_failure(DecodeError::bad_length);
    frame.body = rest.subspan(submessage_header_size, length);
    rest = rest.subspan(submessage_header_size + length);
    return frame;
}

// Whether the kind is one of those in Submessage.
[[nodiscard]] bool has_content(const Frame& frame);
[[nodiscard]] Decoded<Submessage> decode_content(const Frame& frame);

// The endpoints of a frame with content, by their role in the exchange.
struct FrameEndpoints {
    EntityId sender;
    EntityId receiver;  // unknown: every matched one
    bool is_from_reader{false};
};
[[nodiscard]] Decoded<FrameEndpoints> endpoints_of(const Frame& frame);

// The serialized payload of a DATA or DATA_FRAG, which ends with the body. Empty if the frame has
// none.
[[nodiscard]] Decoded<ByteView> payload_of(const Frame& frame);

}  // namespace durability::wire
