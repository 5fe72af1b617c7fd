#include "store/log/recent_file.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "store/log/folders.hpp"
#include "store/log/record_file.hpp"

#include <algorithm>
#include <map>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

namespace durability::store {
namespace {

Buffer key_of(const RecentFile::Place& place) {
    Buffer key;
    ByteWriter writer(key);
    writer.bytes(place.group);
    writer.bytes(to_octets(place.log.writer));
    writer.u32(place.log.segment);
    writer.u32(place.salt);
    writer.u64(place.offset);
    return key;
}

std::optional<RecentFile::Place> place_of(ByteView key) {
    ByteReader reader(key);
    RecentFile::Place place;
    place.group = reader.octets<16>();
    place.log.writer = guid_from_octets(reader.octets<16>());
    place.log.segment = reader.u32();
    place.salt = reader.u32();
    place.offset = reader.u64();
    if (!reader.ok() || reader.remaining() != 0) return std::nullopt;
    return place;
}

struct Piece {
    RecentFile::Place place;
    Buffer octets;
};
struct LogPieces {
    std::string path;
    std::vector<Piece> pieces;  // at least one; all have the same salt
    Status outcome{};
};

// Sorts the records of the file in `folder` by the logs that they are for.
Result<ScanResult> read_pieces(FileSystem& files,
                               const std::string& folder,
                               std::vector<LogPieces>& logs) {
    std::map<std::pair<std::string, std::uint32_t>, std::size_t> by_log;
    const auto on_frame = [&](std::uint64_t, const FrameHeader& header, ByteView body) {
        auto record = decode_record(header, body);
        const auto place = record ? place_of(record->key) : std::nullopt;
        if (!place || record->value.empty()) return false;
        const std::string path =
            join(join(folder, group_folder_name(place->group)), log_name(place->log));
        const auto [at, added] = by_log.try_emplace({path, place->salt}, logs.size());
        if (added) logs.push_back({path, {}, {}});
        logs[at->second].pieces.push_back({*place, std::move(record->value)});
        return true;
    };
    return scan_path(files, join(folder, layout::recent), on_frame);
}

// A log that was removed or replaced since has no more use for them.
Status put_back(FileSystem& files, const LogPieces& log) {
    const auto file = files.open(log.path, OpenMode::read_write);
    if (!file)
        return file.error().code == Errc::not_found ? Status{} : tl::unexpected(file.error());
    const auto front = read_header(**file);
    const auto size = (*file)->size();
    if (!front || !size) return tl::unexpected(front ? size.error() : front.error());
    if (front->verdict != HeaderVerdict::good || front->header.salt != log.pieces[0].place.salt)
        return {};
    std::uint64_t end = *size;
    for (const auto& [place, octets] : log.pieces) {
        // Somebody has cut the file: what is there now is judged as it is.
        if (place.offset > end) return {};
        Buffer there(octets.size());
        const auto read = (*file)->read(place.offset, there);
        if (!read) return tl::unexpected(read.error());
        end = std::max(end, place.offset + there.size());
        // Also what is there: a sync of it may have failed.
        const bool is_there = *read == there.size() && there == octets;
        const auto done = (*file)->write(place.offset, octets);
        if (!done && !is_there) return done;
    }
    return (*file)->sync();
}

}  // namespace

Result<ScanResult> RecentFile::open(FileSystem& files,
                                    const std::string& folder,
                                    std::uint64_t most) {
    files_ = &files;
    folder_ = folder;
    most_ = most;
    std::vector<LogPieces> logs;
    auto scan = read_pieces(files, folder, logs);
    if (!scan && scan.error().code == Errc::not_found) return ScanResult{};
    if (!scan || scan->verdict == TailVerdict::newer) return scan;
    // A power cut can leave a piece of another file in the place of one that was being made.
    if (scan->header_read && scan->header.type != FileType::recent)
        scan->verdict = TailVerdict::torn;
    files.for_each(logs.size(), [&](std::size_t i) { logs[i].outcome = put_back(files, logs[i]); });
    Part left;
    for (const LogPieces& log : logs) {
        if (log.outcome) continue;
        if (!is_unreadable(log.outcome.error())) return tl::unexpected(log.outcome.error());
        waiting_.emplace(log.path, log.outcome.error());
        for (const Piece& piece : log.pieces)
            add(left, piece.place, piece.octets);
    }
    Status done = waiting_.empty() ? files.remove(join(folder, layout::recent))
                                   : keep(std::move(left.frames));
    if (done && waiting_.empty()) done = files.sync_directory(folder);
    if (!done) return tl::unexpected(done.error());
    return scan;
}

Status RecentFile::keep(Buffer frames) {
    Buffer content;
    begin(content);
    salt_frames(frames, salt_);
    content.insert(content.end(), frames.begin(), frames.end());
    size_ = kept_ = content.size();
    if (auto done = replace_file(*files_, folder_, layout::recent, content, true); !done)
        return done;
    auto file = files_->open(join(folder_, layout::recent), OpenMode::read_write);
    if (!file) return tl::unexpected(std::move(file.error()));
    file_ = std::move(*file);
    return {};
}

const Error* RecentFile::why_waiting(const std::string& log) const {
    const auto found = waiting_.find(log);
    return found == waiting_.end() ? nullptr : &found->second;
}

void RecentFile::begin(Buffer& content) {
    salt_ = new_salt();
    encode_file_header({.type = FileType::recent, .salt = salt_}, content);
}

Status RecentFile::write(FileSystem& files, const Part& part) {
    if (auto done = part.file->write(part.offset, part.frames); !done) return done;
    if (auto done = part.file->sync(); !done) return done;
    if (!part.new_in.empty()) {
        if (auto done = files.sync_directory(part.new_in); !done) return done;
    }
    if (!part.file->has_name()) return fail(Errc::io, "recent.log was removed while in use");
    return {};
}

bool RecentFile::is_full(std::size_t logs) const {
    // Each log is synced once in a while, so the more logs there are, the longer the while.
    constexpr std::uint64_t for_each_log = 16U << 10U;
    return closed_ || size_ - kept_ >= std::min(most_, std::max(least, logs * for_each_log));
}

Status RecentFile::begin_part(Part& part) {
    if (!file_) {
        auto file = files_->open(join(folder_, layout::recent), OpenMode::create);
        if (!file) return tl::unexpected(std::move(file.error()));
        file_ = std::move(*file);
        begin(part.frames);
        part.new_in = folder_;
    }
    part.file = file_;
    part.offset = size_;
    return {};
}

void RecentFile::add(Part& part, const Place& place, ByteView octets) {
    encode_record(RecordKind::store, key_of(place), octets, part.frames);
}

void RecentFile::end_part(Part& part) {
    const bool is_first = size_ == 0;
    salt_frames(std::span(part.frames).subspan(is_first ? file_header_size : 0), salt_);
    size_ += part.frames.size();
    // Where octets are replaced a sync has less to write: the size of the file and the place of its
    // blocks are on the disk already.
    if (is_first) part.frames.resize(std::max<std::size_t>(part.frames.size(), least));
}

void RecentFile::begin_anew() {
    // What stays behind the new frames is in the logs, and may go there again.
    if (!closed_) {
        size_ = std::min(size_, std::max<std::uint64_t>(file_header_size, kept_));
        return;
    }
    if (kept_ > 0) return;
    if (std::exchange(file_, nullptr)) std::ignore = files_->remove(join(folder_, layout::recent));
    size_ = 0;
    closed_ = false;
}

}  // namespace durability::store
