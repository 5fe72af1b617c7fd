// Whether certificates are valid now, by this computer's clock.
#pragma once

#include "fleet/settings/settings.hpp"

#include "durability/error.hpp"

#include <string>
#include <string_view>

namespace durability::fleet {

// The error of each is `configuration`, with the file, the dates and the fix. What cannot be read
// passes, because check_credentials() reports it.

// Every certificate of the chain must be valid. `renewal` tells how to get a new one.
[[nodiscard]] Status check_chain_dates(const std::string& path, std::string_view renewal);
// One valid certificate is enough, because a file may keep an old authority beside the new one.
[[nodiscard]] Status check_authority_dates(const std::string& path);
// Both, for a member's files.
[[nodiscard]] Status check_member_dates(const Settings& settings);

}  // namespace durability::fleet
