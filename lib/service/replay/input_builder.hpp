// Collects the input of a round from the reader's progress, its settling windows and the domain.
#pragma once

#include "service/replay/delivery_facts.hpp"
#include "service/replay/round/round_input.hpp"
#include "service/replay/unheard_writers.hpp"

#include <cstdint>

namespace durability::service {

// The writers that may have given the reader values which the daemon has not heard of.
[[nodiscard]] Unheard unheard_writers_of(const ReaderScope& scope);

// Call Settling::begin_search() first. `samples_taken`: see Reordering. Changes nothing.
[[nodiscard]] RoundInput build_round_input(const ReaderScope& scope,
                                           const Covered& progress,
                                           std::uint64_t samples_taken,
                                           WallTime now);

}  // namespace durability::service
