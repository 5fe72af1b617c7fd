// The step in which a staged put takes the place of a topic's samples: which samples stay, the
// checkpoints that say so, and the change of the tables once the files are in place.
#pragma once

#include "store/operations/group_lifecycle.hpp"
#include "store/write/staged_put.hpp"

#include <set>
#include <vector>

namespace durability::store {

struct TopicReplacementParts : StoreContext {
    const ArrivalCounter& arrivals_;
    Quota& quota_;
    CompactionQueue& queue_;
    Evictor& evictor_;
    WriterLifecycle& writers_;
};

class TopicReplacement : private TopicReplacementParts {
  public:
    // Decides by the topic's samples at this moment. Those of `live` writers stay, and so do those
    // of writers that have published since the put began.
    TopicReplacement(const TopicReplacementParts& parts,
                     StagedPut& put,
                     const std::set<Guid>& live);

    [[nodiscard]] const std::set<Guid>& staying() const { return staying_; }
    // Drops the staged samples that would compete with a value that stays (rule H2).
    void yield_to_staying();
    // The error names the limit over all topics that the new state would exceed.
    [[nodiscard]] Status check_limits();
    // Adds the steps that write each group's new checkpoint, and the metadata of a new group, to
    // the put's folder. The groups of the staged samples must be open.
    [[nodiscard]] Status stage_group_files(Chore& chore);
    // After the commit.
    void apply();

  private:
    [[nodiscard]] std::vector<Group*> present() const;
    [[nodiscard]] bool stays(const Group& group, const SampleIndex::Entry& entry) const;
    [[nodiscard]] Group* staged_for(const Group& group) const;
    [[nodiscard]] Buffer checkpoint_of(const Group& group) const;
    void remove_replaced(Group& group);
    // Returns the ids that the staged segments of the group have in the store.
    [[nodiscard]] std::vector<LogId> add_segments(Group& group, const Group& staged);
    void add_histories(Group& group, Group& staged, const std::vector<LogId>& ids);

    StagedPut& put_;
    Arrival as_of_;
    std::set<Guid> staying_;
};

}  // namespace durability::store
