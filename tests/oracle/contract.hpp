// The parts of the replay contract (lib/semantics.md, section 7) that excuse a result: when the
// veto may apply, and the causes of harm. Both follow from the steps of the scenario.
#pragma once

#include "oracle/judge.hpp"

namespace oracle {

// What the daemon has sent arrives within this time, unless packets are lost.
inline constexpr Time delivery_time = std::chrono::milliseconds{100};
// A reader still takes a crashed writer for the owner for at most this time.
inline constexpr Time owner_lease = std::chrono::seconds{20};
// A Cyclone DDS lease may have begun some seconds before the crash.
inline constexpr Time whole_lease = std::chrono::seconds{10};
inline constexpr Time shortest_lease = std::chrono::seconds{6};

// How long a round that begins at that time may wait for the answer of a crashed writer.
[[nodiscard]] Time wait_for_crashed(const Model& model, Time time);

// Whether the daemon may know of something that the store lacks, and that the reader or another one
// of its Cyclone DDS process may have.
[[nodiscard]] bool may_have_gap(const Model& model, std::size_t reader);

// Why the daemon's `older` sample has replaced the `newer` operation at the reader.
[[nodiscard]] Cause why_harmed(const Model& model,
                               std::size_t reader,
                               const Sample& older,
                               std::size_t newer);

}  // namespace oracle
