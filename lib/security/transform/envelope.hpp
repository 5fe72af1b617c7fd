// What protection wraps around a message, a submessage or a payload: header, body and footer (DDS
// Security 1.1, 9.5.2.3 to 9.5.2.5 and 9.5.3.3.4). It knows no endpoints and no policy.
#pragma once

#include "security/transform/key_material.hpp"

#include "wire/frame.hpp"

#include <optional>
#include <span>

namespace durability::security {

// An envelope as it was received; nothing in it is verified. The views point into the input.
struct Envelope {
    Transformation transformation{Transformation::none};
    std::uint32_t key_id{0};
    Nonce nonce{};
    ByteView body;  // cipher text, or signed clear text
    Tag tag{};
    ByteView receiver_tags;  // pairs of a key id and a tag
};

// `prefix` is a SEC_PREFIX or SRTPS_PREFIX. Takes the body and the matching postfix off `rest`.
[[nodiscard]] std::optional<Envelope> take_envelope(const wire::Frame& prefix, ByteView& rest);
// A signed payload does not tell its length, and a sender may pad behind the tag. `padding` is the
// guess, from 0 to 3; an encrypted payload ignores it.
[[nodiscard]] std::optional<Envelope> read_payload_envelope(ByteView payload, std::size_t padding);

// The verified clear text: the body itself if it is only signed, else its decryption, which is
// written to `space`. `space` must have the size of the body.
[[nodiscard]] std::optional<ByteView> open_envelope(const Envelope& envelope,
                                                    SessionKey& key,
                                                    std::uint8_t* space);
// Nothing: the envelope has no tag for this receiver-specific key. Else whether the tag is right.
[[nodiscard]] std::optional<bool> check_receiver_tag(const Envelope& envelope, SessionKey& key);

struct Sealing {
    SessionKey& key;
    Nonce nonce;  // never used before with this key
    std::span<SessionKey* const> receivers{};
};
// Each appends to `out`. After a failure of OpenSSL, `out` must not be sent. `prefix_id` is that of
// SEC_PREFIX or SRTPS_PREFIX, and the size of `clear` is a multiple of 4.
[[nodiscard]] bool seal_frames(std::uint8_t prefix_id,
                               const Sealing& sealing,
                               ByteView clear,
                               Buffer& out);
[[nodiscard]] bool seal_payload(const Sealing& sealing, ByteView clear, Buffer& out);
// The octets that seal_frames() adds at most.
[[nodiscard]] constexpr std::size_t frames_overhead(std::size_t receivers) {
    return 56 + 20 * receivers;
}

}  // namespace durability::security
