// Which samples a keyed KEEP_LAST writer still holds. Its HEARTBEAT names only the first and the
// last, and between those it has dropped the older samples of busy instances. Pure.
#pragma once

#include "model/sequence_number.hpp"

#include <cstddef>
#include <cstdint>
#include <unordered_map>
#include <utility>
#include <vector>

namespace durability::service {

// What is known of a writer's depth for each instance.
struct WriterDepth {
    std::size_t at_least{1};
    bool is_exact{false};  // see discovery::PeerFacts::announces_depth
};

class HeldSamples {
  public:
    // `heartbeat`: the range of one HEARTBEAT, which may show a greater depth. Empty: none came.
    HeldSamples(WriterDepth depth, SequenceRange heartbeat)
        : depth_(depth), heartbeat_(heartbeat) {}

    // For each stored sample of the writer. A number below an earlier one is ignored.
    void note(std::uint64_t instance, SequenceNumber number);
    // Whether the writer was certain to hold the sample when it announced that range.
    [[nodiscard]] bool holds(SequenceRange announced,
                             std::uint64_t instance,
                             SequenceNumber number) const;
    // Whether the writer was certain to have dropped the sample.
    [[nodiscard]] bool has_dropped(SequenceRange announced,
                                   std::uint64_t instance,
                                   SequenceNumber number) const {
        return depth_.is_exact && instance != 0 &&
               count(instance, {number, announced.last}) > depth_.at_least;
    }

  private:
    using Entry = std::pair<SequenceNumber, std::uint64_t>;  // and its instance
    [[nodiscard]] std::size_t count(std::uint64_t instance, SequenceRange range) const;
    [[nodiscard]] std::size_t unstored(SequenceRange range) const;
    [[nodiscard]] std::size_t depth() const;

    WriterDepth depth_;
    SequenceRange heartbeat_;
    std::vector<Entry> instances_;                                            // ascending
    std::unordered_map<std::uint64_t, std::vector<SequenceNumber>> numbers_;  // by instance
};

}  // namespace durability::service
