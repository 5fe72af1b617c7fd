// Decides whether a sample ranks by its arrival or by its timestamp (semantics.md, section 5). Owns
// the list of recent copies, and updates what is known of each writer's clock. No I/O.
#pragma once

#include "service/core/context.hpp"
#include "service/core/source_table.hpp"
#include "service/ingest/loss_table.hpp"
#include "service/ingest/recent_copies.hpp"

#include <vector>

namespace durability::service {

class SampleOrder {
  public:
    // How the store ranks a sample within its group; see store::AppendBatch::Entry.
    struct Rank {
        Duration clock_error{infinite_duration};
        std::vector<SampleId> rivals{};
    };

    SampleOrder(Context& context, SourceTable& sources, const LossTable& losses)
        : context_(context), sources_(sources), losses_(losses) {}

    // For each sample of a live writer, in the order in which the store gets them.
    [[nodiscard]] Rank rank(ServedGroup& group,
                            SourceWriter& source,
                            const SetMember& sample,
                            Now now);
    // Another daemon has sent the sample.
    void on_copy(const SampleMeta& copy, Now now) {
        recent_copies_.note(copy, now);
        sources_.on_delayed(copy);
    }
    // True: the writer's samples up to that number rank by their timestamps.
    bool rank_as_copy(const ServedGroup& group, const SourceWriter& writer, SequenceNumber number);

  private:
    [[nodiscard]] Duration clock_error(const ServedGroup& group,
                                       SourceWriter& source,
                                       const SetMember& sample,
                                       MonoTime now);
    // The live writers that may outdate the last sample of the writer's backlog.
    [[nodiscard]] std::vector<SampleId> rivals_of(const ServedGroup& group,
                                                  const SourceWriter& source,
                                                  bool is_verified) const;
    // Whether `other`, of any group of the topic, is such a writer.
    [[nodiscard]] bool yields_to(const ServedGroup& group,
                                 const SourceWriter& writer,
                                 const SourceWriter& other) const;
    // By how much the writer's unverified clock may be behind. Infinite: nothing bounds that.
    [[nodiscard]] Duration error_by_neighbours(const ServedGroup& group,
                                               const SourceWriter& source,
                                               Now now) const;
    // For a sample that is ordered by its arrival: reports if its timestamp disagrees.
    void check_order(const ServedGroup& group, SourceWriter& source, WallTime written, Now now);
    // For a sample of a backlog: keeps the evidence that values of other writers have overtaken it.
    void note_overtaken(const ServedGroup& group,
                        const SourceWriter& source,
                        Timestamp written,
                        std::optional<WallTime> verified_at);

    Context& context_;
    SourceTable& sources_;
    const LossTable& losses_;
    RecentCopies recent_copies_;
};

}  // namespace durability::service
