// A set of arrival numbers, kept as ascending ranges that neither overlap nor touch. Most
// histories are a few ranges, however many samples they have. A plain value.
#pragma once

#include "model/sample.hpp"

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <utility>
#include <vector>

namespace durability::service {

class ArrivalSet {
  public:
    ArrivalSet() = default;
    // The ranges may overlap, and may come in any order.
    explicit ArrivalSet(std::vector<ArrivalRange> ranges) : ranges_(merge(std::move(ranges))) {}
    ArrivalSet(std::initializer_list<ArrivalRange> ranges) : ranges_(merge(ranges)) {}

    // Takes constant time if the range begins in or after the last one. Ignores an empty range.
    void add(ArrivalRange range);
    void add(const ArrivalSet& other);
    [[nodiscard]] ArrivalSet without(const ArrivalSet& removed) const;

    // Two ways to bound the number of ranges. The first adds arrivals, the second removes some.
    void fill_last_holes(std::size_t most_ranges);
    void drop_first_ranges(std::size_t most_ranges);

    [[nodiscard]] bool empty() const { return ranges_.empty(); }
    [[nodiscard]] bool contains(Arrival arrival) const;
    [[nodiscard]] std::uint64_t count() const;
    // The least and the greatest arrival; 0 for an empty set.
    [[nodiscard]] Arrival first() const { return empty() ? 0 : ranges_.front().first; }
    [[nodiscard]] Arrival last() const { return empty() ? 0 : ranges_.back().last; }
    [[nodiscard]] const std::vector<ArrivalRange>& ranges() const { return ranges_; }

    friend bool operator==(const ArrivalSet&, const ArrivalSet&) = default;

  private:
    std::vector<ArrivalRange> ranges_;
};

// The smallest range that contains both.
[[nodiscard]] ArrivalRange span_of(ArrivalRange one, ArrivalRange other);

}  // namespace durability::service
