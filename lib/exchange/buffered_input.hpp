// A byte stream of known length, read in contiguous pieces, with a CRC-32 of what was consumed.
// Serves for a file, and for the decompressed records of a chunk.
#pragma once

#include "base/bytes.hpp"
#include "durability/error.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <span>

namespace durability::exchange {

class BufferedInput {
  public:
    // Fills all of `out` with the bytes at `position`. Calls between two open() leave no gaps.
    using Fill = std::function<Status(std::uint64_t position, std::span<std::uint8_t> out)>;

    BufferedInput(std::size_t read_ahead, Fill fill)
        : read_ahead_(read_ahead), fill_(std::move(fill)) {}

    // Forgets what is buffered, and restarts the checksum.
    void open(std::uint64_t position, std::uint64_t end);

    [[nodiscard]] std::uint64_t position() const { return position_; }
    [[nodiscard]] std::uint64_t remaining() const { return end_ - position_; }

    // `count` must not exceed remaining(). The view is valid until the next take() or skip().
    Result<ByteView> take(std::size_t count);
    // Needs no memory beyond the read-ahead.
    Status skip(std::uint64_t count);

    // Of the bytes that were taken or skipped since open() or restart_crc().
    [[nodiscard]] std::uint32_t crc();
    void restart_crc();

  private:
    Status refill(std::size_t needed);

    std::size_t read_ahead_;
    Fill fill_;
    // Not zeroed, so that a length which a damaged file only claims occupies no pages.
    std::unique_ptr<std::uint8_t[]> buffer_;
    std::size_t capacity_{0};
    std::size_t summed_{0};  // indexes of the buffer: summed_ <= next_ <= filled_
    std::size_t next_{0};
    std::size_t filled_{0};
    std::uint64_t position_{0};
    std::uint64_t end_{0};
    std::uint32_t crc_{0};
};

}  // namespace durability::exchange
