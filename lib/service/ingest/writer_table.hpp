// Matches, resumes, restarts and retires the recorded writers, and reports what happens to them to
// SourceTable. Only the store knows which sequence numbers of a writer it has, so a writer is
// matched when the store has answered. No I/O.
#pragma once

#include "service/ingest/ack_gate.hpp"
#include "service/ingest/delayed_samples.hpp"
#include "service/ingest/exited_writers.hpp"
#include "service/ingest/incarnation_check.hpp"
#include "service/ingest/owner_watch.hpp"
#include "service/ingest/publisher_sets.hpp"
#include "service/ingest/reader_table.hpp"
#include "service/ingest/recorder.hpp"
#include "service/ingest/resuming_writers.hpp"
#include "service/ingest/standby_writers.hpp"
#include "service/ingest/writer_moves.hpp"
#include "service/ros/publishers.hpp"
#include "service/ros/ros_graph.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

namespace durability::service {

class WriterTable {
  public:
    struct Parts {
        RosGraph& graph;
        Publishers& publishers;
        RelayedSources& relayed;
        ReaderTable& readers;
        Recorder& recorder;
        AckGate& gate;
        LossTable& losses;
        StandbyWriters& standby;
        WriterMoves& moves;
    };
    WriterTable(Context& context, participant::Participant& participant, const Parts& parts)
        : context_(context),
          participant_(participant),
          parts_(parts),
          sources_(parts.publishers.sources()),
          owners_(context, participant, parts.recorder, [this](const std::string& topic) {
              record_delayed(topic);
          }) {}

    SourceWriter& add(ServedGroup& group, const discovery::EndpointData& writer, Now now);
    // Asks the store where the writer resumes. The group is open.
    void attach(ServedGroup& group, SourceWriter& writer, Now now);
    // The writer that is matched now; null when there is none.
    const discovery::EndpointData* on_resumed(const store::WriterResumed& resumed, Now now);
    // Reads the replay writer of another daemon, as any late reader does. Returns that reader.
    EntityId add_daemon_writer(const ServedGroup& group,
                               const discovery::EndpointData& writer,
                               Now now);
    [[nodiscard]] std::vector<const discovery::EndpointData*> daemon_writers_of(
        const ServedGroup& group) const;
    [[nodiscard]] bool reads_daemon_writer(const Guid& writer) const {
        return daemon_writers_.contains(writer);
    }
    // Another daemon's samples of the source were submitted to the store.
    void on_copied(const ServedGroup& group, const Guid& source, Now now);
    // See DelayedSamples.
    [[nodiscard]] bool delays(const std::string& topic) const { return delayed_.delays(topic); }
    // Whether a sample or gap of the source waits that is not above `last`. Number 0: any.
    [[nodiscard]] bool delays(const std::string& topic, const SampleId& last) const;
    void record_delayed(const std::string& topic);
    // Tells the store the writer's QoS again, under `contract`.
    void update_qos(const ServedGroup& group, const SourceWriter& writer, const Contract& contract);
    // After a reload. Requests a refused newest sample again if it may fit now.
    void follow_sample_limit(ServedGroup& group, Now now);
    void on_answered(const Guid& writer, MonoTime now);
    // The writer's node or location has changed.
    void on_described(const Guid& writer);
    // The writer's port is closed. Its lease runs on. Nothing: the writer is not recorded.
    std::optional<EndedWriter> on_port_closed(const Guid& writer);
    std::optional<EndedWriter> remove(const Guid& writer,
                                      Publisher::End end,
                                      MonoTime last_heard,
                                      Now now);
    // True: samples of the lost writer wait for the store or a fetch, and so does its end.
    bool defer_end(const ResumingWriters::End& end, MonoTime now);
    // See ResumingWriters::cancel_end().
    bool cancel_end(const Guid& writer) { return unmatched_.cancel_end(writer); }
    [[nodiscard]] bool has_deferred_end(const Guid& writer) const {
        return unmatched_.deferred().contains(writer);
    }
    // Removes the lost writers whose samples no longer wait.
    [[nodiscard]] std::vector<EndedWriter> finish_deferred_ends(Now now);
    // Drops the held samples of groups that the store could not open.
    void drop_held_of_failed_groups();
    // Takes a writer that has not ended out of its group, so that it can join another one.
    void release(ServedGroup& group, const Guid& writer, Now now);
    // Stops recording the group. Its stored samples stay.
    void withdraw(ServedGroup& group, Now now);
    // Purges a withdrawn group, and retires its sources.
    void discard(ServedGroup& group, Now now);
    void on_numbering_restarted(const Guid& writer, Now now);

