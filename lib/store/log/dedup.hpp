// Which numbers of one source writer are stored or once were: ranges in ascending order, so that a
// writer whose numbers come without holes costs one range however many it has written.
#pragma once

#include "model/sequence_number.hpp"

#include <cstddef>
#include <optional>
#include <vector>

namespace durability::store {

class NumberSet {
  public:
    // More ranges than this are not kept: the lowest hole is then taken for known. A reader that
    // reads in order never comes back to it.
    static constexpr std::size_t max_ranges = 128;
    // An open hole is never taken for known. Beyond so many ranges the one above it is forgotten.
    static constexpr std::size_t max_open_ranges = 4096;

    [[nodiscard]] bool contains(SequenceNumber number) const;
    // O(1) for the number after the greatest, else O(ranges).
    void insert(SequenceNumber number) {
        if (ranges_.empty() || number != next(ranges_.back().last))
            return insert(SequenceRange{number, number});
        ranges_.back().last = number;
    }
    void insert(SequenceRange range);
    void clear() { *this = {}; }
    // Zero when there is none.
    [[nodiscard]] SequenceNumber greatest() const;
    [[nodiscard]] const std::vector<SequenceRange>& ranges() const { return ranges_; }

    // A number that the writer itself skips is given up. A number that a relay or another daemon
    // skips is an open hole: the writer may still have the sample.
    [[nodiscard]] bool has_open_holes() const { return open_above_.has_value(); }
    void open_holes_above(SequenceNumber number) { open_above_ = number; }
    // The writer itself has delivered or given up everything up to `number`.
    void settle(SequenceNumber number);
    // The number before the first open hole; greatest() when there is none.
    [[nodiscard]] SequenceNumber settled() const;
    // The part of the set below `number`, with every hole from there on open.
    [[nodiscard]] NumberSet below(SequenceNumber number) const;

  private:
    void bound_ranges();

    std::optional<SequenceNumber> open_above_;
    std::vector<SequenceRange> ranges_;
};

}  // namespace durability::store
