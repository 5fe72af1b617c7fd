// The subject of a member's certificate, which nats-server takes as the user's name. The server
// reads no revocation list, so a revoked member gets a new subject. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace durability::fleet {

struct Subject {
    std::string name;
    // When the member's previous subject was revoked, in seconds since 1970; 0 for its first one.
    // Unlike a count, a time does not repeat after the authority returns to a backup.
    std::int64_t generation{0};
    friend auto operator<=>(const Subject&, const Subject&) = default;

    // "CN=r17", or "CN=r17,OU=1798539628".
    [[nodiscard]] std::string text() const;
};

// The reverse of text(); nothing for any other text.
[[nodiscard]] std::optional<Subject> parse_subject(std::string_view text);

}  // namespace durability::fleet
