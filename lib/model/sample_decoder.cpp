#include "model/sample_decoder.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability {

Result<const ContentSample*> SampleDecoder::next() {
    if (is_partial_) return continue_partial();
    if (rest_.empty()) return nullptr;
    if (take_sample(rest_, description_, sample_)) {
        if (sample_.payload.size() > largest_payload_)
            return sample_too_large(sample_.payload.size(), largest_payload_);
        return &sample_;
    }
    partial_.clear();
    is_partial_ = true;
    return continue_partial();
}

Result<const ContentSample*> SampleDecoder::continue_partial() {
    auto header = decode_sample_header(partial_);
    // The size of a header is known only when it is whole.
    while (!header && !rest_.empty() && partial_.size() < largest_sample_header) {
        move_to_partial(1);
        header = decode_sample_header(partial_);
    }
    if (!header && partial_.size() < largest_sample_header) return nullptr;
    if (!header || header->sample.writer >= description_.writers.size())
        return fail(Errc::invalid_argument, "a sample is malformed, or names no writer");
    if (header->payload_size > largest_payload_)
        return sample_too_large(header->payload_size, largest_payload_);
    const std::size_t size = header->size + header->payload_size;
    // The size may be wrong, so memory is reserved only once a part of the payload has arrived.
    constexpr std::size_t most_reserved_per_byte = 64;
    if (partial_.capacity() < size &&
        size / most_reserved_per_byte <= partial_.size() + rest_.size()) {
        // Growing in place would hold the old and the new buffer at once.
        partial_.shrink_to_fit();
        partial_.reserve(size);
    }
    move_to_partial(std::min(size - partial_.size(), rest_.size()));
    ByteView whole = partial_;
    if (!take_sample(whole, description_, sample_)) return nullptr;
    is_partial_ = false;
    return &sample_;
}

tl::unexpected<Error> sample_too_large(std::uint64_t size, std::uint64_t limit) {
    return fail(Errc::resource_limit,
                fmt::format("a sample of {} bytes is larger than limits.sample_size ({}); raise "
                            "that limit",
                            size,
                            limit));
}

void SampleDecoder::move_to_partial(std::size_t count) {
    const ByteView moved = rest_.first(count);
    partial_.insert(partial_.end(), moved.begin(), moved.end());
    rest_ = rest_.subspan(count);
}

Result<const ContentSample*> DecodedContent::next() {
    for (;;) {
        auto sample = decoder_.next();
        if (!sample) return sample;
        if (*sample != nullptr) {
            ++samples_;
            return sample;
        }
        const auto more = read_piece(piece_);
        if (!more) return tl::unexpected(more.error());
        if (!*more) break;
        decoder_.feed(piece_);
    }
    if (decoder_.is_between_samples() && samples_ == description_.revision.samples) return nullptr;
    return fail(
        Errc::corrupt,
        fmt::format("the content has {} of {} samples", samples_, description_.revision.samples));
}

Result<const ContentSample*> DecodedContent::front() {
    const auto has_piece = read_piece(piece_);
    if (!has_piece) return tl::unexpected(has_piece.error());
    const auto header = *has_piece ? decode_sample_header(piece_) : std::nullopt;
    if (!header || header->sample.writer >= description_.writers.size()) return nullptr;
    const ByteView rest = ByteView(piece_).subspan(header->size);
    front_ = header->sample;
    front_.payload = rest.first(std::min<std::size_t>(rest.size(), header->payload_size));
    return &front_;
}

}  // namespace durability
