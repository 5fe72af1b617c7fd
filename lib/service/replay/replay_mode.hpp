// The three ways to serve a reader, and the rules in which they differ:
//
//   requested durability   The daemon sends what the reader may lack, within the veto.
//   crash cover            A live writer is trusted to serve its readers. The daemon sends only
//                          for a crashed one, and stays silent when in doubt.
//   a copy for a daemon    The other daemon drops duplicates and orders values itself, so no
//                          sample can harm it.
//
// The mode is not kept anywhere, because a reload can change a group's policy at any time. Pure.
#pragma once

#include "service/core/served_groups.hpp"
#include "service/replay/reachability.hpp"
#include "service/replay/round/ordering.hpp"

#include <optional>

namespace durability::service {

struct LateReader;

// A period in which a reader has not answered the daemon's probes.
struct Outage {
    MonoTime since;
    Reachability::Silence silence{Reachability::Silence::unreachable};
    MonoTime until{MonoTime::max()};  // later samples are not resent for this outage

    [[nodiscard]] bool is_long() const { return silence == Reachability::Silence::unreachable; }
};

// How the group's whole samples are ordered for the reader.
[[nodiscard]] OrderingRule ordering_for(const ServedGroup& group, const LateReader& reader);
// Whether the mode is requested durability, in which discovery opens a window; see Pair.
[[nodiscard]] bool has_windows(const ServedGroup& group, const LateReader& reader);
// Nothing: the silence before the reader's answer was too short to count.
[[nodiscard]] std::optional<Outage> outage_of(const ServedGroup& group,
                                              const LateReader& reader,
                                              const Reachability::Answer& answer);
// Whether rule H2 holds for the group: for whole samples, or on tf_static for frames.
[[nodiscard]] bool newest_value_wins(const ServedGroup& group);
[[nodiscard]] bool goes_by_frames(const ServedGroup& group);

}  // namespace durability::service
