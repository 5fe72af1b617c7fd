// The replies of `feed`, `get`, `put` and `history` (lib/control/PROTOCOL.md). The encoders return
// the `data` of a reply; the decoders take a whole line, and fail as decode_reply() does.
#pragma once

#include "model/topic_history.hpp"
#include "model/transfer.hpp"

#include <cstddef>
#include <string>
#include <string_view>

namespace durability::control {

// The raw bytes that may follow one line: samples, or a topic's description.
inline constexpr std::size_t largest_piece = 1U << 20U;
inline constexpr std::size_t largest_description = 16U << 20U;

struct PieceHeader {
    std::size_t bytes{0};
    bool more{false};
};

[[nodiscard]] std::string encode_data(const Feed& feed);
[[nodiscard]] std::string encode_data(const PutOutcome& outcome);
[[nodiscard]] std::string encode_data(const PieceHeader& header);
[[nodiscard]] std::string encode_data(const Histories& histories);
[[nodiscard]] Result<Histories> decode_histories(std::string_view line);
[[nodiscard]] Result<Feed> decode_feed(std::string_view line);
[[nodiscard]] Result<PutOutcome> decode_put_outcome(std::string_view line);
[[nodiscard]] Result<PieceHeader> decode_piece_header(std::string_view line);

}  // namespace durability::control
