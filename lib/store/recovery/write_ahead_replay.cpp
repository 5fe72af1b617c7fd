#include "store/recovery/write_ahead_replay.hpp"

#include "store/log/folders.hpp"
#include "store/log/recent_file.hpp"
#include "store/log/record_file.hpp"
#include "store/log/salvage.hpp"

#include <algorithm>

namespace durability::store {
namespace {

// The records of the write-ahead log for one segment.
struct SegmentRecords {
    RecentFile::Place place;  // of the first record
    std::string folder;
    Patch ordered{};   // from the valid prefix of the log
    Patch salvaged{};  // from behind its damage
    Patch stranded{};  // records that the segment cannot take
    Status outcome{};

    [[nodiscard]] std::string path() const { return join(folder, log_name(place.log)); }
    void strand(Patch& pieces) {
        std::ranges::move(std::exchange(pieces, {}), std::back_inserter(stranded));
    }
};

struct WriteAheadContent {
    ScanResult scan;
    std::vector<SegmentRecords> segments{};
};

// The segments of a disk folder by their salts. Those that cannot be read are left out.
std::map<std::uint32_t, RecentFile::Place> segments_by_salt(FileSystem& files,
                                                            const std::string& folder) {
    using Entries = std::vector<DirectoryEntry>;
    std::map<std::uint32_t, RecentFile::Place> places;
    for (const DirectoryEntry& group : files.list(folder).value_or(Entries{})) {
        const auto hash = parse_group_folder(group.name);
        if (!hash) continue;
        const std::string path = join(folder, group.name);
        for (const DirectoryEntry& entry : files.list(path).value_or(Entries{})) {
            const auto name = parse_log_name(name_before(entry.name));
            if (!name || entry.kind != FileKind::regular) continue;
            const auto file = files.open(join(path, entry.name), OpenMode::read_only);
            const auto front = file ? read_header(**file) : tl::unexpected(file.error());
            if (front && front->verdict == HeaderVerdict::good)
                places[front->header.salt] = {*hash, *name, front->header.salt};
        }
    }
    return places;
}

// The frames inside a damaged record have checksums of their own. The salt in its key, or else
// that of its first frame, says which segment they belong to. `gaps` are ranges of the file.
void strand_damaged_records(FileSystem& files,
                            File& file,
                            const std::string& folder,
                            const std::vector<std::pair<std::uint64_t, std::uint64_t>>& gaps,
                            WriteAheadContent& content) {
    constexpr std::size_t key_at = frame_header_size + 8;
    constexpr std::size_t frames_at = key_at + RecentFile::key_size;
    const auto places = segments_by_salt(files, folder);
    for (const auto& [begin, end] : gaps) {
        if (end - begin < frames_at + frame_header_size) continue;
        Buffer record(end - begin);
        if (!file.read(begin, record)) continue;
        const auto key =
            RecentFile::place_of(ByteView(record).subspan(key_at, RecentFile::key_size));
        auto place = places.find(key.value_or(RecentFile::Place{}).salt);
        if (place == places.end()) place = places.find(salt_of(&record[frames_at]));
        if (place == places.end()) continue;
        record.erase(record.begin(), record.begin() + frames_at);
        SegmentRecords& records = content.segments.emplace_back(
            SegmentRecords{place->second, join(folder, group_folder_name(place->second.group))});
        records.stranded.push_back({0, std::move(record)});
    }
}

Result<WriteAheadContent> read_write_ahead_log(FileSystem& files,
                                               const std::string& folder,
                                               const std::string& path) {
    const auto file = files.open(path, OpenMode::read_only);
    if (!file) return tl::unexpected(file.error());
    WriteAheadContent content;
    std::map<std::tuple<GroupHash, LogName, std::uint32_t>, std::size_t> known;
    const auto sink_for = [&](Patch SegmentRecords::*list, std::uint64_t from) {
        return [&, list, from](std::uint64_t offset, const FrameHeader& header, ByteView body) {
            if (header.kind == FrameKind::commit || offset < from) return true;
            auto record = decode_record(header, body);
            const auto place = record ? RecentFile::place_of(record->key) : std::nullopt;
            if (!record || !place || record->value.empty()) return false;
            const auto [at, is_new] =
                known.try_emplace({place->group, place->log, place->salt}, known.size());
            if (is_new)
                content.segments.push_back({*place, join(folder, group_folder_name(place->group))});
            (content.segments[at->second].*list)
                .push_back({place->offset, std::move(record->value)});
            return true;
        };
    };
    const auto scan = scan_file(**file, sink_for(&SegmentRecords::ordered, 0));
    if (!scan) return tl::unexpected(scan.error());
    content.scan = *scan;
    // A power cut can leave a piece of another file in the place of one that was being made.
    if (scan->header_read && scan->header.type != FileType::recent)
        content.scan.verdict = TailVerdict::torn;
    if (!WriteAheadReplay{content.scan}.is_damaged()) return content;
    std::vector<std::pair<std::uint64_t, std::uint64_t>> gaps;
    std::uint64_t next = std::max<std::uint64_t>(scan->good_end, file_header_size);
    const auto sink = sink_for(&SegmentRecords::salvaged, scan->good_end);
    const auto rest =
        salvage(**file, [&](std::uint64_t offset, const FrameHeader& header, ByteView body) {
            if (offset > next) gaps.emplace_back(next, offset);
            next = std::max(next, offset + frame_size(header.payload_length));
            return sink(offset, header, body);
        });
    if (!rest) return tl::unexpected(rest.error());
    strand_damaged_records(files, **file, folder, gaps, content);
    return content;
}

Result<bool> holds(File& file, const PatchPiece& piece) {
    Buffer there(piece.bytes.size());
    const auto got = file.read(piece.offset, there);
    if (!got) return tl::unexpected(got.error());
    return *got == there.size() && there == piece.bytes;
}

// A salvaged record is taken only if the segment has it, or ends in front of it. With
// `may_continue` false, only the former.
Status sort_salvaged(const std::shared_ptr<File>& file,
                     SegmentRecords& records,
                     bool may_continue) {
    if (records.salvaged.empty()) return {};
    const auto patched = with_patch(file, std::make_shared<Patch>(records.ordered));
    const auto scan = scan_file(*patched, [](auto, const auto&, auto) { return true; });
    if (!scan) return tl::unexpected(scan.error());
    std::uint64_t end = scan->good_end;
    for (PatchPiece& piece : std::exchange(records.salvaged, {})) {
        const bool continues = may_continue && piece.offset == end;
        if (continues) end += piece.bytes.size();
        const bool is_there = piece.offset + piece.bytes.size() <= scan->good_end &&
                              holds(*patched, piece).value_or(false);
        (continues || is_there ? records.ordered : records.stranded).push_back(std::move(piece));
    }
    return {};
}

// Leaves in `ordered` what belongs into the segment. Records of a segment that was removed or
// rewritten since go to `salvaged`.
Status sort_records(FileSystem& files, SegmentRecords& records, bool may_continue) {
    const auto file = files.open(records.path(), OpenMode::read_only);
    if (!file && file.error().code != Errc::not_found) return tl::unexpected(file.error());
    const auto front = file ? read_header(**file) : FoundHeader{};
    if (!front) return tl::unexpected(front.error());
    const std::string quarantined = records.path() + std::string(layout::corrupt_suffix);
    if (file ? front->verdict != HeaderVerdict::good
             : files.open(quarantined, OpenMode::read_only).has_value()) {
        records.strand(records.ordered);
        records.strand(records.salvaged);
        return {};
    }
    if (!file || front->header.salt != records.place.salt) {
        std::ranges::move(std::exchange(records.ordered, {}), std::back_inserter(records.salvaged));
        return {};
    }
    auto end = (*file)->size();
    if (!end) return tl::unexpected(end.error());
    // Somebody has cut the file: what is there now is judged as it is.
    std::erase_if(records.ordered, [&](const PatchPiece& piece) {
        if (piece.offset > *end) return true;
        *end = std::max(*end, piece.offset + piece.bytes.size());
        return false;
    });
    return sort_salvaged(*file, records, may_continue);
}

Status put_back(FileSystem& files, const SegmentRecords& records) {
    if (records.ordered.empty()) return {};
    const auto file = files.open(records.path(), OpenMode::read_write);
    if (!file) return tl::unexpected(file.error());
    for (const PatchPiece& piece : records.ordered) {
        // Also what is there: a sync of it may have failed.
        if (auto done = (*file)->write(piece.offset, piece.bytes); !done) return done;
    }
    return (*file)->sync();
}

Status quarantine_stranded(FileSystem& files, const SegmentRecords& records) {
    if (records.stranded.empty()) return {};
    const auto entries = files.list(records.folder);
    // Without its folder, the topic was removed.
    if (!entries && entries.error().code == Errc::not_found) return {};
    if (!entries) return tl::unexpected(entries.error());
    const RecentFile::Place& place = records.place;
    Buffer content;
    encode_file_header({.writer = place.log.writer,
                        .group = place.group,
                        .segment = place.log.segment,
                        .salt = place.salt},
                       content);
    for (const PatchPiece& piece : records.stranded)
        content.insert(content.end(), piece.bytes.begin(), piece.bytes.end());
    const std::string temporary = records.path() + std::string(layout::temporary_suffix);
    const std::string name = free_name(log_name(place.log), layout::corrupt_suffix, *entries);
    Status done = write_file(files, temporary, content, true);
    if (done) done = files.rename(temporary, join(records.folder, name));
    return done ? files.sync_directory(records.folder) : done;
}

}  // namespace

Result<WriteAheadReplay> replay_write_ahead_log(FileSystem& files,
                                                const std::string& folder,
                                                bool read_only) {
    auto content = read_write_ahead_log(files, folder, join(folder, layout::recent));
    if (!content) return tl::unexpected(content.error());
    WriteAheadReplay replay{content->scan};
    if (replay.scan.verdict == TailVerdict::newer) return replay;
    std::vector<SegmentRecords>& segments = content->segments;
    std::vector<Status> sorted(segments.size());
    files.for_each(segments.size(), [&](std::size_t i) {
        sorted[i] = sort_records(files, segments[i], true);
        if (sorted[i] && !read_only) segments[i].outcome = put_back(files, segments[i]);
    });
    for (std::size_t i = 0; i < segments.size(); ++i) {
        SegmentRecords& records = segments[i];
        if (!sorted[i]) {
            // A null patch: the segment must not be used before it has what it lacks.
            replay.patches[records.path()] = nullptr;
        } else if ((read_only || !records.outcome) && !records.ordered.empty()) {
            replay.patches[records.path()] = std::make_shared<Patch>(std::move(records.ordered));
        }
        if (!read_only && !quarantine_stranded(files, records)) replay.is_complete = false;
    }
    replay.is_complete = replay.is_complete && replay.patches.empty();
    return replay;
}

Result<std::uint64_t> salvage_write_ahead_log(FileSystem& files,
                                              const std::string& folder,
                                              const std::string& path,
                                              bool read_only) {
    auto content = read_write_ahead_log(files, folder, path);
    if (!content) return tl::unexpected(content.error());
    // A start has replayed a log that it could read. An intact one it could not, and the segments
    // may have been rewritten since.
    const bool was_replayed = WriteAheadReplay{content->scan}.is_damaged();
    std::uint64_t found = 0;
    for (SegmentRecords& records : content->segments) {
        found += records.ordered.size() + records.salvaged.size();
        if (read_only) continue;
        records.salvaged.insert(
            records.salvaged.begin(), records.ordered.begin(), records.ordered.end());
        records.ordered.clear();
        if (!sort_records(files, records, false) || !was_replayed) records.strand(records.salvaged);
        if (auto done = quarantine_stranded(files, records); !done)
            return tl::unexpected(done.error());
    }
    return found;
}

}  // namespace durability::store
