// The recording side of a domain. Owns its parts, and routes the events that concern more than one
// of them. No I/O; belongs to the loop.
#pragma once

#include "service/ingest/admission.hpp"
#include "service/ingest/concern_table.hpp"
#include "service/ingest/group_opener.hpp"
#include "service/ingest/stream_watch.hpp"
#include "service/ingest/writer_table.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace durability::service {

class Ingest {
  public:
    Ingest(Context& context,
           participant::Participant& participant,
           RosGraph& graph,
           Publishers& publishers);

    // Ignores records of other kinds.
    void restore(const store::Record& record) {
        relayed_.restore(record);
        losses_.restore(record);
        concerns_.restore(record);
        moves_.restore(record);
        writers_.owners().restore(record);
        recorder_.copies().restore(record);
    }

    void on_writer_found(const discovery::EndpointData& writer, Now now);
    void on_writer_changed(const discovery::EndpointData& writer, Now now);
    // The participant's location may have changed.
    // Returns the writers that no longer seem confined and stay in their group, with their sources.
    [[nodiscard]] std::map<Guid, Guid> on_participant_changed(const GuidPrefix& participant,
                                                              Now now);
    // Another daemon has sent samples of the source. True: they show that it is not confined.
    [[nodiscard]] bool on_copied(const ServedGroup& group, const Guid& source, Now now);
    // Nothing: the writer was not recorded, or its end is deferred (WriterTable::defer_end()).
    std::optional<EndedWriter> on_writer_lost(const discovery::WriterLost& lost, Now now);
    void on_participant_lost(const discovery::ParticipantLost& lost) { lost_[lost.prefix] = lost; }
    // Probes the local writers of maps and of covered topics.
    void probe_covered(Now now);
    // Schedules probe_covered(), at a bounded rate. False: the next turn sends no probe for it.
    bool look_for_crashes(MonoTime now);
    // The daemon may have missed goodbyes until now, so a process must be heard again before its
    // end counts as a crash.
    void on_deaf(Now now);
    // At the start of each turn of the loop.
    void begin_turn(Now now);
    // The recorded writers that have turned out to be streams. Admission refuses their topics.
    [[nodiscard]] std::vector<discovery::EndpointData> take_streams(MonoTime now);
    // Both judge refused writers again, and return those that are recorded now: all of them after
    // the rules have changed, or those that waited for a node name or a local publisher.
    std::vector<discovery::EndpointData> follow_rules(Now now);
    std::vector<discovery::EndpointData> admit_waiting(Now now);
    // Moves what has turned out not to be confined, and returns the live writers among that. All
    // stored groups must have been opened.
    std::vector<discovery::EndpointData> move_writers(Now now);

    // See GroupOpener::on_group_opened().
    ServedGroup* on_group_opened(const store::GroupOpened& opened, Now now);
    // Stops recording the group. Its writers need ReaderTable::attach_echoes() once the unused
    // readers are retracted.
    void withdraw(ServedGroup& group, ServeVerdict verdict, Now now);

    // Takes the participant's samples, before the datagram that holds their payloads is reused.
    void take_samples(Now now);
    // Submits the batch unless the store's queue is full. Once per turn of the loop.
    void flush(Now now);
    void on_committed(const store::Committed& committed, Now now);
    void send_delayed_acknowledgements(Now now);
    void on_backlog(const store::GroupBacklog& backlog, Now now);
    void on_room(const store::WriterRoom& room, Now now);
    void on_dropped(const store::SamplesDropped& dropped, Now now);
    // Reports what limits.buffers has refused since the last call.
    void report_full_buffers(Now now);
    [[nodiscard]] MonoTime next_deadline() const;
    // Grows with each sample, and with each writer and group that comes or goes.
    [[nodiscard]] std::uint64_t activity() const { return recorder_.samples_taken() + changes_; }

    [[nodiscard]] const Admission& admission() const { return admission_; }
    [[nodiscard]] AckGate& gate() { return gate_; }
    [[nodiscard]] const AckGate& gate() const { return gate_; }
    [[nodiscard]] LossTable& losses() { return losses_; }
    [[nodiscard]] const LossTable& losses() const { return losses_; }
    [[nodiscard]] ConcernTable& concerns() { return concerns_; }
    [[nodiscard]] const ConcernTable& concerns() const { return concerns_; }
    [[nodiscard]] WriterMoves& moves() { return moves_; }
    [[nodiscard]] StandbyWriters& standby() { return standby_; }
    [[nodiscard]] const StreamWatch& streams() const { return streams_; }
    [[nodiscard]] GroupOpener& opener() { return opener_; }
    [[nodiscard]] ReaderTable& readers() { return readers_; }
    [[nodiscard]] const SourceTable& sources() const { return publishers_.sources(); }
    [[nodiscard]] Recorder& recorder() { return recorder_; }
    [[nodiscard]] const Recorder& recorder() const { return recorder_; }
    [[nodiscard]] WriterTable& writers() { return writers_; }
    [[nodiscard]] const WriterTable& writers() const { return writers_; }

  private:
    [[nodiscard]] std::vector<Guid> covered_writers() const;
    // Adds the live writers that have left the group to `moved`.
    void move_out_of(ServedGroup& confined, std::vector<discovery::EndpointData>& moved, Now now);
    // False: the writer stays in its confined group for now.
    bool move_live(ServedGroup& confined, const discovery::EndpointData& writer, Now now);
    void move_absent(ServedGroup& confined, const Guid& source, Now now);
    void read_daemon(const discovery::EndpointData& replay_writer, Now now);
    void read_daemons(const std::string& topic, Now now);

    Context& context_;
    participant::Participant& participant_;
    Publishers& publishers_;
    RelayedSources relayed_;
    LossTable losses_;
    ConcernTable concerns_;
    AckGate gate_;
    Admission admission_;
    ReaderTable readers_;
    StandbyWriters standby_;
    StreamWatch streams_;
    GroupOpener opener_;
    Recorder recorder_;
    WriterMoves moves_;
    WriterTable writers_;
    std::uint64_t changes_{0};
    std::uint64_t refused_by_buffers_{0};                    // reported so far
    std::map<GuidPrefix, discovery::ParticipantLost> lost_;  // the losses of their writers follow
    MonoTime last_turn_{MonoTime::max()};
    MonoTime probe_due_{MonoTime::max()};  // of the covered writers, after on_deaf()
    MonoTime crash_check_due_{MonoTime::max()};
    MonoTime earliest_crash_check_{MonoTime::min()};
};

}  // namespace durability::service
