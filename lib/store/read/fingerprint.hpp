// The digests of a snapshot's values (model/state_values.hpp), computed in slices. The digests tell
// whether two states are equal.
#pragma once

#include "model/state_values.hpp"
#include "store/api/store_options.hpp"
#include "store/read/snapshot.hpp"

#include <memory>
#include <set>

namespace durability::store {

class Fingerprint {
  public:
    // Reads a copy, so `snapshot` keeps its position.
    Fingerprint(const StoreOptions& options, const Snapshot& snapshot)
        : values_(options.value_digest),
          content_(std::make_unique<SnapshotContent>(std::make_shared<Snapshot>(snapshot))) {}

    [[nodiscard]] bool is_complete() const { return content_ == nullptr; }
    // Reads about a megabyte, or one larger sample. Errors: those of the snapshot.
    [[nodiscard]] Status step();

    // The rest needs a complete fingerprint. An empty set of `writers` means all.
    [[nodiscard]] Digest digest(const std::set<Guid>& writers = {}) const;
    // Whether `other` has every value of these writers.
    [[nodiscard]] bool is_within(const Fingerprint& other, const std::set<Guid>& writers) const;
    [[nodiscard]] WallTime last_received() const { return values_.last_received(); }

  private:
    StateValues values_;
    std::unique_ptr<SnapshotContent> content_;
};

}  // namespace durability::store
