// What the daemon does for each command of the control socket (control/commands.hpp). Loop thread.
#pragma once

#include "control/commands.hpp"
#include "control/metrics.hpp"
#include "daemon/event_followers.hpp"
#include "daemon/transfer_server.hpp"
#include "runtime/runtime.hpp"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace durability::daemon {

// What concerns the whole process. Signals and timers use these operations too.
class ProcessControl {
  public:
    virtual ~ProcessControl() = default;

    // The rows of other topics than `topics` may be left out, unless that is empty.
    virtual void with_status(const std::vector<std::string>& topics,
                             std::function<void(ServiceStatus)> done) = 0;
    virtual void with_metrics(control::MetricsFormat format,
                              std::function<void(std::string)> done) = 0;
    virtual void run_beside_loop(std::function<void()> work) = 0;
    // The changed options that need a restart.
    virtual std::vector<std::string> pending_options() = 0;
    virtual ReloadVerdict reload() = 0;
    virtual void stop(std::string_view reason, bool goodbye) = 0;
};

// The arguments must outlive the result.
[[nodiscard]] std::unique_ptr<control::Handlers> make_command_handlers(ProcessControl& process,
                                                                       runtime::Runtime& runtime,
                                                                       EventFollowers& followers,
                                                                       TransferServer& transfers);

}  // namespace durability::daemon
