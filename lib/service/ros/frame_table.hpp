// Owns which source has published which child frame on a tf_static topic, and when: the recorded
// ones in Publisher::frames, those still to be recorded, Publisher::parents, and
// ServedGroup::lacks_frames. No I/O.
#pragma once

#include "service/core/source_table.hpp"

#include <map>
#include <string>

namespace durability::service {

class FrameTable {
  public:
    using Frames = std::map<std::string, WriteOrder>;  // by child frame

    FrameTable(ServedGroups& groups, SourceTable& sources) : groups_(groups), sources_(sources) {}

    // The group is of a tf_static topic.
    void on_sample(const ServedGroup& group,
                   const Guid& source,
                   const WriteOrder& order,
                   ByteView payload);
    void on_end(const ServedGroup& group, const Guid& source);
    // Gives the frames of a replaced source to the later runs of its node. A purged transform still
    // outdates the older ones of other publishers, which must not be served again.
    void pass_on(const ServedGroup& group, const Guid& replaced);
    // Moves the unrecorded frames of the group's topic into the records, as far as they are due.
    void record(const ServedGroup& group);
    // Sets ServedGroup::lacks_frames for the groups of the key's topic.
    void classify(const GroupKey& key);
    void forget(const Guid& source) { unrecorded_.erase(source); }

  private:
    [[nodiscard]] bool has_unrecorded(const Guid& source) const;
    void save(const Guid& source, const Frames& frames);

    ServedGroups& groups_;
    SourceTable& sources_;
    // The frames that a source has repeated or inherited since its record was saved.
    std::map<Guid, Frames> unrecorded_;
};

}  // namespace durability::service
