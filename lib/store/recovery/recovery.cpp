#include "store/recovery/recovery.hpp"

#include "store/log/folders.hpp"
#include "store/log/group_meta.hpp"
#include "store/log/put_folder.hpp"

#include <fmt/format.h>

#include <tuple>

namespace durability::store {

namespace {

// The metadata of a group as a file holds it: the meta file, or a log whose first frame says the
// same.
struct FoundMeta {
    std::optional<GroupMeta> meta;
    ScanResult scan;
};

Result<FoundMeta> read_meta(FileSystem& files, const std::string& path) {
    std::optional<GroupMeta> meta;
    const auto scan = scan_path(files, path, [&](auto, const FrameHeader& header, ByteView body) {
        if (header.kind != FrameKind::group) return true;
        const auto decoded = decode_group_meta(body);
        if (!meta) meta = decoded;
        return decoded.has_value();
    });
    if (!scan) return tl::unexpected(scan.error());
    return FoundMeta{std::move(meta), *scan};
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

MetaSearch search_segments(const RecoveryParts& store,
                           const Group& group,
                           const std::vector<DirectoryEntry>& entries) {
    MetaSearch found;
    for (const auto& [name, kind] : entries) {
        if (kind != FileKind::regular) continue;
        if (is_leftover(name)) store.remove_leftover(join(group.folder, name));
        const auto log = parse_log_name(name);
        if (!log || found.restored) continue;
        const auto segment = read_meta(store.files_, join(group.folder, name));
        // A power cut can leave a piece of another file in the place of a first segment.
        const bool is_of_another = segment && segment->scan.header_read &&
                                   is_misplaced(segment->scan.header, group.hash, *log);
        found.any_log = found.any_log || !(is_of_another || is_unborn(segment));
        found.any_misplaced = found.any_misplaced || is_of_another;
        if (segment && is_meta_of(segment->meta, group.hash)) found.restored = segment->meta;
    }
    return found;
}

// A file that the store keeps beside the group folders.
bool is_domain_file(std::string_view name) {
    return name == layout::lease || name == layout::records || name == layout::recent ||
           is_set_aside(name) || is_leftover(name);
}

}  // namespace

Status Recovery::recover(const Progress& progress, Out& out) {
    if (!segments_.is_read_only()) {
        if (auto done = recover_recent(out); !done) return done;
        if (auto done = recover_records(out); !done) return done;
        if (auto done = recover_puts(files_, options_); !done) return done;
    }
    if (auto done = recover_folder(StorageKind::disk, progress, out); !done) return done;
    return recover_folder(StorageKind::memory, progress, out);
}

Status Recovery::recover_group(Group& group, Out& out) {
    GroupLoader loader(*this, folders_synced_, group);
    Result<bool> complete = false;
    while (complete && !*complete)
        complete = loader.step(out);
    if (complete) return {};
    loader.reset();  // the group may go, so nothing may be left that belongs to it
    return tl::unexpected(complete.error());
}

Group* Recovery::load_slice(Out& out) {
    Group& group = *groups_[loading_.front()];
    if (!loader_) loader_.emplace(static_cast<const RecoveryParts&>(*this), folders_synced_, group);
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

void Recovery::check_invariants() const {
    for (const GroupHandle handle : loading_)
        invariant(!groups_[handle]->is_loaded(), "a group is loaded once");
}

Status Recovery::recover_recent(Out& out) {
    // A quarter: what the segments lack is kept in memory, and what is received has to find space
    // there.
    constexpr std::uint64_t most = 8U << 20U;
    const auto scan = recent_.open(
        files_, options_.disk_directory, std::min(most, options_.limits.uncommitted_bytes / 4));
    if (!scan) return tl::unexpected(scan.error());
    const std::string path = join(options_.disk_directory, layout::recent);
    if (scan->verdict == TailVerdict::newer) return refuse_newer(path, *scan);
    // A torn one is what a power cut leaves of samples that were never acknowledged.
    if (scan->verdict != TailVerdict::clean && scan->verdict != TailVerdict::torn)
        report_damage(
            out, path, *scan, {{"action", "removed; each topic has what its own files have"}});
    return {};
}

Status Recovery::recover_records(Out& out) {
    ScanResult scan;
    auto opened = records_.open(files_, options_.disk_directory, scan);
    if (opened && scan.verdict == TailVerdict::torn) report_torn(out, records_.path(), scan);
    if (!opened && opened.error().code == Errc::corrupt) {
        if (scan.verdict == TailVerdict::newer) return refuse_newer(records_.path(), scan);
        auto target = quarantine(files_, options_.disk_directory, layout::records);
        if (!target) return tl::unexpected(std::move(target.error()));
        report_damage(out, records_.path(), scan, {{"moved_to", *target}});
        opened = records_.open(files_, options_.disk_directory, scan);
    }
    if (!opened) return opened;
    arrivals_.restore_ceiling();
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
        if (entry.kind == FileKind::directory && PutFolders::parse_name(entry.name)) continue;
        const auto hash = parse_group_folder(entry.name);
        if (entry.kind == FileKind::directory && hash) {
            if (auto added = add_found_group(*hash, storage, out); !added) return added;
        } else if (entry.kind != FileKind::regular || !is_domain_file(entry.name)) {
            reporter_.report(out, EventKind::ForeignFile, {{"file", path}});
        } else if (is_leftover(entry.name)) {
            remove_leftover(path);
        }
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
    auto group = std::make_unique<Group>();
    group->place = storage;
    group->hash = hash;
    group->folder = folder;
    group->has_folder = true;
    const auto found = find_meta(*group, out);
    if (!found) return tl::unexpected(found.error());
    if (!*found) return {};
    Group& added = groups_.add(std::move(group));
    if (!options_.load_later) return recover_group(added, out);
    added.phase = Group::Phase::loading;
    loading_.push_back(added.handle);
    ++found_groups_;
    return check_versions(folder);
}

Result<bool> Recovery::find_meta(Group& group, Out& out) {
    const std::string path = join(group.folder, layout::meta);
    auto own = read_meta(files_, path);
    if (!own && own.error().code == Errc::not_found) return restore_meta(group, {}, out);
    if (!own && !is_unreadable(own.error())) return tl::unexpected(own.error());
    ScanResult scan = own ? own->scan : ScanResult{};
    if (scan.verdict == TailVerdict::newer)
        return fail(Errc::version, fmt::format("read {}: {}", path, scan.reason));
    if (own && scan.verdict == TailVerdict::clean && is_meta_of(own->meta, group.hash)) {
        group.meta = std::move(*own->meta);
        group.meta.storage = group.place;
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
    if (!entries) {
        if (!is_unreadable(entries.error())) return tl::unexpected(entries.error());
        reporter_.report(out,
                         EventKind::CorruptLog,
                         {{"file", folder},
                          {"reason", entries.error().text()},
                          {"action", "folder left as it is"}});
        return false;
    }
    if (!own && remove_if_litter(folder, *entries)) return false;
    const auto [restored, any_log, any_misplaced] = search_segments(*this, group, *entries);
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
    if (!restored) return false;
    group.meta = *restored;
    group.meta.storage = group.place;
    if (segments_.is_read_only()) return true;
    if (own) {
        const auto moved = quarantine(files_, folder, layout::meta);
        if (!moved) return tl::unexpected(moved.error());
    }
    const Buffer content = encode_meta_file(group.meta, group.hash);
    const Status saved = replace_file(files_, folder, layout::meta, content, group.on_disk());
    if (!saved) return tl::unexpected(saved.error());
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

Status Recovery::check_versions(const std::string& folder) {
    auto entries = files_.list(folder);
    if (!entries) return tl::unexpected(std::move(entries.error()));
    for (const DirectoryEntry& entry : *entries) {
        if (entry.kind != FileKind::regular || !parse_log_name(entry.name)) continue;
        const std::string path = join(folder, entry.name);
        // What cannot be read is reported when it is to be loaded.
        auto file = files_.open(path, OpenMode::read_only);
        const auto front = file ? read_header(**file) : FoundHeader{};
        if (front && front->verdict == HeaderVerdict::newer)
            return fail(Errc::version, fmt::format("read {}: written by a newer version", path));
    }
    return {};
}

}  // namespace durability::store
