// The private records that make an MCAP file a state file. Other readers skip them, and see only
// the messages. Each has opcode 0x80 and lies between chunks. Its content is a kind (1 byte), a
// body, and the CRC-32 of both. Numbers are little-endian.
//
//   start    The first record after the header: `state_tag`, the version (4 bytes), and the moment
//            of the state (8 bytes, nanoseconds since 1970).
//   topic    encode_description(). The topic's samples follow, as many as its revision says.
//   samples  For each sample a `PayloadPlace` (1 byte), encode_sample_header(), and the payload if
//            it is inline. The other payloads are the next messages of the file, and all of them
//            precede the next private record.
#pragma once

#include "exchange/mcap_records.hpp"

#include <cstdint>
#include <string_view>

namespace durability::exchange {

inline constexpr Opcode state_opcode = Opcode::application;
inline constexpr std::string_view state_tag = "durabilityd state";
inline constexpr std::uint32_t state_version = 1;

enum class StateRecord : std::uint8_t {
    start = 1,
    topic = 2,
    samples = 3
};

enum class PayloadPlace : std::uint8_t {
    in_message = 0,
    in_record = 1
};

// Keys of a channel's metadata. The first two are those of rosbag2.
inline constexpr std::string_view qos_key = "offered_qos_profiles";
inline constexpr std::string_view type_hash_key = "topic_type_hash";
// Marks a topic that was recorded under DDS Security. It survives tools that drop private records.
inline constexpr std::string_view secured_key = "durabilityd_secured";

}  // namespace durability::exchange
