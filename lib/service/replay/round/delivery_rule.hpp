// Whether a reader gets a stored sample from the daemon (semantics.md, section 7). Pure; each rule
// has a named row in tests/service/delivery_rule_test.cpp.
#pragma once

#include "service/replay/round/round.hpp"

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace durability::service {

enum class Verdict : std::uint8_t {
    owed,         // the daemon sends the sample
    covered,      // the reader has had the sample, or was present when it was written
    expired,      // its LIFESPAN is over
    live_writer,  // a live writer sends the sample
    superseded,   // the reader may have a newer sample of the instance
    deferred,     // the daemon sends the operation after the live writer has sent its values
    held,         // an unregister of an instance that another live writer holds
    foreign,      // the reader could not have discovered the writer
    withheld,     // crash cover does not serve the writer's samples
    unrecorded,   // a writer that is not recorded may give the reader a newer value
    observed,     // the sample is of an observed group, and outdates no kept value
    vetoed,       // the reader may have a newer value that the store lacks; see veto.hpp
};
inline constexpr std::size_t verdict_count = 12;
[[nodiscard]] std::string_view name(Verdict verdict);

// A sample that is not owed may still be sent as a repeat; see repeat_rule.hpp.
[[nodiscard]] Verdict judge(const store::ListedSample& sample, const Round& round);

// --- The parts of judge() that also apply to repeats.

// Whether nobody asked to keep the sample, and it outdates no kept value.
[[nodiscard]] bool is_only_observed(const store::ListedSample& sample, const Round& round);
// Whether the reader may have a newer value of the sample's instance that the store lacks.
[[nodiscard]] bool is_vetoed(const store::ListedSample& sample, const Round& round);

}  // namespace durability::service
