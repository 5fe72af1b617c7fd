// Gives out arrival numbers, which are never reused, not even after a restart.
#pragma once

#include "store/log/record_file.hpp"

#include <algorithm>

namespace durability::store {

class ArrivalCounter {
  public:
    explicit ArrivalCounter(RecordFile& records) : records_(records) {}

    [[nodiscard]] Arrival next() const { return next_; }
    Arrival take() { return next_++; }
    // Numbers below the ceiling may be given out: a record on disk reserves them.
    [[nodiscard]] Arrival ceiling() const { return ceiling_; }
    void reserve(std::size_t count);
    void restore_ceiling();
    // For a store whose ceiling was lost: continues above all numbers that it can have given out.
    void skip_lost(WallTime now);
    // Continues above a number that was found in a file.
    void note_recovered(Arrival arrival) { next_ = std::max(next_, arrival + 1); }

  private:
    RecordFile& records_;
    Arrival next_{1};
    Arrival ceiling_{0};
};

}  // namespace durability::store
