// Reads and checks the frames of a segment in slices of a fixed size, however large a frame is.
#pragma once

#include "store/fs/file_system.hpp"
#include "store/log/log_format.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

namespace durability::store {

class FrameStream {
  public:
    // How many of the first bytes of a frame's body OnFrame gets.
    using Wanted = std::function<std::size_t(const FrameHeader&)>;
    // May take the memory of `front`.
    using OnFrame = std::function<void(std::uint64_t offset, const FrameHeader&, Buffer& front)>;

    // Both offsets are frame boundaries.
    FrameStream(std::shared_ptr<File> file,
                std::uint32_t salt,
                std::uint64_t begin,
                std::uint64_t end)
        : file_(std::move(file)), salt_(salt), end_(end), position_(begin), offset_(begin) {}

    // Calls `on_frame` for each frame that ends in the next slice. Errors: corrupt, and those of
    // reading the file.
    Status read_slice(const Wanted& wanted, const OnFrame& on_frame);
    [[nodiscard]] bool at_end() const { return offset_ == end_; }
    // Of the first frame that was not passed on.
    [[nodiscard]] std::uint64_t offset() const { return offset_; }

  private:
    static constexpr std::uint64_t slice_size = 256U << 10U;

    // Takes the current frame's next bytes from the start of `bytes`, and returns the others.
    [[nodiscard]] ByteView take_body(ByteView bytes);

    std::shared_ptr<File> file_;
    std::uint32_t salt_;
    std::uint64_t end_;
    std::uint64_t position_;  // of the next byte to take
    std::uint64_t offset_;
    Buffer slice_;

    // The frame at `offset_`, once its header is read.
    std::optional<FrameHeader> header_;
    std::size_t wanted_{0};
    Buffer front_;
    std::uint32_t crc_{0};
};

}  // namespace durability::store
