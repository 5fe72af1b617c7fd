// One RTPS participant, complete, without a socket: routes submessages to discovery, to ingest
// readers and to replay writers, and packs what they have to say. The service decides which
// endpoints exist and which remote ones they match; nothing here knows topics, contracts or the
// store.
//
// A state machine (lib/ARCHITECTURE.md): datagrams and time go in; datagrams, samples and events
// are taken out. Not thread-safe; belongs to the loop.
#pragma once

#include "security/security_options.hpp"

#include "base/deadlines.hpp"
#include "base/time.hpp"
#include "discovery/sedp.hpp"
#include "discovery/server_announcer.hpp"
#include "discovery/spdp.hpp"
#include "discovery/stranger_budget.hpp"
#include "discovery/type_lookup.hpp"
#include "participant/early_data.hpp"
#include "participant/held_data.hpp"
#include "participant/participant_event.hpp"
#include "participant/reader_aliases.hpp"
#include "participant/writer_liveliness.hpp"
#include "rtps/best_effort_reader.hpp"
#include "rtps/outbox.hpp"
#include "rtps/replay_writer.hpp"
#include "rtps/stateful_reader.hpp"
#include "rtps/stateful_writer.hpp"
#include "wire/message_reader.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

namespace durability::security {
class Security;
}

namespace durability::participant {

struct ParticipantOptions {
    discovery::ParticipantData own;
    discovery::SpdpOptions spdp;
    discovery::SedpOptions sedp;
    // Its numbers and counts are those of `sedp`.
    discovery::TypeLookupOptions type_lookup;
    // The vendor id in the header of SPDP messages (compatibility.spdp_vendor; fact sheet 12.2).
    VendorId spdp_header_vendor{vendor::own};
    rtps::ReaderLimits reader_limits;
    // HEARTBEAT and ACKNACK counts begin here, above those of an earlier run (fact sheet 12.3).
    std::int32_t first_count{1};
    bool has_discovery_servers{false};
    std::optional<security::SecurityOptions> security{};  // nothing: DDS Security is off
};

struct ParticipantCounters {
    std::uint64_t datagrams{0};
    std::uint64_t malformed{0};
};

class Participant {
    struct Replay {
        std::unique_ptr<rtps::ReplayWriter> writer;
        bool may_want_payloads{false};
        bool is_touched{false};  // its entry in deadlines_ is out of date
    };

  public:
    explicit Participant(ParticipantOptions options);
    Participant(const Participant&) = delete;
    Participant& operator=(const Participant&) = delete;
    ~Participant();

    // Before anything else: nothing of the sister participant is ever looked at.
    void ignore(const GuidPrefix& prefix);
    // A peer known to an earlier run of this identity (fact sheet 12.3).
    void restore_peer(const discovery::ParticipantData& peer,
                      MonoTime now,
                      std::vector<IpAddress> reaches_us_at = {},
                      discovery::Sighting sighting = {.uses_multicast = true});
    void start(MonoTime now);
    // See SpdpOptions::broadcasts.
    void set_broadcasts(std::vector<IpAddress> broadcasts) {
        spdp_.set_broadcasts(std::move(broadcasts));
    }
    // See Spdp for both.
    void set_networks(std::vector<discovery::Network> networks,
                      std::vector<discovery::Network> of_containers = {}) {
        spdp_.set_networks(std::move(networks), std::move(of_containers));
    }
    void set_local_sockets(std::span<const discovery::LocalSocket> sockets, MonoTime now) {
        spdp_.set_local_sockets(sockets, now);
    }
    void search_local_ports(MonoTime now) { spdp_.search_local_ports(now); }
    void search_other_hosts(MonoTime now) { spdp_.search_other_hosts(now); }
    void set_announce_to(std::vector<Locator> locators, MonoTime now);
    // See Spdp::drop_refused().
    void drop_refused();
    // What is said of the participant changes; everybody is told at once.
    void set_properties(discovery::Properties properties, MonoTime now);
    // For a peer that may have missed the last change.
    void announce_again(MonoTime now) { spdp_.set_own(spdp_.own(), now); }
    // Tells everybody that this participant leaves.
    void goodbye();
    // Where it can be reached from now on; announced at once.
    void set_locators(std::vector<Locator> metatraffic, std::vector<Locator> user, MonoTime now);

