// The text of nats-server's configuration. Pure.
#pragma once

#include "fleet/provisioning/revocations.hpp"

#include "durability/error.hpp"

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace durability::fleet {

// The places of Debian's package, and those that the configuration names.
inline constexpr const char* server_config_file = "/etc/nats-server.conf";
inline constexpr const char* server_unit = "nats-server.service";
inline constexpr const char* server_user = "nats";
inline constexpr const char* server_folder = "/etc/nats";
inline constexpr const char* server_ca_file = "/etc/nats/ca.pem";
inline constexpr const char* server_certificate_file = "/etc/nats/server.pem";
inline constexpr const char* server_key_file = "/etc/nats/server.key";
inline constexpr const char* server_store_folder = "/var/lib/nats";

struct ServerFacts {
    bool can_sync{true};           // it has the option sync_interval
    std::uint64_t store_limit{0};  // bytes
};

// TLS, JetStream, and the rights of the site and of these robots.
[[nodiscard]] std::string fleet_server_config(const ServerFacts& facts,
                                              const std::set<std::string>& robots);

// Adds the fleet to a configuration, and removes only the two lines with which Debian confines the
// server to loopback. A configuration that has the site already is returned unchanged. Error:
// configuration (it has TLS, JetStream or users for another purpose).
[[nodiscard]] Result<std::string> with_fleet(std::string_view config, const ServerFacts& facts);

// Inserts the robot's rights unless it has some, and changes no other line. Error: configuration.
[[nodiscard]] Result<std::string> with_robot(std::string config, const Subject& robot);

// The users that are members.
[[nodiscard]] std::vector<Subject> users_of(std::string_view config);
// Renames each user whose subject is revoked. Its rights, which an operator may have edited, stay.
[[nodiscard]] std::string with_current_subjects(std::string config, const Revocations& revocations);

}  // namespace durability::fleet
