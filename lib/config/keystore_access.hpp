// Whether the daemon, run by its systemd unit, can reach its enclave. Whoever asks is usually root,
// for whom every file opens. Looks at the file system, and opens no file.
#pragma once

#include "durability/config.hpp"

#include <optional>
#include <string>
#include <vector>

#include <sys/types.h>

namespace durability::config {

struct Account {
    uid_t user{0};
    std::vector<gid_t> groups;
};

// The user of the systemd unit; nothing where the package is not installed.
[[nodiscard]] std::optional<Account> service_account();

// KEYSTORE/enclaves/NAME
[[nodiscard]] std::string enclave_folder(const Config::Security& options);

// Whether the path, or what it links to, lies where the unit cannot see it (ProtectHome).
[[nodiscard]] bool is_hidden_from_unit(const std::string& path);

// Advice without a full stop.
inline constexpr std::string_view hidden_keystore_advice =
    "the systemd unit hides /home, /root and /run/user, so copy the daemon's enclave to a keystore "
    "elsewhere, as durabilityd-security(7) shows";
[[nodiscard]] std::string create_enclave_advice(const Config::Security& options);
[[nodiscard]] std::string file_access_advice(const std::string& path);

// The first file of the enclave, or folder on the way to it, that is closed to the account. An
// entry with an access control list counts as open.
[[nodiscard]] std::optional<std::string> first_closed_path(const Config::Security& options,
                                                           const Account& account);

}  // namespace durability::config
