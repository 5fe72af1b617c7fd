// The fleet's certificate authority. Certificates have P-256 keys, and are valid from 1970, so that
// a robot connects before its clock is set, until 20 years from now.
#pragma once

#include "fleet/pki/subject.hpp"

#include "durability/error.hpp"

#include <string>
#include <vector>

namespace durability::fleet {

// As PEM text.
struct Identity {
    std::string certificate;
    std::string key;
};

[[nodiscard]] Result<Identity> make_authority();

// Error of both: configuration (the authority's certificate or key is unusable).
// The certificate cannot stand for a server.
[[nodiscard]] Result<Identity> issue_for_member(const Identity& authority, const Subject& subject);
// For all servers of a cluster, also towards each other. `hosts` are valid names or IPv4 addresses.
[[nodiscard]] Result<Identity> issue_for_servers(const Identity& authority,
                                                 const std::vector<std::string>& hosts);

}  // namespace durability::fleet
