#include "store/recovery/recovery.hpp"

#include "store/log/folders.hpp"
#include "store/log/group_meta.hpp"

#include <fmt/format.h>

#include <tuple>

namespace durability::store {

namespace {

// The metadata of a group as a file holds it: the meta file, or a log whose first frame says the
// same.
class MetaSink final : public FrameSink {
  public:
    bool on_frame(std::uint64_t, const FrameHeader& header, ByteView body) override {
        if (header.kind != FrameKind::group) return true;
        auto decoded = decode_group_meta(body);
        if (!decoded) return false;
        if (!meta) meta = std::move(decoded);
        return true;
    }
    std::optional<GroupMeta> meta;
};

struct FoundMeta {
    std::optional<GroupMeta> meta;
    ScanResult scan;
    bool exists{false};
};

Result<FoundMeta> read_meta(FileSystem& files, const std::string& path) {
    FoundMeta found;
    auto file = files.open(path, OpenMode::read_only);
    if (!file) {
        if (file.error().code == Errc::not_found) return found;
        return tl::unexpected(std::move(file.error()));
    }
    found.exists = true;
    MetaSink sink;
    auto scan = scan_file(**file, sink);
    if (!scan) return tl::unexpected(std::move(scan.error()));
    found.scan = *scan;
    found.meta = std::move(sink.meta);
    return found;
}

bool is_meta_of(const std::optional<GroupMeta>& meta, const GroupHash& hash) {
    return meta && hash_of(meta->key) == hash;
}

// A power cut came before the segment's first frame was durable.
bool is_unborn(const Result<FoundMeta>& segment) {
    return segment && segment->scan.verdict == TailVerdict::torn && segment->scan.frames == 0;
}

}  // namespace

Status Recovery::recover(const Progress& progress, Out& out) {
    if (!segments_.is_read_only()) {
        if (auto done = recover_recent(out); !done) return done;
        if (auto done = recover_records(out); !done) return done;
    }
    if (auto done = recover_folder(options_.disk_directory, StorageKind::disk, progress, out);
        !done) {
        return done;
    }
    return recover_folder(options_.memory_directory, StorageKind::memory, progress, out);
}

Status Recovery::recover_group(Group& group, Out& out) {
    return make_loader(group)->load(out);
}

Group* Recovery::load_slice(Out& out) {
    Group& group = *groups_[loading_.front()];
    if (!loader_) loader_ = make_loader(group);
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
    if (scan->verdict != TailVerdict::clean && scan->verdict != TailVerdict::torn) {
        reporter_.report(out,
                         EventKind::CorruptLog,
                         {{"file", path},
                          {"offset", std::to_string(scan->good_end)},
                          {"reason", std::string(scan->reason)},
                          {"action", "removed; each topic has what its own files have"}});
    }
    return {};
}

Status Recovery::recover_records(Out& out) {
    ScanResult scan;
    auto opened = records_.open(files_, options_.disk_directory, scan);
    if (opened && scan.verdict == TailVerdict::torn) {
        reporter_.report(out,
                         EventKind::TornTailTruncated,
                         {{"file", records_.path()},
                          {"offset", std::to_string(scan.good_end)},
                          {"bytes", std::to_string(scan.file_size - scan.good_end)},
                          {"reason", std::string(scan.reason)}});
    }
    if (!opened && opened.error().code == Errc::corrupt) {
        if (scan.verdict == TailVerdict::newer) return refuse_newer(records_.path(), scan);
        auto target = quarantine(files_, options_.disk_directory, std::string(layout::records));
        if (!target) return tl::unexpected(std::move(target.error()));
        reporter_.report(out,
                         EventKind::CorruptLog,
                         {{"file", records_.path()},
                          {"offset", std::to_string(scan.good_end)},
                          {"reason", std::string(scan.reason)},
                          {"moved_to", *target}});
        opened = records_.open(files_, options_.disk_directory, scan);
    }
    if (!opened) return opened;
    arrivals_.restore_ceiling();
    return {};
}

Status Recovery::recover_folder(const std::string& parent,
                                StorageKind storage,
                                const Progress& progress,
                                Out& out) {
    if (parent.empty()) return {};  // a reader that looks at the other folder only
    auto entries = files_.list(parent);
    if (!entries) return tl::unexpected(std::move(entries.error()));
    std::size_t done = 0;
    for (const DirectoryEntry& entry : *entries) {
        if (progress)
            progress(fmt::format("recovering {}: {} of {}", parent, ++done, entries->size()));
        const std::string path = join(parent, entry.name);
        const auto hash = parse_group_folder(entry.name);
        if (entry.kind != FileKind::directory || !hash) {
            inspect_other_entry(entry, path, out);
            continue;
        }
        // What a move has left: of a topic that is on disk, read first, that counts.
        const auto incomplete = is_incomplete(files_, path);
        if (!incomplete) return tl::unexpected(incomplete.error());
        if (*incomplete || groups_.is_taken(folder_of(options_, *hash, StorageKind::disk))) {
            if (!segments_.is_read_only()) std::ignore = remove_folder(files_, path);
            continue;
        }
        if (auto added = add_found_group(path, *hash, storage, out); !added) return added;
    }
    return {};
}

void Recovery::inspect_other_entry(const DirectoryEntry& entry, const std::string& path, Out& out) {
    const std::string_view name = entry.name;
    const bool ours = name == layout::lease || name == layout::records || name == layout::recent ||
                      is_set_aside(name);
    if (ours && entry.kind == FileKind::regular) return;
    if (is_leftover(name) && entry.kind == FileKind::regular) {
        if (!segments_.is_read_only()) std::ignore = files_.remove(path);
        return;
    }
    reporter_.report(out, EventKind::ForeignFile, {{"file", path}});
}

Status Recovery::add_found_group(const std::string& path,
                                 const GroupHash& hash,
                                 StorageKind storage,
                                 Out& out) {
    auto meta = find_meta(path, hash, out);
    if (!meta) return tl::unexpected(std::move(meta.error()));
    if (!*meta) return {};
    auto group = std::make_unique<Group>();
    group->meta = std::move(**meta);
    group->meta.storage = group->place = storage;
    group->hash = hash;
    group->folder = path;
    if (!segments_.is_read_only()) {
        // What was restored from a segment is written again.
        const auto own = files_.open(join(path, layout::meta), OpenMode::read_only);
        if (!own && own.error().code == Errc::not_found) {
            const Buffer content = encode_meta_file(group->meta, hash);
            auto saved = replace_file(files_, path, layout::meta, content, group->on_disk());
            if (!saved) return saved;
        }
    }
    group->has_folder = true;
    if (options_.load_later) group->phase = Group::Phase::loading;
    Group& added = groups_.add(std::move(group));
    if (!options_.load_later) return recover_group(added, out);
    if (auto readable = check_versions(path); !readable) return readable;
    loading_.push_back(added.handle);
    ++found_groups_;
    return {};
}

Result<std::optional<GroupMeta>> Recovery::find_meta(const std::string& folder,
                                                     const GroupHash& hash,
                                                     Out& out) {
    const std::string path = join(folder, layout::meta);
    auto own = read_meta(files_, path);
    std::string own_reason =
        own && !own->exists ? "metadata is missing" : "metadata cannot be used";
    if (!own) {
        if (!is_unreadable(own.error())) return tl::unexpected(std::move(own.error()));
        own_reason = own.error().text();
        own = FoundMeta{};
        own->exists = true;
    }
    if (own->exists && own->scan.verdict == TailVerdict::newer) {
        return fail(Errc::version, fmt::format("read {}: {}", path, own->scan.reason));
    }
    if (own->scan.verdict == TailVerdict::clean && is_meta_of(own->meta, hash))
        return std::move(own->meta);

    // Each segment says whose it is. Without segments there is nothing to lose; the next writer
    // makes it anew.
    auto entries = files_.list(folder);
    if (!entries) {
        return skip_unlisted_folder(folder, entries.error(), out);
    }
    if (!own->exists && remove_if_litter(folder, *entries)) return std::optional<GroupMeta>{};
    auto [restored, any_log, any_misplaced] = search_segments(folder, hash, *entries);
    // The metadata follows the first segment: after a kill in between the segment has all there is.
    if (own->exists || (any_log && !restored)) {
        reporter_.report(out,
                         EventKind::CorruptLog,
                         {{"file", path},
                          {"offset", std::to_string(own->scan.good_end)},
                          {"reason", own_reason},
                          {"action", restored ? "restored from a log" : "folder left as it is"}});
    } else if (any_misplaced && !restored) {
        reporter_.report(out,
                         EventKind::ForeignFile,
                         {{"file", folder}, {"reason", "its logs are those of other topics"}});
    }
    if (restored && own->exists && !segments_.is_read_only()) {
        if (auto moved = quarantine(files_, folder, std::string(layout::meta)); !moved) {
            return tl::unexpected(std::move(moved.error()));
        }
    }
    return restored;
}

Result<std::optional<GroupMeta>> Recovery::skip_unlisted_folder(const std::string& folder,
                                                                const Error& error,
                                                                Out& out) const {
    if (!is_unreadable(error)) return tl::unexpected(error);
    reporter_.report(
        out,
        EventKind::CorruptLog,
        {{"file", folder}, {"reason", error.text()}, {"action", "folder left as it is"}});
    return std::optional<GroupMeta>{};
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
        std::ignore = files_.remove(join(folder, entry.name));
    std::ignore = files_.remove_directory(folder);
    return true;
}

MetaSearch Recovery::search_segments(const std::string& folder,
                                     const GroupHash& hash,
                                     const std::vector<DirectoryEntry>& entries) {
    std::optional<GroupMeta> restored;
    bool any_log = false;
    bool any_misplaced = false;
    for (const DirectoryEntry& entry : entries) {
        if (entry.kind == FileKind::regular && is_leftover(entry.name) &&
            !segments_.is_read_only()) {
            std::ignore = files_.remove(join(folder, entry.name));
        }
        const auto name = parse_log_name(entry.name);
        if (entry.kind != FileKind::regular || !name || restored) continue;
        auto from_log = read_meta(files_, join(folder, entry.name));
        // A power cut can leave a piece of another file in the place of a first segment.
        const bool is_of_another = from_log && from_log->scan.header_read &&
                                   is_misplaced(from_log->scan.header, hash, *name);
        any_log = any_log || !(is_of_another || is_unborn(from_log));
        any_misplaced = any_misplaced || is_of_another;
        if (from_log && is_meta_of(from_log->meta, hash)) restored = std::move(from_log->meta);
    }
    return {std::move(restored), any_log, any_misplaced};
}

Status Recovery::check_versions(const std::string& folder) {
    auto entries = files_.list(folder);
    if (!entries) return tl::unexpected(std::move(entries.error()));
    std::array<std::uint8_t, file_header_size> bytes{};
    for (const DirectoryEntry& entry : *entries) {
        if (entry.kind != FileKind::regular || !parse_log_name(entry.name)) continue;
        const std::string path = join(folder, entry.name);
        // What cannot be read is reported when it is to be loaded.
        auto file = files_.open(path, OpenMode::read_only);
        const auto got = file ? (*file)->read(0, bytes) : Result<std::size_t>(0);
        FileHeader header;
        if (got && decode_file_header({bytes.data(), *got}, header) == HeaderVerdict::newer)
            return fail(Errc::version, fmt::format("read {}: written by a newer version", path));
    }
    return {};
}

std::unique_ptr<GroupLoader> Recovery::make_loader(Group& group) {
    const RecoveryParts& parts = *this;
    return std::make_unique<GroupLoader>(parts, folders_synced_, group);
}

}  // namespace durability::store
