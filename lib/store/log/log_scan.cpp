#include "store/log/log_scan.hpp"

#include "base/byte_reader.hpp"
#include "base/crc32c.hpp"
#include "store/log/file_window.hpp"
#include "store/log/flipped_bit.hpp"
#include "store/log/recent_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <optional>

namespace durability::store {
namespace {

// Whether a commit frame behind `bad` vouches for the bytes at `bad`. Frames begin at multiples of
// eight; a commit frame names its own offset, so that nothing else is taken for one. Without
// `salt`, where the file header is lost, the frame may be another file's: then too it is no file to
// remove.
bool is_vouched_for(FileWindow& window, std::uint64_t bad, const std::uint32_t* salt) {
    constexpr auto body = std::uint64_t{commit_frame_size} - frame_header_size;
    for (std::uint64_t at = window.next_place(bad); at + commit_frame_size <= window.size();
         at = window.next_place(at)) {
        const std::uint8_t* const frame = window.bytes(at, commit_frame_size);
        if (frame == nullptr) return false;
        if (frame[0] != body || frame[4] != static_cast<std::uint8_t>(FrameKind::commit)) continue;
        FrameHeader header;
        if (!decode_frame_header(frame, salt != nullptr ? *salt : salt_of(frame), header) ||
            header.payload_length != body) {
            continue;
        }
        const ByteView content(frame + frame_header_size, body);
        if (crc32c(content) != header.body_crc) continue;
        const auto commit = decode_commit(content);
        if (commit && commit->offset == at && commit->length <= at && commit->length > bad)
            return true;
    }
    return false;
}

// Before format 7, records.log had no commit frames. There any whole frame behind `bad` counts.
bool has_frame_behind(FileWindow& window, std::uint64_t bad, const FileHeader& file) {
    constexpr std::uint32_t first_with_commits = 7;
    if (file.type != FileType::records || file.version >= first_with_commits) return false;
    for (std::uint64_t at = window.next_place(bad); at + frame_header_size <= window.size();
         at = window.next_place(at)) {
        const std::uint8_t* const frame = window.bytes(at, frame_header_size);
        FrameHeader header;
        if (frame != nullptr && decode_frame_header(frame, file.salt, header) &&
            header.kind == FrameKind::record)
            return true;
    }
    return false;
}

struct Step {
    TailVerdict verdict{TailVerdict::clean};  // torn: not sound, whether torn or damaged is open
    std::string_view reason;
};

constexpr Step unsound{TailVerdict::torn, "frame body checksum"};
constexpr Step invalid_set{TailVerdict::damaged, "coherent set not valid"};
// Either the window has an error, or the next step reads the frame.
constexpr Step not_read{TailVerdict::torn, {}};

struct Frame {
    FrameHeader header{};
    ByteView body;
    bool is_sound{false};
    [[nodiscard]] std::uint64_t size() const { return frame_size(header.payload_length); }
};

class Walk {
  public:
    Walk(File& file, ScanResult& result, const OnFrame& sink)
        : window_(file, result.file_size),
          ahead_(file, result.file_size),
          result_(result),
          sink_(sink) {}

    // Completes the result. Errors are those of reading the file.
    Status run() {
        while (result_.verdict == TailVerdict::clean && result_.good_end < result_.file_size) {
            const Step done = step();
            result_.verdict = done.verdict;
            result_.reason = done.reason;
        }
        if (!ahead_.status()) return ahead_.status();
        const auto* const salt = result_.header_read ? &result_.header.salt : nullptr;
        const bool is_torn = result_.verdict == TailVerdict::torn;
        if (is_torn && (is_vouched_for(window_, result_.good_end, salt) ||
                        has_frame_behind(window_, result_.good_end, result_.header) ||
                        (salt != nullptr && has_flipped_bit(window_, result_.good_end, *salt))))
            result_.verdict = TailVerdict::damaged;
        if (result_.verdict == TailVerdict::foreign && has_damaged_magic()) {
            result_.verdict = TailVerdict::damaged;
            result_.reason = "file header magic";
        }
        if (result_.verdict == TailVerdict::damaged && !result_.header_read && is_torn_round())
            result_.verdict = TailVerdict::torn;
        return window_.status();
    }

