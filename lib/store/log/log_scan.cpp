#include "store/log/log_scan.hpp"

#include "base/crc32c.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <optional>

namespace durability::store {
namespace {

constexpr std::size_t read_size = 256U << 10U;  // stays in the second-level cache

// A window over the file that slides forward and grows for a frame larger than itself.
class Window {
  public:
    Window(File& file, std::uint64_t size) : file_(file), size_(size) {}

    // `count` bytes at `offset`, which never decreases and stays inside the file together with
    // count.
    Result<const std::uint8_t*> bytes(std::uint64_t offset, std::size_t count) {
        if (const std::uint8_t* const there = held(offset, count)) return there;
        return refill(offset, count);
    }
    // Null where it would have to read.
    [[nodiscard]] const std::uint8_t* held(std::uint64_t offset, std::uint64_t count) const {
        const bool is_there = offset >= start_ && offset + count <= start_ + filled_;
        return is_there ? buffer_.data() + (offset - start_) : nullptr;
    }

  private:
    Result<const std::uint8_t*> refill(std::uint64_t offset, std::size_t count) {
        const std::size_t kept = offset < start_ + filled_ ? start_ + filled_ - offset : 0;
        if (kept > 0) std::memmove(buffer_.data(), buffer_.data() + filled_ - kept, kept);
        // Most logs are small, and there may be thousands of them.
        const std::size_t usual = std::min<std::uint64_t>(read_size, size_);
        if (buffer_.size() < std::max(count, usual)) buffer_.resize(std::max(count, usual));
        start_ = offset;
        filled_ = kept;
        const std::uint64_t rest = size_ - offset - kept;
        const auto want =
            static_cast<std::size_t>(std::min<std::uint64_t>(buffer_.size() - kept, rest));
        auto got = file_.read(offset + kept, std::span(buffer_).subspan(kept, want));
        if (!got) return tl::unexpected(std::move(got.error()));
        filled_ += *got;
        if (filled_ < count) return fail(Errc::io, "the file became shorter while it was read");
        return buffer_.data();
    }

