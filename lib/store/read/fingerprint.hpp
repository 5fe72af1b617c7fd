// The digests of a snapshot's values. They tell whether another source has repeated a state, and do
// not depend on GUIDs, times, or the order in which different writers published.
#pragma once

#include "store/api/store_options.hpp"
#include "store/read/snapshot.hpp"

#include <map>
#include <memory>
#include <set>
#include <vector>

namespace durability::store {

class Fingerprint {
  public:
    // Reads a copy, so `snapshot` keeps its position.
    Fingerprint(const StoreOptions& options, const Snapshot& snapshot)
        : options_(options),
          content_(std::make_unique<SnapshotContent>(std::make_shared<Snapshot>(snapshot))) {}

    [[nodiscard]] bool is_complete() const { return content_ == nullptr; }
    // Reads about a megabyte, or one larger sample. Errors: those of the snapshot.
    [[nodiscard]] Status step();

    // The rest needs a complete fingerprint. An empty set of `writers` means all.
    [[nodiscard]] Digest digest(const std::set<Guid>& writers = {}) const;
    // Whether `other` has every value of these writers.
    [[nodiscard]] bool is_within(const Fingerprint& other, const std::set<Guid>& writers) const;
    [[nodiscard]] WallTime last_received() const { return last_received_; }

  private:
    struct Value {
        KeyHash instance{};
        Digest digest{};
    };
    void add(const ContentSample& sample);

    const StoreOptions& options_;
    std::unique_ptr<SnapshotContent> content_;
    std::map<Guid, std::vector<Value>> values_;  // by writer, in arrival order
    WallTime last_received_{};
};

}  // namespace durability::store
