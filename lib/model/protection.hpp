// How DDS Security protects a topic, as the governance document of the domain demands it.
#pragma once

#include "base/bytes.hpp"

#include <compare>
#include <cstdint>

namespace durability {

// In ascending strength. The values are stored.
enum class ProtectionKind : std::uint8_t {
    none,
    sign,
    encrypt
};

// The default value means that DDS Security is off.
struct Protection {
    // SHA-256 over the public keys of the identity CA and the permissions CA.
    Buffer authorities;
    bool authenticated_only{false};  // the domain admits no unauthenticated participant
    bool read_control{false};        // a reader needs a grant for the topic
    bool write_control{false};       // a writer needs a grant for the topic
    ProtectionKind message{ProtectionKind::none};
    ProtectionKind submessage{ProtectionKind::none};
    ProtectionKind payload{ProtectionKind::none};
    bool origin_authentication{false};  // of messages or submessages
    friend auto operator<=>(const Protection&, const Protection&) = default;

    [[nodiscard]] bool is_off() const { return authorities.empty(); }
};

}  // namespace durability
