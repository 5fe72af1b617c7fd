// The framing and the control messages of RTPS over TCP, as Fast DDS defines them (PROTOCOL.md).
// Only the side that connects is implemented. Pure.
#pragma once

#include "base/bytes.hpp"
#include "model/locator.hpp"
#include "wire/decode_error.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>

namespace durability::wire {

inline constexpr std::size_t tcp_header_size = 14;
inline constexpr std::size_t max_tcp_body_size = 65'536;

struct TcpFrame {
    std::uint16_t logical_port{0};  // 0: the body is a control message, else an RTPS message
    ByteView body;
};

// The frame at the start of `stream`; nothing while it is incomplete. The checksum is not verified,
// because LARGE_DATA sends 0. Errors, as soon as the header is there: bad_magic, bad_length,
// over_limit.
[[nodiscard]] Decoded<std::optional<TcpFrame>> decode_tcp_frame(ByteView stream);
void encode_tcp_frame(Buffer& out, const TcpFrame& frame);

// Appends the frame that opens a connection. `own` is the address and port of the socket.
void encode_tcp_bind(Buffer& out, const Locator& own);

enum class TcpControl : std::uint8_t {
    none,
    bound,  // the peer accepted the connection
    close   // the peer refused or ended it
};
// Interprets a control message, and appends the frame that answers it, if it needs one. Errors:
// truncated, bad_length, unsupported.
[[nodiscard]] Decoded<TcpControl> answer_tcp_control(ByteView body, Buffer& answer);

}  // namespace durability::wire
