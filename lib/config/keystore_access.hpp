// Where the daemon's enclave lies in an SROS 2 keystore, and whether the service can reach it.
#pragma once

#include "config/service_access.hpp"
#include "durability/config.hpp"

#include <array>
#include <optional>
#include <string>
#include <string_view>

namespace durability::config {

// All that the daemon reads of its enclave. Only crl.pem may be missing.
inline constexpr std::array enclave_file_names{"cert.pem",
                                               "key.pem",
                                               "permissions.p7s",
                                               "governance.p7s",
                                               "identity_ca.cert.pem",
                                               "permissions_ca.cert.pem",
                                               "crl.pem"};
inline constexpr std::size_t largest_enclave_file = 16U << 20U;

// KEYSTORE/enclaves/NAME
[[nodiscard]] std::string enclave_folder(const Config::Security& options);

// Advice without a full stop.
inline constexpr std::string_view hidden_keystore_advice =
    "the systemd unit hides /home, /root and /run/user, so run 'sudo durabilityctl setup' in the "
    "shell of your nodes, which copies the daemon's enclave";
[[nodiscard]] std::string create_enclave_advice(const Config::Security& options);
[[nodiscard]] std::string file_access_advice(const std::string& path);

// The first file of the enclave, or folder on the way to it, that is closed to the account.
[[nodiscard]] std::optional<std::string> first_closed_path(const Config::Security& options,
                                                           const Account& account);

}  // namespace durability::config
