// Turns received samples into the batch for the store; a coherent set goes in whole. Owns that
// batch and the incomplete sets. No I/O.
#pragma once

#include "participant/participant.hpp"
#include "service/core/coherent_sets.hpp"
#include "service/core/context.hpp"
#include "service/core/writer_news.hpp"
#include "service/ingest/assumed_matches.hpp"
#include "service/ingest/daemon_copies.hpp"
#include "service/ingest/loss_table.hpp"
#include "service/ingest/lost_range.hpp"
#include "service/ingest/relayed_sources.hpp"
#include "service/ingest/sample_order.hpp"
#include "service/ingest/sample_verdict.hpp"
#include "service/ros/publishers.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace durability::service {

class Recorder {
  public:
    Recorder(Context& context,
             participant::Participant& participant,
             Publishers& publishers,
             RelayedSources& relayed,
             LossTable& losses)
        : context_(context),
          participant_(participant),
          publishers_(publishers),
          relayed_(relayed),
          losses_(losses),
          copies_(context, publishers.sources(), publishers.imports()) {}

    void take(ServedGroup& group, SourceWriter& source, rtps::ReceivedSample& sample, Now now);
    // Takes a sample from the replay writer of another daemon, under its original writer's name.
    void take_copy(ServedGroup& group, rtps::ReceivedSample& sample, Now now);
    // Another daemon has sent all that the KEEP_LAST group would retain; see SyncReply::recorded.
    void on_fetched(ServedGroup& group, const std::map<Guid, SequenceNumber>& recorded);
    // Drops the writer's incomplete coherent set, with an event.
    void abandon_set(ServedGroup& group, SourceWriter& source, std::string_view reason, Now now);
    // The writer's set lacks the part of another writer, so it is dropped when it ends.
    void break_set(SourceWriter& source) { sets_.on_missing(source.sets); }
    // Drops the set without an event, because the writer sends it again.
    void rewind_set(SourceWriter& source);
    // See store::AppendBatch::begin_again().
    void begin_again(GroupHandle group, const Guid& writer) { batch_.begin_again(group, writer); }
    // The store has the sample already, so it is only acknowledged.
    void pass(GroupHandle group, const rtps::ReceivedSample& sample) {
        batch_.mark(group, sample.writer, sample.number);
    }
    void open_windows(Now now);
    // Once per turn of the loop; see AssumedMatches.
    void review_matches(Now now);
    // Appends the batch to the store's commands.
    void submit();
    // Whether a single sample has exceeded limits.uncommitted_bytes since on_backlog_ended().
    [[nodiscard]] bool has_large_sample() const { return has_large_sample_; }
    void on_backlog_ended() { has_large_sample_ = false; }
    void forget(const ServedGroup& group);

    // Samples of groups with ServedGroup::is_minded, since the last call. Those that may lose by
    // OWNERSHIP are left to store::SamplesWon.
    [[nodiscard]] std::vector<LiveSample> take_live() { return std::exchange(live_, {}); }
    // The groups and writers of samples without a known key, since the last call.
    [[nodiscard]] std::vector<std::pair<ServedGroup*, Guid>> take_keyless() {
        return std::exchange(keyless_, {});
    }
    // Empty until the copies are submitted.
    [[nodiscard]] std::vector<CopiedSource> take_copied();
    // The writers with a sample that will be acknowledged, although it is missing from the store.
    [[nodiscard]] std::set<Guid> take_unstored() { return std::exchange(unstored_, {}); }
    // The writers that have proved to be streams, where that keeps a topic from being recorded.
    [[nodiscard]] std::set<Guid> take_streams() { return std::exchange(streams_, {}); }

    [[nodiscard]] DaemonCopies& copies() { return copies_; }
    [[nodiscard]] const DaemonCopies& copies() const { return copies_; }
    [[nodiscard]] std::size_t batch_bytes() const { return batch_.bytes(); }
    [[nodiscard]] const CoherentSets& sets() const { return sets_; }
    [[nodiscard]] std::uint64_t samples_taken() const { return samples_taken_; }

  private:
    // Since when a writer's reception has not moved beyond `received`.
    struct Stall {
        SequenceNumber received;
        MonoTime since{};
    };
    // Whether the participant's writers have matched the daemon's readers anew in this run.
    [[nodiscard]] bool is_new_match(const SourceWriter& source, Now now) const;
    [[nodiscard]] std::optional<Loss> loss_of_gap(const ServedGroup& group,
                                                  const SourceWriter& source,
                                                  SkippedRange skipped,
                                                  Now now);
    void skip(ServedGroup& group, SourceWriter& source, const rtps::ReceivedSample& range, Now now);
    void add(ServedGroup& group, SourceWriter& source, SetMember sample, Now now);
    void hold(SourceWriter& source, ServedGroup& group, SetMember member);
    void end_set(ServedGroup& group, SourceWriter& source, EndedSet ended, Now now);
    void note_live(ServedGroup& group, const SetMember& sample, bool is_late);
    void note_copy(ServedGroup& group, const Guid& source, const GuidPrefix& sender, Now now);
    void report_unusable(const SampleVerdict& verdict,
                         ServedGroup& group,
                         const Guid& writer,
                         Now now);

    Context& context_;
    participant::Participant& participant_;
    Publishers& publishers_;
    RelayedSources& relayed_;
    LossTable& losses_;
    DaemonCopies copies_;
    store::AppendBatch batch_;
    bool has_large_sample_{false};
    CoherentSets sets_;
    AssumedMatches assumed_matches_;
    std::map<Guid, Stall> wide_sets_;  // writers whose open set may exceed an ACKNACK's window
    std::vector<LiveSample> live_;
    std::vector<std::pair<ServedGroup*, Guid>> keyless_;
    std::vector<CopiedSource> copied_;
    std::set<Guid> streams_;
    std::set<Guid> unstored_;
    SampleOrder order_{context_, publishers_.sources(), losses_};
    std::uint64_t samples_taken_{0};
};

}  // namespace durability::service
