#include "store/log/folders.hpp"

#include <algorithm>

namespace durability::store {

std::string folder_of(const StoreOptions& options, const GroupHash& group, StorageKind storage) {
    const bool on_disk = storage == StorageKind::disk;
    return join(on_disk ? options.disk_directory : options.memory_directory,
                group_folder_name(group));
}

Result<std::string> quarantine(FileSystem& files,
                               const std::string& folder,
                               const std::string& name) {
    auto entries = files.list(folder);
    if (!entries) return tl::unexpected(std::move(entries.error()));
    const auto is_taken = [&](const std::string& wanted) {
        return std::ranges::find(*entries, wanted, &DirectoryEntry::name) != entries->end();
    };
    const std::string target = join(folder, free_corrupt_name(name, is_taken));
    if (auto moved = files.rename(join(folder, name), target); !moved) {
        return tl::unexpected(std::move(moved.error()));
    }
    if (auto synced = files.sync_directory(folder); !synced) {
        return tl::unexpected(std::move(synced.error()));
    }
    return target;
}

}  // namespace durability::store
