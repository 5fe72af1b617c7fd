// Asks a running server whether it accepts a subject. A server tells nobody when a reload fails.
#pragma once

#include "fleet/pki/authority.hpp"
#include "fleet/settings/settings.hpp"

#include <vector>

namespace durability::fleet {

// Logs in with a new certificate for each subject, whose key stays in memory. False if the server
// refuses all of them as users; an error if it gives no such answer.
[[nodiscard]] Result<bool> accepts_any(const ServerAddress& server,
                                       const Identity& authority,
                                       const std::vector<Subject>& subjects);

}  // namespace durability::fleet
