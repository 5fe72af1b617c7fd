// Turns a batch into frames: drops duplicates, and applies ownership, quota and retention.
#pragma once

#include "store/tables/arbiter.hpp"
#include "store/tables/evictor.hpp"
#include "store/tables/takeovers.hpp"
#include "store/write/committer.hpp"
#include "store/write/write_buffer.hpp"

#include <set>
#include <span>
#include <string_view>
#include <utility>

namespace durability::store {

struct AppenderParts : StoreContext {
    ArrivalCounter& arrivals_;
    Quota& quota_;
    CompactionQueue& queue_;
    Evictor& evictor_;
    SegmentWriter& writer_;
    Committer& committer_;
    WriteBuffer& buffer_;
    Takeovers& takeovers_;
};

class Appender : private AppenderParts {
  public:
    explicit Appender(const AppenderParts& parts) : AppenderParts(parts) {}

    // Returns the groups whose deferred input has outgrown its bound.
    [[nodiscard]] std::set<GroupHandle> append(const AppendBatch& batch, Out& out);
    void check_invariants() const {
        invariant(due_marks_.empty(), "a batch writes its marks frames");
    }

  private:
    struct Incoming;  // a sample as it would be stored
    // Takes one entry or one coherent set. These four return false if the entries must come again:
    // nothing is then stored or acknowledged.
    [[nodiscard]] bool take(Group& group, std::span<const AppendBatch::Entry> entries, Out& out);
    [[nodiscard]] bool store_sample(Group& group,
                                    WriterIndex index,
                                    const AppendBatch::Entry& entry,
                                    Out& out);
    // All of them, or none.
    [[nodiscard]] bool store_set(Group& group,
                                 WriterIndex index,
                                 std::span<const AppendBatch::Entry> entries,
                                 Out& out);
    [[nodiscard]] bool store_together(Group& group,
                                      const AppendBatch::Entry& first,
                                      std::span<Incoming> samples,
                                      Out& out);
    [[nodiscard]] Incoming prepare(Group& group,
                                   WriterIndex index,
                                   const AppendBatch::Entry& entry,
                                   Out& out);
    // Asks the Arbiter, and takes the dispose out of a sample that may only unregister.
    [[nodiscard]] Ruling arbitrate(Group& group, Incoming& sample);
    // The sample has lost: it is acknowledged, and only its number is stored.
    void discard(Group& group, const Incoming& sample);
    // Before a number becomes known: see NumberSet::has_open_holes().
    void note_detour(Group& group, WriterIndex index, const AppendBatch::Entry& entry, Out& out);
    void settle_number(Group& group, WriterIndex index, SequenceNumber number);
    void write_due_marks(Out& out);
    // A rejected number counts as known, so it is not requested again.
    void reject(Group& group, WriterIndex index, SequenceNumber number, std::string_view reason);
    // Why the contract, or the largest size of a sample, forbids one of them for good; empty when
    // nothing does.
    [[nodiscard]] std::string_view refusal_of(Group& group, std::span<const Incoming> samples);
    // The sample's cost beyond the samples that it replaces.
    [[nodiscard]] Cost cost_of(Group& group, const Incoming& sample);
    // False if the sample must come again.
    [[nodiscard]] bool handle_over_quota(
        Group& group, const Incoming& sample, const Cost& cost, std::string_view limit, Out& out);
    [[nodiscard]] bool pause_writer(Group& group,
                                    const AppendBatch::Entry& entry,
                                    const Cost& cost,
                                    std::string_view limit,
                                    Out& out);
    // In the write buffer, if the group has one; see WriteBuffer::segment_for().
    [[nodiscard]] LogId segment_for(Group& group,
                                    WriterIndex index,
                                    std::optional<SequenceNumber> number,
                                    std::uint64_t size,
                                    Out& out) {
        return WriteBuffer::takes(group) ? buffer_.segment_for(group, index, number, size, out)
                                         : writer_.segment_for(group, index, size, out);
    }
    void spare_later_value(Group& group, const Segment& segment, const Incoming& sample);
    void write_sample(Group& group, LogId id, Incoming& sample);
    [[nodiscard]] bool has_irregular_victim(const Group& group, const Incoming& sample);
    // Notes what the sample has just evicted, before the Evictor accounts for it.
    void note_evictions(Group& group, const Incoming& sample, const Displaced& displaced);
    void note_stored(const Group& group, const Incoming& sample);
    void reject(Group& group, const Incoming& sample, std::string_view reason);
    void report_unresolved(Group& group, const SampleMeta& meta, Out& out);

    std::set<std::pair<GroupHandle, WriterIndex>> due_marks_;  // written at the end of the batch
    // How many samples of the batch each group has rejected, and the last limit.
    std::map<GroupHandle, SamplesDropped> rejected_;
    std::map<GroupHandle, SamplesDropped> displaced_;  // by the batch
    SamplesWon won_;                                   // likewise
    SamplesStored stored_;                             // likewise
};

}  // namespace durability::store
