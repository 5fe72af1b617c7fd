// The version in a NATS server's greeting, which libnats 3.4 does not pass on.
#pragma once

#include "fleet/settings/settings.hpp"

#include <array>
#include <optional>

namespace durability::fleet {

using ServerVersion = std::array<unsigned, 3>;

// Older servers can let two conditional writes to one replicated subject both succeed, or cannot
// sync each write.
inline constexpr ServerVersion oldest_safe_server{2, 10, 27};

// Nothing if the server sends no greeting in clear text within a few seconds.
[[nodiscard]] std::optional<ServerVersion> ask_version(const ServerAddress& server);

}  // namespace durability::fleet
