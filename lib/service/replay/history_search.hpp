// One pass over the stored history, for the readers of a delivery that are decided on together.
// Where a verdict depends on newer values, these are collected first. Pure.
#pragma once

#include "service/replay/late_reader.hpp"

#include <optional>
#include <span>
#include <vector>

namespace durability::service {

// Whether rule H2 holds for the group: for whole samples, or on tf_static for frames.
[[nodiscard]] bool newest_value_wins(const ServedGroup& group);
[[nodiscard]] bool goes_by_frames(const ServedGroup& group);
// How the group's whole samples are ordered for the reader.
[[nodiscard]] OrderingRule ordering_rule(const ServedGroup& group, const LateReader& reader);
// What the writer keeps of each instance for a late reader. Nothing: every sample.
[[nodiscard]] std::optional<WriterDepth> depth_of(const discovery::EndpointData& writer);
// Whether the source sends late readers its history. It need not be discovered any more.
[[nodiscard]] bool may_keep_history(const ServedGroup& group, const Guid& source);

class HistorySearch {
  public:
    explicit HistorySearch(const ServedGroup& group) : group_(&group) {}

    // Completes the reader's claim with what is known of the topic's writers.
    void add(LateReader& reader, const Settling::Scope& scope);
    // The next page to list, without ticket and time. Nothing: the decisions are complete.
    [[nodiscard]] std::optional<store::ListSamples> next_page(
        std::span<LateReader* const> readers) const;
    void on_page(const store::SamplesListed& page, std::span<LateReader* const> readers);

  private:
    const ServedGroup* group_;
    // The groups that are still to be searched for newer values, and for which readers.
    std::map<GroupHandle, std::vector<Guid>> rivals_;
    Arrival first_of_rivals_{store::max_arrival};
    Arrival next_of_rival_{0};
    ArrivalRange undecided_{store::max_arrival, 0};
};

}  // namespace durability::service
