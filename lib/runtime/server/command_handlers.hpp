// What the service does for each command of the control socket (control/commands.hpp). Loop thread.
#pragma once

#include "control/commands.hpp"
#include "runtime/server/event_followers.hpp"
#include "runtime/server/service_host.hpp"
#include "runtime/server/transfer_server.hpp"

#include <memory>

namespace durability::runtime {

// The arguments must outlive the result.
[[nodiscard]] std::unique_ptr<control::Handlers> make_command_handlers(ServiceHost& host,
                                                                       Runtime& runtime,
                                                                       EventFollowers& followers,
                                                                       TransferServer& transfers);

}  // namespace durability::runtime
