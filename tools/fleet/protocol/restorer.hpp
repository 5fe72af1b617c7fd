// Puts the stream's copy of a member's own topics back into a store that lacks them.
#pragma once

#include "fleet/protocol/ownership.hpp"
#include "fleet/protocol/transfer.hpp"

#include <set>
#include <string>

namespace durability::fleet {

class Restorer {
  public:
    Restorer(Context& context, const Ownership& ownership)
        : context_(context), ownership_(ownership) {}

    // Notes the own topics that are damaged or in memory. Call it after each feed.
    Status watch_store();
    Due step(MonoTime now);

  private:
    [[nodiscard]] bool is_wanted(const Entry& entry) const;
    // The backup is of another DDS domain than the default one, in which a new card starts.
    [[nodiscard]] bool awaits_domain(const Entry& entry) const;
    void check_domain();
    Result<bool> is_outdated(const std::string& topic);
    Writers local_writers(const std::string& topic, Revision revision);
    Due choose(MonoTime now);
    Status restore(const Entry& entry, ByteView file, MonoTime now);
    Status note_failure(const Entry& entry, const Error& error, MonoTime now);
    Status note(const Entry& entry, OwnTopic::Phase phase, Revision revision);

    Context& context_;
    const Ownership& ownership_;
    Downloads downloads_;
    Backoff backoff_{heartbeat};
    // Damage can outlast a restore, which is therefore tried only once while it does.
    std::set<std::string> restored_while_damaged_;
};

}  // namespace durability::fleet
