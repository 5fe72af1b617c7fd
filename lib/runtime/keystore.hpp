// Reads the daemon's enclave from an SROS 2 keystore. The keystore's folder private/ is never
// opened.
#pragma once

#include "security/authentication/credentials.hpp"

#include "durability/config.hpp"
#include "durability/error.hpp"

#include <cstdint>
#include <memory>

namespace durability::runtime {

// Null if security.keystore is empty. Checks all that does not depend on the time. Errors are
// Errc::configuration, and name the file and the fix.
[[nodiscard]] Result<std::shared_ptr<const security::Credentials>> load_credentials(
    const Config& config, std::uint32_t domain);

}  // namespace durability::runtime
