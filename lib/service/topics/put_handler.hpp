// The service's part in the commit of a put: it names the live publishers, records the put's
// writers as ended publishers, and has the present readers served. No state; no I/O.
#pragma once

#include "model/transfer.hpp"
#include "service/core/context.hpp"
#include "service/topics/pending_put.hpp"

namespace durability::service {

class GroupTypes;
class Publishers;
class Replay;
class SourceTable;
class TopicManager;

struct PutHandlerParts {
    Context& context_;
    const Phase& phase_;
    SourceTable& sources_;
    Publishers& publishers_;
    GroupTypes& types_;
    Replay& replay_;
    TopicManager& topics_;
};

class PutHandler : private PutHandlerParts {
  public:
    explicit PutHandler(const PutHandlerParts& parts) : PutHandlerParts(parts) {}

    // See plan_put().
    [[nodiscard]] Result<store::BeginPut> plan(const TopicDescription& content,
                                               const PutOptions& options,
                                               std::uint64_t id) const;
    // Without a ticket.
    [[nodiscard]] store::CommitPut commit_command(PendingPut& put, MonoTime now);
    [[nodiscard]] PutOutcome on_answer(const PendingPut& put,
                                       const store::PutResult& result,
                                       Now now);
    // For a put that took effect while no daemon could tell the readers. Call it when their
    // progress is restored. Ignores records of other kinds.
    void restore(const store::Record& record);

  private:
    void on_stored(const PendingPut& put, const store::PutResult& result, Now now);
    void on_equal(const PendingPut& put, const store::PutResult& result);
    void serve_group(const store::OpenedGroup& stored, Now now);
};

}  // namespace durability::service
