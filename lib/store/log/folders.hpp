// Where a group's folder lies, and the quarantine of unusable files.
#pragma once

#include "store/api/store_options.hpp"
#include "store/fs/file_system.hpp"
#include "store/log/layout.hpp"

#include <string>

namespace durability::store {

[[nodiscard]] std::string folder_of(const StoreOptions& options,
                                    const GroupHash& group,
                                    StorageKind storage);
// Renames an unusable file, syncs the folder, and returns the new path.
Result<std::string> quarantine(FileSystem& files,
                               const std::string& folder,
                               const std::string& name);

}  // namespace durability::store