  private:
    // The rest of the file header is sound with the right magic.
    bool has_damaged_magic() {
        const std::uint8_t* const front =
            window_.size() < file_header_size ? nullptr : window_.bytes(0, file_header_size);
        if (front == nullptr) return false;
        constexpr std::size_t magic_size = 7;
        Buffer mended;
        encode_file_header({}, mended);
        std::copy(front + magic_size, front + file_header_size, mended.data() + magic_size);
        FileHeader header;
        return decode_file_header(mended, header) == HeaderVerdict::good;
    }

    // The write-ahead log gets a new header in place when its content is obsolete. That write is
    // torn if it has left zeros in front of a record, or a salt that is not that of the frames.
    bool is_torn_round() {
        constexpr std::size_t size = file_header_size + frame_header_size + 8;
        const std::uint8_t* const front = window_.size() < size ? nullptr : window_.bytes(0, size);
        if (front == nullptr) return false;
        const std::uint8_t* const frame = front + file_header_size;
        const auto u32_at = [](const std::uint8_t* at) { return ByteReader({at, 4}).u32(); };
        if (std::all_of(front, frame, std::logical_not{})) {
            return frame[4] == static_cast<std::uint8_t>(FrameKind::record) &&
                   u32_at(frame + frame_header_size + 4) == RecentFile::key_size;
        }
        const std::uint32_t salt = u32_at(front + 12);
        Buffer expected;
        encode_file_header({.type = FileType::recent, .salt = salt}, expected);
        // One wrong bit is damage.
        return std::equal(expected.begin(), expected.end() - 4, front) &&
               std::popcount(salt ^ salt_of(frame)) > 1;
    }

    // Finds the frame at `at`, which must not run past `end`; its body is not checked yet. Without
    // `may_read` the frames found before stay valid.
    Step look_at(FileWindow& window,
                 bool may_read,
                 std::uint64_t at,
                 std::uint64_t end,
                 Frame& frame) const {
        const auto bytes = [&](std::uint64_t count) {
            return may_read ? window.bytes(at, count) : window.held(at, count);
        };
        if (end - at < frame_header_size) return {TailVerdict::torn, "incomplete frame header"};
        const std::uint8_t* const front = bytes(frame_header_size);
        if (front == nullptr) return not_read;
        if (!decode_frame_header(front, result_.header.salt, frame.header))
            return {TailVerdict::torn, "frame header checksum"};
        if (is_from_newer_version(frame.header))
            return {TailVerdict::newer, "unknown frame kind or flag"};
        if (frame.size() > end - at) return {TailVerdict::torn, "frame runs past the end"};
        const std::uint8_t* const whole = bytes(frame.size());
        if (whole == nullptr) return not_read;
        frame.body = ByteView(whole + frame_header_size, frame.header.payload_length);
        return {};
    }

    // The next frames that the window holds, and one at least. The processor checks bodies in a row
    // in half the time that it takes when other work lies between them.
    Step step() {
        std::size_t count = 0;
        for (std::uint64_t at = result_.good_end; count < row_.size(); at += row_[count++].size()) {
            const Step found = look_at(window_, count == 0, at, result_.file_size, row_[count]);
            if (found.verdict == TailVerdict::clean) continue;
            if (count == 0) return found;
            break;  // the next step looks at that frame again
        }
        const auto frames = std::span(row_).first(count);
        for (Frame& frame : frames)
            frame.is_sound = crc32c(frame.body) == frame.header.body_crc;
        for (const Frame& frame : frames) {
            const Step taken = frame.is_sound ? take(frame) : unsound;
            if (taken.verdict != TailVerdict::clean) return taken;
        }
        return {};
    }

    // Hands the frame to the sink.
    Step take(const Frame& frame) {
        const std::uint64_t at = result_.good_end;
        if (frame.header.kind == FrameKind::commit) {
            const auto covered = covered_by(at, frame.body);
            if (!covered) return {TailVerdict::damaged, "commit frame not valid"};
            result_.covered = std::max(result_.covered, *covered);
        }
        if (frame.header.kind == FrameKind::set) {
            const auto set = decode_set(frame.body);
            const Step whole = set ? look_through_set(at + frame.size(), *set) : invalid_set;
            if (whole.verdict != TailVerdict::clean) return whole;
        }
        if (!sink_(at, frame.header, frame.body))
            return {TailVerdict::damaged, "frame content not valid"};
        result_.good_end += frame.size();
        ++result_.frames;
        return {};
    }

