// The readers of one Cyclone DDS process share a position in a writer's sequence numbers (fact
// sheet 12.1). Once they have caught up, a DATA for one reaches them all, and a GAP for one takes
// the number from them all. These rules say what that means for their rounds. Pure.
#pragma once

#include "rtps/replay_writer.hpp"
#include "service/replay/late_reader.hpp"

#include <map>

namespace durability::service {

using Siblings = std::map<Guid, LateReader>;  // the readers of one delivery

// Whether the process can do without an empty first HEARTBEAT. A reader that does not request
// history needs one; the other readers take it for the end of their history.
[[nodiscard]] bool all_ask_for_history(const Siblings& readers);
// Whether the reader is monitoring after it has had a part of its history. It has not been told
// which numbers that part has, so whatever is sent to a sibling would reach it again.
[[nodiscard]] bool blocks_siblings(const LateReader& reader);
// Whether the decided readers must wait for a monitoring one, which would also get their samples.
[[nodiscard]] bool would_reach_sibling(const Siblings& readers);
// Whether a resend to the reader must wait, because the GAPs of a sibling's round would skip it.
[[nodiscard]] bool is_sibling_in_round(const LateReader& reader, const Siblings& readers);
// Whether a resend of the reader's older samples would reach a sibling that keeps only one value.
[[nodiscard]] bool has_stricter_sibling(const LateReader& reader, const Siblings& readers);
// Whether the new reader may have taken the smaller history of such a sibling for its own. It then
// shares the position, and the sibling's GAP takes the rest of its history from it.
[[nodiscard]] bool may_have_overheard_history(const LateReader& reader, const Siblings& readers);
// Whether a sibling's round has ended between the new reader's creation and its discovery.
[[nodiscard]] bool was_undiscovered_in_round(const LateReader& reader, const Siblings& readers);
// Whether a replay to a sibling may have reached the new VOLATILE reader before its discovery.
[[nodiscard]] bool may_have_overheard_replay(const LateReader& reader, const Siblings& readers);
// Whether the resend begins together with a sibling's larger history. No barrier separates readers
// that begin together, so the reader takes those samples that arrive before its GAP.
[[nodiscard]] bool resends_beside_history(const LateReader& reader, const Siblings& readers);
// The arrivals to number together with the reader's own. A deeper sibling that is not discovered
// yet then holds back what it overhears until it has the older samples. Empty: no more than its
// own.
[[nodiscard]] ArrivalSet reserved_for_siblings(const LateReader& reader);

// Whether the reader's round can overwrite a value at the sibling. A resend reaches all siblings,
// and a first round those that are still catching up.
[[nodiscard]] bool is_reached(const LateReader& sibling,
                              const LateReader& reader,
                              const rtps::ReplayWriter& writer);
[[nodiscard]] bool is_older_sibling(const LateReader& sibling, const LateReader& reader);
// Whether the reader's first round waits until the sibling has caught up, and so does not reach it.
[[nodiscard]] bool follows(const LateReader& reader, const LateReader& sibling);
[[nodiscard]] bool can_follow(const LateReader& reader,
                              const LateReader& sibling,
                              const Siblings& readers,
                              const rtps::ReplayWriter& writer);
// Whether the reader's round can reach the sibling without being that sibling's round too.
[[nodiscard]] bool may_overhear(const LateReader& sibling,
                                const LateReader& reader,
                                const rtps::ReplayWriter& writer);
// Whether the reader may have buffered a sibling's samples, which it delivers with its own GAP.
[[nodiscard]] bool may_hold_overheard(const LateReader& reader, const rtps::ReplayWriter& writer);
// Whether a sibling's samples may have reached the new reader before the daemon knew it.
[[nodiscard]] bool was_created_in_round(const LateReader& reader, const Siblings& readers);
// Whether `sibling` must also take the samples that are decided for `reader`, because a GAP would
// skip them for both.
[[nodiscard]] bool must_join(const LateReader& sibling,
                             const LateReader& reader,
                             const Siblings& readers);

}  // namespace durability::service
