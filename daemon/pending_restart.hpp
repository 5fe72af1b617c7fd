// Which changes to the files the running daemon lacks until it is restarted.
#pragma once

#include "config/loader.hpp"

#include <optional>
#include <string>
#include <vector>

namespace durability::daemon {

class PendingRestart {
  public:
    // To be constructed before the daemon reads its enclave.
    explicit PendingRestart(const Config& started);

    // The names of the options that differ from `running` and need a restart, and
    // "security.enclave" if a file of the enclave has changed. A main file with an error counts as
    // unchanged. That file is parsed only when it has changed, since this runs on the event loop.
    [[nodiscard]] std::vector<std::string> options(config::Sources sources, const Config& running);

  private:
    std::string enclave_version_;  // at the start
    std::optional<std::string> file_version_;
    std::vector<std::string> changed_options_;  // of file_version_
};

}  // namespace durability::daemon
