// Applies QoS and ownership when a writer comes, changes or goes, and replays the input that
// waited for that.
#pragma once

#include "store/maintenance/retirement.hpp"
#include "store/write/appender.hpp"

namespace durability::store {

struct WriterChangesParts {
    GroupTable& groups_;
    SegmentTable& segments_;
    Evictor& evictor_;
    SegmentWriter& writer_;
    Appender& appender_;
    Retirement& retirement_;
};

class WriterChanges : private WriterChangesParts {
  public:
    explicit WriterChanges(const WriterChangesParts& parts) : WriterChangesParts(parts) {}

    void append(const AppendBatch& batch, Out& out);
    void resume(const ResumeWriter& command, Out& out);
    void gone(const WriterGone& command, Out& out);
    void restarted(const WriterRestarted& command, Out& out);
    // Call before `next` takes effect. A new history in the contract replaces the own history of
    // writers that have ended; the service sends the new QoS only of live ones.
    void follow_rule(Group& group, const GroupMeta& next, Out& out);

  private:
    void store_qos(Group& group, WriterIndex index, const WriterQos& qos, Out& out);
    void change_qos(Group& group, WriterIndex index, const WriterQos& qos, Out& out);
    // Takes the unconfirmed owners of the group for gone, and stores what has waited for them.
    void stop_deferring(Group& group, Out& out);
    void retry_deferred(Group& group, Out& out);
};

}  // namespace durability::store
