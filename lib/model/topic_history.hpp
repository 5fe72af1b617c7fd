// The answer of `history`, `pin` and `unpin`: a topic's current state and its versions.
#pragma once

#include "base/time.hpp"
#include "model/guid.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace durability {

// Of an occupancy grid, in metres.
struct MapExtent {
    double width{0};
    double height{0};
    friend bool operator==(const MapExtent&, const MapExtent&) = default;
};

struct TopicVersion {
    // Counts up for each topic, and stays the same while the version exists. 0: the current state.
    std::uint64_t number{0};
    WallTime written{};                  // when the daemon received the newest sample
    std::vector<std::string> sources{};  // nodes, programs, origins of imports, or GUIDs
    std::uint64_t samples{0};
    std::uint64_t payload_bytes{0};
    bool is_pinned{false};
    bool is_current{false};  // the topic has this content now
    bool is_damaged{false};
    bool is_in_memory{false};  // a version that a reboot deletes
    bool is_of_crash{false};   // the publisher of its newest sample had crashed
    // From its publisher's first sample to its replacement. Nothing: unknown, or the current state.
    std::optional<Duration> stood{};
    std::optional<MapExtent> extent{};  // set by whoever has read the map
    friend bool operator==(const TopicVersion&, const TopicVersion&) = default;
};

// A version of a map, as the status lists it.
struct MapVersion {
    std::string topic;
    std::string type;
    TopicVersion version;
    WallTime replaced{};
    std::optional<Guid> writer{};    // nothing: it has several
    Duration age{};                  // since `replaced`; the service sets it
    bool is_replaced_by_put{false};  // by an import, a restore or a rollback
};

struct TopicHistory {
    std::uint32_t domain{0};
    std::string topic{};
    bool is_stored{false};  // the store has a group of the topic, possibly without samples
    TopicVersion current{};
    std::vector<TopicVersion> versions{};  // newest first
    // What the request has pinned, unpinned or purged.
    std::vector<TopicVersion> changed{};
    friend bool operator==(const TopicHistory&, const TopicHistory&) = default;
};

// One for each domain that was asked.
struct Histories {
    std::vector<TopicHistory> domains;
    Histories& operator+=(const Histories& other) {
        domains.insert(domains.end(), other.domains.begin(), other.domains.end());
        return *this;
    }
};

}  // namespace durability
