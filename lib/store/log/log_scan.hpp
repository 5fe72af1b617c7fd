// Walks the frames of a file to the longest prefix of whole frames and says what ends it: nothing,
// a torn tail, or damage. Reads only; what to do about it is decided by the caller (catalog.cpp,
// verify.cpp). Rules: lib/store/LOG-FORMAT.md, section 6.
#pragma once

#include "store/fs/file_system.hpp"
#include "store/log/log_format.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace durability::store {

enum class TailVerdict : std::uint8_t {
    clean,    // whole frames up to the end
    torn,     // what follows the good frames was never known to be on disk
    damaged,  // what follows the good frames had been synced
    newer,    // a frame or header that only a newer version can have written
    foreign,  // not a file of ours
};
[[nodiscard]] std::string_view name(TailVerdict verdict);

struct FoundHeader {
    HeaderVerdict verdict{HeaderVerdict::truncated};
    FileHeader header{};  // meaningful when the verdict is good
};
[[nodiscard]] Result<FoundHeader> read_header(File& file);

struct ScanResult {
    TailVerdict verdict{TailVerdict::clean};
    std::uint64_t good_end{0};  // where the good prefix ends, and what the verdict is about begins
    std::uint64_t file_size{0};
    std::uint64_t frames{0};   // in the good prefix
    std::uint64_t covered{0};  // the greatest length that a commit frame of the prefix vouches for
    std::string_view reason;   // for people: "body checksum", "frame runs past the end", ...
    FileHeader header{};       // meaningful when the file's own header was read
    bool header_read{false};
};

// Where a scan begins, if the frames before that are known.
struct ScanStart {
    std::uint64_t offset{file_header_size};
    std::uint64_t covered{0};  // see ScanResult
};
// The length that the commit frame at `offset` vouches for. Nothing: the frame is not valid.
[[nodiscard]] std::optional<std::uint64_t> covered_by(std::uint64_t offset, ByteView commit);

// For a file with the verdict `newer`; `format` is that of its header. The text is both sentences.
[[nodiscard]] std::string newer_format_reason(std::uint32_t format);
inline constexpr std::string_view newer_format_cure =
    "upgrade durabilityd to the release that wrote the file, or to a later one";
[[nodiscard]] std::string newer_format_text(std::uint32_t format);
// Why a file with the verdict `newer` is not read: names the file, both formats and the cure.
[[nodiscard]] tl::unexpected<Error> refuse_newer(const std::string& path, const ScanResult& scan);

class FrameSink {
  public:
    FrameSink() = default;
    FrameSink(const FrameSink&) = delete;
    FrameSink& operator=(const FrameSink&) = delete;
    virtual ~FrameSink() = default;
    // A whole frame whose checksums hold; of a coherent set, all frames of which are whole. `body`
    // is valid during the call. False when the body is
    // not what its kind demands: the frame then counts as damaged.
    virtual bool on_frame(std::uint64_t offset, const FrameHeader& header, ByteView body) = 0;
};
// FrameSink::on_frame() as a function.
using OnFrame = std::function<bool(std::uint64_t offset, const FrameHeader& header, ByteView body)>;

// Errors are those of reading the file.
[[nodiscard]] Result<ScanResult> scan_file(File& file, FrameSink& sink);
[[nodiscard]] Result<ScanResult> scan_file(File& file,
                                           const OnFrame& on_frame,
                                           const ScanStart& start = {});
Result<ScanResult> scan_path(FileSystem& files, const std::string& path, const OnFrame& on_frame);

}  // namespace durability::store
