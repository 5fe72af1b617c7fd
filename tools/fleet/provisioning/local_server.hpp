// The nats-server that is installed on this computer.
#pragma once

#include "fleet/provisioning/server_config.hpp"
#include "fleet/settings/settings.hpp"

#include <optional>
#include <string>

namespace durability::fleet {

// Nothing if there is none.
[[nodiscard]] std::optional<std::string> server_program();

// Without an installed server, those of a recent one on this computer's disk.
[[nodiscard]] ServerFacts local_server_facts();

// Whether this computer has a server that trusts an authority of these settings.
[[nodiscard]] bool has_local_server(const Settings& settings);

// Has systemd restart the server whenever it ends, which Debian's unit does not.
[[nodiscard]] Status set_up_server_restart();

// Empty if there is no file.
[[nodiscard]] Result<std::string> read_server_config();
// Keeps the file's owner and mode. Changes nothing if the server refuses the text.
[[nodiscard]] Status replace_server_config(const std::string& text);
// For a server without the option sync_interval: the kernel syncs each write to its store instead.
[[nodiscard]] Status make_store_synchronous();

}  // namespace durability::fleet
