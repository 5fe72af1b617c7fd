// What one client participant sends to one Fast DDS discovery server: reliable announcements of
// itself and its endpoints, and a HEARTBEAT each second. The HEARTBEAT renews the client's lease,
// and a server that has forgotten the client does not answer it. A state machine without I/O.
//
// A server accepts eProsima's vendor id only. No message outside a session carries that id.
#pragma once

#include "base/time.hpp"
#include "discovery/endpoint_data.hpp"
#include "discovery/participant_data.hpp"
#include "rtps/outbox.hpp"
#include "rtps/stateful_writer.hpp"

#include <array>

namespace durability::discovery {

// The built-in topics that a client and its server exchange.
struct ServerTopic {
    EntityId writer;
    EntityId reader;
};
inline constexpr std::array<ServerTopic, 3> server_topics{
    {{entity::spdp_writer, entity::spdp_reader},
     {entity::publications_writer, entity::publications_reader},
     {entity::subscriptions_writer, entity::subscriptions_reader}}};
// The index in server_topics; nothing for another writer.
[[nodiscard]] std::optional<std::size_t> server_topic_of(EntityId writer);
[[nodiscard]] EntityId writer_of(const wire::Submessage& submessage);

class ServerSession {
  public:
    struct Options {
        GuidPrefix own;
        Locator server;
        // Above everything that `own` has sent to the server before. A server remembers the last
        // number of a client whose lease has expired.
        SequenceNumber first_number{1};
        std::int32_t first_count{1};
    };
    explicit ServerSession(const Options& options);

    // The first call must precede the first tick(). An unchanged value costs nothing.
    void set_participant(ParticipantData own);
    void announce(EndpointData endpoint);
    void dispose(EntityId endpoint);
    // Sends the participant's dispose at once. The session must not be ticked afterwards.
    void goodbye(MonoTime now);
    // Sends a HEARTBEAT that moves answered().
    void ask();
    // Sends a HEARTBEAT that names no sample. A server ignores it; a closed port refuses it.
    void probe();

    void on_acknack(const wire::AckNack& acknack, MonoTime now);
    void on_nack_frag(const wire::NackFrag& nack_frag, MonoTime now);
    // Acknowledges all that the HEARTBEAT names, for a client that has no use for it.
    void acknowledge(const wire::Heartbeat& heartbeat);

    void tick(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;

    // The time of the server's last ACKNACK; MonoTime::min() before the first.
    [[nodiscard]] MonoTime answered() const { return answered_; }
    // The server has left the HEARTBEATs of three seconds unanswered.
    [[nodiscard]] bool is_silent() const;
    [[nodiscard]] const Options& options() const { return options_; }
    [[nodiscard]] const rtps::DestinationPtr& destination() const { return destination_; }
    [[nodiscard]] rtps::Outbox& outbox() { return outbox_; }
    [[nodiscard]] SequenceNumber last_number() const;
    [[nodiscard]] std::int32_t last_count() const;

  private:
    void add(std::size_t topic, const Guid& subject, Buffer payload);
    void match(std::size_t topic, MonoTime now);
    [[nodiscard]] MonoTime next_heartbeat() const;

    Options options_;
    rtps::DestinationPtr destination_;
    rtps::Outbox outbox_;
    std::array<rtps::StatefulWriter, server_topics.size()> writers_;
    ParticipantData own_;
    std::int32_t acknack_count_;
    MonoTime answered_{MonoTime::min()};
    MonoTime asked_{MonoTime::min()};
    int unanswered_{0};  // HEARTBEATs are counted, so that a stall of the daemon is no silence
};

}  // namespace durability::discovery
