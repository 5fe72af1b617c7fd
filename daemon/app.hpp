// A running daemon: the runtime plus signals, the service manager and the control socket.
#pragma once

#include "config/loader.hpp"
#include "daemon/options.hpp"
#include "durability/error.hpp"

#include <string>

namespace durability::daemon {

// Runs until it is told to stop; gives the exit status. Start order: signals, runtime (leases,
// stores, sockets, participants), control socket, "ready". Stop order is the reverse. `options`:
// what a reload reads again. `warnings`: the first lines of the log.
[[nodiscard]] int run(const Options& options, const config::Loaded& loaded, std::string warnings);

// Why the daemon could not start, and what can be done. Pure.
[[nodiscard]] std::string refusal_text(const Error& error);

}  // namespace durability::daemon
