// Turns the interfaces that a profile names into entries of network.interfaces.
#pragma once

#include "config/profile_reader.hpp"

#include <string>
#include <vector>

namespace durability::config {

// The entry for a name, an address, or the address of a network that this host is on. Empty if the
// setting is skipped.
[[nodiscard]] std::string interface_entry(ProfileReader& reader,
                                          const ProfileElement& element,
                                          const std::string& text);

// The `allowed` entries without the `blocked` names and addresses. If none is allowed explicitly,
// they are the interfaces that now have an address of that family.
[[nodiscard]] std::vector<std::string> without_blocked(const std::vector<std::string>& allowed,
                                                       const std::vector<std::string>& blocked,
                                                       IpFamily family,
                                                       const NodeHost& host);

// Whether an interface that is up has that name or address.
[[nodiscard]] bool is_interface_up(const std::string& entry, const NodeHost& host);

}  // namespace durability::config
