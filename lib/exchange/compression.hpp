// The compression formats of chunks: zstd both ways, lz4 and none for reading.
#pragma once

#include "base/bytes.hpp"
#include "durability/error.hpp"

#include <functional>
#include <memory>
#include <span>
#include <string_view>

struct ZSTD_CCtx_s;

namespace durability::exchange {

inline constexpr std::string_view zstd_name = "zstd";

class Compressor {
  public:
    Compressor();

    // Makes one zstd frame of `first` and `second`, and gives it to `emit` piece by piece.
    Status compress(ByteView first, ByteView second, const std::function<Status(ByteView)>& emit);

  private:
    std::unique_ptr<ZSTD_CCtx_s, std::size_t (*)(ZSTD_CCtx_s*)> context_;
    Buffer piece_;
};

class Decompressor {
  public:
    // Null for an unknown format.
    [[nodiscard]] static std::unique_ptr<Decompressor> create(std::string_view format);
    virtual ~Decompressor() = default;

    // Forgets an unfinished frame.
    virtual void reset() = 0;
    // Consumes the front of `in` and fills the front of `out`; both shrink. Error: corrupt, with
    // the library's reason.
    virtual Status step(ByteView& in, std::span<std::uint8_t>& out) = 0;
};

}  // namespace durability::exchange