    // `at`: the address of ours that it was sent to; 0 for a group, or when that is not known.
    void receive(ByteView datagram, const Locator& from, MonoTime now, IpAddress at = {});
    // Nobody listens at `locator` any more: writers probed there do not answer. Their leases run
    // on; a port can be closed for other reasons than the end of a process.
    void unreachable(const Locator& locator);
    void tick(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;
    [[nodiscard]] std::optional<rtps::Transmit> next_transmit();
    [[nodiscard]] std::optional<ParticipantEvent> next_event();
    // What ingest readers received, in order per writer. To be emptied by the caller before the
    // datagram they came in is gone, since payloads may be borrowed from it.
    [[nodiscard]] std::vector<rtps::ReceivedSample>& samples() { return samples_; }

    // --- DDS Security; without it the first two do nothing

    // The time by which certificates and grants are judged. Before start(), and in each turn.
    void set_wall_time(Now now);
    // See security::Security::take_records().
    [[nodiscard]] security::KeyRecords take_key_records();
    // Null: DDS Security is off.
    [[nodiscard]] const security::Security* security() const { return security_.get(); }
    // Whether the remote endpoint has the announcement of the local one, and its keys.
    [[nodiscard]] bool is_known_by(const Guid& remote, EntityId local) const;

    // --- discovery servers; see Spdp and Sedp

    [[nodiscard]] discovery::ServerAnnouncer& announcer() { return announcer_; }
    void add_client(discovery::ParticipantData data,
                    discovery::ServerId id,
                    const Locator& server,
                    MonoTime unlisted_at,
                    MonoTime now);
    void release_client(const GuidPrefix& prefix, MonoTime now) {
        spdp_.release_client(prefix, now);
    }
    void remove_client(const GuidPrefix& prefix, discovery::LossReason reason);
    [[nodiscard]] bool is_client(const GuidPrefix& prefix) const;
    // These three ignore the endpoints of other participants.
    void add_client_endpoint(discovery::EndpointData data);
    void refuse_client_endpoint(discovery::UnusableEndpoint endpoint);
    void remove_client_endpoint(const Guid& guid);
    // Another daemon has received the remote writer's goodbye. Ignores an unknown writer.
    void remove_exited_writer(const Guid& guid);

    // --- endpoints of ours

    // `data.guid.entity` is the id, also across restarts.
    void add_reader(const discovery::EndpointData& data, discovery::Audience audience = {});
    // In two steps: what readers it matches are to have can be found out before anybody hears of
    // it.
    void create_replay_writer(EntityId id);
    void announce_replay_writer(const discovery::EndpointData& data,
                                bool stays_on_host = false,
                                discovery::Audience audience = {});
    // See Sedp::refresh_audience().
    void refresh_audience(EntityId id) {
        sedp_.refresh_audience(id);
        announcer_.refresh();
    }
    // Announces the changed QoS of an endpoint; without an audience, to everybody.
    void announce_change(const discovery::EndpointData& data, discovery::Audience audience = {});
    // Disposes the endpoint; also one that only an earlier run announced (semantics.md, section
    // 7a).
    void retract(EntityId id);
    // Ends the endpoint's matches, but tells nobody until retract().
    void remove(EntityId id);
    // Null if there is no such reader.
    [[nodiscard]] const discovery::EndpointData* reader_data(EntityId id) const;

    // --- aliases of readers that have an audience

    // See ReaderAliases::set(); also before add_reader(). An alias that ends needs retract().
    void set_aliases(const ReaderAliases::Key& key, std::vector<EntityId> ids);
    [[nodiscard]] const ReaderAliases& aliases() const { return aliases_; }
    // Sedp::acknowledged_by(), for all ids under which the participant gets the reader.
    [[nodiscard]] bool is_reader_acknowledged_by(const GuidPrefix& peer, EntityId reader) const;
    // From a writer's first HEARTBEAT that was addressed to the newest alias of its reader.
    struct AliasMatch {
        EntityId alias;       // unknown: there was none
        SequenceNumber last;  // later samples are kept for that alias
    };
    [[nodiscard]] AliasMatch alias_match(const Guid& writer) const;
    // Unlike probe_writer(), it asks once and causes no event.
    void request_heartbeat(const Guid& writer, MonoTime now);

    // --- what we say ourselves

    // A reliable writer of few words: late readers get the last change of each instance. A VOLATILE
    // one counts from 1, so it needs another id in each run. There is one at most.
    void add_writer(const discovery::EndpointData& data);
    // See rtps::Change::alternative_payload.
    void match_own_writer(const discovery::EndpointData& reader,
                          MonoTime now,
                          bool gets_alternative = false);
    void say(rtps::Change change) { own_writer_->add(std::move(change)); }

    // See discovery::DirectMessages.
    void send_message(const GuidPrefix& to, Buffer text, MonoTime now) {
        sedp_.send_message(to, std::move(text), now, outbox_);
    }

    // --- types

    // Asks the participant for type descriptions; each id comes back in TypesReceived or
    // TypesUnavailable.
    void look_up_types(const GuidPrefix& peer, const std::vector<types::TypeId>& ids, MonoTime now);
    // Others that ask for `id` get `object`, the serialized TypeObject; false when its hash is not
    // `id`, or it is too large. To be done before an endpoint is announced with type information
    // that names it: Cyclone DDS asks once.
    bool offer_type(const types::TypeId& id,
                    Buffer object,
                    std::vector<types::TypeId> dependencies = {});

    // --- ingest

    void match_writer(EntityId reader,
                      const discovery::EndpointData& writer,
                      const rtps::MatchOptions& options,
                      MonoTime now);
    // The writer's samples are held from now until they are released or dropped, or it is
    // unmatched.
    void hold_data(const Guid& writer, HistoryKind history) { held_data_.expect(writer, history); }
    [[nodiscard]] bool has_held_data(const Guid& writer) const {
        return held_data_.has_data(writer);
    }
    void drop_held_data(const Guid& writer) { held_data_.take(writer); }
    // After match_writer(): receives the held samples. samples() borrows from the result.
    [[nodiscard]] HeldData::Copies release_data(const Guid& writer, MonoTime now);
    // `writer` matches this reader of ours as well, by its own decision (partitions overlap, say),
    // and waits for its acknowledgements. The reader receives nothing and acknowledges the same as
    // the one that match_writer() named; where there is none, all that the writer says it wrote.
    void match_echo(EntityId reader, const discovery::EndpointData& writer);
    // Samples held out of order come out of samples() before the writer is forgotten.
    // If the writer may return they are dropped instead: it can still fill the gap before them.
    void unmatch_writer(const Guid& writer, bool may_return = false);
    // Everything of `writer` up to `through` is safe: it may be acknowledged.
    void committed(const Guid& writer, SequenceNumber through, MonoTime now);
    // Asks the writer what it holds, and its process for any word, again after 50, 100, 200, 200 ms
    // and so on until the writer answers (WriterAnswered), is gone (WriterSilent) or is unmatched.
    void probe_writer(const Guid& writer, MonoTime now);
    // Sends one HEARTBEAT that a live participant answers, which moves RemoteParticipant::heard.
    void probe_participant(const GuidPrefix& prefix) { sedp_.ask(prefix, outbox_); }
    // An answer shows in Spdp::expired(). See Sedp::ask_missed().
    void probe_missed(const discovery::MissedParticipant& missed) {
        sedp_.ask_missed(missed.metatraffic, outbox_);
    }
    // As probe_participant(), and the answer brings Sedp::lacks_writers_of() up to date.
    void ask_for_writers(const GuidPrefix& prefix, MonoTime now) {
        sedp_.ask_for_writers(prefix, now, outbox_);
    }
    // Likewise for Sedp::lacks_readers_of().
    void ask_for_readers(const GuidPrefix& prefix, MonoTime now) {
        sedp_.ask_for_readers(prefix, now, outbox_);
    }
    // Whether a younger process has the owner's port, so that no ICMP error reveals its end.
    [[nodiscard]] bool replaced(const discovery::RemoteParticipant& owner) const;
    // NumberingRestarted was a mistake: the writer has dropped what it wrote last.
    void deny_restart(const Guid& writer, MonoTime now);
    // While paused, samples are dropped before they are received, and asked for afterwards.
    void pause_ingest(bool paused);
    // The same for one matched writer.
    void pause_writer(const Guid& writer, bool paused);
    // What the writer sent behind `after`, or behind what is committed where that is less, is
    // received once more. Of a best-effort writer nothing is.
    void receive_again(const Guid& writer, std::optional<SequenceNumber> after, MonoTime now);
    // See rtps::StatefulReader::limit_samples().
    void limit_samples(const Guid& writer, std::uint64_t size);
    [[nodiscard]] std::optional<rtps::WriterStatus> writer_status(const Guid& writer) const;
    [[nodiscard]] const EarlyData& early_data() const { return early_data_; }
    [[nodiscard]] WriterLiveliness& liveliness() { return liveliness_; }

    // --- replay

    // A replay writer of ours, to be told what its readers are to have: `replay(id)->begin(...)`.
    // What it has to do then is looked up when the handle goes, with the end of the statement.
    class ReplayHandle {
      public:
        ReplayHandle(Participant& participant, EntityId id)
            : participant_(participant), id_(id), replay_(participant.replays_.at(id)) {}
        ~ReplayHandle() { participant_.touch(id_, replay_); }
        ReplayHandle(const ReplayHandle&) = delete;
        ReplayHandle& operator=(const ReplayHandle&) = delete;
        rtps::ReplayWriter* operator->() const { return replay_.writer.get(); }

      private:
        Participant& participant_;
        EntityId id_;
        Replay& replay_;
    };
    // There must be one.
    [[nodiscard]] ReplayHandle replay(EntityId replay_writer) { return {*this, replay_writer}; }
    // See ReplayWriter; of all replay writers.
    void lose_process(const GuidPrefix& process);
    void forget_process(const GuidPrefix& process, bool may_return);
    // Nothing happens when there is no address for the reader.
    void match_reader(EntityId replay_writer,
                      const discovery::EndpointData& reader,
                      const rtps::ReplayReaderTraits& traits);
    struct PayloadRequest {
        EntityId replay_writer;
        Guid reader;
        std::vector<Arrival> arrivals;
        std::size_t max_octets{0};
    };
    [[nodiscard]] std::optional<PayloadRequest> next_payload_request();
    // False: it has nothing to ask for.
    [[nodiscard]] bool may_want_payloads() const { return !payload_wishes_.empty(); }
    // Payload and inline QoS sent to readers so far, repeats included; octets.
    [[nodiscard]] std::uint64_t user_octets_sent() const { return outbox_.user_octets(); }
    void hold_large_samples(MonoTime until) { outbox_.hold_large_samples(until); }
    void provide_payloads(EntityId replay_writer,
                          const Guid& reader,
                          std::vector<rtps::ReplaySample> samples,
                          MonoTime now);
    [[nodiscard]] const rtps::ReplayWriter* replay_writer(EntityId id) const;
    // Whether there is an address that an endpoint can be sent to.
    enum class Reach : std::uint8_t {
        reachable,
        unknown_participant,
        no_address
    };
    [[nodiscard]] Reach reach(const discovery::EndpointData& endpoint) const;

    [[nodiscard]] const GuidPrefix& prefix() const { return prefix_; }
    [[nodiscard]] const discovery::Spdp& spdp() const { return spdp_; }
    [[nodiscard]] const discovery::Sedp& sedp() const { return sedp_; }
    [[nodiscard]] const discovery::TypeLookup& type_lookup() const { return type_lookup_; }
    // What its readers hold that cannot be delivered yet.
    [[nodiscard]] const rtps::ReceiveMemory& receive_memory() const { return *memory_; }
    [[nodiscard]] const ParticipantCounters& counters() const { return counters_; }
    // The greatest HEARTBEAT or ACKNACK count so far; the next run must start above it.
    [[nodiscard]] std::int32_t last_count() const;
    // The same of the numbers of all writers but that of SPDP and those that replay.
    [[nodiscard]] SequenceNumber last_builtin_number() const;

  private:
    struct IngestReader {
        std::unique_ptr<rtps::StatefulReader> reliable;  // one of the two
        std::unique_ptr<rtps::BestEffortReader> best_effort;
        discovery::EndpointData data{};
        bool is_touched{false};  // its deadline is to be looked at
    };
    // A remote writer and the reader of ours that gets its samples.
    struct Source {
        IngestReader* reader{nullptr};
        bool paused{false};
        std::uint64_t unreadable{0};  // see rtps::WriterStatus
        AliasMatch alias_match{};
    };
    // Readers of ours that only acknowledge for a writer.
    struct Echo {
        std::vector<EntityId> readers;
        rtps::DestinationPtr destination;
        SequenceNumber acknowledged{0};
        std::int32_t count{0};
    };
    struct Probe {
        rtps::DestinationPtr destination;
        // One lost message must not make a living writer look dead: asked again, with back-off.
        MonoTime again{MonoTime::max()};
        Duration delay{};
        int times{0};
        MonoTime refused{MonoTime::max()};  // when a client's port was first found closed
        bool asks_process{false};           // the writer's participant answers for it, once
    };

    void announce(const discovery::EndpointData& data,
                  discovery::Audience audience = {},
                  bool stays_on_host = false);
    void announce_aliases(const ReaderAliases::Key& key, const std::vector<EntityId>& announced);
    void retract_hidden_readers(const GuidPrefix& peer);
    void resume(const GuidPrefix& peer);  // for discovery::ParticipantReturned
    void note_alias_match(const Guid& writer, const wire::Heartbeat& heartbeat);
    // The writer's port is closed. True if a goodbye may still come through a discovery server.
    [[nodiscard]] bool may_have_exited(const Guid& writer, Probe& probe);
    // With DDS Security: participant_security.cpp.
    void receive_secured(const wire::Header& header,
                         ByteView datagram,
                         const Locator& from,
                         MonoTime now,
                         IpAddress at);
    [[nodiscard]] std::optional<rtps::Transmit> next_secured_transmit();
    void collect_security_events();
    void share_keys(EntityId local, const Guid& remote);
    [[nodiscard]] std::optional<rtps::Transmit> next_announcement();
    void renew(const wire::ReceiverState& state, const Locator& from, MonoTime now, IpAddress at);
    void look_for_twin(wire::MessageReader& reader);
    // What came of a stranger allows so much to be sent to it.
    void credit(const GuidPrefix& source, std::size_t octets, MonoTime now);
    // Addresses that nothing may be sent to are taken out of it; false when none is left.
    [[nodiscard]] bool may_go_out(rtps::Transmit& transmit);
    void dispatch(const wire::Submessage& submessage,
                  const wire::ReceiverState& state,
                  const Locator& from,
                  MonoTime now,
                  IpAddress at);
    void on(const wire::Data& data,
            const wire::ReceiverState& state,
            const Locator& from,
            MonoTime now,
            IpAddress at);
    void on(const wire::DataFrag& data_frag, const wire::ReceiverState& state, MonoTime now);
    void on(const wire::Heartbeat& heartbeat, const wire::ReceiverState& state, MonoTime now);
    void on(const wire::HeartbeatFrag& heartbeat_frag,
            const wire::ReceiverState& state,
            MonoTime now);
    void on(const wire::Gap& gap, const wire::ReceiverState& state, MonoTime now);
    void on(const wire::AckNack& acknack, const wire::ReceiverState& state, MonoTime now);
    void on(const wire::NackFrag& nack_frag, const wire::ReceiverState& state, MonoTime now);
    [[nodiscard]] Source* source_of(const Guid& writer);
    [[nodiscard]] IngestReader* reader_of(const Guid& writer);
    void answer_for_echoes(const Guid& writer, const wire::Heartbeat& heartbeat);
    void acknowledge(const Guid& writer, Echo& echo, SequenceNumber through);
    // A writer that was refused matches readers of ours all the same. It never waits for them.
    void answer_refused(const Guid& writer, const wire::Heartbeat& heartbeat);
    // Its reader asks for nothing while its samples are dropped.
    void tell_pause(const Guid& writer);
    // It is for endpoints of SEDP or of the type look-up.
    template <class Submessage>
    [[nodiscard]] bool is_taken_by_discovery(const Submessage& submessage,
                                             const wire::ReceiverState& state,
                                             MonoTime now);
    template <class Submessage>
    void deliver(const Guid& writer, const Submessage& data, Timestamp timestamp, MonoTime now);
    void repeat_probes(MonoTime now);
    void answer_probes_by_process(const GuidPrefix& process);
    void ask(IngestReader& reader, const Guid& writer, MonoTime now);
    void touch(EntityId id, Replay& replay);
    void touch(IngestReader& reader);
    void note_deadlines();
    [[nodiscard]] rtps::DestinationPtr destination_of(
        const discovery::EndpointData& endpoint) const;
    void end_probes_of_replaced();
    void collect_events();

    GuidPrefix prefix_;
    ParticipantOptions options_;
    rtps::Outbox outbox_;
    rtps::Outbox spdp_outbox_;
    discovery::Spdp spdp_;
    discovery::Sedp sedp_;
    discovery::TypeLookup type_lookup_;
    discovery::ServerAnnouncer announcer_;
    discovery::StrangerBudget strangers_;
    std::unique_ptr<security::Security> security_;
    std::shared_ptr<rtps::ReceiveMemory> memory_;  // of all of readers_
    std::unordered_map<EntityId, IngestReader> readers_;
    std::unordered_map<Guid, Source> writers_;
    ReaderAliases aliases_{spdp_};
    EarlyData early_data_;
    HeldData held_data_;
    WriterLiveliness liveliness_;
    std::unordered_map<Guid, Echo> echoes_;             // by writer; none is the rule
    std::int32_t refused_count_{options_.first_count};  // of answers to writers that are refused
    std::unordered_map<EntityId, Replay> replays_;
    std::optional<rtps::StatefulWriter> own_writer_;
    bool is_own_writer_durable_{false};
    std::deque<EntityId> payload_wishes_;  // replay writers that may want some, in turn
    Deadlines<EntityId> deadlines_;        // of readers_ and replays_
    std::vector<EntityId> touched_;        // of readers_
    std::unordered_map<Guid, Probe> probes_;
    MonoTime probes_due_{MonoTime::max()};  // none of them is repeated earlier
    std::vector<rtps::ReceivedSample> samples_;
    std::deque<ParticipantEvent> events_;
    ParticipantCounters counters_;
    bool paused_{false};
    MonoTime last_input_{};
    // Datagrams come in runs of one writer; spares the look-up.
    std::pair<const Guid, Source>* last_source_{nullptr};
};

}  // namespace durability::participant
