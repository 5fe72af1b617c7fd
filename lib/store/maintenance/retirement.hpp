// Retires writers that have ended, resumes those that return, and removes those that have
// expired.
#pragma once

#include "store/tables/evictor.hpp"
#include "store/write/committer.hpp"

#include <vector>

namespace durability::store {

[[nodiscard]] WallTime saturating_add(WallTime time, Duration delay);

struct RetirementParts {
    const StoreOptions& options_;
    Reporter& reporter_;
    GroupTable& groups_;
    SegmentTable& segments_;
    Evictor& evictor_;
    SegmentWriter& writer_;
    Committer& committer_;
};

class Retirement : private RetirementParts {
  public:
    explicit Retirement(const RetirementParts& parts) : RetirementParts(parts) {}

    void writer_gone(const WriterGone& command, Out& out);
    void resume_writer(const ResumeWriter& command, Out& out);
    void writer_restarted(const WriterRestarted& command, Out& out);
    void update_expiry_dates(Group& group, Out& out);
    void expire_writers(Group& group, const std::vector<WriterIndex>& writers);
    // Forgets an expired writer after the removal of its segments, unless it has returned.
    void finish_expiry(Group& group, const GroupWork::Expired& expired, Out& out);

  private:
    // How long what is known of a retired writer stays: its samples by the contract that is in
    // force now, its numbers alone for as long as it may come back.
    [[nodiscard]] Duration delay_of(Group& group, const SourceWriter& writer);
    // Whether newer samples may have replaced all of the writer's. Its numbers then stay known, or
    // a resend would replace the newer samples.
    [[nodiscard]] bool is_replaced(Group& group, const SourceWriter& writer);
    [[nodiscard]] bool reclaim_retired_slot();
};

}  // namespace durability::store
