// Decides when a rule's `hold` starts and ends (rule H7 of lib/semantics.md): the time for which
// an old sample waits for a new publisher. Its state is Publisher::held_since, so a restart of the
// daemon does not prolong a hold. A reboot, or the return of the source, resets it. No I/O.
#pragma once

#include "service/core/source_table.hpp"

namespace durability::service {

class Holds {
  public:
    explicit Holds(SourceTable& sources) : sources_(sources) {}

    // A reader waits for the source's samples. Only the first reader starts the hold.
    void start(const Guid& source, MonoTime now);
    // The group's samples of an earlier boot no longer wait for a publisher.
    void end(const ServedGroup& group);
    // Ends the holds if all that is stored is a map that a put has brought.
    void on_group_opened(const ServedGroup& group, const store::OpenedGroup& stored);
    // Ends the holds if one publisher's sample speaks for the whole group.
    void on_first_write(const ServedGroup& group);

  private:
    SourceTable& sources_;
};

}  // namespace durability::service
