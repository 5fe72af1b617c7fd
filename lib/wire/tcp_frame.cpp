#include "wire/tcp_frame.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "model/guid.hpp"
#include "wire/locator.hpp"

#include <array>
#include <numeric>

namespace durability::wire {
namespace {

constexpr std::array<std::uint8_t, 4> tcp_magic{'R', 'T', 'C', 'P'};

namespace tcp_control {

constexpr std::size_t header_size = 16;
using Transaction = std::array<std::uint8_t, 12>;

constexpr std::uint8_t bind = 0xd1;
constexpr std::uint8_t open_port = 0xd2;
constexpr std::uint8_t check_ports = 0xd3;
constexpr std::uint8_t keep_alive = 0xd4;
constexpr std::uint8_t port_closed = 0xd5;
constexpr std::uint8_t unbind = 0xd6;
constexpr std::uint8_t response_offset = 0x10;  // from the kind of a request to its response's

constexpr std::uint8_t little_endian = 2;
constexpr std::uint8_t has_payload = 4;
constexpr std::uint8_t wants_response = 8;

constexpr std::uint32_t ok = 0;
constexpr std::uint32_t already_bound = 2;

void encode(Buffer& out,
            std::uint8_t kind,
            std::uint8_t flags,
            const Transaction& transaction,
            ByteView payload) {
    Buffer body;
    ByteWriter writer(body);
    writer.u8(kind);
    writer.u8(flags | little_endian | has_payload);
    writer.u16(static_cast<std::uint16_t>(header_size + payload.size()));
    writer.bytes(transaction);
    writer.bytes(payload);
    encode_tcp_frame(out, {0, body});
}

void respond_ok(Buffer& out, std::uint8_t request, const Transaction& transaction, ByteView value) {
    Buffer payload;
    ByteWriter writer(payload);
    writer.u32(ok);
    writer.bytes(value);
    encode(out, request + response_offset, 0, transaction, payload);
}

}  // namespace tcp_control
}  // namespace

Decoded<std::optional<TcpFrame>> decode_tcp_frame(ByteView stream) {
    if (stream.size() < tcp_header_size) return std::nullopt;
    ByteReader in(stream);
    if (in.octets<4>() != tcp_magic) return decode_failure(DecodeError::bad_magic);
    const std::size_t length = in.u32();
    in.skip(sizeof(std::uint32_t));
    const std::uint16_t logical_port = in.u16();
    if (length < tcp_header_size) return decode_failure(DecodeError::bad_length);
    if (length - tcp_header_size > max_tcp_body_size)
        return decode_failure(DecodeError::over_limit);
    if (stream.size() < length) return std::nullopt;
    return TcpFrame{logical_port, in.take(length - tcp_header_size)};
}

void encode_tcp_frame(Buffer& out, const TcpFrame& frame) {
    ByteWriter writer(out);
    writer.bytes(tcp_magic);
    writer.u32(static_cast<std::uint32_t>(tcp_header_size + frame.body.size()));
    writer.u32(std::accumulate(frame.body.begin(), frame.body.end(), std::uint32_t{0}));
    writer.u16(frame.logical_port);
    writer.bytes(frame.body);
}

void encode_tcp_bind(Buffer& out, const Locator& own) {
    constexpr std::array<std::uint8_t, 4> cdr_little_endian{0, 1, 0, 0};
    constexpr std::array<std::uint8_t, 2> version{1, 0};
    Buffer value;
    ByteWriter cdr(value);
    cdr.bytes(cdr_little_endian);
    cdr.bytes(version);
    cdr.u8(static_cast<std::uint8_t>(vendor::own.value >> 8U));
    cdr.u8(static_cast<std::uint8_t>(vendor::own.value));
    write_locator(cdr, own);

    Buffer payload;
    ByteWriter writer(payload);
    writer.u16(1);  // the encapsulation once more
    writer.u32(static_cast<std::uint32_t>(value.size()));
    writer.bytes(value);
    tcp_control::encode(out, tcp_control::bind, tcp_control::wants_response, {}, payload);
}

Decoded<TcpControl> answer_tcp_control(ByteView body, Buffer& answer) {
    if (body.size() < tcp_control::header_size) return decode_failure(DecodeError::truncated);
    const bool is_little = (body[1] & tcp_control::little_endian) != 0;
    ByteReader in(body, is_little ? std::endian::little : std::endian::big);
    const std::uint8_t kind = in.u8();
    in.skip(1);
    if (in.u16() != body.size()) return decode_failure(DecodeError::bad_length);
    const tcp_control::Transaction transaction = in.octets<12>();
    switch (kind) {
        case tcp_control::bind + tcp_control::response_offset: {
            const std::uint32_t code = in.u32();
            if (!in.ok()) return decode_failure(DecodeError::truncated);
            const bool is_bound = code == tcp_control::ok || code == tcp_control::already_bound;
            return is_bound ? TcpControl::bound : TcpControl::close;
        }
        case tcp_control::open_port:
        case tcp_control::keep_alive:
            tcp_control::respond_ok(answer, kind, transaction, {});
            return TcpControl::none;
        case tcp_control::check_ports: {
            // A connection belongs to one participant, which takes messages for any logical port.
            // So the open ports are those that the request lists.
            constexpr std::size_t max_list_size = 1'024;
            if (in.remaining() > max_list_size) return decode_failure(DecodeError::bad_length);
            tcp_control::respond_ok(answer, kind, transaction, in.rest());
            return TcpControl::none;
        }
        case tcp_control::port_closed:
            return TcpControl::none;
        case tcp_control::unbind:
            return TcpControl::close;
        default:
            return decode_failure(DecodeError::unsupported);
    }
}

}  // namespace durability::wire
