// The YAML of rosbag2: a bag's metadata.yaml, and the QoS profiles that a topic's publishers
// offered. Pure.
#pragma once

#include "durability/error.hpp"
#include "exchange/state_writer.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace durability::state {

inline constexpr std::string_view metadata_file_name = "metadata.yaml";
inline constexpr std::size_t largest_metadata = 16U << 20U;
// Of one topic of a bag. It is the default of max_samples.
inline constexpr std::uint64_t most_bag_messages = 10'000;

// What decides about an import, over all publishers of a topic.
struct OfferedQos {
    std::uint64_t latched{0};  // publishers
    std::uint64_t unlatched{0};
    std::uint64_t depth{1};  // the greatest of the latched publishers, up to most_bag_messages
    bool has_lifespan{false};
    friend bool operator==(const OfferedQos&, const OfferedQos&) = default;

    [[nodiscard]] bool is_known() const { return latched + unlatched > 0; }
    void add(const OfferedQos& other);
};

// A list of profiles, in numbers (Humble) or words (Jazzy). Unreadable text gives unknown QoS.
[[nodiscard]] OfferedQos parse_offered_qos(std::string_view yaml);

struct BagMetadata {
    struct Topic {
        std::string type;
        std::string type_hash;
        OfferedQos qos;
    };
    std::vector<std::string> files;  // without folders
    std::map<std::string, Topic> topics;
};

// Errors: corrupt (with the line), unsupported (other YAML; an unknown storage or compression).
[[nodiscard]] Result<BagMetadata> parse_bag_metadata(std::string_view yaml);

// Of a bag with one file, whose messages all have the log time `moment`. Version 5, which Humble
// and later releases read.
[[nodiscard]] std::string bag_metadata_text(std::string_view file,
                                            WallTime moment,
                                            std::span<const exchange::WrittenChannel> channels);

}  // namespace durability::state
