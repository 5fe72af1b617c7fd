// Whether the daemon, run by its systemd unit, can read a file. Whoever asks is usually root, for
// whom every file opens. Looks at the file system, and opens no file.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <sys/types.h>

namespace durability::config {

struct Account {
    uid_t user{0};
    std::vector<gid_t> groups;
    gid_t primary_group{0};
};

inline constexpr const char* daemon_user = "durabilityd";

// The user of a systemd unit; nothing where its package is not installed.
[[nodiscard]] std::optional<Account> service_account(const char* user = daemon_user);

// Whether the path, or what it links to, lies in a home directory, which the unit cannot see.
// False in an installation without a unit.
[[nodiscard]] bool is_in_home(const std::string& path);
// Whether it lies there, or in /tmp or /var/tmp, of which a unit has private ones.
[[nodiscard]] bool is_hidden_from_unit(const std::string& path);

// Whether the account may read the file, or list the directory, once it has reached it. An entry
// that is missing, or has an access control list, counts as readable.
[[nodiscard]] bool is_readable_by(const Account& account, const std::string& path);
// The first directory on the way to `path`, or to its link's target, that the account may not
// enter.
[[nodiscard]] std::optional<std::string> first_closed_directory(const Account& account,
                                                                const std::string& path);

// The commands that give the service's group these rights, such as "rx", as advice without a full
// stop.
[[nodiscard]] std::string access_advice(const std::string& path, const std::string& rights);

}  // namespace durability::config
