// The servers of network.discovery_servers: a link to each, whose news goes to both participants.
// Knows which clients and endpoints the servers vouch for. No I/O.
#pragma once

#include "discovery/server_link.hpp"
#include "model/status.hpp"
#include "service/core/context.hpp"
#include "service/core/domain_options.hpp"

#include <deque>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace durability::service {

class DiscoveryServers {
  public:
    DiscoveryServers(Context& context,
                     const Participants& participants,
                     const DomainOptions& options);

    // See DomainOptions::server_addresses.
    void set_addresses(std::span<const std::optional<Locator>> addresses);
    // The links use the ports of the ingest participant, so these three are that participant's.
    void receive(ByteView datagram, MonoTime now);
    void on_refused(const Locator& locator);
    [[nodiscard]] std::optional<rtps::Transmit> next_transmit();
    void goodbye(MonoTime now);

    // Leaves events in the participants.
    void tick(Now now);
    [[nodiscard]] MonoTime next_deadline() const;

    [[nodiscard]] std::vector<DiscoveryServerStatus> status() const;
    // A sentence for each server that does not answer or knows nothing of the topic.
    [[nodiscard]] std::vector<std::string> remarks(const std::string& topic) const;

  private:
    struct Server {
        std::string name;  // as configured
        discovery::ServerId id{0};
        discovery::ServerLink link;
        MonoTime found{};  // in the current session
    };

    void on(Server& server, const discovery::ServerFound& found, Now now);
    void on(const Server& server, const discovery::ServerLost& lost, Now now);
    void on(const Server& server, const discovery::ClientListed& client, Now now);
    void on(const Server& server, const discovery::ClientLeft& left, Now now);
    void on(const Server& server, const discovery::EndpointData& endpoint, Now now);
    void on(const Server& server, const discovery::UnusableEndpoint& endpoint, Now now);
    void on(const Server& server, const discovery::EndpointLeft& left, Now now);
    void on(const Server& server, const discovery::MalformedAnnouncement& malformed, Now now);
    [[nodiscard]] bool is_listed(const GuidPrefix& client) const;
    void check_clients(MonoTime now);

    Context& context_;
    const Participants& participants_;
    std::deque<Server> servers_;
    // Endpoints of clients that a new session has listed, and until when the server may list them
    // too. The others were deleted between two sessions.
    std::map<Guid, MonoTime> unconfirmed_;
    MonoTime next_check_{MonoTime::min()};
};

}  // namespace durability::service
