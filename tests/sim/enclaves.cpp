#include "sim/enclaves.hpp"

#include <stdexcept>

namespace durability::test {

CredentialsPtr credentials_from(const security::EnclaveFiles& files) {
    auto credentials = security::Credentials::make(files, 0, 4'096);
    if (!credentials) throw std::runtime_error(credentials.error().text());
    return *credentials;
}

CredentialsPtr enroll(Keystore& keystore, const std::string& enclave, const EnclaveSpec& spec) {
    keystore.add(enclave, spec);
    return credentials_from(keystore.files(enclave));
}

Enclaves::Enclaves(const GovernanceSpec& governance)
    : keystore(governance),
      daemon(enroll(keystore, "/durabilityd")),
      below(enroll(keystore, below_daemon)),
      above(enroll(keystore, above_daemon)) {}

}  // namespace durability::test
