// Copies a topic's versions from memory to the disk, once the topic itself is there.
#pragma once

#include "store/log/directory_lock.hpp"
#include "store/tables/quota.hpp"
#include "store/write/sync_work.hpp"

#include <set>
#include <string>
#include <utility>

namespace durability::store {

struct VersionMoverParts : StoreContext {
    const DirectoryLock& lock_;
    VersionTable& versions_;
    Quota& quota_;
};

class VersionMover : private VersionMoverParts {
  public:
    explicit VersionMover(const VersionMoverParts& parts) : VersionMoverParts(parts) {}

    // Whether a version of the topic waits for its move. One whose move has failed does not.
    [[nodiscard]] bool is_moving(const std::string& topic) const;
    // Adds the move of at most one version.
    void add_work(SyncWork& job);
    void retry_failed() { failed_.clear(); }
    // The topics of which a version has moved since the last call.
    [[nodiscard]] std::set<std::string> take_moved() { return std::exchange(moved_, {}); }

  private:
    [[nodiscard]] bool is_due(const StoredVersion& version) const;
    [[nodiscard]] Chore plan_move(const StoredVersion& version);

    std::set<std::pair<std::string, std::uint64_t>> failed_;  // topic and number
    std::set<std::string> moved_;
};

}  // namespace durability::store
