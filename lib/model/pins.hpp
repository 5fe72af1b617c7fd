// The bounds and the identity of pinned versions, which a store and its backup share.
#pragma once

#include "base/time.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace durability {

inline constexpr std::size_t most_pins_of_topic = 16;
inline constexpr std::size_t most_pins = 256;  // of a domain

// Equal for the pins of one topic with equal values, in any store. `values` is their
// StateValues::digest() in hexadecimal.
[[nodiscard]] std::string pin_id(std::string_view topic, std::string_view values);
inline constexpr std::size_t pin_id_digits = 32;

struct FeedPin {
    std::string topic;
    std::uint64_t number{0};  // of the version
    std::string id;
    std::optional<Duration> stood{};  // see TopicVersion
    friend bool operator==(const FeedPin&, const FeedPin&) = default;
};

// A pin that is in neither list was lost, or has never been in this store.
struct FeedPins {
    std::vector<FeedPin> pinned;        // the readable ones; those of a topic oldest first
    std::vector<std::string> unpinned;  // the ids of the last pins that were unpinned or purged
    friend bool operator==(const FeedPins&, const FeedPins&) = default;
};

}  // namespace durability
