// The endpoint discovery protocol (RTPS 2.5, 8.5.4) and the participant message protocol (8.4.13):
// the built-in endpoints, what was announced by others and what is announced by us. Rides on the
// reliable endpoints of rtps/; learns participants from whoever drives Spdp. Decides no matches. A
// machine: submessages and time go in, datagrams (Outbox) and events come out. Not thread-safe;
// belongs to one participant.
#pragma once

#include "base/time.hpp"
#include "discovery/builtin_endpoints.hpp"
#include "discovery/direct_messages.hpp"
#include "discovery/endpoint_data.hpp"
#include "discovery/endpoint_table.hpp"
#include "discovery/participant_data.hpp"
#include "discovery/sedp_event.hpp"
#include "discovery/spdp.hpp"
#include "model/guid.hpp"
#include "model/sequence_number.hpp"
#include "rtps/outbox.hpp"
#include "rtps/stateful_reader.hpp"
#include "wire/message_reader.hpp"
#include "wire/qos_parameters.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

namespace durability::discovery {

// Announcements are small: what a peer can make us hold stays far below what user data may take.
[[nodiscard]] rtps::ReaderLimits default_sedp_reader_limits();

// The participants that an endpoint is announced to; empty means everybody. It is called when the
// endpoint is announced, when a participant is found, and by refresh_audience(). A participant that
// was included once stays included until it is lost.
using Audience = std::function<bool(const GuidPrefix&)>;

struct SedpOptions {
    // Numbers of the built-in writers and counts of HEARTBEATs and ACKNACKs: above all those an
    // earlier run of this identity used (fact sheet 12.3). Numbers only just above: Fast DDS works
    // through each number it has not seen, also in the first HEARTBEAT of a writer; 10^6 cost it
    // seconds on a busy machine, and with seconds since 1970 it never gets to the end. So they are
    // kept on disk, not made from the time.
    SequenceNumber first_number{1};
    std::int32_t first_count{1};
    std::size_t max_writers{20'000};
    std::size_t max_readers{20'000};
    // Octets of announcements sent to a peer unasked, per built-in writer and repetition. Small,
    // because nobody knows yet whether the address is its own; the rest it asks for within a
    // round trip.
    std::size_t push_bytes{2'048};
    wire::StringLimits string_limits;
    rtps::ReaderLimits reader_limits{default_sedp_reader_limits()};
    // Set with DDS Security, which adds the secure topics. An endpoint for which it returns a value
    // is unusable.
    std::function<std::optional<UnusableEndpoint>(const EndpointData&)> denial{};
};

class Sedp {
  public:
    Sedp(GuidPrefix own, SedpOptions options);

    // From the events of Spdp. Everything announced is sent at once and repeated until it is
    // acknowledged; the endpoints of the other side are asked for from the start. A participant
    // that is known already begins anew.
    void add_participant(const ParticipantFound& found, MonoTime now, rtps::Outbox& outbox);
    // Other built-in endpoints than before are matched or dropped; its destination changes in
    // place.
    void change_participant(const ParticipantData& data, MonoTime now, rtps::Outbox& outbox);
    // Its endpoints are gone with it: a Lost event for each.
    void remove_participant(GuidPrefix prefix, LossReason reason);
    // For ParticipantReturned.
    void resume(GuidPrefix prefix, MonoTime now) { endpoints_.resume(prefix, now); }

    // Announces an own writer or reader, or its changed QoS; returns the number of the
    // announcement. Only `audience` learns of the endpoint. Readers are announced to Fast DDS
    // as expecting inline QoS, to nobody else (fact sheet 6.6). What stays on this host is told
    // to participants there. Sent by the next tick(), which is due at once.
    SequenceNumber announce(const EndpointData& data,
                            Audience audience = {},
                            bool stays_on_host = false);
    // Announces the endpoint to participants that its audience has come to include, if any.
    void refresh_audience(EntityId id);
    // Disposes it, also one that an earlier run announced and this one will not (12.3).
    void retract(EntityId local);
    // Disposes it only for the participants of `peers`, which its own audience has come to exclude.
    void retract_from(EntityId local, const Audience& peers);
    // Whether that peer has acknowledged the newest announcement of `local`.
    [[nodiscard]] bool acknowledged_by(GuidPrefix peer, EntityId local) const;

    // Whether `local` is announced, and that peer is in its audience.
    [[nodiscard]] bool is_announced_to(const GuidPrefix& peer, EntityId local) const;

    // Has the participant say something, if it lives.
    void ask(GuidPrefix prefix, rtps::Outbox& outbox);
    // Likewise for one that is lost here, if it still knows the daemon. Without DDS Security.
    void ask_missed(const rtps::DestinationPtr& metatraffic, rtps::Outbox& outbox);
    // As ask(), and has it say how many writers it has announced.
    void ask_for_writers(GuidPrefix prefix, MonoTime now, rtps::Outbox& outbox);
    // Likewise for its readers.
    void ask_for_readers(GuidPrefix prefix, MonoTime now, rtps::Outbox& outbox);

    // See DirectMessages. A participant without SEDP gets nothing.
    void send_message(const GuidPrefix& to, Buffer text, MonoTime now, rtps::Outbox& outbox);
    // The participant's last such message. Null: there was none.
    [[nodiscard]] const Buffer* message_from(const GuidPrefix& prefix) const;

    // The endpoints of a participant that announces them to a discovery server only.
    void add_relayed(EndpointData data);
    void refuse_relayed(UnusableEndpoint endpoint);
    void remove_relayed(const Guid& guid) { table_.remove(guid, LossReason::disposed, events_); }

    // False when it is for other endpoints.
    template <class Submessage>
    bool on(const Submessage& submessage,
            const wire::ReceiverState& from,
            MonoTime now,
            rtps::Outbox& outbox) {
        if (!endpoints_.concerns(submessage.reader, submessage.writer)) return false;
        note_heard(from, now, outbox);
        if constexpr (std::is_same_v<Submessage, wire::AckNack> ||
                      std::is_same_v<Submessage, wire::NackFrag>) {
            const auto receiver = receiver_of(from.source);
            if (receiver && receiver->writer == submessage.writer &&
                direct_.on(submessage, *receiver, now, outbox))
                return true;
        }
        endpoints_.on(submessage, from, now, outbox);
        take_news(now);
        return true;
    }
    // The participant speaks to our endpoints of SEDP.
    [[nodiscard]] bool is_heard(GuidPrefix prefix) const {
        const auto found = remotes_.find(prefix);
        return found != remotes_.end() && found->second.knows_us;
    }
    // The participant has answered a HEARTBEAT of ours by now.
    [[nodiscard]] bool has_answered(GuidPrefix prefix) const {
        return endpoints_.has_answered(prefix);
    }
    // The participant has not said yet how many writers it announces, or some have not arrived.
    [[nodiscard]] bool lacks_writers_of(const GuidPrefix& prefix) const;
    [[nodiscard]] static bool announces_writers(EntityId announcer);
    // The participant's last HEARTBEAT names announcements of readers that have not arrived.
    [[nodiscard]] bool lacks_readers_of(const GuidPrefix& prefix) const;

    // The greatest number of our announcements of writers, and whether a participant's
    // announcements have arrived up to its own such number.
    [[nodiscard]] SequenceNumber last_publication() const;
    [[nodiscard]] bool has_writers_of(const GuidPrefix& prefix, SequenceNumber last) const;

    void tick(MonoTime now, rtps::Outbox& outbox);
    // MonoTime::min(): at once; MonoTime::max(): never.
    [[nodiscard]] MonoTime next_deadline() const;
    [[nodiscard]] std::optional<SedpEvent> next_event();

    // The greatest number that any of the built-in writers used so far.
    [[nodiscard]] SequenceNumber last_number() const { return endpoints_.last_number(); }
    [[nodiscard]] const std::map<Guid, EndpointData>& writers() const { return table_.writers(); }
    [[nodiscard]] const std::map<Guid, EndpointData>& readers() const { return table_.readers(); }
    // Writers and readers of a topic, and of a type.
    [[nodiscard]] const std::set<Guid>& of_topic(const std::string& topic) const {
        return table_.of_topic(topic);
    }
    [[nodiscard]] const std::set<Guid>& of_type(const std::string& type) const {
        return table_.of_type(type);
    }
    [[nodiscard]] const EndpointData* find(const Guid& guid) const {
        return guid.entity.is_writer() ? find_writer(guid) : find_reader(guid);
    }
    // Endpoints that are not known because of what they announce.
    [[nodiscard]] const std::map<Guid, UnusableEndpoint>& unusable() const {
        return table_.unusable();
    }
    // Null when nothing of the kind is announced.
    [[nodiscard]] const EndpointData* find_writer(const Guid& guid) const;
    [[nodiscard]] const EndpointData* find_reader(const Guid& guid) const;

  private:
    // What is announced with a writer of ours: the number of each live announcement, and of which
    // endpoint it is.
    struct Announcements {
        BuiltinTopic& topic;
        std::map<SequenceNumber, EntityId> live;
    };
    struct Remote {
        VendorId vendor;  // of the participant, for the parameters that only some vendors mean
        MonoTime added{};
        bool knows_us{false};  // it has sent something to us by name
        // For each of announcements_: up to here they were reported as acknowledged.
        std::array<SequenceNumber, 4> acked{};
        rtps::DestinationPtr destination{};
        GuidPrefix process{};
        Buffer message{};
    };
    struct Local {
        SequenceNumber number;
        bool stays_on_host{false};
        SecurityInfo security_info;
        // These three are set only for an endpoint with an audience.
        Audience audience;
        std::shared_ptr<rtps::Recipients> recipients;
        rtps::Change announcement;
        // Of a writer whose liveliness is that of the participant.
        QosDuration liveliness_lease{infinite_qos_duration};
        LivelinessKind liveliness{LivelinessKind::automatic};
    };

    // The place in announcements_.
    [[nodiscard]] static std::size_t topic_of(EntityId endpoint, const SecurityInfo& info = {}) {
        return (info.has(SecurityInfo::discovery_protected) ? 2U : 0U) +
               (endpoint.is_writer() ? 0U : 1U);
    }
    // Anybody can write on the plain topics, so those change nothing that the secure ones
    // announced.
    [[nodiscard]] bool may_change(const Guid& announcer, const Guid& endpoint) const;
    // Where direct messages to and from the participant go: the secure topic, if both have it.
    [[nodiscard]] std::optional<DirectMessages::Receiver> receiver_of(
        const GuidPrefix& prefix) const;
    // True if the participant is a new recipient.
    static bool admit(Local& local, const GuidPrefix& peer);
    void set_audience(Local& local, Audience audience) const;
    [[nodiscard]] bool is_told(const Local& local, const GuidPrefix& peer) const;
    void admit_anew(const GuidPrefix& peer);
    void announce_again_to(const GuidPrefix& peer);
    // The first message that names us: what we sent before may have come too early for the peer.
    void note_heard(const wire::ReceiverState& from, MonoTime now, rtps::Outbox& outbox);
    // What the endpoints have received.
    void take_news(MonoTime now);
    void take_sample(const rtps::ReceivedSample& sample);
    void take_departure(const rtps::ReceivedSample& sample, const wire::InlineQos& qos);
    void take_announcement(const rtps::ReceivedSample& sample, Remote& remote);
    void refuse(const Guid& announcer, UnusableEndpoint endpoint);
    void take_acknowledgements();
    void report_acknowledged(const Announcements& announcements,
                             SequenceNumber& reported,
                             const rtps::AckedUpTo& acked);
    void report_malformed(const Guid& writer, wire::DecodeError error);

    void schedule_liveliness();
    void assert_liveliness(MonoTime now);
    void assert_liveliness(LivelinessKind kind, BuiltinTopic& topic);

    GuidPrefix own_;
    SedpOptions options_;
    BuiltinEndpoints endpoints_;
    // Publications and subscriptions; with DDS Security their secure counterparts follow.
    std::vector<Announcements> announcements_;
    BuiltinTopic* messages_{nullptr};
    BuiltinTopic* secure_messages_{nullptr};  // null without DDS Security

    EndpointTable table_;
    DirectMessages direct_;
    std::unordered_map<GuidPrefix, Remote> remotes_;
    std::map<EntityId, Local> locals_;

    // Time between two liveliness messages: infinite while no local writer promises any.
    Duration liveliness_period_{infinite_duration};
    std::optional<MonoTime> liveliness_sent_;

    std::deque<SedpEvent> events_;
};

}  // namespace durability::discovery