    // Whether the samples of a set are all there, from `at` on. What ends them is what ends the log
    // in front of the set.
    Step look_through_set(std::uint64_t at, const SetFrame& set) {
        if (set.length > result_.file_size - at)
            return {TailVerdict::torn, "coherent set runs past the end"};
        const std::uint64_t end = at + set.length;
        for (std::uint32_t i = 0; i < set.samples; ++i) {
            Frame frame;
            const Step found = look_at(ahead_, true, at, end, frame);
            if (found.verdict != TailVerdict::clean) return found;
            if (crc32c(frame.body) != frame.header.body_crc) return unsound;
            if (frame.header.kind != FrameKind::sample) return invalid_set;
            at += frame.size();
        }
        return at == end ? Step{} : invalid_set;
    }

    FileWindow window_;
    FileWindow ahead_;  // to the ends of sets
    ScanResult& result_;
    const OnFrame& sink_;
    std::array<Frame, 32> row_;
};

// The verdict is clean when the frames behind the file header may be read.
Step judge_header(HeaderVerdict verdict) {
    switch (verdict) {
        case HeaderVerdict::good:
            break;
        case HeaderVerdict::truncated:
            // Too short, or zeros where it should be: the file was being made. Unless something
            // behind says that it had been synced.
            return {TailVerdict::torn, "incomplete file header"};
        case HeaderVerdict::foreign:
            return {TailVerdict::foreign, "not a file of this store"};
        case HeaderVerdict::newer:
            return {TailVerdict::newer, "written by a newer version"};
        case HeaderVerdict::damaged:
            return {TailVerdict::damaged, "file header checksum"};
    }
    return {};
}

}  // namespace

std::string_view name(TailVerdict verdict) {
    switch (verdict) {
        case TailVerdict::clean:
            return "clean";
        case TailVerdict::torn:
            return "torn";
        case TailVerdict::damaged:
            return "damaged";
        case TailVerdict::newer:
            return "newer";
        case TailVerdict::foreign:
            return "foreign";
    }
    return "?";
}

std::optional<std::uint64_t> covered_by(std::uint64_t offset, ByteView commit) {
    const auto frame = decode_commit(commit);
    if (!frame || frame->length > frame->offset) return std::nullopt;
    // Moved here with frames that another file did not take, it speaks about that file.
    return frame->offset == offset ? frame->length : 0;
}

std::string newer_format_reason(std::uint32_t format) {
    return fmt::format("the file has store format {}{}, and this release reads up to format {}",
                       format,
                       format > store_format_version ? "" : " with additions of a newer release",
                       store_format_version);
}

std::string newer_format_text(std::uint32_t format) {
    return fmt::format("{}; {}", newer_format_reason(format), newer_format_cure);
}

tl::unexpected<Error> refuse_newer(const std::string& path, const ScanResult& scan) {
    return fail(Errc::version,
                fmt::format("read {}: {}", path, newer_format_text(scan.header.version)));
}

Result<FoundHeader> read_header(File& file) {
    std::array<std::uint8_t, file_header_size> bytes{};
    const auto got = file.read(0, bytes);
    if (!got) return tl::unexpected(got.error());
    FoundHeader found;
    found.verdict = decode_file_header({bytes.data(), *got}, found.header);
    return found;
}

Result<ScanResult> scan_file(File& file, const OnFrame& on_frame, const ScanStart& start) {
    const auto size = file.size();
    if (!size) return tl::unexpected(size.error());
    const auto front = read_header(file);
    if (!front) return tl::unexpected(front.error());
    const auto [verdict, reason] = judge_header(front->verdict);
    const bool is_good = verdict == TailVerdict::clean;
    ScanResult result{verdict,
                      is_good ? start.offset : 0,
                      *size,
                      0,
                      start.covered,
                      reason,
                      front->header,
                      is_good};
    if (auto done = Walk(file, result, on_frame).run(); !done) return tl::unexpected(done.error());
    return result;
}

Result<ScanResult> scan_file(File& file, FrameSink& sink) {
    return scan_file(file, std::bind_front(&FrameSink::on_frame, &sink));
}

Result<ScanResult> scan_path(FileSystem& files, const std::string& path, const OnFrame& on_frame) {
    const auto file = files.open(path, OpenMode::read_only);
    if (!file) return tl::unexpected(file.error());
    return scan_file(**file, on_frame);
}

}  // namespace durability::store
