// The life of the replay writers: their entity ids, their announcements, and their end when a
// topic is not served any more. No I/O.
#pragma once

#include "participant/participant.hpp"
#include "service/replay/reader_progress.hpp"
#include "service/ros/ros_graph.hpp"

#include <map>
#include <string>
#include <vector>

namespace durability::service {

class ReplayWriters {
  public:
    ReplayWriters(Context& context,
                  participant::Participant& participant,
                  const RosGraph& graph,
                  ReaderProgress& progress)
        : context_(context), participant_(participant), graph_(graph), progress_(progress) {}

    // Creates the group's writer, without announcing it.
    void open(ServedGroup& group, bool is_hidden);
    void announce(ServedGroup& group);
    // Tells applications of a hidden writer; under crash cover only tools. Hiding it again takes
    // retract() and open().
    void show(ServedGroup& group);
    // The same, and tells that process too.
    void show_to(ServedGroup& group, const GuidPrefix& process);
    void on_tool_found();
    // The process of a participant, or the participant itself if discovery does not know it.
    [[nodiscard]] GuidPrefix process_of(const GuidPrefix& participant) const;

    // A reader whose history is on its way. `open`: see LateReader::unsent().
    struct Unfinished {
        DeliveryKey delivery;
        Guid reader;
        ArrivalSet open;
    };
    // The writer's group is withdrawn. retract() waits a moment for the acknowledgements of these
    // readers, which would otherwise get their samples twice when the topic is served again.
    void withdraw(EntityId id, std::vector<Unfinished> readers, MonoTime now);
    // Disposes the writer. Its id stays reserved while the progress of any reader is known.
    void retract(const std::string& name, EntityId id, MonoTime now);
    // The same for the group's writer, also one that only an earlier run has announced. Waits for
    // no acknowledgement: the group's next writer sends again what is missing.
    void retract(const GroupKey& key);
    // `may_return`: the numbers that the process was given are not used again.
    void forget_process(const GuidPrefix& process, bool may_return);
    void tick(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;

  private:
    struct Leaving {
        std::string name;
        MonoTime until{};
        std::vector<Unfinished> readers;
    };
    [[nodiscard]] EntityId identify(const GroupKey& key);
    void describe(ServedGroup& group, EntityId id) const;
    [[nodiscard]] bool is_announced_to(const ServedGroup& group, const GuidPrefix& peer) const;
    [[nodiscard]] bool awaits_acknowledgements(EntityId id, MonoTime now) const;

    Context& context_;
    participant::Participant& participant_;
    const RosGraph& graph_;
    ReaderProgress& progress_;
    std::map<EntityId, Leaving> leaving_;
};

}  // namespace durability::service
