// Collects the input of a round from the reader's progress, its join and the domain.
#pragma once

#include "service/replay/delivery_facts.hpp"
#include "service/replay/round/round_input.hpp"

#include <cstdint>

namespace durability::service {

// Call Join::begin_search() first. `samples_taken`: see Reordering. Changes nothing.
[[nodiscard]] RoundInput build_round_input(const ReaderScope& scope,
                                           const Progress& progress,
                                           std::uint64_t samples_taken,
                                           WallTime now);

}  // namespace durability::service
