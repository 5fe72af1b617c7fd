#include "store/log/folders.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace durability::store {

const std::string& directory_of(const StoreOptions& options, StorageKind storage) {
    return storage == StorageKind::disk ? options.disk_directory : options.memory_directory;
}

std::string folder_of(const StoreOptions& options, const GroupHash& group, StorageKind storage) {
    return join(directory_of(options, storage), group_folder_name(group));
}

std::string buffer_folder_of(const StoreOptions& options, const GroupHash& group) {
    return join(options.memory_directory, buffer_folder_name(group));
}

std::string index_folder_of(const StoreOptions& options) {
    return join(options.disk_directory, layout::index);
}

Status write_file(FileSystem& files, const std::string& path, ByteView content, bool sync) {
    const auto file = files.open(path, OpenMode::create);
    if (!file) return tl::unexpected(file.error());
    const Status written = content.empty() ? Status{} : (*file)->write(0, content);
    return written && sync ? (*file)->sync() : written;
}

Status sync_file(FileSystem& files, const std::string& path) {
    const auto file = files.open(path, OpenMode::read_write);
    return file ? (*file)->sync() : tl::unexpected(file.error());
}

Status write_and_rename(FileSystem& files,
                        const std::string& path,
                        ByteView content,
                        bool durable) {
    const std::string temporary = path + std::string(layout::temporary_suffix);
    Status done = write_file(files, temporary, content, durable);
    if (done) done = files.rename(temporary, path);
    // The next start would remove the file; trying now frees the space that a full disk needs.
    if (!done) std::ignore = files.remove(temporary);
    return done;
}

Status replace_file(FileSystem& files,
                    const std::string& folder,
                    std::string_view name,
                    ByteView content,
                    bool durable) {
    const Status renamed = write_and_rename(files, join(folder, name), content, durable);
    return renamed && durable ? files.sync_directory(folder) : renamed;
}

Status remove_if_present(FileSystem& files, const std::string& path) {
    const Status done = files.remove(path);
    return done || done.error().code == Errc::not_found ? Status{} : done;
}

std::string free_name(std::string_view name,
                      std::string_view suffix,
                      const std::vector<DirectoryEntry>& entries) {
    std::string target = fmt::format("{}{}", name, suffix);
    for (unsigned n = 2; std::ranges::count(entries, target, &DirectoryEntry::name) > 0; ++n)
        target = fmt::format("{}{}-{}", name, suffix, n);
    return target;
}

Result<std::string> add_suffix(FileSystem& files,
                               const std::string& folder,
                               std::string_view name,
                               std::string_view suffix) {
    const auto entries = files.list(folder);
    if (!entries) return tl::unexpected(entries.error());
    std::string target = join(folder, free_name(name, suffix, *entries));
    if (auto done = files.rename(join(folder, name), target); !done)
        return tl::unexpected(done.error());
    return target;
}

Result<std::string> quarantine(FileSystem& files,
                               const std::string& folder,
                               std::string_view name) {
    auto target = add_suffix(files, folder, name, layout::corrupt_suffix);
    if (!target) return target;
    if (auto done = files.sync_directory(folder); !done) return tl::unexpected(done.error());
    return target;
}

Status put_away_segments(FileSystem& files, const std::string& folder) {
    const auto entries = files.list(folder);
    if (!entries) return tl::unexpected(entries.error());
    for (const DirectoryEntry& entry : *entries) {
        if (!awaits_repair(entry.name) || !parse_log_name(name_before(entry.name))) continue;
        const auto moved = add_suffix(files, folder, entry.name, layout::repaired_suffix);
        if (!moved) return tl::unexpected(moved.error());
    }
    return {};
}

}  // namespace durability::store
