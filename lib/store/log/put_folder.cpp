#include "store/log/put_folder.hpp"

#include "base/strings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

namespace durability::store {
namespace {

constexpr std::string_view put_folder_start = "put-";
constexpr std::string_view put_prepared = "prepared";
constexpr std::string_view put_committed = "committed";
constexpr std::size_t group_digits = 32;

std::string put_folder_name(std::uint64_t id) {
    return fmt::format("{}{:016x}", put_folder_start, id);
}

// Empty for a folder that does not exist.
Result<std::vector<DirectoryEntry>> list_if_present(FileSystem& files, const std::string& folder) {
    auto entries = files.list(folder);
    if (!entries && entries.error().code == Errc::not_found) return std::vector<DirectoryEntry>{};
    return entries;
}

// A staged file is named GROUP.NAME.
bool is_staged_name(std::string_view name) {
    return name.size() > group_digits + 1 && name[group_digits] == '.' &&
           parse_group_folder(name.substr(0, group_digits)) &&
           is_own_name(name.substr(group_digits + 1));
}

Result<std::set<std::uint64_t>> found_puts(FileSystem& files, const StoreOptions& options) {
    std::set<std::uint64_t> ids;
    for (const std::string& parent : {options.disk_directory, options.memory_directory}) {
        if (parent.empty()) continue;
        const auto entries = files.list(parent);
        if (!entries) return tl::unexpected(entries.error());
        for (const auto& [name, kind] : *entries) {
            const auto id = PutFolders::parse_name(name);
            if (id && kind == FileKind::directory) ids.insert(*id);
        }
    }
    return ids;
}

}  // namespace

PutFolders::PutFolders(const StoreOptions& options, std::uint64_t id)
    : disk_{options.disk_directory, join(options.disk_directory, put_folder_name(id)), true},
      memory_{options.memory_directory, join(options.memory_directory, put_folder_name(id))} {}

std::optional<std::uint64_t> PutFolders::parse_name(std::string_view name) {
    if (!name.starts_with(put_folder_start)) return std::nullopt;
    const auto id = parse_integer<std::uint64_t>(name.substr(put_folder_start.size()), 16);
    return id && put_folder_name(*id) == name ? id : std::nullopt;
}

Result<std::string> PutFolders::stage(FileSystem& files,
                                      StorageKind storage,
                                      const GroupHash& group,
                                      std::string_view name) {
    Place& place = storage == StorageKind::disk ? disk_ : memory_;
    if (!place.is_made) {
        if (auto made = files.make_directory(place.folder); !made)
            return tl::unexpected(made.error());
        place.is_made = true;
    }
    place.targets.insert(join(place.parent, group_folder_name(group)));
    return join(place.folder, fmt::format("{}.{}", group_folder_name(group), name));
}

Status PutFolders::prepare(FileSystem& files) const {
    if (auto done = write_file(files, join(deciding().folder, put_prepared), {}, false); !done)
        return done;
    for (const Place* place : {&memory_, &disk_}) {
        for (const std::string& target : place->targets) {
            if (auto made = files.make_directory(target); !made) return made;
        }
    }
    if (!disk_.is_made) return {};
    // A group's folder that cannot be synced must fail the put while that changes nothing.
    Status synced = sync_targets(files);
    if (synced) synced = files.sync_directory(disk_.folder);
    return synced ? files.sync_directory(disk_.parent) : synced;
}

Status PutFolders::commit(FileSystem& files) const {
    const Place& place = deciding();
    const Status renamed =
        files.rename(join(place.folder, put_prepared), join(place.folder, put_committed));
    return renamed && place.is_durable ? files.sync_directory(place.folder) : renamed;
}

Result<bool> PutFolders::is_committed(FileSystem& files) const {
    for (const Place* place : {&disk_, &memory_}) {
        if (place->parent.empty()) continue;
        const auto entries = list_if_present(files, place->folder);
        if (!entries) return tl::unexpected(entries.error());
        if (std::ranges::count(*entries, put_committed, &DirectoryEntry::name) > 0) return true;
    }
    return false;
}

Status PutFolders::withdraw(FileSystem& files) const {
    const std::string& folder = deciding().folder;
    const Status renamed = files.rename(join(folder, put_committed), join(folder, put_prepared));
    return renamed || renamed.error().code == Errc::not_found ? Status{} : renamed;
}

Status PutFolders::abandon(FileSystem& files) const {
    Status synced = disk_.is_made ? files.sync_directory(disk_.folder) : Status{};
    if (synced) discard(files);
    return synced;
}

Status PutFolders::sync_targets(FileSystem& files) const {
    for (const std::string& target : disk_.targets) {
        if (auto synced = files.sync_directory(target); !synced) return synced;
    }
    return {};
}

Status PutFolders::move_files(FileSystem& files) const {
    for (const Place* place : {&memory_, &disk_}) {
        const auto entries = list_if_present(files, place->folder);
        if (!entries) return tl::unexpected(entries.error());
        for (const auto& [name, kind] : *entries) {
            if (!is_staged_name(name)) continue;
            const std::string target = join(place->parent, name.substr(0, group_digits));
            Status moved = files.rename(join(place->folder, name),
                                        join(target, name.substr(group_digits + 1)));
            if (!moved) return moved;
        }
    }
    return {};
}

// The disk comes last, because its folder has the marker if the put has files in both places.
Status PutFolders::finish(FileSystem& files) const {
    if (auto synced = sync_targets(files); !synced) return synced;
    for (const Place* place : {&memory_, &disk_}) {
        if (!place->is_made) continue;
        Status done = remove_if_present(files, join(place->folder, put_committed));
        // A marker that came back after a power cut could replace a newer checkpoint.
        if (done && place->is_durable) done = files.sync_directory(place->folder);
        if (!done) return done;
        std::ignore = files.remove_directory(place->folder);
    }
    return {};
}

// A killed process leaves its last renames in the page cache only: the marker's, or those of files.
Status PutFolders::resume(FileSystem& files) const {
    const auto entries = files.list(disk_.parent);
    if (!entries) return tl::unexpected(entries.error());
    for (const auto& [name, kind] : *entries) {
        const std::string folder = join(disk_.parent, name);
        if (kind != FileKind::directory || (!parse_group_folder(name) && folder != disk_.folder))
            continue;
        if (auto done = files.sync_directory(folder); !done && !is_unreadable(done.error()))
            return done;
    }
    PutFolders found = *this;
    for (Place* place : {&found.memory_, &found.disk_}) {
        const auto staged = files.list(place->folder);
        if (!staged && staged.error().code != Errc::not_found)
            return tl::unexpected(staged.error());
        place->is_made = staged.has_value();
        for (const auto& [name, kind] : staged.value_or(std::vector<DirectoryEntry>{})) {
            if (is_staged_name(name))
                place->targets.insert(join(place->parent, name.substr(0, group_digits)));
        }
    }
    const Status moved = move_files(files);
    return moved ? found.finish(files) : moved;
}

void PutFolders::discard(FileSystem& files) const {
    for (const Place* place : {&memory_, &disk_}) {
        const auto entries = files.list(place->folder);
        if (!entries) continue;
        for (const DirectoryEntry& entry : *entries)
            std::ignore = files.remove(join(place->folder, entry.name));
        std::ignore = files.remove_directory(place->folder);
    }
}

Status recover_puts(FileSystem& files,
                    const StoreOptions& options,
                    const std::function<void(const Error&)>& on_unreadable) {
    const auto ids = found_puts(files, options);
    if (!ids) return tl::unexpected(ids.error());
    for (const std::uint64_t id : *ids) {
        const PutFolders folders(options, id);
        const auto is_committed = folders.is_committed(files);
        if (!is_committed && is_committed.error().code == Errc::permission) {
            on_unreadable(is_committed.error());
            continue;
        }
        if (!is_committed) return tl::unexpected(is_committed.error());
        if (!*is_committed) {
            folders.discard(files);
        } else if (auto done = folders.resume(files); !done) {
            return done;
        }
    }
    return {};
}

bool has_unfinished_put(FileSystem& files, const StoreOptions& options) {
    return std::ranges::any_of(
        found_puts(files, options).value_or(std::set<std::uint64_t>{}), [&](std::uint64_t id) {
            return PutFolders(options, id).is_committed(files).value_or(false);
        });
}

}  // namespace durability::store
