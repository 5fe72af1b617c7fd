// A state file of durabilityd as a recording.
#pragma once

#include "state/recording.hpp"

#include "exchange/stream.hpp"

#include <memory>

namespace durability::state {

// Errors: those of exchange::StateFile; not_found (the wanted moment is before the file's).
[[nodiscard]] Result<std::unique_ptr<Recording>> open_state_recording(
    std::shared_ptr<exchange::Source> source, const RecordingOptions& options);

}  // namespace durability::state
