// The segments that are worth compacting, in the order in which they became so. Decides which one
// is rewritten next.
#pragma once

#include "store/tables/segment_set.hpp"
#include "store/tables/segment_table.hpp"

#include <optional>

namespace durability::store {

class CompactionQueue {
  public:
    CompactionQueue(const StoreOptions& options, const SegmentTable& segments)
        : options_(options), segments_(segments) {}

    // Queues the segment if it is mostly dead, or if its rewrite was requested.
    void consider(LogId id);
    void consider_group(const Group& group);
    // Includes the postponed segments.
    void consider_all();
    // Queues the segment however few dead frames it has.
    void request(LogId id);
    // Makes the next consider() queue the segment likewise, also during a rewrite of it.
    void want(LogId id) { wanted_.insert(id); }
    [[nodiscard]] bool is_wanted(LogId id) const { return wanted_.contains(id); }
    void on_rewrite_begun(LogId id) { wanted_.take(id); }
    // Gives a segment that was just sealed time to become obsolete without a rewrite.
    void postpone(LogId id);
    // Whether the segment is queued, being rewritten or about to be removed.
    [[nodiscard]] bool is_scheduled(LogId id) const {
        return due_.contains(id) || segments_[id].obsolete || segments_.is_being_rewritten(id);
    }
    [[nodiscard]] bool empty() const { return due_.order().empty(); }
    // Empty if the first segment was released meanwhile.
    [[nodiscard]] std::optional<LogId> pop() { return due_.pop(); }

  private:
    const StoreOptions& options_;
    const SegmentTable& segments_;
    SegmentSet due_{segments_};
    SegmentSet postponed_{segments_};
    SegmentSet wanted_{segments_};
};

}  // namespace durability::store
