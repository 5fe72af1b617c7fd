// Who is enrolled and who is revoked. Only a server's computer knows that.
#pragma once

#include "fleet/provisioning/revocations.hpp"
#include "fleet/settings/settings.hpp"

#include <set>
#include <string>

namespace durability::fleet {

struct Roster {
    std::set<std::string> enrolled;
    // Members of which the server's configuration has a revoked subject.
    std::set<std::string> readmitted;
    Revocations revocations;
};

// Needs no root. Errors: not_found (this computer has no server of that fleet), permission,
// corrupt.
[[nodiscard]] Result<Roster> read_roster(const Settings& settings);

}  // namespace durability::fleet
