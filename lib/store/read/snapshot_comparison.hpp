// Whether two snapshots would give a reader the same samples. It holds one piece of each, however
// large the samples are.
#pragma once

#include "store/read/snapshot.hpp"

#include <memory>
#include <optional>

namespace durability::store {

class SnapshotComparison {
  public:
    SnapshotComparison(std::shared_ptr<Snapshot> one, std::shared_ptr<Snapshot> other)
        : one_{std::move(one)}, other_{std::move(other)} {}

    // Compares about a megabyte. Nothing: equal so far. What cannot be read counts as different.
    [[nodiscard]] std::optional<bool> step();
    [[nodiscard]] const TopicDescription& first() const { return one_.snapshot->description(); }

  private:
    struct Side {
        std::shared_ptr<Snapshot> snapshot;
        Buffer piece{};
        ByteView rest{};  // of `piece`; empty after refill() only at the end
        [[nodiscard]] bool refill();
        [[nodiscard]] std::optional<SampleHeader> take_header();
    };
    [[nodiscard]] bool have_same_header();

    Side one_;
    Side other_;
    std::size_t payload_left_{0};
};

}  // namespace durability::store
