// The two sources for the state of a store: its daemon, and its files.
#pragma once

#include "state/state_source.hpp"
#include "state/store_at_rest.hpp"

#include "control/transfer_client.hpp"

#include <functional>
#include <memory>

namespace durability::state {

// Reads every log of the domain once. Errors: those of StoreAtRest::open().
[[nodiscard]] Result<std::unique_ptr<StateSource>> stored_state(const DomainFolder& folder);

// `daemon.domain` must be set. If the daemon cannot give a content, as when it has stopped or its
// disk is full, that comes from the files in `fallback()`. Without a fallback it is an error.
using FindFolder = std::function<Result<DomainFolder>()>;
[[nodiscard]] std::unique_ptr<StateSource> daemon_state(control::DaemonAddress daemon,
                                                        FindFolder fallback = {});

}  // namespace durability::state
