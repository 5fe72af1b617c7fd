// A set of segments in the order of insertion. A released segment ceases to be a member, even
// if its id is reused, so SegmentTable need not know the sets.
#pragma once

#include "store/tables/segment_table.hpp"

#include <deque>
#include <optional>
#include <vector>

namespace durability::store {

class SegmentSet {
  public:
    explicit SegmentSet(const SegmentTable& segments) : segments_(segments) {}

    [[nodiscard]] bool contains(LogId id) const {
        const Segment* const segment = segments_.find(id);
        return segment != nullptr && id < members_.size() && members_[id] == segment->generation;
    }
    void insert(LogId id) {
        if (contains(id)) return;
        if (id >= members_.size()) members_.resize(segments_.end_of_ids());
        members_[id] = segments_[id].generation;
        order_.push_back(id);
    }
    // Ends the membership. False if the segment was no member.
    bool take(LogId id) {
        if (!contains(id)) return false;
        members_[id] = 0;
        return true;
    }
    // Takes the first id of order(), which must exist. Empty if it was no member.
    [[nodiscard]] std::optional<LogId> pop() {
        const LogId id = order_.front();
        order_.pop_front();
        return take(id) ? std::optional(id) : std::nullopt;
    }
    // Includes former members until prune().
    [[nodiscard]] const std::deque<LogId>& order() const { return order_; }
    void prune() {
        std::erase_if(order_, [this](LogId id) { return !contains(id); });
    }
    // Empties the set, and returns the members in order.
    [[nodiscard]] std::vector<LogId> take_all() {
        std::vector<LogId> ids;
        for (const LogId id : order_) {
            if (take(id)) ids.push_back(id);
        }
        order_.clear();
        return ids;
    }
    void clear() {
        members_.clear();
        order_.clear();
    }

  private:
    const SegmentTable& segments_;
    std::vector<std::uint64_t> members_;  // Segment::generation by id; 0: no member
    std::deque<LogId> order_;
};

}  // namespace durability::store
