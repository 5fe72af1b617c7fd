// Walks the submessages of one datagram and keeps the state of the receiver (RTPS 2.5, 8.3.4).
// Borrows the datagram; allocates nothing. One reader for each datagram, used by one thread.
//
// What is wrong costs as little as the standard allows (8.3.4.1): an unknown kind is skipped, its
// length trusted; a header that cannot be read, a length that points outside the datagram, and a
// known but invalid submessage make the rest of the message invalid, so next() reports the error
// once and then ends. What came before stays valid. What DDS Security has wrapped is skipped whole,
// also where it can be read: nobody here can tell whether it is genuine.
#pragma once

#include "wire/frame.hpp"
#include "wire/header.hpp"
#include "wire/submessage.hpp"

#include <cstddef>
#include <optional>

namespace durability::wire {

// As it stands for the submessage just returned.
struct ReceiverState {
    GuidPrefix source;
    VendorId source_vendor;
    GuidPrefix destination;  // zero: everybody who hears it
    Timestamp timestamp{};   // invalid if there is none
};

// An INFO_* submessage changes the state; any other kind does not.
[[nodiscard]] tl::expected<void, DecodeError> apply_info(const Frame& frame, ReceiverState& state);

class MessageReader {
  public:
    explicit MessageReader(ByteView datagram);

    // The header, or why this is no message for us; next() then returns nothing.
    [[nodiscard]] const Decoded<Header>& header() const { return header_; }

    // The next submessage; nothing at the end; the error of a malformed one (and nothing after it).
    // INFO_* update state() and are not returned, PAD and unknown kinds are skipped. A submessage
    // for another participant is returned as well: compare state().destination. octetsToNextHeader
    // 0 means "to the end", but for PAD and INFO_TS "empty" (9.4.5.1.3).
    [[nodiscard]] std::optional<Decoded<Submessage>> next();

    [[nodiscard]] const ReceiverState& state() const { return state_; }
    // The writer of the last skipped submessage that carries or announces samples.
    [[nodiscard]] const std::optional<Guid>& unreadable_writer() const {
        return unreadable_writer_;
    }

  private:
    // Whether the frame is a wrapping, or in one.
    [[nodiscard]] bool is_wrapped(std::uint8_t id);
    void note_skipped(const Frame& frame);
    void end() { rest_ = {}; }

    ByteView rest_;                  // of the datagram
    std::uint8_t wrapped_until_{0};  // the kind of the submessage that ends the wrapping; 0: none
    Decoded<Header> header_;
    ReceiverState state_;
    std::optional<Guid> unreadable_writer_;
};

}  // namespace durability::wire
