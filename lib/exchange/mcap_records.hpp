// The records of MCAP (https://mcap.dev/spec) that reader and writer share, and their field types.
#pragma once

#include "base/byte_reader.hpp"
#include "base/byte_strings.hpp"
#include "base/byte_writer.hpp"
#include "base/bytes.hpp"
#include "durability/error.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace durability::exchange {

inline constexpr std::array<std::uint8_t, 8> mcap_magic{0x89, 'M', 'C', 'A', 'P', '0', '\r', '\n'};
inline constexpr std::size_t record_prefix_size = 9;  // opcode and length
inline constexpr std::size_t message_header_size = 22;
inline constexpr std::size_t footer_size = 20;

enum class Opcode : std::uint8_t {
    invalid = 0x00,
    header = 0x01,
    footer = 0x02,
    schema = 0x03,
    channel = 0x04,
    message = 0x05,
    chunk = 0x06,
    message_index = 0x07,
    chunk_index = 0x08,
    attachment = 0x09,
    statistics = 0x0b,
    metadata = 0x0c,
    summary_offset = 0x0e,
    data_end = 0x0f,
    application = 0x80,  // the first opcode for private records
};

using StringMap = std::map<std::string, std::string, std::less<>>;

struct Schema {
    std::string name;
    std::string encoding;
    std::string data;
    friend auto operator<=>(const Schema&, const Schema&) = default;
};

struct Channel {
    std::uint16_t schema_id{0};  // 0: none
    std::string topic;
    std::string message_encoding;
    StringMap metadata;
    friend bool operator==(const Channel&, const Channel&) = default;
};

struct MessageHeader {
    std::uint16_t channel_id{0};
    std::uint32_t sequence{0};
    std::uint64_t log_time{0};  // nanoseconds, normally since 1970
    std::uint64_t publish_time{0};
    friend bool operator==(const MessageHeader&, const MessageHeader&) = default;
};

void put_prefix(ByteWriter& out, Opcode opcode, std::uint64_t length);
[[nodiscard]] StringMap take_map(ByteReader& in);

// Appends a record whose content `fill(ByteWriter&)` writes; for records of less than 4 GiB.
template <class Fill>
void append_record(Buffer& out, Opcode opcode, const Fill& fill) {
    ByteWriter writer(out);
    put_prefix(writer, opcode, 0);
    fill(writer);
    writer.patch_u32(1, static_cast<std::uint32_t>(writer.size() - record_prefix_size));
}
void append_record(Buffer& out, std::uint16_t id, const Schema& schema);
void append_record(Buffer& out, std::uint16_t id, const Channel& channel);

// Errc::corrupt: "damaged at offset N: WHAT".
[[nodiscard]] tl::unexpected<Error> damaged(std::uint64_t offset, std::string_view what);

}  // namespace durability::exchange
