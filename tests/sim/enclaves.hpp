// Credentials for the daemons and applications of a simulated world.
#pragma once

#include "sim/application.hpp"

#include "support/keystore.hpp"

#include <string>

namespace durability::test {

// The lower GUID begins a handshake. These two subjects lie on either side of /durabilityd.
inline constexpr const char* below_daemon = "/talker";
inline constexpr const char* above_daemon = "/node4";

// Of domain 0. Throws if the files are not sound.
[[nodiscard]] CredentialsPtr credentials_from(const security::EnclaveFiles& files);
// Adds the enclave.
[[nodiscard]] CredentialsPtr enroll(Keystore& keystore,
                                    const std::string& enclave,
                                    const EnclaveSpec& spec = {});

struct Enclaves {
    explicit Enclaves(const GovernanceSpec& governance = {});

    Keystore keystore;
    CredentialsPtr daemon;
    CredentialsPtr below;
    CredentialsPtr above;
};

}  // namespace durability::test
