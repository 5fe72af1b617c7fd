// Pages through the stored history, for the readers of a delivery whose rounds begin together. The
// first pass surveys all competing groups, if a verdict depends on other samples. The second pass
// decides on each sample of the delivery's own group. Pure.
#pragma once

#include "service/replay/late_reader.hpp"

#include <optional>
#include <span>
#include <vector>

namespace durability::service {

class HistorySearch {
  public:
    explicit HistorySearch(const ServedGroup& group) : group_(&group) {}

    // Extends the search by what the reader's round needs.
    void add(const ReaderScope& scope);
    // The next page to list, without ticket and time. Nothing: the decisions are complete.
    [[nodiscard]] std::optional<store::ListSamples> next_page(
        std::span<LateReader* const> readers) const;
    void on_page(const store::SamplesListed& page, std::span<LateReader* const> readers);

  private:
    const ServedGroup* group_;
    // The groups that are still to be surveyed, and for which readers.
    std::map<GroupHandle, std::vector<Guid>> unsurveyed_;
    Arrival survey_start_{store::max_arrival};
    Arrival survey_next_{0};
    ArrivalRange undecided_{store::max_arrival, 0};
};

}  // namespace durability::service
