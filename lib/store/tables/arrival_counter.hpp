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
    // Continues above a number that was found in a file.
    void note_recovered(Arrival arrival, WallTime received = WallTime::min()) {
        next_ = std::max(next_, arrival + 1);
        newest_recovered_ = std::max(newest_recovered_, received);
    }
    // The latest reception time among the recovered samples.
    [[nodiscard]] WallTime newest_recovered() const { return newest_recovered_; }

  private:
    RecordFile& records_;
    Arrival next_{1};
    Arrival ceiling_{0};
    WallTime newest_recovered_{WallTime::min()};
};

}  // namespace durability::store
