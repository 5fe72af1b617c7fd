#include "store/log/frame_stream.hpp"

#include "base/crc32c.hpp"
#include "base/large_buffer.hpp"

#include <algorithm>

namespace durability::store {

ByteView FrameStream::take_body(ByteView bytes) {
    const std::uint64_t body_end = offset_ + frame_header_size + header_->payload_length;
    const std::uint64_t left = offset_ + frame_size(header_->payload_length) - position_;
    const ByteView taken = bytes.first(std::min<std::uint64_t>(bytes.size(), left));
    const ByteView body = taken.first(
        std::min<std::uint64_t>(taken.size(), body_end - std::min(body_end, position_)));
    crc_ = crc32c(body, crc_);
    const ByteView kept = body.first(std::min(body.size(), wanted_ - front_.size()));
    front_.insert(front_.end(), kept.begin(), kept.end());
    position_ += taken.size();
    return bytes.subspan(taken.size());
}

Status FrameStream::read_slice(const Wanted& wanted, const OnFrame& on_frame) {
    slice_.resize(std::min(slice_size, end_ - position_));
    const auto got = file_->read(position_, slice_);
    if (!got) return tl::unexpected(got.error());
    if (*got < slice_.size() || (!header_ && *got < frame_header_size))
        return fail(Errc::corrupt, "frame runs past the end");
    ByteView rest = slice_;
    while (header_ ? !rest.empty() : rest.size() >= frame_header_size) {
        if (!header_) {
            if (!decode_frame_header(rest.data(), salt_, header_.emplace()))
                return fail(Errc::corrupt, "frame header checksum");
            if (frame_size(header_->payload_length) > end_ - offset_)
                return fail(Errc::corrupt, "frame runs past the end");
            wanted_ = wanted(*header_);
            front_.clear();
            if (front_.capacity() < wanted_) front_ = reserved_buffer(wanted_);
            crc_ = 0;
            position_ += frame_header_size;
            rest = rest.subspan(frame_header_size);
        }
        rest = take_body(rest);
        if (position_ < offset_ + frame_size(header_->payload_length)) break;
        if (crc_ != header_->body_crc) return fail(Errc::corrupt, "frame body checksum");
        on_frame(offset_, *header_, front_);
        offset_ = position_;
        header_.reset();
    }
    return {};
}

}  // namespace durability::store
