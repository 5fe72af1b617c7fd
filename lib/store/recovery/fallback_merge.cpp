#include "store/recovery/fallback_merge.hpp"

#include "base/byte_strings.hpp"
#include "store/log/fallback_view.hpp"
#include "store/log/folder_copy.hpp"
#include "store/log/folders.hpp"

#include <algorithm>
#include <iterator>
#include <sstream>
#include <tuple>

namespace durability::store {
namespace {

// The fallback's checkpoint has the older segments as unread ones; `older` knows more about them.
Checkpoint merge_checkpoints(Checkpoint older, const Checkpoint& fallback) {
    Checkpoint merged{std::max(older.as_of, fallback.as_of), {}, true, fallback.unread};
    for (UnreadSegment& segment : merged.unread)
        segment.as_of =
            std::max(segment.as_of, older.as_of_for(segment.name, segment.is_quarantined));
    const auto is_total = [](const Purge& purge) { return !purge.writer && !purge.instance; };
    if (std::ranges::any_of(fallback.purges, is_total)) older = {};
    std::ranges::set_union(older.retained, fallback.retained, std::back_inserter(merged.retained));
    merged.purges = std::move(older.purges);
    std::ranges::copy(fallback.purges, std::back_inserter(merged.purges));
    return merged;
}

// Empty for a missing or damaged one.
Result<std::optional<Checkpoint>> usable_checkpoint(FileSystem& files,
                                                    const std::string& folder,
                                                    const GroupHash& group) {
    auto file = read_checkpoint(files, folder, group);
    if (file) return std::move(file->checkpoint);
    if (file.error().code == Errc::not_found) return std::nullopt;
    return tl::unexpected(file.error());
}

std::string staged_checkpoint(const std::string& folder) {
    return join(folder, layout::checkpoint).append(layout::temporary_suffix);
}

Status empty_fallback_of(FileSystem& files, const std::string& folder) {
    const std::string fallback = fallback_of(folder);
    const auto entries = files.list(fallback);
    const auto present = entries ? files.list(folder) : entries;
    if (!present && present.error().code == Errc::not_found) return {};
    if (!present) return tl::unexpected(present.error());
    Status done = files.rename(staged_checkpoint(folder), join(folder, layout::checkpoint));
    if (!done && done.error().code == Errc::not_found) done = {};
    for (const auto& [name, kind] : *entries) {
        const bool is_taken = std::ranges::count(*present, name, &DirectoryEntry::name) > 0;
        if (!done || name == layout::checkpoint || is_leftover(name) ||
            (is_taken && !parse_log_name(name)))
            continue;
        // Both folders have a segment only after a power cut in this rename.
        done = files.rename(join(fallback, name), join(folder, name));
    }
    if (done) done = files.sync_directory(folder);
    for (const auto& [name, kind] : *entries) {
        if (done && is_own_name(name)) done = remove_if_present(files, join(fallback, name));
    }
    if (done) done = files.sync_directory(fallback);
    if (done) std::ignore = files.remove_directory(fallback);
    return done;
}

Status empty_fallbacks(FileSystem& files,
                       const StoreOptions& options,
                       const std::vector<GroupHash>& groups) {
    // A killed process leaves the list's name in the page cache only.
    Status done = files.sync_directory(options.disk_directory);
    for (const GroupHash& group : groups) {
        if (done) done = empty_fallback_of(files, folder_of(options, group, StorageKind::disk));
        if (options.memory_directory.empty()) continue;
        if (done) done = empty_fallback_of(files, folder_of(options, group, StorageKind::memory));
        if (done) done = empty_fallback_of(files, buffer_folder_of(options, group));
    }
    const std::string list = join(options.disk_directory, layout::merging);
    if (done) done = remove_if_present(files, list + std::string(layout::temporary_suffix));
    if (done) done = files.remove(list);
    return done ? files.sync_directory(options.disk_directory) : done;
}

}  // namespace

bool FallbackMerge::exists(const std::string& folder) const {
    const auto entries = files_.list(folder);
    return entries || entries.error().code != Errc::not_found;
}

Status FallbackMerge::prepare() {
    if (auto done = choose_place(); !done) return done;
    const std::string buffer = buffer_folder_of(options_, group_);
    if (!options_.memory_directory.empty() && exists(fallback_of(buffer))) {
        was_used_ = true;
        if (auto made = files_.make_directory(buffer); !made) return made;
    }
    if (!exists(fallback_of(folder_))) return {};
    const auto entries = files_.list(fallback_of(folder_));
    if (!entries) return tl::unexpected(entries.error());
    for (const DirectoryEntry& entry : *entries)
        was_used_ = was_used_ || entry.name != layout::meta;
    if (auto made = files_.make_directory(folder_); !made) return made;
    if (auto done = files_.sync_directory(options_.disk_directory); !done) return done;
    if (auto done = stage_checkpoint(); !done) return done;
    return files_.sync_directory(folder_);
}

// The two releases may have had different rules for the topic. The disk then takes both parts.
Status FallbackMerge::choose_place() {
    folder_ = folder_of(options_, group_, StorageKind::disk);
    const std::string memory = folder_of(options_, group_, StorageKind::memory);
    std::vector<std::string> folders{folder_, fallback_of(folder_)};
    const bool sees_memory = !options_.memory_directory.empty();
    if (sees_memory) folders.insert(folders.end(), {memory, fallback_of(memory)});
    for (const std::string& folder : folders) {
        if (auto done = remove_incomplete(files_, folder); !done) return done;
    }
    if (!sees_memory) return {};
    if (!exists(folder_) && !exists(fallback_of(folder_)) &&
        !exists(buffer_folder_of(options_, group_))) {
        folder_ = memory;
        return {};
    }
    const Status moved = move_to_disk(memory, folder_);
    return moved ? move_to_disk(fallback_of(memory), fallback_of(folder_)) : moved;
}

Status FallbackMerge::move_to_disk(const std::string& from, const std::string& to) {
    if (!exists(from)) return {};
    Status done;
    // An earlier attempt may have ended before it marked the new folder as incomplete.
    std::ignore = files_.remove_directory(to);
    if (!exists(to)) {
        FolderCopy copy(from, to, true);
        while (done && !copy.is_complete())
            done = copy.go_on(files_);
        if (done) done = files_.sync_directory(options_.disk_directory);
        if (done) done = files_.remove(join(to, layout::incomplete));
        if (done) done = files_.sync_directory(to);
    }
    return done ? remove_folder(files_, from) : done;
}

Status FallbackMerge::stage_checkpoint() {
    const auto read = usable_checkpoint(files_, fallback_of(folder_), group_);
    if (!read) return tl::unexpected(read.error());
    const std::optional<Checkpoint>& fallback = *read;
    if (!fallback) return remove_if_present(files_, staged_checkpoint(folder_));
    const auto older = usable_checkpoint(files_, folder_, group_);
    if (!older) return tl::unexpected(older.error());
    lists_samples_ = !fallback->retained.empty();
    const Checkpoint merged = merge_checkpoints(older->value_or(Checkpoint{}), *fallback);
    return write_file(files_, staged_checkpoint(folder_), encode_checkpoint(merged, group_), true);
}

Status commit_merges(FileSystem& files,
                     const StoreOptions& options,
                     const std::vector<GroupHash>& groups) {
    std::string names;
    for (const GroupHash& group : groups)
        names += group_folder_name(group) + '\n';
    return write_and_rename(
        files, join(options.disk_directory, layout::merging), bytes_of(names), true);
}

Status finish_merges(FileSystem& files, const StoreOptions& options, bool is_read_only) {
    if (options.disk_directory.empty()) return {};
    const auto file =
        files.open(join(options.disk_directory, layout::merging), OpenMode::read_only);
    if (!file && file.error().code == Errc::not_found) return {};
    const auto size = file ? (*file)->size() : tl::unexpected(file.error());
    if (!size) return tl::unexpected(size.error());
    if (is_read_only)
        return fail(
            Errc::unavailable,
            "an upgrade of the store was interrupted; start the daemon once to complete it");
    constexpr std::uint64_t largest_list = 16U << 20U;
    Buffer bytes(std::min(*size, largest_list));
    if (const auto got = (*file)->read(0, bytes); !got) return tl::unexpected(got.error());
    std::istringstream names(std::string(bytes.begin(), bytes.end()));
    std::vector<GroupHash> groups;
    for (std::string name; names >> name;) {
        if (const auto group = parse_group_folder(name)) groups.push_back(*group);
    }
    return empty_fallbacks(files, options, groups);
}

}  // namespace durability::store