    // Routes the participant's received samples. True: some were about the ROS graph.
    bool take_samples(Now now);

    // Starts the cleanup delay of the source, unless a writer or a router still sends its samples.
    // `ended` is null unless the source has just ended as a matched writer.
    void retire(const ServedGroup& group,
                const Guid& source,
                Now now,
                const EndedWriter* ended = nullptr);
    // Retires the writers that lived when the daemon stopped, and have not come back.
    void retire_absent(ServedGroup& group, Now now);
    // The same under crash cover, for the writers of a participant that is known to be gone.
    void retire_covered(const GuidPrefix& absent, Now now);
    // The same for the other groups, when the lease of a remembered local participant has expired.
    void retire_expired(const GuidPrefix& lost, Now now);
    void on_forgotten(const store::WriterForgotten& forgotten);
    // Forgets the writers that no group knows, such as those of memory topics after a reboot.
    void forget_unknown();

    [[nodiscard]] PublisherSets& sets() { return sets_; }
    [[nodiscard]] OwnerWatch& owners() { return owners_; }

  private:
    // True: the sample waits; see DelayedSamples.
    [[nodiscard]] bool delay(ServedGroup& group,
                             SourceWriter& source,
                             rtps::ReceivedSample& sample,
                             Now now);
    void record(ServedGroup& group, SourceWriter& source, rtps::ReceivedSample& sample, Now now);
    void review_first_delay(const SourceWriter& writer);
    void hold_data(const SourceWriter& writer);
    void match(ServedGroup& group,
               SourceWriter& writer,
               const rtps::MatchOptions& options,
               Now now);
    void detach(ServedGroup& group, SourceWriter& writer, std::string_view reason, Now now);
    // Does nothing unless the source is returning to the group.
    void retire_returning(ServedGroup& group, const Guid& source, Now now);
    [[nodiscard]] Publisher describe(const SourceWriter& writer) const;
    [[nodiscard]] store::WriterQos qos_of(const ServedGroup& group,
                                          const SourceWriter& writer,
                                          const Contract& contract) const;
    [[nodiscard]] bool has_dropped_its_last(const SourceWriter& source) const;
    // Whether the sample is to be recorded, and not one that the store knows already. Adds the
    // writer to `restarted` if it turns out to use its numbers again.
    [[nodiscard]] bool is_unknown(ServedGroup& group,
                                  SourceWriter& source,
                                  rtps::ReceivedSample& sample,
                                  std::set<Guid>& restarted);
    void forget_numbers(ServedGroup& group, SourceWriter& source);
    // The writer has restarted its sequence numbers, and stays matched.
    void renumber(ServedGroup& group, SourceWriter& source);
    void restart(ServedGroup& group, SourceWriter& source, Now now);
    void report_late_data(Now now);
    void report_unreceived(const ServedGroup& group,
                           const SourceWriter& source,
                           const std::optional<rtps::WriterStatus>& status,
                           const EndedWriter& ended,
                           Now now);

    Context& context_;
    participant::Participant& participant_;
    Parts parts_;
    SourceTable& sources_;
    OwnerWatch owners_;
    std::unordered_map<std::uint64_t, Guid> resuming_;  // by ticket
    ResumingWriters unmatched_;
    ExitedWriters exited_;
    DelayedSamples delayed_;
    PublisherSets sets_{context_, participant_, parts_.recorder, delayed_};
    std::map<Guid, GroupHandle> daemon_writers_;
    std::map<Guid, IncarnationCheck> checks_;  // by writer
};

}  // namespace durability::service
