#include "store/tables/compaction_queue.hpp"

namespace durability::store {

void CompactionQueue::consider(LogId id) {
    const Segment& segment = segments_[id];
    if (segment.is_buffer) return;
    const bool heavy = segment.dead_bytes() > options_.compaction_floor &&
                       segment.dead_bytes() > segment.live_bytes;
    const bool empty = segment.live_frames == 0 && !segments_.is_last_written(id);
    if (!heavy && !empty && !is_wanted(id)) return;
    if (is_scheduled(id) || postponed_.contains(id) || segments_.is_read_only() ||
        !segment.file.exists() || segment.unreadable || segment.file.failed())
        return;
    due_.insert(id);
}

void CompactionQueue::consider_group(const Group& group) {
    for (const LogId id : segments_of(group))
        consider(id);
}

void CompactionQueue::consider_all() {
    wanted_.prune();
    for (const LogId id : postponed_.take_all())
        consider(id);
    for (LogId id = 0; id < segments_.end_of_ids(); ++id) {
        if (segments_.find(id)) consider(id);
    }
}

void CompactionQueue::request(LogId id) {
    if (segments_.is_being_rewritten(id)) return;
    want(id);
    postponed_.take(id);
    consider(id);
}

void CompactionQueue::postpone(LogId id) {
    constexpr std::size_t max_postponed = 4;
    postponed_.prune();
    postponed_.insert(id);
    if (postponed_.order().size() <= max_postponed) return;
    if (const auto oldest = postponed_.pop()) consider(*oldest);
}

}  // namespace durability::store
