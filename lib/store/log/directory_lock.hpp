// Holds the leases of the disk and memory directories, and knows whether they are still the
// store's.
#pragma once

#include "store/api/store_options.hpp"
#include "store/fs/file_system.hpp"
#include "store/log/layout.hpp"

#include <memory>
#include <string>
#include <vector>

namespace durability::store {

class DirectoryLock {
  public:
    DirectoryLock(FileSystem& files, const StoreOptions& options)
        : files_(files), options_(options) {}

    // Creates the directories if they are missing.
    Status lock_both();
    Status lock(const std::string& directory);
    [[nodiscard]] const std::vector<std::shared_ptr<Lease>>& leases() const { return leases_; }
    // The directory that was moved, removed or replaced; null if both are in place.
    [[nodiscard]] const std::string* displaced_directory() const;
    // See StoreLost. A lost store never writes again.
    [[nodiscard]] bool is_lost() const { return lost_; }
    void set_lost() { lost_ = true; }

  private:
    FileSystem& files_;
    const StoreOptions& options_;
    std::vector<std::string> directories_;
    std::vector<std::shared_ptr<Lease>> leases_;  // one for each of directories_
    bool lost_{false};
};

}  // namespace durability::store
