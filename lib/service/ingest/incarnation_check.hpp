// A writer with a persistence GUID continues its old sequence numbers only if it still has its
// database. Without that, it uses them again for new samples. Their source timestamps tell the two
// cases apart, so the writer's history is received once more and compared. Pure.
#pragma once

#include "model/rtps_time.hpp"
#include "rtps/received_sample.hpp"
#include "store/api/commands.hpp"

#include <map>

namespace durability::service {

class IncarnationCheck {
  public:
    // `created`: when the writer was created, if its samples can lose to a stronger writer's.
    IncarnationCheck(const store::WriterResumed& stored, Timestamp created)
        : created_(created),
          last_(stored.writer.last_safe),
          newest_(stored.newest),
          is_exact_(stored.is_exact),
          written_(stored.written),
          last_unsafe_(stored.last_unsafe) {
        if (is_exact_ || (last_.value == 0 && stored.writer.restarted_after == 0))
            last_run_ = written_;
        if (last_unsafe_.value > 0) last_run_[last_unsafe_] = stored.writer.last_written;
    }

    // Whether the store knows the number. The check is over with the first that it does not.
    [[nodiscard]] bool knows(SequenceNumber number) const { return number <= last_; }
    [[nodiscard]] SequenceNumber last() const { return last_; }
    // Whether a sample under a known number is a new one. With nothing stored to compare it with,
    // it counts as new, because a duplicate ranks below a loss.
    [[nodiscard]] bool is_new(const rtps::ReceivedSample& sample) {
        if (sample.irrelevant || !sample.source_timestamp.valid()) return false;
        const WallTime written = to_wall_time(sample.source_timestamp);
        // One stored sample that comes again proves the database. Later ones may have lost to a
        // stronger writer, and so be newer than anything stored.
        if (const auto stored = written_.find(sample.number);
            stored != written_.end() && !is_exact_)
            has_database_ |= std::chrono::abs(written - to_wall_time(stored->second)) <= rounding;
        if (has_database_ || (!is_exact_ && is_of_earlier_run(written))) return false;
        if (!newest_.valid()) return true;
        const Duration later = written - to_wall_time(newest_);
        return later > rounding || (is_exact_ && sample.number == last_ && later < -rounding);
    }

    // Whether a stored sample has at least this number, and is older. That may also be another
    // daemon's copy, or a sample that is not safe yet.
    [[nodiscard]] bool shows_restart(const rtps::ReceivedSample& sample) const {
        const auto stored = last_run_.lower_bound(sample.number);
        return !sample.irrelevant && sample.source_timestamp.valid() && stored != last_run_.end() &&
               to_wall_time(sample.source_timestamp) > to_wall_time(stored->second) + rounding;
    }

    // Whether the store has the number, although it is not safe yet.
    [[nodiscard]] bool is_unsafe(SequenceNumber number) const {
        return last_ < number && number <= last_unsafe_;
    }

  private:
    // An application's own timestamps can be a little older, or count from another epoch.
    [[nodiscard]] bool is_of_earlier_run(WallTime written) const {
        if (!created_.valid()) return false;
        const Duration age = to_wall_time(created_) - written;
        return age > std::chrono::milliseconds{100} && age < std::chrono::years{1};
    }

    // The database keeps nanoseconds, and the wire fractions of a second.
    static constexpr Duration rounding = std::chrono::microseconds{1};
    Timestamp created_;
    SequenceNumber last_;
    Timestamp newest_;
    bool is_exact_;
    std::map<SequenceNumber, Timestamp> written_;
    SequenceNumber last_unsafe_;
    std::map<SequenceNumber, Timestamp> last_run_;  // the samples that are known to be of one run
    bool has_database_{false};
};

}  // namespace durability::service
