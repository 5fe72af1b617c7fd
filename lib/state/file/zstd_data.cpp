#include "state/file/zstd_data.hpp"

#include "base/text.hpp"
#include "exchange/file_stream.hpp"
#include "exchange/mcap_records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <functional>
#include <new>

#include <fcntl.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include <zstd.h>

namespace durability::state {
namespace {

constexpr std::size_t zstd_piece = 1U << 20U;

// The library refuses frames whose window exceeds 128 MiB.
class ZstdStream {
  public:
    ZstdStream() {
        if (!context_) throw std::bad_alloc();
    }
    // Gives `emit` all that `bytes` decompress to.
    Status feed(ByteView bytes, const std::function<Status(ByteView)>& emit) {
        ZSTD_inBuffer input{bytes.data(), bytes.size(), 0};
        for (bool is_full = false; input.pos < input.size || (is_full && is_in_frame_);) {
            ZSTD_outBuffer output{piece_.data(), piece_.size(), 0};
            const std::size_t result = ::ZSTD_decompressStream(context_.get(), &output, &input);
            if (::ZSTD_isError(result) != 0)
                return exchange::damaged(consumed_ + input.pos,
                                         fmt::format("zstd: {}", ::ZSTD_getErrorName(result)));
            if (auto emitted = emit({piece_.data(), output.pos}); !emitted) return emitted;
            is_in_frame_ = result != 0;
            is_full = output.pos == output.size;
        }
        consumed_ += bytes.size();
        return {};
    }
    [[nodiscard]] bool is_in_frame() const { return is_in_frame_; }

  private:
    std::unique_ptr<ZSTD_DCtx, std::size_t (*)(ZSTD_DCtx*)> context_{::ZSTD_createDCtx(),
                                                                     ::ZSTD_freeDCtx};
    Buffer piece_ = Buffer(::ZSTD_DStreamOutSize());
    std::uint64_t consumed_{0};
    bool is_in_frame_{false};
};

// The store may be on the same disk, so a tenth of the free space stays free.
std::uint64_t usable_space(const UniqueFd& file) {
    struct statvfs info {};
    if (::fstatvfs(file.get(), &info) != 0) return UINT64_MAX;
    return info.f_bavail / 10 * 9 * info.f_frsize;
}

Status write_all(const UniqueFd& file, ByteView bytes, const std::string& folder) {
    while (!bytes.empty()) {
        const ssize_t written = ::write(file.get(), bytes.data(), bytes.size());
        if (written < 0 && errno == EINTR) continue;
        if (written < 0) return exchange::file_error("decompress it into", folder);
        bytes = bytes.subspan(static_cast<std::size_t>(written));
    }
    return {};
}

}  // namespace

bool is_zstd(ByteView front) {
    constexpr std::array<std::uint8_t, 4> magic{0x28, 0xb5, 0x2f, 0xfd};
    return front.size() >= magic.size() && std::ranges::equal(front.first(magic.size()), magic);
}

Result<UnpackedFile> unpack_file(exchange::Source& compressed) {
    // On many systems /tmp is memory.
    const char* const chosen = std::getenv("TMPDIR");
    const std::string folder = chosen != nullptr && *chosen != '\0' ? chosen : "/var/tmp";
    std::string name = folder + "/durabilityctl-XXXXXX";
    UniqueFd file(::mkostemp(name.data(), O_CLOEXEC));
    if (!file) return exchange::file_error("decompress it into", folder);
    ::unlink(name.c_str());
    std::uint64_t space = usable_space(file);
    const auto write = [&](ByteView bytes) -> Status {
        if (bytes.size() > space) {
            return fail(
                Errc::resource_limit,
                fmt::format(
                    "{} has too little space to decompress it; name another folder in TMPDIR",
                    folder));
        }
        space -= bytes.size();
        return write_all(file, bytes, folder);
    };
    ZstdStream stream;
    Buffer piece;
    for (std::uint64_t offset = 0; offset < compressed.size(); offset += piece.size()) {
        piece.resize(std::min<std::uint64_t>(zstd_piece, compressed.size() - offset));
        Status done = compressed.read(offset, piece);
        if (done) done = stream.feed(piece, write);
        if (!done) return tl::unexpected(done.error());
    }
    return UnpackedFile{std::make_shared<exchange::FileSource>(name, std::move(file)),
                        stream.is_in_frame()};
}

Result<ByteView> unpack_message(ByteView stored, std::uint64_t largest, Buffer& space) {
    if (!is_zstd(stored)) return stored;
    const auto too_large = [largest] {
        return fail(Errc::resource_limit,
                    fmt::format("a message decompresses to more than {}", rounded_size(largest)));
    };
    // A frame need not declare its size, so a first pass counts the bytes and keeps none.
    std::uint64_t size = 0;
    ZstdStream stream;
    Status done = stream.feed(stored, [&](ByteView bytes) -> Status {
        size += bytes.size();
        return size > largest ? too_large() : Status{};
    });
    if (done && !stream.is_in_frame()) {
        if (size > space.capacity()) space = Buffer{};
        space.clear();
        space.reserve(size);
        done = stream.feed(stored, [&](ByteView bytes) {
            space.insert(space.end(), bytes.begin(), bytes.end());
            return Status{};
        });
    }
    if (done && !stream.is_in_frame()) return ByteView(space);
    if (!done && done.error().code != Errc::corrupt) return tl::unexpected(done.error());
    return fail(
        Errc::corrupt,
        "a compressed message is " + (done ? std::string("incomplete") : done.error().detail));
}

}  // namespace durability::state