    File& file_;
    std::uint64_t size_;
    Buffer buffer_;
    std::uint64_t start_{0};
    std::size_t filled_{0};
};

// Whether a commit frame behind `bad` vouches for the bytes at `bad`. Frames begin at multiples of
// eight; a commit frame names its own offset, so that nothing else is taken for one. Without
// `salt`, where the file header is lost, the frame may be another file's: then too it is no file to
// remove.
Result<bool> is_vouched_for(File& file,
                            std::uint64_t size,
                            std::uint64_t bad,
                            std::optional<std::uint32_t> salt) {
    Window window(file, size);
    constexpr auto body = std::uint64_t{commit_frame_size} - frame_header_size;
    const std::uint64_t begin = (bad + frame_alignment) / frame_alignment * frame_alignment;
    std::uint64_t next_look = begin;  // for a hole
    for (std::uint64_t at = begin; at + commit_frame_size <= size; at += frame_alignment) {
        if (at >= next_look) {
            const auto data = file.next_data(at);
            if (!data) return tl::unexpected(data.error());
            at = std::max(at, *data / frame_alignment * frame_alignment);
            if (at + commit_frame_size > size) return false;
            next_look = at + read_size;
        }
        const auto bytes = window.bytes(at, commit_frame_size);
        if (!bytes) return tl::unexpected(bytes.error());
        const std::uint8_t* const frame = *bytes;
        if (frame[0] != body || frame[4] != static_cast<std::uint8_t>(FrameKind::commit)) continue;
        FrameHeader header;
        if (!decode_frame_header(frame, salt.value_or(salt_of(frame)), header) ||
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

struct Step {
    TailVerdict verdict{TailVerdict::clean};  // torn: not sound, whether torn or damaged is open
    std::string_view reason;
    std::uint64_t size{0};
};

struct Frame {
    FrameHeader header{};
    ByteView body;
    bool is_sound{false};
};

// What a frame header says, with `left` bytes from there to the end of the file.
Step judge(const FrameHeader& header, std::uint64_t left) {
    if (is_from_newer_version(header)) return {TailVerdict::newer, "unknown frame kind or flag", 0};
    const std::uint64_t size = frame_size(header.payload_length);
    if (size > left) return {TailVerdict::torn, "frame runs past the end", 0};
    return {TailVerdict::clean, {}, size};
}

// The frame at `at`, when the step is clean; its body is not checked yet.
Result<Step> look_at(
    Window& window, std::uint64_t at, std::uint64_t file_size, std::uint32_t salt, Frame& frame) {
    const std::uint64_t left = file_size - at;
    if (left < frame_header_size) return Step{TailVerdict::torn, "incomplete frame header", 0};
    auto front = window.bytes(at, frame_header_size);
    if (!front) return tl::unexpected(std::move(front.error()));
    if (!decode_frame_header(*front, salt, frame.header)) {
        return Step{TailVerdict::torn, "frame header checksum", 0};
    }
    const Step step = judge(frame.header, left);
    if (step.verdict != TailVerdict::clean) return step;
    auto whole = window.bytes(at, static_cast<std::size_t>(step.size));
    if (!whole) return tl::unexpected(std::move(whole.error()));
    frame.body = ByteView(*whole + frame_header_size, frame.header.payload_length);
    return step;
}

constexpr Step unsound{TailVerdict::torn, "frame body checksum", 0};

// Whether the samples of a set are all there, from `at` on. What ends them is what ends the log in
// front of the set.
Result<Step> look_through_set(Window& window,
                              std::uint64_t at,
                              std::uint64_t file_size,
                              std::uint32_t salt,
                              const SetFrame& set) {
    if (set.length > file_size - at)
        return Step{TailVerdict::torn, "coherent set runs past the end", 0};
    const std::uint64_t end = at + set.length;
    for (std::uint32_t i = 0; i < set.samples; ++i) {
        Frame frame;
        const auto found = look_at(window, at, end, salt, frame);
        if (!found || found->verdict != TailVerdict::clean) return found;
        if (crc32c(frame.body) != frame.header.body_crc) return unsound;
        if (frame.header.kind != FrameKind::sample)
            return Step{TailVerdict::damaged, "coherent set not valid", 0};
        at += found->size;
    }
    if (at != end) return Step{TailVerdict::damaged, "coherent set not valid", 0};
    return Step{};
}

class Walk {
  public:
    Walk(File& file, ScanResult& result, FrameSink& sink)
        : window_(file, result.file_size),
          ahead_(file, result.file_size),
          result_(result),
          sink_(sink) {}

    // The next frames that the window holds, and one at least. The processor checks bodies in a row
    // in half the time that it takes when other work lies between them.
    Result<Step> step() {
        const auto first = look_at(
            window_, result_.good_end, result_.file_size, result_.header.salt, row_.front());
        if (!first || first->verdict != TailVerdict::clean) return first;
        auto end = row_.begin() + 1;
        std::uint64_t at = result_.good_end + first->size;
        while (end != row_.end()) {
            const std::uint64_t size = size_of_held(at, *end);
            if (size == 0) break;
            at += size;
            ++end;
        }
        for (auto frame = row_.begin(); frame != end; ++frame)
            frame->is_sound = crc32c(frame->body) == frame->header.body_crc;
        for (auto frame = row_.begin(); frame != end; ++frame) {
            if (!frame->is_sound) return unsound;
            const auto taken = take(*frame);
            if (!taken || taken->verdict != TailVerdict::clean) return taken;
        }
        return Step{};
    }

  private:
    // Zero where the window ends or something is wrong: the next step looks at that.
    [[nodiscard]] std::uint64_t size_of_held(std::uint64_t at, Frame& frame) const {
        const std::uint8_t* const header = window_.held(at, frame_header_size);
        if (header == nullptr || !decode_frame_header(header, result_.header.salt, frame.header))
            return 0;
        const Step step = judge(frame.header, result_.file_size - at);
        if (step.verdict != TailVerdict::clean || window_.held(at, step.size) == nullptr) return 0;
        frame.body = ByteView(header + frame_header_size, frame.header.payload_length);
        return step.size;
    }

    // Hands the frame to the sink.
    Result<Step> take(const Frame& frame) {
        const std::uint64_t at = result_.good_end;
        const std::uint64_t size = frame_size(frame.header.payload_length);
        if (frame.header.kind == FrameKind::commit) {
            const auto commit = decode_commit(frame.body);
            if (!commit || commit->length > commit->offset) {
                return Step{TailVerdict::damaged, "commit frame not valid", 0};
            }
            // Moved here with frames that another file did not take, it speaks about that file.
            if (commit->offset == at) result_.covered = std::max(result_.covered, commit->length);
        }
        if (frame.header.kind == FrameKind::set) {
            const auto set = decode_set(frame.body);
            if (!set) return Step{TailVerdict::damaged, "coherent set not valid", 0};
            const auto whole =
                look_through_set(ahead_, at + size, result_.file_size, result_.header.salt, *set);
            if (!whole || whole->verdict != TailVerdict::clean) return whole;
        }
        if (!sink_.on_frame(at, frame.header, frame.body)) {
            return Step{TailVerdict::damaged, "frame content not valid", 0};
        }
        result_.good_end += size;
        ++result_.frames;
        return Step{};
    }

    Window window_;
    Window ahead_;  // to the ends of sets
    ScanResult& result_;
    FrameSink& sink_;
    std::array<Frame, 32> row_;
};

// Reads the file's own header; the verdict is clean when the frames may be read.
Result<ScanResult> scan_header(File& file) {
    ScanResult result;
    auto size = file.size();
    if (!size) return tl::unexpected(std::move(size.error()));
    result.file_size = *size;
    std::array<std::uint8_t, file_header_size> bytes{};
    auto got = file.read(0, bytes);
    if (!got) return tl::unexpected(std::move(got.error()));
    switch (decode_file_header({bytes.data(), *got}, result.header)) {
        case HeaderVerdict::good:
            result.header_read = true;
            result.good_end = file_header_size;
            return result;
        case HeaderVerdict::truncated:
            // Too short, or zeros where it should be: the file was being made. Unless something
            // behind says that it had been synced.
            result.verdict = TailVerdict::torn;
            result.reason = "incomplete file header";
            return result;
        case HeaderVerdict::foreign:
            result.verdict = TailVerdict::foreign;
            result.reason = "not a file of this store";
            return result;
        case HeaderVerdict::newer:
            result.verdict = TailVerdict::newer;
            result.reason = "written by a newer version";
            return result;
        case HeaderVerdict::damaged:
            result.verdict = TailVerdict::damaged;
            result.reason = "file header checksum";
            return result;
    }
    return result;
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

tl::unexpected<Error> refuse_newer(const std::string& path, const ScanResult& scan) {
    return fail(Errc::version,
                fmt::format("read {}: {} at offset {}", path, scan.reason, scan.good_end));
}

Result<ScanResult> scan_file(File& file, FrameSink& sink) {
    auto begun = scan_header(file);
    if (!begun) return begun;
    ScanResult result = *begun;
    Walk walk(file, result, sink);
    while (result.verdict == TailVerdict::clean && result.good_end < result.file_size) {
        const auto done = walk.step();
        if (!done) return tl::unexpected(done.error());
        result.verdict = done->verdict;
        result.reason = done->reason;
    }
    if (result.verdict == TailVerdict::torn) {
        std::optional<std::uint32_t> salt;
        if (result.header_read) salt = result.header.salt;
        const auto vouched = is_vouched_for(file, result.file_size, result.good_end, salt);
        if (!vouched) return tl::unexpected(vouched.error());
        if (*vouched) result.verdict = TailVerdict::damaged;
    }
    return result;
}

Result<ScanResult> scan_path(FileSystem& files, const std::string& path, FrameSink& sink) {
    const auto file = files.open(path, OpenMode::read_only);
    if (!file) return tl::unexpected(file.error());
    return scan_file(**file, sink);
}

}  // namespace durability::store
