#include "exchange/buffered_input.hpp"

#include "exchange/crc32.hpp"

#include <algorithm>
#include <cstring>

namespace durability::exchange {

void BufferedInput::open(std::uint64_t position, std::uint64_t end) {
    position_ = position;
    end_ = end;
    next_ = 0;
    filled_ = 0;
    restart_crc();
}

Result<ByteView> BufferedInput::take(std::size_t count) {
    if (count > filled_ - next_) {
        if (auto filled = refill(count); !filled) return tl::unexpected(filled.error());
    }
    const ByteView view(buffer_.get() + next_, count);
    next_ += count;
    position_ += count;
    return view;
}

Status BufferedInput::skip(std::uint64_t count) {
    while (count > 0) {
        const std::size_t buffered = filled_ - next_;
        const auto taken =
            take(std::min<std::uint64_t>(count, buffered > 0 ? buffered : read_ahead_));
        if (!taken) return tl::unexpected(taken.error());
        count -= taken->size();
    }
    return {};
}

std::uint32_t BufferedInput::crc() {
    crc_ = crc32({buffer_.get() + summed_, next_ - summed_}, crc_);
    summed_ = next_;
    return crc_;
}

void BufferedInput::restart_crc() {
    crc_ = 0;
    summed_ = next_;
}

Status BufferedInput::refill(std::size_t needed) {
    (void)crc();
    const std::size_t kept = filled_ - next_;
    const std::size_t size = std::min<std::uint64_t>(std::max(needed, read_ahead_), remaining());
    if (size > capacity_) {
        auto larger = std::make_unique_for_overwrite<std::uint8_t[]>(size);
        std::copy_n(buffer_.get() + next_, kept, larger.get());
        buffer_ = std::move(larger);
        capacity_ = size;
    } else {
        std::memmove(buffer_.get(), buffer_.get() + next_, kept);
    }
    summed_ = 0;
    next_ = 0;
    filled_ = kept;
    auto done = fill_(position_ + kept, {buffer_.get() + kept, size - kept});
    if (done) filled_ = size;
    return done;
}

}  // namespace durability::exchange
