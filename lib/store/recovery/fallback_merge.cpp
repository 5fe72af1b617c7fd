#include "store/recovery/fallback_merge.hpp"

#include "store/log/fallback_view.hpp"
#include "store/log/folder_copy.hpp"
#include "store/log/folders.hpp"

#include <algorithm>
#include <iterator>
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
    return stage_checkpoint();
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

std::string FallbackMerge::staged_checkpoint() const {
    return join(folder_, layout::checkpoint).append(layout::temporary_suffix);
}

Status FallbackMerge::stage_checkpoint() {
    const auto read = usable_checkpoint(files_, fallback_of(folder_), group_);
    if (!read) return tl::unexpected(read.error());
    const std::optional<Checkpoint>& fallback = *read;
    if (!fallback) return {};
    const auto older = usable_checkpoint(files_, folder_, group_);
    if (!older) return tl::unexpected(older.error());
    has_checkpoint_ = true;
    lists_samples_ = !fallback->retained.empty();
    const Checkpoint merged = merge_checkpoints(older->value_or(Checkpoint{}), *fallback);
    return write_file(files_, staged_checkpoint(), encode_checkpoint(merged, group_), true);
}

Status FallbackMerge::commit() {
    Status done;
    if (has_checkpoint_)
        done = files_.rename(staged_checkpoint(), join(folder_, layout::checkpoint));
    if (done) done = empty_fallback_of(folder_);
    if (done && !options_.memory_directory.empty())
        done = empty_fallback_of(buffer_folder_of(options_, group_));
    return done;
}

Status FallbackMerge::empty_fallback_of(const std::string& folder) {
    const std::string fallback = fallback_of(folder);
    if (!exists(fallback)) return {};
    const auto entries = files_.list(fallback);
    const auto present = entries ? files_.list(folder) : entries;
    if (!present) return tl::unexpected(present.error());
    Status done;
    for (const auto& [name, kind] : *entries) {
        const bool is_taken = std::ranges::count(*present, name, &DirectoryEntry::name) > 0;
        if (!done || name == layout::checkpoint || (is_taken && !parse_log_name(name))) continue;
        // Both folders have a segment only after a power cut in this rename.
        done = files_.rename(join(fallback, name), join(folder, name));
    }
    if (done) done = files_.sync_directory(folder);
    return done ? remove_folder(files_, fallback) : done;
}

}  // namespace durability::store
