// Reads encoded samples (topic_content.hpp) from a byte stream that comes in arbitrary pieces. Only
// a sample that spans pieces is copied.
#pragma once

#include "model/topic_content.hpp"

namespace durability {

// The error for a payload above limits.sample_size.
[[nodiscard]] tl::unexpected<Error> sample_too_large(std::uint64_t size, std::uint64_t limit);

class SampleDecoder {
  public:
    // `description` must outlive the decoder.
    SampleDecoder(const TopicDescription& description, std::uint64_t largest_payload)
        : description_(description), largest_payload_(largest_payload) {}

    // The piece must stay valid until next() has returned null.
    void feed(ByteView piece) { rest_ = piece; }
    // Null: the piece is used up. The sample is valid until the next call. Errors: invalid_argument
    // (malformed), resource_limit (a larger payload).
    [[nodiscard]] Result<const ContentSample*> next();
    // Whether the stream may end here.
    [[nodiscard]] bool is_between_samples() const { return rest_.empty() && !is_partial_; }

  private:
    [[nodiscard]] Result<const ContentSample*> continue_partial();
    void move_to_partial(std::size_t count);

    const TopicDescription& description_;
    std::uint64_t largest_payload_;
    ByteView rest_;
    Buffer partial_;
    bool is_partial_{false};
    ContentSample sample_;
};

// A ContentSource over the pieces of such a stream.
class DecodedContent : public ContentSource {
  public:
    explicit DecodedContent(TopicDescription description) : description_(std::move(description)) {}

    [[nodiscard]] const TopicDescription& description() const final { return description_; }
    [[nodiscard]] Result<const ContentSample*> next() final;
    [[nodiscard]] Result<const ContentSample*> front() final;

  private:
    // Replaces the content of `piece`. False: the stream has ended, and `piece` is not used.
    [[nodiscard]] virtual Result<bool> read_piece(Buffer& piece) = 0;

    TopicDescription description_;
    SampleDecoder decoder_{description_, unlimited};
    Buffer piece_;
    ContentSample front_;
    std::uint64_t samples_{0};
};

}  // namespace durability
