// Tokens, and the sample that carries handshakes and keys (DDS Security 1.1, 7.2.3 and 7.2.6).
// Pure.
#pragma once

#include "base/bytes.hpp"
#include "model/guid.hpp"
#include "wire/decode_error.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace durability::wire {

// The built-in endpoints of DDS Security 1.1, 7.3.7.1.
namespace secure_entity {
inline constexpr EntityId handshake_writer{0x000201c3};
inline constexpr EntityId handshake_reader{0x000201c4};
inline constexpr EntityId key_writer{0xff0202c3};
inline constexpr EntityId key_reader{0xff0202c4};
inline constexpr EntityId spdp_writer{0xff0101c2};
inline constexpr EntityId spdp_reader{0xff0101c7};
inline constexpr EntityId publications_writer{0xff0003c2};
inline constexpr EntityId publications_reader{0xff0003c7};
inline constexpr EntityId subscriptions_writer{0xff0004c2};
inline constexpr EntityId subscriptions_reader{0xff0004c7};
inline constexpr EntityId liveliness_writer{0xff0200c2};
inline constexpr EntityId liveliness_reader{0xff0200c7};

// All of these but the two for handshakes.
[[nodiscard]] constexpr bool needs_authentication(EntityId id) {
    return id.is_builtin() && id.value >> 24U == 0xff;
}
}  // namespace secure_entity

struct BinaryProperty {
    std::string name;
    Buffer value;
    friend bool operator==(const BinaryProperty&, const BinaryProperty&) = default;
};

// A DataHolder. Its text properties are skipped, because no built-in plugin needs them.
struct Token {
    std::string class_id;
    std::vector<BinaryProperty> properties{};
    friend bool operator==(const Token&, const Token&) = default;

    // The first value of that name; empty if there is none.
    [[nodiscard]] ByteView value_of(std::string_view name) const;
};

struct MessageIdentity {
    Guid source;
    std::int64_t number{0};
    friend bool operator==(const MessageIdentity&, const MessageIdentity&) = default;
};

// A ParticipantGenericMessage.
struct SecurityMessage {
    MessageIdentity identity;
    MessageIdentity related;  // of the message that this one answers
    Guid destination_participant;
    Guid destination_endpoint;
    Guid source_endpoint;
    std::string class_id;
    std::vector<Token> tokens;
    friend bool operator==(const SecurityMessage&, const SecurityMessage&) = default;
};

// `payload` begins with the encapsulation header. Errors: truncated, unsupported (not plain CDR),
// over_limit (more tokens or properties than any built-in plugin sends).
[[nodiscard]] Decoded<SecurityMessage> decode_security_message(ByteView payload);
[[nodiscard]] Buffer encode_security_message(const SecurityMessage& message);

// As the value of a little-endian parameter.
[[nodiscard]] Buffer encode_token(const Token& token);
// What a handshake hashes and signs: a big-endian sequence without padding at the end.
[[nodiscard]] Buffer encode_for_signature(std::span<const BinaryProperty> properties);

}  // namespace durability::wire
