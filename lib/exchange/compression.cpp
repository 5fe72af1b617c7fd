#include "exchange/compression.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <new>

#include <lz4frame.h>
#include <zstd.h>

namespace durability::exchange {
namespace {

constexpr std::size_t piece_size = 4U << 20U;

class Uncompressed final : public Decompressor {
  public:
    void reset() override {}
    Status step(ByteView& in, std::span<std::uint8_t>& out) override {
        const std::size_t count = std::min(in.size(), out.size());
        std::copy_n(in.begin(), count, out.begin());
        in = in.subspan(count);
        out = out.subspan(count);
        return {};
    }
};

// The library refuses frames whose window exceeds 128 MiB.
class ZstdDecompressor final : public Decompressor {
  public:
    ZstdDecompressor() {
        if (!context_) throw std::bad_alloc();
    }
    void reset() override { ::ZSTD_DCtx_reset(context_.get(), ZSTD_reset_session_only); }
    Status step(ByteView& in, std::span<std::uint8_t>& out) override {
        ZSTD_inBuffer input{in.data(), in.size(), 0};
        ZSTD_outBuffer output{out.data(), out.size(), 0};
        const std::size_t result = ::ZSTD_decompressStream(context_.get(), &output, &input);
        if (::ZSTD_isError(result) != 0)
            return fail(Errc::corrupt, fmt::format("zstd: {}", ::ZSTD_getErrorName(result)));
        in = in.subspan(input.pos);
        out = out.subspan(output.pos);
        return {};
    }

  private:
    std::unique_ptr<ZSTD_DCtx, std::size_t (*)(ZSTD_DCtx*)> context_{::ZSTD_createDCtx(),
                                                                     ::ZSTD_freeDCtx};
};

class Lz4Decompressor final : public Decompressor {
  public:
    Lz4Decompressor() { Lz4Decompressor::reset(); }
    void reset() override {
        LZ4F_dctx* context = nullptr;
        if (::LZ4F_isError(::LZ4F_createDecompressionContext(&context, LZ4F_VERSION)) != 0)
            throw std::bad_alloc();
        context_.reset(context);
    }
    Status step(ByteView& in, std::span<std::uint8_t>& out) override {
        std::size_t consumed = in.size();
        std::size_t produced = out.size();
        const std::size_t result =
            ::LZ4F_decompress(context_.get(), out.data(), &produced, in.data(), &consumed, nullptr);
        if (::LZ4F_isError(result) != 0)
            return fail(Errc::corrupt, fmt::format("lz4: {}", ::LZ4F_getErrorName(result)));
        in = in.subspan(consumed);
        out = out.subspan(produced);
        return {};
    }

  private:
    std::unique_ptr<LZ4F_dctx, std::size_t (*)(LZ4F_dctx*)> context_{
        nullptr, ::LZ4F_freeDecompressionContext};
};

}  // namespace

Compressor::Compressor() : context_(::ZSTD_createCCtx(), ::ZSTD_freeCCtx) {
    if (!context_) throw std::bad_alloc();
}

Status Compressor::compress(ByteView first,
                            ByteView second,
                            const std::function<Status(ByteView)>& emit) {
    const std::size_t total = first.size() + second.size();
    ::ZSTD_CCtx_reset(context_.get(), ZSTD_reset_session_only);
    ::ZSTD_CCtx_setPledgedSrcSize(context_.get(), total);
    piece_.resize(std::max(piece_.size(), std::min(piece_size, ::ZSTD_compressBound(total))));
    const auto feed = [&](ByteView part, bool is_last) -> Status {
        ZSTD_inBuffer input{part.data(), part.size(), 0};
        for (bool is_done = false; !is_done;) {
            ZSTD_outBuffer output{piece_.data(), piece_.size(), 0};
            const std::size_t pending = ::ZSTD_compressStream2(
                context_.get(), &output, &input, is_last ? ZSTD_e_end : ZSTD_e_continue);
            if (::ZSTD_isError(pending) != 0)
                return fail(Errc::internal, fmt::format("zstd: {}", ::ZSTD_getErrorName(pending)));
            if (auto emitted = emit({piece_.data(), output.pos}); !emitted) return emitted;
            is_done = is_last ? pending == 0 : input.pos == input.size;
        }
        return {};
    };
    if (auto fed = feed(first, second.empty()); !fed || second.empty()) return fed;
    return feed(second, true);
}

std::unique_ptr<Decompressor> Decompressor::create(std::string_view format) {
    if (format.empty()) return std::make_unique<Uncompressed>();
    if (format == zstd_name) return std::make_unique<ZstdDecompressor>();
    if (format == "lz4") return std::make_unique<Lz4Decompressor>();
    return nullptr;
}

}  // namespace durability::exchange
