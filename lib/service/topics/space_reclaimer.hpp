// Makes room for a live writer in a full store by purging samples that crash cover withholds for
// good, oldest first. Reports the backpressure if that does not help. Owns the list of the paused
// writers for which it purges. No I/O.
#pragma once

#include "service/cover/cover_judge.hpp"
#include "service/ingest/ack_gate.hpp"
#include "service/ros/cover_ends.hpp"

#include <cstddef>
#include <map>

namespace durability::service {

class SpaceReclaimer {
  public:
    SpaceReclaimer(Context& context,
                   const SourceTable& sources,
                   CoverEnds& cover_ends,
                   const CoverJudge& cover,
                   const AckGate& gate)
        : context_(context),
          sources_(sources),
          cover_ends_(cover_ends),
          cover_(cover),
          gate_(gate) {}

    void on_room(const store::WriterRoom& room);
    // The store has answered a purge of the service.
    void on_purged() { purges_ -= purges_ > 0 ? 1 : 0; }
    // Once per turn of the loop.
    void tick(Now now);

  private:
    // Returns false if no withheld sample counts against the limit that the group has reached.
    bool purge_for(const ServedGroup& group, std::string_view limit);

    Context& context_;
    const SourceTable& sources_;
    CoverEnds& cover_ends_;
    const CoverJudge& cover_;
    const AckGate& gate_;
    std::map<Guid, bool> paused_;  // writers, and whether that has been reported
    std::size_t purges_{0};        // unanswered
    std::size_t batch_{1};         // sources to purge at once; doubles while a writer stays paused
    MonoTime next_look_{MonoTime::min()};
};

}  // namespace durability::service
