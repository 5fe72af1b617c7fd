// What a NATS server says of itself in its greeting, which libnats 3.4 does not pass on.
#pragma once

#include "fleet/settings/settings.hpp"

#include <array>
#include <optional>
#include <string>

namespace durability::fleet {

using ServerVersion = std::array<unsigned, 3>;

// Older servers can let two conditional writes to one replicated subject both succeed, or cannot
// sync each write.
inline constexpr ServerVersion oldest_safe_server{2, 10, 27};

struct Greeting {
    ServerVersion version{};
    bool is_clustered{false};
};

// Of the first version in the text, such as "nats-server: v2.10.27".
[[nodiscard]] std::optional<ServerVersion> parse_server_version(std::string text);
// Nothing if the server sends no greeting in clear text within a few seconds.
[[nodiscard]] std::optional<Greeting> ask_greeting(const ServerAddress& server);

}  // namespace durability::fleet
