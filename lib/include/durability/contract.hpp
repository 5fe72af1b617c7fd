// The retention contract of a topic: what is kept for late readers, and for how long after its
// writer.
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <string_view>

namespace durability {

enum class ContractHistory : std::uint8_t {
    keep_last,
    keep_all
};
// Over what the limits count: all source writers of a group, or each of them (semantics.md, section
// 3).
enum class ContractScope : std::uint8_t {
    topic,
    writer,
    node  // as writer; a ROS 2 node that is started again replaces what it left
};
// What Contract::cleanup_delay removes.
enum class ContractCleanup : std::uint8_t {
    ended,    // all samples of an ended writer, and instances that are disposed or unregistered
    disposed  // only disposed instances without a live writer, as in DDS 1.4
};
// Where a contract came from, strongest first.
enum class ContractSource : std::uint8_t {
    rule,
    announced,
    daemon_default
};
enum class StorageKind : std::uint8_t {
    disk,
    memory
};

inline constexpr std::uint64_t unlimited = std::numeric_limits<std::uint64_t>::max();

struct Contract {
    ContractHistory history{ContractHistory::keep_last};
    std::uint64_t depth{1};
    std::uint64_t max_samples{unlimited};
    std::uint64_t max_instances{unlimited};
    std::uint64_t max_samples_per_instance{unlimited};
    std::chrono::nanoseconds cleanup_delay{std::chrono::nanoseconds::max()};  // max(): infinite
    ContractScope scope{ContractScope::topic};
    // Quotas beside what DDS has: octets of payload, and time since a sample was received. They
    // count over the same as the other limits do.
    std::uint64_t max_bytes{unlimited};
    std::chrono::nanoseconds max_age{std::chrono::nanoseconds::max()};  // max(): infinite
    ContractCleanup cleanup{ContractCleanup::ended};
    friend bool operator==(const Contract&, const Contract&) = default;
};

[[nodiscard]] std::string_view name(ContractHistory history);
[[nodiscard]] std::string_view name(ContractScope scope);
[[nodiscard]] std::string_view name(ContractCleanup cleanup);
[[nodiscard]] std::string_view name(ContractSource source);
[[nodiscard]] std::string_view name(StorageKind storage);

}  // namespace durability
