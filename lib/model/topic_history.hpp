// The answer of `history`, `pin` and `unpin`: a topic's current state and its versions.
#pragma once

#include "base/time.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace durability {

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
    friend bool operator==(const TopicVersion&, const TopicVersion&) = default;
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
