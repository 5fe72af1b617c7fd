// Collects the input of a round from the reader's progress, its settling windows and the domain.
#pragma once

#include "service/replay/delivery_facts.hpp"
#include "service/replay/round/round_input.hpp"

#include <cstdint>

namespace durability::service {

// `samples_taken`: see Reordering.
[[nodiscard]] RoundInput build_round_input(const ReaderScope& scope,
                                           const Progress& progress,
                                           std::uint64_t samples_taken,
                                           WallTime now);

}  // namespace durability::service
