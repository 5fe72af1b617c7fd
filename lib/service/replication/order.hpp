// A purge or dismissal as it travels to the other members (semantics.md, section 7e). Plain values.
#pragma once

#include "store/api/commands.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace durability::service {

struct Order {
    // Bounds that keep an order within a message. The order's time covers further sources.
    static constexpr std::size_t most_sources = 128;
    static constexpr std::size_t most_latched = 64;

    std::uint64_t id{0};  // ascends at the daemon that holds the order
    bool is_purge{true};  // otherwise it dismisses
    std::string topic{};
    // These four and `latched` are as in the purge.
    std::optional<Guid> writer{};
    std::optional<KeyHash> instance{};
    bool purges_pins{false};
    bool only_old_types{false};
    std::map<Guid, SequenceNumber> latched{};
    store::LastSamples sources{};     // the last removed or lost sample of each
    std::set<std::string> pending{};  // the members that may not have carried it out
    // When the operator gave it, at the earliest. In a record: by the wall clock. In a message: by
    // the receiver's monotonic clock.
    std::int64_t time_ns{0};
    friend bool operator==(const Order&, const Order&) = default;
};

}  // namespace durability::service
