// Removes samples from histories, and subtracts them from the totals of writers and segments. Owns
// the evicted samples until then, and the replaced frames that the disk still needs.
#pragma once

#include "store/index/retention.hpp"
#include "store/tables/compaction_queue.hpp"

#include <functional>
#include <vector>

namespace durability::store {

// Whether the eviction takes what the DURABILITY_SERVICE of the group's writers asks to keep. A
// limit that they have announced themselves does not.
[[nodiscard]] bool breaks_request(const GroupMeta& meta, const Displaced& displaced);
// Adds the values to a report. `by` is the sample that has evicted them, or 0.
void add_displaced(Group& group, const Displaced& displaced, Arrival by, SamplesDropped& dropped);

class Evictor {
  public:
    Evictor(GroupTable& groups, SegmentTable& segments, CompactionQueue& queue)
        : groups_(groups), segments_(segments), queue_(queue) {}

    // The retention rule adds evicted entries here; one of the next four calls must follow.
    [[nodiscard]] std::vector<SampleIndex::Entry>& pending() { return pending_; }
    // Their frames are dead.
    void account(Group& group);
    // Their frames also leave the disk, however few they are.
    void account_removed(Group& group);
    // The sample `by` in `segment` has evicted them. Unless that is a file of the group's folder,
    // their frames are held. `key` may be null.
    void account_replaced(Group& group, Arrival by, const Segment& segment, const InstanceKey* key);
    // Their frames stay on disk and in its checkpoints until release(), so that a power cut leaves
    // an older state and not a gap.
    void hold(Group& group, bool is_removed, std::optional<KeyHash> instance = {});
    // For when all samples of the group are written to its folder.
    void release(Group& group);
    void release_if(Group& group, const std::function<bool(const ReplacedFrame&)>& goes);

    // Evicts the samples for which `goes` holds, into pending(). A disposed instance that
    // would be alive without them is evicted whole.
    void evict_if(Group& group, const std::function<bool(const SampleIndex::Entry&)>& goes);
    // Evicts those samples and no others, because they have moved to another group of the topic.
    void evict_moved(Group& group, const std::function<bool(const SampleIndex::Entry&)>& goes);
    // Trims each history to its contract, and a shared one to the deepest among its writers. False
    // if nothing was evicted. `losses` gets SamplesDropped for what breaks_request().
    bool trim_histories(Group& group, Out* losses = nullptr);
    void check_invariants() const {
        invariant(pending_.empty(), "evicted samples are accounted for");
    }

  private:
    void drop_frame(const SampleIndex::Entry& entry);
    void drop_samples(Group& group);

    GroupTable& groups_;
    SegmentTable& segments_;
    CompactionQueue& queue_;
    std::vector<SampleIndex::Entry> pending_;
};

}  // namespace durability::store
