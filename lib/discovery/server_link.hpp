// Learns from one Fast DDS discovery server which clients and endpoints exist. A state machine
// without I/O.
//
// A server never repeats what a GUID has acknowledged, so the daemon's own participants would learn
// nothing after a restart. The link is a separate super client without endpoints, and takes a new
// GUID for each session. Every session therefore begins with the server's complete list.
#pragma once

#include "discovery/discovery_event.hpp"
#include "discovery/server_port_probe.hpp"
#include "discovery/server_session.hpp"
#include "rtps/stateful_reader.hpp"
#include "wire/inline_qos.hpp"
#include "wire/message_reader.hpp"

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <variant>

namespace durability::discovery {

struct ServerFound {
    GuidPrefix prefix;
};
// The server no longer vouches for `clients`, which may well be alive.
struct ServerLost {
    std::string_view reason;
    std::set<GuidPrefix> clients;
};
struct ClientListed {
    ParticipantData data;
    bool is_new{false};  // in this session; all its endpoints follow
};
struct ClientLeft {
    GuidPrefix prefix;
    LossReason reason{};
};
struct EndpointLeft {
    Guid guid;
};
using ServerEvent = std::variant<ServerFound,
                                 ServerLost,
                                 ClientListed,
                                 ClientLeft,
                                 EndpointData,
                                 UnusableEndpoint,
                                 EndpointLeft,
                                 MalformedAnnouncement>;

struct ServerLinkOptions {
    Buffer seed;  // of the link's GUIDs; unique to this link and this run
    std::size_t max_clients{1'000};
    wire::StringLimits string_limits;
};

class ServerLink {
  public:
    // The link receives at the metatraffic locators of `host`, which outlives it.
    ServerLink(const ParticipantData& host, ServerLinkOptions options);

    // The link is idle until it has an address.
    void set_address(const Locator& server);
    // Any datagram that came to the host's ports.
    void receive(ByteView datagram, MonoTime now);
    // Nobody listens at `locator`.
    void on_refused(const Locator& locator);
    // Ends the link.
    void goodbye(MonoTime now);

    void tick(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;
    [[nodiscard]] std::optional<ServerEvent> next_event();
    [[nodiscard]] std::optional<rtps::Transmit> next_transmit();

    [[nodiscard]] std::optional<Locator> address() const;
    // The server's prefix; nothing while the server does not answer.
    [[nodiscard]] const std::optional<GuidPrefix>& server() const { return server_; }
    [[nodiscard]] const std::set<GuidPrefix>& clients() const { return clients_; }

  private:
    void begin_session(const Locator& server);
    [[nodiscard]] bool is_probing() const { return !server_ && !port_.is_open(); }
    void lose(std::string_view reason);
    void connect(const GuidPrefix& server, MonoTime now);
    void dispatch(const wire::Submessage& submessage, Timestamp timestamp, MonoTime now);
    void take_samples(MonoTime now);
    void take_sample(const rtps::ReceivedSample& sample, MonoTime now);
    void take_participant(const rtps::ReceivedSample& sample);
    void take_endpoint(const rtps::ReceivedSample& sample, MonoTime now);
    void take_departure(const rtps::ReceivedSample& sample, const wire::InlineQos& qos);
    void list_client(ParticipantData data);
    void release_endpoints();

    const ParticipantData& host_;
    ServerLinkOptions options_;
    std::optional<ServerSession> session_;
    ServerPortProbe port_;
    bool has_ended_{false};
    std::optional<GuidPrefix> server_;
    std::optional<ParticipantData> server_data_;  // listed as a client if it has endpoints
    std::array<std::unique_ptr<rtps::StatefulReader>, server_topics.size()> readers_;
    std::vector<rtps::ReceivedSample> samples_;
    std::set<GuidPrefix> clients_;
    // The server lists endpoints by topic. They are held back for a moment, and reported as simple
    // discovery would report them: in the order of their creation, and writers first.
    std::map<std::pair<bool, Guid>, EndpointData> held_;
    MonoTime held_until_{MonoTime::max()};
    std::deque<ServerEvent> events_;
};

}  // namespace durability::discovery
