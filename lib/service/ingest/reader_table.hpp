// The readers of the ingest participant: their names, their QoS, and to whom they are announced.
// No I/O.
#pragma once

#include "participant/participant.hpp"
#include "service/core/context.hpp"
#include "service/ingest/storage_marks.hpp"

#include <map>
#include <string>

namespace durability::service {

class ReaderTable {
  public:
    ReaderTable(Context& context, participant::Participant& participant)
        : context_(context), participant_(participant), marks_(context, participant.sedp()) {}

    // Stores the entity id of the group's reliable reader, before any peer hears of it.
    void reserve(const ServedGroup& group) {
        claim(group.meta.key,
              name_reader(group.meta.key, group.rule, ReliabilityKind::reliable).description);
    }
    // Creates and announces the reader when it is first needed. `topic` is the group's, or its
    // buffer channel.
    EntityId reader_for(const ServedGroup& group,
                        const std::string& topic,
                        ReliabilityKind reliability);
    EntityId reader_for(const ServedGroup& group, const discovery::EndpointData& writer) {
        return reader_for(group, writer.topic, writer.qos.reliability);
    }
    // A writer waits for every reader that it matches. The readers other than `recording` receive
    // nothing, and acknowledge what that one does; everything, when it is entity::unknown.
    void attach_echoes(const discovery::EndpointData& writer, EntityId recording = entity::unknown);
    [[nodiscard]] StorageMarks& marks() { return marks_; }
    [[nodiscard]] const StorageMarks& marks() const { return marks_; }
    // Announces the marks that have changed, and ends the delays of writers that know them.
    void refresh_marks(MonoTime now);
    // The rules have changed, and with them who may know of the readers.
    void refresh_audiences();
    void retract(const std::string& name, EntityId id);
    // At a stop: disposes the readers of crash cover, so that no publisher waits for them.
    void withdraw_cover();
    // A reader that matches the writers of such a group, without durability and user data.
    [[nodiscard]] discovery::EndpointData describe(const GroupKey& key,
                                                   EntityId id,
                                                   ReliabilityKind reliability) const;

  private:
    struct ReaderName {
        std::string description;
        DurabilityKind requests{DurabilityKind::transient};
    };
    [[nodiscard]] ReaderName name_reader(const GroupKey& key,
                                         const TopicRule* rule,
                                         ReliabilityKind reliability) const;
    EntityId claim(const GroupKey& key, const std::string& name);
    [[nodiscard]] bool is_announced_to(const std::string& topic, const GuidPrefix& peer) const;
    [[nodiscard]] discovery::Audience audience_of(const std::string& topic) const;
    void attach_known_writers(const discovery::EndpointData& reader);

    Context& context_;
    participant::Participant& participant_;
    StorageMarks marks_;
    std::map<std::string, discovery::EndpointData> readers_;  // by name
};

}  // namespace durability::service
