// Puts into words what DDS Security refuses: as events, and as remarks in status and explain.
#pragma once

#include "participant/participant.hpp"
#include "service/core/context.hpp"

#include <string>
#include <vector>

namespace durability::service {

// `participant` is the one of `side`.
void report_security(Context& context,
                     const participant::Participant& participant,
                     const security::Notice& notice,
                     Side side,
                     Now now);

// A sentence each. `participant` must be secured.
[[nodiscard]] std::vector<std::string> security_remarks(
    const participant::Participant& participant);

}  // namespace durability::service
