// Digests of the values in a topic's state. They tell whether another source has repeated a state,
// and do not depend on GUIDs, times, or the order in which different writers published.
#pragma once

#include "model/topic_content.hpp"

#include <array>
#include <map>
#include <set>
#include <vector>

namespace durability {

class StateValues {
  public:
    using Digest = std::array<std::uint8_t, 16>;
    // The digest of one payload, given its source timestamp.
    using ValueDigest = Digest (*)(const GroupKey&, Timestamp, ByteView);

    explicit StateValues(ValueDigest value_digest) : value_digest_(value_digest) {}

    // Samples come in arrival order.
    void add(const TopicDescription& topic, const ContentSample& sample);

    // An empty set of `writers` means all.
    [[nodiscard]] Digest digest(const std::set<Guid>& writers = {}) const;
    // Whether `other` has every value of these writers.
    [[nodiscard]] bool is_within(const StateValues& other, const std::set<Guid>& writers) const;
    [[nodiscard]] WallTime last_received() const { return last_received_; }

  private:
    struct Value {
        KeyHash instance{};
        Digest digest{};
    };

    ValueDigest value_digest_;
    std::map<Guid, std::vector<Value>> values_;  // by writer, in arrival order
    WallTime last_received_{};
};

}  // namespace durability
