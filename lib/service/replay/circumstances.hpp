// Finds what a waiting reader has to wait for, and until when. Changes nothing.
#pragma once

#include "service/replay/delivery_facts.hpp"
#include "service/replay/waiting.hpp"

#include <cstdint>

namespace durability::service {

// All but Circumstances::history_ends. `samples_taken`: see Reordering.
[[nodiscard]] Circumstances circumstances_of(const ReaderScope& scope, std::uint64_t samples_taken);
// Until when a remote reader's answer to a probe is awaited. max(): it is still to be probed.
[[nodiscard]] MonoTime probe_until(const ReaderScope& scope);
// Until when crash cover waits for the launches of its sources. max(): they are still to be probed.
[[nodiscard]] MonoTime launch_until(const ReaderScope& scope);
// Whether the reader must end with the newest value. Another daemon orders the samples itself.
[[nodiscard]] bool wants_newest(const ServedGroup& group, const LateReader& reader);

}  // namespace durability::service
