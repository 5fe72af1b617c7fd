// Where a group's folder lies, and how files in a folder are replaced and renamed.
#pragma once

#include "store/api/store_options.hpp"
#include "store/fs/file_system.hpp"
#include "store/log/layout.hpp"

#include <string>

namespace durability::store {

[[nodiscard]] const std::string& directory_of(const StoreOptions& options, StorageKind storage);
[[nodiscard]] std::string folder_of(const StoreOptions& options,
                                    const GroupHash& group,
                                    StorageKind storage);

[[nodiscard]] std::string buffer_folder_of(const StoreOptions& options, const GroupHash& group);
[[nodiscard]] std::string index_folder_of(const StoreOptions& options);

// Creates or empties the file, and writes it as a whole.
Status write_file(FileSystem& files, const std::string& path, ByteView content, bool sync);
// Syncs a file that was written and closed.
Status sync_file(FileSystem& files, const std::string& path);
// Writes a temporary file beside `path`, and renames it (LOG-FORMAT.md, rule 2). `durable` is false
// for a memory folder, where a power cut takes everything anyway. The folder is left to be synced.
Status write_and_rename(FileSystem& files, const std::string& path, ByteView content, bool durable);
// The same, and syncs the folder if `durable`.
Status replace_file(FileSystem& files,
                    const std::string& folder,
                    std::string_view name,
                    ByteView content,
                    bool durable);
// Succeeds if the file is not there.
Status remove_if_present(FileSystem& files, const std::string& path);

// `name` and `suffix`, with a number if `entries` has that name: no quarantined file is replaced.
[[nodiscard]] std::string free_name(std::string_view name,
                                    std::string_view suffix,
                                    const std::vector<DirectoryEntry>& entries);
// Renames a file to its free_name(), and returns the new path. The folder is left to be synced.
Result<std::string> add_suffix(FileSystem& files,
                               const std::string& folder,
                               std::string_view name,
                               std::string_view suffix);
// Renames an unusable file, syncs the folder, and returns the new path.
Result<std::string> quarantine(FileSystem& files, const std::string& folder, std::string_view name);
// Marks all quarantined segments in the folder as repaired.
Status put_away_segments(FileSystem& files, const std::string& folder);

}  // namespace durability::store
