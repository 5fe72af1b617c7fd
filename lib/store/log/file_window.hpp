// Reads a file through a buffer that follows the reader. Like ByteReader it remembers its first
// error, so a caller reads straight through and checks status() once.
#pragma once

#include "store/fs/file_system.hpp"
#include "store/log/log_format.hpp"

#include <algorithm>

namespace durability::store {

class FileWindow {
  public:
    FileWindow(File& file, std::uint64_t size) : file_(file), size_(size) {}

    [[nodiscard]] std::uint64_t size() const { return size_; }
    [[nodiscard]] const Status& status() const { return status_; }
    // `count` bytes inside the file, valid until the next call. Null after an error.
    [[nodiscard]] const std::uint8_t* bytes(std::uint64_t offset, std::uint64_t count) {
        if (held(offset, count) == nullptr && status_) refill(offset, count);
        return held(offset, count);
    }
    // The same, but null if the bytes are not in the buffer.
    [[nodiscard]] const std::uint8_t* held(std::uint64_t offset, std::uint64_t count) const {
        const bool is_there = offset >= start_ && offset + count <= end_;
        return is_there ? buffer_.data() + (offset - start_) : nullptr;
    }
    // The next place after `offset` where a frame may begin; skips the holes of a sparse file. The
    // end of the file after an error.
    [[nodiscard]] std::uint64_t next_place(std::uint64_t offset) {
        std::uint64_t next = offset + frame_alignment;
        if (status_ && offset >= next_hole_check_) {
            next_hole_check_ = offset + read_size;
            const auto data = file_.next_data(offset);
            if (!data) status_ = tl::unexpected(data.error());
            next = std::max(next, data.value_or(0) / frame_alignment * frame_alignment);
        }
        return status_ ? std::min(next, size_) : size_;
    }

  private:
    static constexpr std::uint64_t read_size = 256U << 10U;  // stays in the second-level cache

    void refill(std::uint64_t offset, std::uint64_t count) {
        const std::uint64_t wanted = std::min(std::max(count, read_size), size_ - offset);
        if (buffer_.size() < wanted) buffer_.resize(wanted);
        const auto got = file_.read(offset, std::span(buffer_).first(wanted));
        start_ = offset;
        end_ = offset + got.value_or(0);
        if (got && *got < count)
            status_ = fail(Errc::io, "the file became shorter while it was read");
        if (!got) status_ = tl::unexpected(got.error());
    }

    File& file_;
    std::uint64_t size_;
    Buffer buffer_;  // holds the file from start_ to end_
    std::uint64_t start_{0};
    std::uint64_t end_{0};
    std::uint64_t next_hole_check_{0};
    Status status_;
};

}  // namespace durability::store
