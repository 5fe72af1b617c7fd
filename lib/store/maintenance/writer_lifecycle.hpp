// What follows when a writer comes, changes its QoS, ends, returns or expires. Also stores the
// input that was deferred until then. Applies autodispose.
#pragma once

#include "store/write/appender.hpp"

#include <vector>

namespace durability::store {

[[nodiscard]] WallTime saturating_add(WallTime time, Duration delay);
// When a retired writer with a finite delay ended.
[[nodiscard]] inline Date end_of(const SourceWriter& writer) {
    return {writer.ended_in, saturating_add(writer.expires, -writer.delay)};
}

struct WriterLifecycleParts : StoreContext {
    Evictor& evictor_;
    SegmentWriter& writer_;
    Committer& committer_;
    Appender& appender_;
    WriteBuffer& buffer_;
    const StoreClock& clock_;
};

class WriterLifecycle : private WriterLifecycleParts {
  public:
    explicit WriterLifecycle(const WriterLifecycleParts& parts) : WriterLifecycleParts(parts) {}

    void append(const AppendBatch& batch, Out& out);
    void resume(const ResumeWriter& command, Arrival last_arrival, Out& out);
    void gone(const WriterGone& command, Out& out);
    void restarted(const WriterRestarted& command, Out& out);
    void update_owners(const UpdateOwners& command, Out& out);
    // Call before `next` takes effect. A new history in the contract replaces the own history of
    // writers that have ended; the service sends the new QoS only of live ones.
    void follow_rule(Group& group, const GroupMeta& next, Out& out);
    void update_expiry_dates(Group& group, Out& out);
    // A writer whose dispose hides a value elsewhere leaves the ascending list `due`, and loses
    // only its other instances. These are left in Evictor::pending().
    void keep_hiding_disposes(Group& group, std::vector<WriterIndex>& due);
    void expire_writers(Group& group, const std::vector<WriterIndex>& writers);
    // Forgets an expired writer after the removal of its segments, unless it has returned.
    void finish_expiry(Group& group, const GroupWork::Expired& expired, Out& out);
    // Takes the unconfirmed owners of the group for gone, and stores what has waited for them.
    void stop_deferring(Group& group, Out& out);

  private:
    void store_qos(Group& group, WriterIndex index, const WriterQos& qos, Out& out);
    void change_qos(Group& group, WriterIndex index, const WriterQos& qos, Out& out);
    void retry_deferred(Group& group, Out& out);
    void apply(const std::vector<DeferredInput::Item>& items, Out& out);
    void retire(Group& group, const WriterGone& command, Out& out);
    // For a writer without a delay. False: it stays for its disposes.
    [[nodiscard]] bool expire_at_once(Group& group, WriterIndex index, Out& out);
    void forget_numbers(Group& group, WriterIndex index, Out& out);
    // For a retired writer that is back.
    void reinstate(Group& group, WriterIndex index, Out& out);
    // How long what is known of a retired writer stays: its samples by the contract that is in
    // force now, its numbers alone for as long as it may come back.
    [[nodiscard]] Duration delay_of(Group& group, const SourceWriter& writer);
    // Whether newer samples may have replaced all of the writer's. Its numbers then stay known, or
    // a resend would replace the newer samples.
    [[nodiscard]] bool is_replaced(Group& group, const SourceWriter& writer);
    [[nodiscard]] bool reclaim_retired_slot();
};

}  // namespace durability::store
