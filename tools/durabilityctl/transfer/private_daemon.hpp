// A durabilityd that durabilityctl runs for itself, with a temporary folder and rules that keep
// the topics of an import whole.
//
// A keeper process stands between the two. When durabilityctl ends, even by SIGKILL, the keeper
// stops the daemon and removes the folder.
#pragma once

#include "base/unique_fd.hpp"
#include "control/transfer_client.hpp"

#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include <sys/types.h>

namespace durability::ctl {

struct PrivateDaemonOptions {
    std::uint32_t domain{0};
    std::span<const TopicDescription> topics;
    std::string state_directory{};  // empty: a temporary store
    bool is_offline{false};
    bool is_loopback_only{false};
};

class PrivateDaemon {
  public:
    // Returns when the daemon answers. Call it from a process with one thread. If the daemon ends
    // instead, the error has its log, and the code that fits its exit status.
    [[nodiscard]] static Result<std::unique_ptr<PrivateDaemon>> start(
        const PrivateDaemonOptions& options);
    PrivateDaemon(const PrivateDaemon&) = delete;
    PrivateDaemon& operator=(const PrivateDaemon&) = delete;
    ~PrivateDaemon();

    [[nodiscard]] const control::DaemonAddress& address() const { return address_; }

    // Waits for the daemon's end, for `other` to become readable, or for the timeout (-1: none).
    // Returns false if the daemon has ended.
    bool wait(int other, int timeout_ms);
    // Waits for the end. Error: the daemon failed.
    Status stop();

  private:
    PrivateDaemon() = default;
    Status spawn(const std::string& folder, const PrivateDaemonOptions& options);

    control::DaemonAddress address_;
    pid_t keeper_{-1};
    UniqueFd lifeline_;  // the keeper acts when this pipe is closed
    UniqueFd output_;    // the daemon's standard output and error
    std::string log_;    // the end of that output
};

}  // namespace durability::ctl
