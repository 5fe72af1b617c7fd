// What follows for QoS and ownership when a writer comes, changes or goes. Retirement, the other
// half of these commands, is in retirement.cpp.
#pragma once

#include "store/store_core.hpp"

namespace durability::store {

class WriterChanges {
  public:
    WriterChanges(StoreCore& core, StoreCore::Out& out) : core_(core), out_(out) {}

    void resume(const ResumeWriter& command);
    void gone(const WriterGone& command);
    void restarted(const WriterRestarted& command);
    // Takes the unconfirmed owners of the group for gone, and stores what has waited for them.
    void stop_deferring(Group& group);
    // Call before `next` takes effect. A new history in the contract replaces the own history of
    // writers that have ended; the service sends the new QoS only of live ones.
    void follow_rule(Group& group, const GroupMeta& next);

  private:
    void store_qos(Group& group, WriterIndex index, const WriterQos& qos);
    void change_qos(Group& group, WriterIndex index, const WriterQos& qos);
    void retry_deferred(Group& group);

    StoreCore& core_;
    StoreCore::Out& out_;
};

// Trims each history of the group to its contract. A history that several writers share is trimmed
// to the deepest history among them.
void trim_histories(Group& group, std::vector<SampleIndex::Entry>& evicted);

}  // namespace durability::store
