// What a computer remembers of the fleet between runs.
#pragma once

#include "fleet/protocol/head.hpp"
#include "fleet/protocol/writers.hpp"

#include "model/topic_content.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace durability::fleet {

struct OwnTopic {
    enum class Phase : std::uint8_t {
        synced,      // `revision` of the store is the state with `sha256`; both empty: deleted
        superseded,  // the store's state wins, and the stream's becomes a version
        unrestored,  // the store's state was damaged or in memory, so the stream's is the truth
        adopted      // was synced before another computer took the name, whose state is newer
    };
    Phase phase{Phase::synced};
    Revision revision{};
    std::string sha256{};
    Writers writers{};  // as of the last state that was sent; empty after a restore
    friend bool operator==(const OwnTopic&, const OwnTopic&) = default;
};

struct ReceivedTopic {
    std::string lineage;  // of the site's last head that listed the topic
    std::string sha256;
    Revision revision{};  // of the store, after the put
    friend bool operator==(const ReceivedTopic&, const ReceivedTopic&) = default;
};

// A topic's state from the time when this computer was another member.
struct LeftoverTopic {
    bool is_unsent{false};  // the other member's backup lacks it, and it has no pin yet
    Writers writers{};      // empty until the state was read
    friend bool operator==(const LeftoverTopic&, const LeftoverTopic&) = default;
};

struct Leftovers {
    std::string name{};  // of the other member
    std::map<std::string, LeftoverTopic> topics{};
    std::set<std::string> pins{};  // their ids; they stay on this computer
    friend bool operator==(const Leftovers&, const Leftovers&) = default;
};

struct Ledger {
    std::string name;
    std::string store;
    std::string incarnation;
    std::uint64_t count{0};  // of the last head that the server took; 0: the name is not claimed
    // Of the heads of this incarnation that the stream may hold, oldest first. Saved before they
    // are used.
    std::vector<std::string> tokens{};
    std::map<std::string, OwnTopic> own{};
    std::map<std::string, ReceivedTopic> received{};
    std::uint64_t site_count{0};  // of the site's last head that was believed
    Leftovers leftovers{};
    // The backups that gave way to a local publisher and await a decision: topics by pin id.
    std::map<std::string, std::string> unrestored{};
    friend bool operator==(const Ledger&, const Ledger&) = default;
};

// Until this is false, the topic is neither sent nor deleted.
[[nodiscard]] bool awaits_restore(const Entry& entry, const Ledger& ledger);

[[nodiscard]] std::string encode_ledger(Ledger ledger);
[[nodiscard]] std::optional<Ledger> parse_ledger(std::string_view text);

}  // namespace durability::fleet
