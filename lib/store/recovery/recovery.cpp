#include "store/recovery/recovery.hpp"

#include "store/log/folders.hpp"
#include "store/log/group_meta.hpp"
#include "store/log/put_folder.hpp"
#include "store/recovery/format_check.hpp"
#include "store/recovery/record_salvage.hpp"

#include <fmt/format.h>

#include <tuple>

namespace durability::store {

namespace {

// The metadata of a group as a file holds it: the meta file, or a log whose first frame says the
// same.
struct FoundMeta {
    std::optional<GroupMeta> meta;
    ScanResult scan;
    Arrival newest{0};  // of its samples
};

Result<FoundMeta> read_meta(FileSystem& files, const std::string& path) {
    std::optional<GroupMeta> meta;
    SampleFrame newest;
    const auto scan = scan_path(files, path, [&](auto, const FrameHeader& header, ByteView body) {
        if (header.kind == FrameKind::sample) return decode_sample(header.flags, body, newest);
        if (header.kind != FrameKind::group) return true;
        const auto decoded = decode_group_meta(body);
        if (!meta) meta = decoded;
        return decoded.has_value();
    });
    if (!scan) return tl::unexpected(scan.error());
    return FoundMeta{std::move(meta), *scan, newest.arrival};
}

bool is_meta_of(const std::optional<GroupMeta>& meta, const GroupHash& hash) {
    return meta && hash_of(meta->key) == hash;
}

// A power cut came before the segment's first frame was durable.
bool is_unborn(const Result<FoundMeta>& segment) {
    return segment && segment->scan.verdict == TailVerdict::torn && segment->scan.frames == 0;
}

// What the segments of a folder say about its metadata.
struct MetaSearch {
    std::optional<GroupMeta> restored;
    bool any_log{false};        // a segment may hold samples of the group
    bool any_misplaced{false};  // a segment belongs elsewhere
};

// The segment with the newest sample has the contract under which that was stored.
MetaSearch search_segments(const RecoveryParts& store,
                           const std::string& folder,
                           const GroupHash& hash,
                           const std::vector<DirectoryEntry>& entries) {
    MetaSearch found;
    Arrival newest = 0;
    for (const auto& [name, kind] : entries) {
        if (kind != FileKind::regular) continue;
        if (is_leftover(name)) store.remove_leftover(join(folder, name));
        const auto log = parse_log_name(awaits_repair(name) ? name_before(name) : name);
        if (!log) continue;
        const auto segment = read_meta(store.files_, join(folder, name));
        // A power cut can leave a piece of another file in the place of a first segment.
        const bool is_of_another =
            segment && segment->scan.header_read && is_misplaced(segment->scan.header, hash, *log);
        found.any_log = found.any_log || !(is_of_another || is_unborn(segment));
        found.any_misplaced = found.any_misplaced || is_of_another;
        if (!segment || !is_meta_of(segment->meta, hash) || segment->newest < newest) continue;
        found.restored = segment->meta;
        newest = segment->newest;
    }
    return found;
}

// A file that the store keeps beside the group folders.
bool is_domain_file(std::string_view name) {
    return name == layout::lease || name == layout::records || name == layout::recent ||
           name == layout::unsaved_ids || is_set_aside(name) || is_leftover(name);
}

}  // namespace

Status Recovery::recover(const Progress& progress, Out& out) {
    if (auto done = check_formats(files_, options_, reporter_, out); !done) return done;
    if (!segments_.is_read_only()) {
        if (auto done = recover_records(out); !done) return done;
        if (!options_.memory_directory.empty())
            records_.guard_identity(join(options_.memory_directory, layout::unsaved_ids));
        const auto on_unreadable = [&](const Error& error) {
            std::ignore = leave_folder(options_.disk_directory, error, out);
        };
        if (auto done = recover_puts(files_, options_, on_unreadable); !done) return done;
    }
    if (auto done = recover_recent(out); !done) return done;
    versions_.load(segments_.is_read_only(), out);
    if (auto done = recover_folder(StorageKind::disk, progress, out); !done) return done;
    return recover_folder(StorageKind::memory, progress, out);
}

Status Recovery::recover_group(Group& group, Out& out) {
    GroupLoader loader(*this, patches_, folders_synced_, group);
    Result<bool> complete = false;
    while (complete && !*complete)
        complete = loader.step(out);
    if (complete) return {};
    loader.reset();  // the group may go, so nothing may be left that belongs to it
    return tl::unexpected(complete.error());
}

Group* Recovery::load_slice(Out& out) {
    Group& group = *groups_[loading_.front()];
    if (!loader_)
        loader_.emplace(static_cast<const RecoveryParts&>(*this), patches_, folders_synced_, group);
    invariant(&loader_->group() == &group, "the group that is being read is first in line");
    auto complete = loader_->step(out);
    if (!complete) {
        load_failed_ = true;
        loader_.reset();
        loading_.clear();
        out.push_back(LoadProgress{0, found_groups_, tl::unexpected(std::move(complete.error()))});
        return nullptr;
    }
    if (!*complete) return nullptr;
    loader_.reset();
    loading_.pop_front();
    group.phase = Group::Phase::open;
    out.push_back(LoadProgress{found_groups_ - loading_.size(), found_groups_, {}});
    return &group;
}

void Recovery::load_first(GroupHandle handle) {
    const auto at = std::ranges::find(loading_, handle);
    // The one that is being read is read to its end.
    const auto front = loading_.begin() + (loader_ ? 1 : 0);
    if (at == loading_.end() || at <= front) return;
    // Behind those that are waited for already.
    const auto place = std::find_if(
        front, at, [this](GroupHandle other) { return groups_[other]->opening.empty(); });
    // Erasing and inserting would leave `place` somewhere else, perhaps before the one being read.
    std::rotate(place, at, std::next(at));
}

std::vector<std::string> Recovery::unread_folders() const {
    std::vector<std::string> folders = unread_folders_;
    std::erase_if(folders, [this](const std::string& folder) { return groups_.is_taken(folder); });
    return folders;
}

void Recovery::check_invariants() const {
    for (const GroupHandle handle : loading_)
        invariant(!groups_[handle]->is_loaded(), "a group is loaded once");
}

std::string Recovery::set_aside(std::string_view name, const Result<ScanResult>& scan, Out& out) {
    const std::string path = join(options_.disk_directory, name);
    const auto moved = add_suffix(files_, options_.disk_directory, name, layout::corrupt_suffix);
    if (moved) std::ignore = files_.sync_directory(options_.disk_directory);
    const std::string reason = scan ? std::string(scan->reason) : scan.error().text();
    ScanResult found = scan.value_or(ScanResult{});
    found.reason = reason;
    report_damage(out, path, found, {{"moved_to", moved.value_or("")}});
    return moved.value_or(path);
}

Status Recovery::recover_recent(Out& out) {
    const std::string& folder = options_.disk_directory;
    if (folder.empty()) return {};
    const bool read_only = segments_.is_read_only();
    const std::string path = join(folder, layout::recent);
    auto replay = replay_write_ahead_log(files_, folder, read_only);
    if (replay && replay->scan.verdict == TailVerdict::newer)
        return refuse_newer(path, replay->scan);
    if (replay) patches_ = std::move(replay->patches);
    if (read_only) return {};
    bool is_kept = false;
    if (!replay && replay.error().code != Errc::not_found) {
        // Segments may grow from here on, so no later start may replay this file.
        if (!is_unreadable(replay.error()) ||
            set_aside(layout::recent, tl::unexpected(replay.error()), out) == path)
            return tl::unexpected(replay.error());
    } else if (replay && !replay->is_complete) {
        is_kept = true;
        if (replay->is_damaged())
            report_damage(out, path, replay->scan, {{"action", "left as it is"}});
    } else if (replay) {
        // A torn one is what a power cut leaves of samples that were never acknowledged.
        is_kept = replay->is_damaged() ? set_aside(layout::recent, replay->scan, out) == path
                                       : !files_.remove(path) || !files_.sync_directory(folder);
    }
    // A quarter: what the segments lack is kept in memory, and what is received has to find space
    // there.
    constexpr std::uint64_t most = 8U << 20U;
    recent_.open(files_, folder, std::min(most, options_.limits.uncommitted_bytes / 4), is_kept);
    return {};
}

Status Recovery::recover_records(Out& out) {
    const auto scan = records_.open(files_, options_.disk_directory);
    if (scan && scan->verdict == TailVerdict::newer) return refuse_newer(records_.path(), *scan);
    // Each sync is followed by a commit frame, whose loss is not worth a warning.
    if (scan && scan->verdict == TailVerdict::torn &&
        scan->file_size - scan->good_end > commit_frame_size)
        report_torn(out, records_.path(), *scan);
    if (scan && (scan->verdict == TailVerdict::torn || scan->verdict == TailVerdict::clean)) {
        arrivals_.restore_ceiling();
        return {};
    }
    if (scan || is_unreadable(scan.error())) {
        salvage_records(files_, set_aside(layout::records, scan, out), records_);
    } else if (scan.error().code != Errc::not_found) {
        return tl::unexpected(scan.error());
    } else {
        const auto entries = files_.list(options_.disk_directory);
        if (!entries) return tl::unexpected(entries.error());
        // An earlier start may have quarantined the file, and found no space for a new one.
        const auto last = std::find_if(entries->rbegin(), entries->rend(), [](const auto& entry) {
            return awaits_repair(entry.name) && name_before(entry.name) == layout::records;
        });
        const auto is_group = [](const DirectoryEntry& entry) {
            return parse_group_folder(entry.name).has_value();
        };
        if (last != entries->rend()) {
            salvage_records(files_, join(options_.disk_directory, last->name), records_);
        } else if (std::ranges::any_of(*entries, is_group)) {
            report_damage(out, records_.path(), {.reason = "the file is missing"}, {});
        } else {
            return {};  // a new store
        }
    }
    note_lost_records(records_);
    return {};
}

Status Recovery::leave_folder(const std::string& folder, const Error& error, Out& out) {
    if (!is_unreadable(error)) return tl::unexpected(error);
    unread_folders_.push_back(folder);
    reporter_.report(
        out,
        EventKind::CorruptLog,
        {{"file", folder}, {"reason", error.text()}, {"action", "folder left as it is"}});
    return {};
}

Status Recovery::recover_folder(StorageKind storage, const Progress& progress, Out& out) {
    const std::string& parent = directory_of(options_, storage);
    if (parent.empty()) return {};  // a reader that looks at the other folder only
    auto entries = files_.list(parent);
    if (!entries) return tl::unexpected(std::move(entries.error()));
    std::size_t done = 0;
    for (const DirectoryEntry& entry : *entries) {
        if (progress)
            progress(fmt::format("recovering {}: {} of {}", parent, ++done, entries->size()));
        const std::string path = join(parent, entry.name);
        if (entry.kind == FileKind::directory &&
            (PutFolders::parse_name(entry.name) || parse_buffer_folder(entry.name) ||
             entry.name == layout::versions || entry.name == layout::index))
            continue;
        const auto hash = parse_group_folder(entry.name);
        if (entry.kind == FileKind::directory && hash) {
            if (auto added = add_found_group(*hash, storage, out); !added) return added;
        } else if (entry.kind != FileKind::regular || !is_domain_file(entry.name)) {
            reporter_.report(out, EventKind::ForeignFile, {{"file", path}});
        } else if (is_leftover(entry.name)) {
            remove_leftover(path);
        }
    }
    for (const DirectoryEntry& entry : *entries) {
        const auto hash = parse_buffer_folder(entry.name);
        if (!hash || storage != StorageKind::memory || options_.disk_directory.empty()) continue;
        if (auto added = add_buffered_group(*hash, out); !added) return added;
    }
    return {};
}

Status Recovery::add_found_group(const GroupHash& hash, StorageKind storage, Out& out) {
    const std::string folder = folder_of(options_, hash, storage);
    // What a move has left: of a topic that is on disk, read first, that counts.
    const auto incomplete = is_incomplete(files_, folder);
    if (!incomplete) return tl::unexpected(incomplete.error());
    if (*incomplete || groups_.is_taken(folder_of(options_, hash, StorageKind::disk))) {
        if (!segments_.is_read_only()) std::ignore = remove_folder(files_, folder);
        return {};
    }
    auto group = std::make_unique<Group>(storage);
    group->hash = hash;
    group->folder = folder;
    group->has_folder = true;
    const auto found = find_meta(*group, out);
    if (!found) return tl::unexpected(found.error());
    if (!*found) return {};
    if (const auto listed = files_.list(folder); !listed && options_.load_later)
        return leave_folder(folder, listed.error(), out);
    return load(std::move(group), out);
}

Status Recovery::add_buffered_group(const GroupHash& hash, Out& out) {
    auto group = std::make_unique<Group>();
    group->hash = hash;
    group->folder = folder_of(options_, hash, StorageKind::disk);
    if (groups_.is_taken(group->folder) ||
        groups_.is_taken(folder_of(options_, hash, StorageKind::memory)))
        return {};
    // A folder that is not served is read when its group is opened, and the buffer with it.
    const auto on_disk = files_.list(group->folder);
    if (on_disk || on_disk.error().code != Errc::not_found) return {};
    const std::string folder = buffer_folder_of(options_, hash);
    const auto entries = files_.list(folder);
    if (!entries) return leave_folder(folder, entries.error(), out);
    const MetaSearch found = search_segments(*this, folder, hash, *entries);
    if (!found.restored) return {};
    group->meta = *found.restored;
    return load(std::move(group), out);
}

Status Recovery::load(std::unique_ptr<Group> group, Out& out) {
    Group& added = groups_.add(std::move(group));
    if (added.work.meta) groups_.schedule_work(added);
    if (!options_.load_later) return recover_group(added, out);
    added.phase = Group::Phase::loading;
    loading_.push_back(added.handle);
    ++found_groups_;
    return {};
}

Result<bool> Recovery::find_meta(Group& group, Out& out) {
    const std::string path = join(group.folder, layout::meta);
    auto own = read_meta(files_, path);
    if (!own && own.error().code == Errc::not_found) return restore_meta(group, {}, out);
    if (!own && !is_unreadable(own.error())) return tl::unexpected(own.error());
    ScanResult scan = own ? own->scan : ScanResult{};
    if (scan.verdict == TailVerdict::newer) return refuse_newer(path, scan);
    if (own && scan.verdict == TailVerdict::clean && is_meta_of(own->meta, group.hash)) {
        group.meta = std::move(*own->meta);
        group.meta.storage = group.place();
        return true;
    }
    const std::string reason = own ? "metadata cannot be used" : own.error().text();
    scan.reason = reason;
    return restore_meta(group, scan, out);
}

// Each segment says whose it is. Without segments there is nothing to lose; the next writer makes
// it anew.
Result<bool> Recovery::restore_meta(Group& group, const std::optional<ScanResult>& own, Out& out) {
    const std::string& folder = group.folder;
    const auto entries = files_.list(folder);
    if (!entries) return leave_folder(folder, entries.error(), out).map([] { return false; });
    if (!own && remove_if_litter(folder, *entries)) return false;
    const auto [restored, any_log, any_misplaced] =
        search_segments(*this, folder, group.hash, *entries);
    // The metadata follows the first segment: after a kill in between the segment has all there is.
    if (own || (any_log && !restored)) {
        report_damage(out,
                      join(folder, layout::meta),
                      own.value_or(ScanResult{.reason = "metadata is missing"}),
                      {{"action", restored ? "restored from a log" : "folder left as it is"}});
    } else if (any_misplaced && !restored) {
        reporter_.report(out,
                         EventKind::ForeignFile,
                         {{"file", folder}, {"reason", "its logs are those of other topics"}});
    }
    if (any_log && !restored) unread_folders_.push_back(folder);
    if (!restored) return false;
    group.meta = *restored;
    group.meta.storage = group.place();
    if (segments_.is_read_only()) return true;
    if (own) std::ignore = quarantine(files_, folder, layout::meta);
    const Buffer content = encode_meta_file(group.meta, group.hash);
    // On a full disk a job writes the file later.
    group.work.meta = !replace_file(files_, folder, layout::meta, content, group.on_disk());
    return true;
}

bool Recovery::remove_if_litter(const std::string& folder,
                                const std::vector<DirectoryEntry>& entries) {
    // What is left of a group that went when the power did, or whose first sample came then.
    const auto is_litter = [&](const DirectoryEntry& entry) {
        if (entry.kind != FileKind::regular) return false;
        if (entry.name == layout::checkpoint || is_leftover(entry.name)) return true;
        return parse_log_name(entry.name) && is_unborn(read_meta(files_, join(folder, entry.name)));
    };
    if (segments_.is_read_only() || !std::ranges::all_of(entries, is_litter)) return false;
    for (const DirectoryEntry& entry : entries)
        remove_leftover(join(folder, entry.name));
    std::ignore = files_.remove_directory(folder);
    return true;
}

}  // namespace durability::store
