// The questions and answers of `feed`, `put` and `adopt` (lib/control/PROTOCOL.md).
#pragma once

#include "durability/contract.hpp"
#include "model/pins.hpp"
#include "model/topic_content.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace durability {

// The patterns of the topics that this computer's durability-fleet exchanges.
struct FleetTopics {
    std::vector<std::string> send;
    std::vector<std::string> receive;
    friend bool operator==(const FleetTopics&, const FleetTopics&) = default;
};

// Whose samples count as a topic's state.
enum class Authors : std::uint8_t {
    all,
    own  // without the copies from other daemons, and without displaced samples
};

struct FeedTopic {
    std::string topic;
    Revision revision{};
    std::uint64_t payload_bytes{0};
    StorageKind storage{StorageKind::disk};  // memory if any group is in memory
    bool is_damaged{false};                  // files were quarantined or cannot be read
    bool is_protected{false};                // recorded under DDS Security
    // A writer is alive, or a sample is retained that no put has brought.
    bool has_local_writer{false};
    friend bool operator==(const FeedTopic&, const FeedTopic&) = default;
};

// Always the whole state: a topic that is not listed has no samples and no damage.
struct Feed {
    std::uint32_t domain{0};
    std::string store;              // a random id that is made with the domain's store
    std::string state;              // opaque; differs whenever anything else here differs
    std::vector<FeedTopic> topics;  // by name
    FeedPins pins{};
    friend bool operator==(const Feed&, const Feed&) = default;
};

enum class PutMode : std::uint8_t {
    replace,
    // Changes nothing if a sample is retained that no put has brought.
    restore,
    // Changes nothing if a live publisher's value would win over any of the samples.
    exact,
    // Saves the content unchanged as a pinned version. The current state stays.
    pin
};

struct PutOptions {
    PutMode mode{PutMode::replace};
    std::string origin{};             // for the event and `explain`: "import factory.mcap"
    bool dry_run{false};              // checks everything and changes nothing
    bool is_confined{false};          // the caller's nodes are confined to localhost
    std::optional<Duration> stood{};  // of a pin: see TopicVersion
    friend bool operator==(const PutOptions&, const PutOptions&) = default;
};

struct PutOutcome {
    enum class Kind : std::uint8_t {
        stored,
        same,       // the topic has this content already
        kept_local  // the put gave way to local publishers
    };
    Kind kind{Kind::stored};
    Revision revision{};  // of the topic afterwards
    // Live publishers, by node or GUID. Their samples stay, and readers get these instead of the
    // samples that were put for the same instances.
    std::vector<std::string> publishers{};
    // Why the content is stored but not served, and the fix. Empty: it is served.
    std::string withheld{};
    friend bool operator==(const PutOutcome&, const PutOutcome&) = default;
};
// "stored", "same", "kept_local"
[[nodiscard]] std::string_view name(PutOutcome::Kind kind);

}  // namespace durability
