#include "discovery/server_announcer.hpp"

#include <algorithm>
#include <utility>

namespace durability::discovery {
namespace {

constexpr std::size_t max_retracted = 4'096;

// A server never matches an endpoint again that returns while its dispose is pending. So a reader
// that is to be hidden for a while changes its partition instead.
EndpointData parked(EndpointData reader) {
    reader.qos.partitions = {"durabilityd.parked"};
    return reader;
}

}  // namespace

ServerAnnouncer::ServerAnnouncer(const Spdp& spdp,
                                 SequenceNumber first_number,
                                 std::int32_t first_count)
    : spdp_(spdp), last_number_(previous(first_number)), last_count_(first_count - 1) {}

void ServerAnnouncer::begin_session(Server& server, const Locator& address) {
    server.session.emplace(ServerSession::Options{
        spdp_.own().guid.prefix, address, next(last_number_), last_count_ + 1});
    for (auto& [id, form] : server.told)
        form = Form::outdated;
    is_stale_ = true;
}

void ServerAnnouncer::end_session(Server& server) {
    last_number_ = std::max(last_number_, server.session->last_number());
    last_count_ = std::max(last_count_, server.session->last_count());
    server.session.reset();
}

void ServerAnnouncer::add_server(ServerId id, const GuidPrefix& prefix, const Locator& address) {
    Server& server = servers_[prefix];
    server.ids.push_back(id);
    if (server.session) end_session(server);
    begin_session(server, address);
}

void ServerAnnouncer::remove_server(ServerId id) {
    Server* const server = find(id);
    if (server == nullptr) return;
    server->ids.erase(std::ranges::find(server->ids, id));
    if (server->ids.empty()) end_session(*server);
    std::erase_if(servers_, [](const auto& entry) { return entry.second.ids.empty(); });
}

ServerAnnouncer::Server* ServerAnnouncer::find(ServerId id) {
    for (auto& [prefix, server] : servers_) {
        if (std::ranges::find(server.ids, id) != server.ids.end()) return &server;
    }
    return nullptr;
}

void ServerAnnouncer::announce(const EndpointData& data, Audience audience, bool stays_on_host) {
    const EntityId id = data.guid.entity;
    locals_.insert_or_assign(id, Local{data, std::move(audience), stays_on_host});
    std::erase(retracted_, id);
    for (auto& [prefix, server] : servers_) {
        if (server.told.contains(id)) server.told[id] = Form::outdated;
    }
    refresh();
}

void ServerAnnouncer::retract(EntityId id) {
    locals_.erase(id);
    if (retracted_.size() >= max_retracted) retracted_.pop_front();
    retracted_.push_back(id);
    refresh();
}

// An endpoint that is neither announced nor retracted may be about to return from the store.
void ServerAnnouncer::note_listed(ServerId server, EntityId id) {
    Server* const known = find(server);
    const bool is_retracted = std::ranges::find(retracted_, id) != retracted_.end();
    if (known == nullptr || (!is_retracted && !locals_.contains(id))) return;
    if (known->told.try_emplace(id, Form::outdated).second) refresh();
}

bool ServerAnnouncer::is_wanted(const Local& local, const GuidPrefix& prefix, ServerId id) const {
    const auto includes = [&](const GuidPrefix& peer) {
        return !local.audience || local.audience(peer);
    };
    if (!local.stays_on_host && includes(prefix)) return true;
    return std::ranges::any_of(spdp_.participants(), [&](const auto& entry) {
        const RemoteParticipant& remote = entry.second;
        const std::vector<ServerId>& servers = remote.sighting.servers;
        return std::ranges::find(servers, id) != servers.end() &&
               (!local.stays_on_host || remote.user->is_on_this_host) && includes(entry.first);
    });
}

void ServerAnnouncer::update(const GuidPrefix& prefix, Server& server) {
    ParticipantData own = spdp_.own();
    own.server_role = ServerRole::client;
    server.session->set_participant(std::move(own));
    std::erase_if(server.told, [&](const auto& entry) {
        if (locals_.contains(entry.first)) return false;
        server.session->dispose(entry.first);
        return true;
    });
    for (const auto& [id, local] : locals_) {
        const bool is_wanted_now = is_wanted(local, prefix, server.ids.front());
        if (!is_wanted_now && !server.told.contains(id)) continue;
        const Form form = is_wanted_now || id.is_writer() ? Form::current : Form::parked;
        if (std::exchange(server.told[id], form) == form) continue;
        server.session->announce(form == Form::parked ? parked(local.data) : local.data);
    }
}

void ServerAnnouncer::goodbye() {
    for (auto& [prefix, server] : servers_)
        server.session->goodbye(last_tick_);
    has_ended_ = true;
}

bool ServerAnnouncer::on(const wire::Submessage& submessage,
                         const wire::ReceiverState& from,
                         MonoTime now) {
    const auto server = servers_.find(from.source);
    if (server == servers_.end() || !server_topic_of(writer_of(submessage))) return false;
    ServerSession& session = *server->second.session;
    if (const auto* heartbeat = std::get_if<wire::Heartbeat>(&submessage)) {
        session.acknowledge(*heartbeat);
    } else if (const auto* acknack = std::get_if<wire::AckNack>(&submessage)) {
        session.on_acknack(*acknack, now);
    } else if (const auto* nack_frag = std::get_if<wire::NackFrag>(&submessage)) {
        session.on_nack_frag(*nack_frag, now);
    }
    return true;
}

bool ServerAnnouncer::confirm(std::span<const ServerId> servers, MonoTime since) {
    return std::ranges::any_of(servers, [&](ServerId id) {
        Server* const server = find(id);
        if (server == nullptr) return false;
        server->session->ask();
        return server->session->answered() >= since;
    });
}

void ServerAnnouncer::tick(MonoTime now) {
    if (has_ended_) return;
    last_tick_ = now;
    for (auto& [prefix, server] : servers_) {
        // The server may have dropped this participant and still know the link.
        if (server.session->is_silent()) {
            const Locator address = server.session->options().server;
            end_session(server);
            begin_session(server, address);
        }
        if (is_stale_) update(prefix, server);
        server.session->tick(now);
    }
    is_stale_ = false;
}

MonoTime ServerAnnouncer::next_deadline() const {
    if (has_ended_) return MonoTime::max();
    MonoTime due = is_stale_ ? MonoTime::min() : MonoTime::max();
    for (const auto& [prefix, server] : servers_)
        due = std::min(due, server.session->next_deadline());
    return due;
}

std::optional<rtps::Transmit> ServerAnnouncer::next_transmit() {
    for (auto& [prefix, server] : servers_) {
        if (auto transmit = server.session->outbox().next_transmit()) return transmit;
    }
    return std::nullopt;
}

SequenceNumber ServerAnnouncer::last_number() const {
    SequenceNumber last = last_number_;
    for (const auto& [prefix, server] : servers_)
        last = std::max(last, server.session->last_number());
    return last;
}

std::int32_t ServerAnnouncer::last_count() const {
    std::int32_t last = last_count_;
    for (const auto& [prefix, server] : servers_)
        last = std::max(last, server.session->last_count());
    return last;
}

}  // namespace durability::discovery
