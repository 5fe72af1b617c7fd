// The three ways to serve a reader, and the decisions in which they differ:
//
//   requested durability   Settling windows find what a live writer may not have delivered, and
//                          the daemon resends when in doubt.
//   crash cover            A live writer is trusted to serve its readers. The daemon sends only
//                          for a crashed one, and stays silent when in doubt.
//   a copy for a daemon    The other daemon drops duplicates and orders values itself, so no
//                          sample can harm it.
//
// A decider has no state, because a reload can change a group's policy at any time.
#pragma once

#include "service/replay/delivery_facts.hpp"
#include "service/replay/reachability.hpp"

#include <optional>

namespace durability::service {

// A period in which a reader has not answered the daemon's probes.
struct Outage {
    MonoTime since;
    Reachability::Silence silence{Reachability::Silence::unreachable};
    MonoTime until{MonoTime::max()};  // later samples are not resent for this outage

    [[nodiscard]] bool is_long() const { return silence == Reachability::Silence::unreachable; }
};

class Decider {
  public:
    struct LiveWriter {
        const Pair& pair;
        const WriterEvidence& evidence;
        const SourceWriter* own;  // null: the writer is of a competing group
    };

    // How the group's whole samples are ordered for the reader.
    [[nodiscard]] virtual OrderingRule ordering(const ServedGroup& group,
                                                const LateReader& reader) const = 0;
    // Whether discovery opens settling windows, and their doubts outlast a restart of the daemon.
    [[nodiscard]] virtual bool has_windows() const = 0;
    // Nothing: the silence before the reader's answer was too short to count.
    [[nodiscard]] virtual std::optional<Outage> outage(
        const Reachability::Answer& answer) const = 0;
    // How long a writer must outlive an outage of the reader to have repaired it.
    [[nodiscard]] virtual Duration repair_time() const = 0;
    // Enters into `share` the history that the writer is expected to send. False: it sends none.
    [[nodiscard]] virtual bool expect_history(const ReaderScope& scope,
                                              const LiveWriter& writer,
                                              WriterShare& share) const = 0;
    // The missed samples and unrecorded writers that keep stored values from the reader.
    [[nodiscard]] virtual StoreGaps gaps(const ReaderScope& scope) const = 0;

  protected:
    ~Decider() = default;
};

[[nodiscard]] const Decider& decider_for(const ServedGroup& group, const LateReader& reader);

// Whether the group is only observed, and the reader keeps every sample of a kept group. No sample
// then overwrites a value.
[[nodiscard]] bool supplements_log(const ReaderScope& scope);
// The samples that the daemon could not get, and that the reader may have from their writers.
[[nodiscard]] std::vector<OrderedValue> missed_values(const ReaderScope& scope);
// Likewise for those that silent writers have announced. The end of such a writer makes them
// missed.
[[nodiscard]] std::vector<OrderedValue> unreceived_values(const ReaderScope& scope, WallTime now);
// Whether rule H2 holds for the group: for whole samples, or on tf_static for frames.
[[nodiscard]] bool newest_value_wins(const ServedGroup& group);
[[nodiscard]] bool goes_by_frames(const ServedGroup& group);

}  // namespace durability::service
