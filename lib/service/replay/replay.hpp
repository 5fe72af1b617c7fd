// The serving side of a domain. Matches readers, routes each changed fact to its deliveries, and
// carries out their actions. No I/O; belongs to the loop.
#pragma once

#include "service/peers/host_polls.hpp"
#include "service/replay/awaited_traffic.hpp"
#include "service/replay/payload_fetcher.hpp"
#include "service/replay/replay_writers.hpp"
#include "service/ros/publishers.hpp"

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

namespace durability::service {

class Replay {
  public:
    // `rate` is shared by all domains.
    Replay(Context& context,
           participant::Participant& participant,
           participant::Participant& ingest,
           const RosGraph& graph,
           Publishers& publishers,
           LaunchTable& launches,
           const CoverJudge& cover,
           PeerServices& peers,
           const EndedProcesses& ended,
           RateLimit& rate);

    // --- groups
    // Matches the known readers, so that their history ends here. Peers hear nothing yet.
    void open(ServedGroup& group, Now now);
    // The group's type is settled.
    void announce(ServedGroup& group, Now now);
    void on_policy_changed(ServedGroup& group, const ServePolicy& before, Now now);
    // Nothing refers to the group afterwards. The progress of its readers is remembered.
    void withdraw(ServedGroup& group, Now now);
    // Whether the group, which is empty, shows that readers may have values that the store lacks.
    // The samples of the topic's other groups must not overwrite those.
    [[nodiscard]] bool guards_readers(const ServedGroup& group, MonoTime now) const;
    // Tries the readers that limits.matches has refused.
    void retry_refused(Now now);

    // --- the replay participant's events
    void on_event(const participant::ParticipantEvent& event, Now now);

    // --- from ingest
    void on_writer_found(const Guid& writer, Now now);
    void on_writer_answered(const Guid& writer, SequenceRange held, Now now);
    void on_writer_ended(const EndedWriter& ended, Now now);
    void on_writer_unconfined(const Guid& source, Now now);
    void on_live(const LiveSample& live, Now now) { fetcher_.on_live(live, now.mono); }
    void on_copied(const CopiedSource& copied) { copied_.push_back(copied); }
    // A put has brought the samples of these writers, or has opened them to confined readers.
    void on_put(const ServedGroup& group, std::span<const Guid> sources, bool is_new);
    void on_publishers_changed(const std::string& topic, Now now);
    // A type, another daemon or a returning writer that readers may wait for has changed.
    void wake_waiting() { deliveries_.wake_active(); }

    // --- from applications and other daemons

    // To be called again until the answer is no longer pending. The two endpoints must be matched.
    [[nodiscard]] HistoryAnswer request_history(EntityId writer,
                                                const Guid& reader,
                                                const HistoryRequest& request);
    // See discovery::DeliveryReport. The daemon has the writer's samples up to `received`.
    void on_delivery_report(const discovery::EndpointData& writer, SequenceNumber received);

    // --- from the store
    void on_committed(const store::Committed& committed, Now now);
    void on_listed(const store::SamplesListed& listed, Now now);
    void on_read(store::SamplesRead& read, Now now) { fetcher_.on_read(read, now.mono); }
    void on_record_saved(const store::RecordSaved& saved, Now now);

    // Once per turn of the loop.
    void tick(Now now);
    [[nodiscard]] MonoTime next_deadline() const;
    // The writers that ingest is to probe, after any call.
    [[nodiscard]] std::set<Guid> take_probes() { return std::exchange(probes_, {}); }
    void on_stop(MonoTime now);

    [[nodiscard]] const DeliveryTable& deliveries() const { return deliveries_; }
    [[nodiscard]] Reachability& reachability() { return reachability_; }
    [[nodiscard]] DomainFacts& facts() { return facts_; }
    [[nodiscard]] ReaderProgress& progress() { return progress_; }
    [[nodiscard]] const ReaderProgress& progress() const { return progress_; }
    [[nodiscard]] ReplayWriters& writers() { return writers_; }

  private:
    // Carries out the delivery's actions, and makes its step() due.
    void settle(Delivery& delivery, Now now);
    void carry_out(Delivery& delivery, DeliveryAction& action, Now now);
    void probe_readers(const ServedGroup& group, Now now);
    // The group has new samples, which the readers that are not found since the start may lack.
    void note_unreached(const ServedGroup& group, MonoTime now);
    // The group has new samples, from writers that may have been cut off a moment ago.
    void note_silent_writers(const ServedGroup& group, MonoTime now);
    void tick_probes(Now now);
    void tick_host_polls(MonoTime now);
    void offer_copies();
    // No writer will send the other daemons what they have missed of the group.
    void tell_daemons(const ServedGroup& group);

    // replay_visibility.cpp
    [[nodiscard]] bool should_hide(const ServedGroup& group) const;
    void review_visibility(ServedGroup& group, Now now);
    void show(Delivery& delivery, Now now);
    // The delivery's process has just been told of the replay writer.
    void begin_with_done_readers(const Delivery& delivery, MonoTime now);
    void hide_idle(Now now);
    // Disposes the group's replay writer, and goes on with one that nobody knows.
    void replace_writer(ServedGroup& group, Now now);

    // replay_readers.cpp
    // Store format 1 keeps progress and sequence numbers by participant. They move to the
    // participant's process once discovery has named it.
    void move_to_process(const GuidPrefix& participant, const GuidPrefix& process);
    // Brings the reader's matches in line with the groups of its topic. `opened`: the group that
    // has just come, if any.
    void match(const discovery::EndpointData& reader, const ServedGroup* opened, Now now);
    void match_all(const std::string& topic, const ServedGroup* opened, Now now);
    void inherit_from_other_groups(LateReader& late, MonoTime now);
    void note_overheard_values(const Guid& reader);
    void unmatch(const DeliveryTable::Match& match);
    void on_reader_lost(const discovery::ReaderLost& lost);
    void on_acknowledgement(const participant::ParticipantEvent& event, Now now);
    void note_meeting(const participant::ParticipantEvent& event, MonoTime now);
    void on_participant_lost(const discovery::ParticipantLost& lost, Now now);

    Context& context_;
    participant::Participant& participant_;
    Publishers& publishers_;
    LaunchTable& launches_;
    const CoverJudge& cover_;
    PeerServices& peers_;
    Reachability reachability_;
    WriterEnds writer_ends_;
    HostPolls host_polls_;
    AwaitedTraffic awaited_;
    ReaderProgress progress_;
    DomainFacts facts_;
    ReplayWriters writers_;
    DeliveryTable deliveries_;
    PayloadFetcher fetcher_;
    std::unordered_map<std::uint64_t, DeliveryKey> tickets_;
    std::set<Guid> probes_;
    std::vector<CopiedSource> copied_;  // until their daemon's replay participant is known
    std::set<Guid> reported_crashes_;   // the writers of which the other daemons were told
    // The groups whose readers were probed a moment ago, and whether samples have come since.
    std::unordered_map<GroupHandle, bool> written_;
    Deadlines<GroupHandle> next_probe_;
    Deadlines<GroupHandle> hide_due_;
};

}  // namespace durability::service
