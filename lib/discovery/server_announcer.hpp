// Announces one participant and its endpoints to the discovery servers, as an ordinary client. What
// a server sends back is acknowledged and dropped, because ServerLink learns it. A state machine
// without I/O.
#pragma once

#include "discovery/scope.hpp"
#include "discovery/sedp.hpp"
#include "discovery/server_session.hpp"
#include "discovery/spdp.hpp"

#include <deque>
#include <map>

namespace durability::discovery {

class ServerAnnouncer {
  public:
    // `spdp` has the participant and the servers' clients, and outlives this object. Numbers and
    // counts begin as those of Sedp do.
    ServerAnnouncer(const Spdp& spdp, SequenceNumber first_number, std::int32_t first_count);

    // The server answers, and is told everything.
    void add_server(ServerId id, const GuidPrefix& prefix, const Locator& address);
    void remove_server(ServerId id);

    // As Sedp::announce() and Sedp::retract(). A server tells all its clients, so it gets the
    // endpoint when the audience includes any of them.
    void announce(const EndpointData& data, Audience audience, bool stays_on_host);
    void retract(EntityId id);
    // The participant, the clients or an audience may have changed.
    void refresh() { is_stale_ = !servers_.empty(); }
    // The server lists this endpoint of the participant, perhaps from an earlier run.
    void note_listed(ServerId server, EntityId id);
    void goodbye();

    // False unless the submessage belongs to the exchange with a server.
    bool on(const wire::Submessage& submessage, const wire::ReceiverState& from, MonoTime now);
    // Has the servers answer now. True if one of them has answered since that time already.
    bool confirm(std::span<const ServerId> servers, MonoTime since);

    void tick(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;
    [[nodiscard]] std::optional<rtps::Transmit> next_transmit();
    [[nodiscard]] SequenceNumber last_number() const;
    [[nodiscard]] std::int32_t last_count() const;

  private:
    struct Local {
        EndpointData data;
        Audience audience;
        bool stays_on_host{false};
    };
    // What a server holds of an endpoint.
    enum class Form : std::uint8_t {
        outdated,
        current,
        parked  // a reader in a partition of its own, where it matches no writer
    };
    struct Server {
        std::vector<ServerId> ids;  // several entries of the configuration may lead to one server
        std::optional<ServerSession> session;
        std::map<EntityId, Form> told;
    };

    void begin_session(Server& server, const Locator& address);
    void end_session(Server& server);
    [[nodiscard]] Server* find(ServerId id);
    [[nodiscard]] bool is_wanted(const Local& local, const GuidPrefix& prefix, ServerId id) const;
    void update(const GuidPrefix& prefix, Server& server);

    const Spdp& spdp_;
    std::map<EntityId, Local> locals_;
    std::deque<EntityId> retracted_;  // the latest; a server may list them still
    std::map<GuidPrefix, Server> servers_;
    SequenceNumber last_number_;  // of the sessions that have ended, as is the count
    std::int32_t last_count_;
    MonoTime last_tick_{};
    bool is_stale_{false};
    bool has_ended_{false};
};

}  // namespace durability::discovery
