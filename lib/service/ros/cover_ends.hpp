// Decides when a source's samples stay stored but may no longer be served in its place: its launch
// is over, its node is back, or a newer value exists or may exist. Owns Publisher::cover_end and
// Publisher::outdated_for. No I/O.
#pragma once

#include "service/core/source_table.hpp"

#include <map>
#include <string>

namespace durability::service {

class CoverEnds {
  public:
    CoverEnds(const ServedGroups& groups, SourceTable& sources)
        : groups_(groups), sources_(sources) {}

    // The first reason stays, until the source itself returns.
    void end_cover(const Guid& source, Publisher::CoverEnd reason);
    void on_launch_ended(const GuidPrefix& participant);
    // The participant's launch has answered or is over, which changes what is served.
    void on_launch_changed(const GuidPrefix& participant);
    // The writer may be the return of a covered node. `seen` has its location and names.
    void on_alive(const ServedGroup& group, const SourceWriter& writer, const Publisher& seen);
    void on_end(const Guid& source, MonoTime last_heard);
    // Ends the cover of ended sources whose value is not the newest. The group keeps one value.
    void end_cover_of_replaced(const ServedGroup& group);

    // A writer at `location`, whose samples were not recorded, has left the topic.
    void on_unrecorded_writer(const std::string& topic, const Location& location);
    // The source's value is known to be current again.
    void on_current(const Guid& source);
    // Forgets a source whose samples the caller purges, without uncovering older ones of others.
    void give_up(ServedGroup& group, const Guid& source);
    void forget(const Guid& source) { node_appeared_.erase(source); }

  private:
    [[nodiscard]] MonoTime node_appeared(const Guid& source) const;

    const ServedGroups& groups_;
    SourceTable& sources_;
    // By source: when another writer of its node last appeared on the topic.
    std::map<Guid, MonoTime> node_appeared_;
};

}  // namespace durability::service
