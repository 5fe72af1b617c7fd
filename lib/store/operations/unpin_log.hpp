// Remembers the last pins that an operator has ended. A backup can thus tell an unpin, which it
// follows, from a loss, which it repairs.
#pragma once

#include "model/pins.hpp"
#include "store/log/record_file.hpp"
#include "store/tables/version_table.hpp"
#include "store/write/committer.hpp"

#include <string>
#include <vector>

namespace durability::store {

class UnpinLog {
  public:
    UnpinLog(const RecordFile& records, const VersionTable& versions, Committer& committer)
        : records_(records), versions_(versions), committer_(committer) {}

    // The version was pinned or unpinned, or was a pin and is purged. The next sync job makes the
    // record durable.
    void note_change(const StoredVersion& version, Out& out);
    [[nodiscard]] FeedPins feed() const;

  private:
    // Oldest first.
    [[nodiscard]] std::vector<std::string> unpinned() const;

    const RecordFile& records_;
    const VersionTable& versions_;
    Committer& committer_;
};

}  // namespace durability::store
