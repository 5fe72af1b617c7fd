#include "service/replication/replication.hpp"

#include "discovery/endpoint_location.hpp"
#include "service/replay/replay.hpp"

namespace durability::service {

void Replication::on_participant(const discovery::ParticipantData& data, MonoTime now) {
    const GuidPrefix& peer = data.guid.prefix;
    const auto said = service_announcement(data);
    if (!said || said->role != ServiceRole::replay) return;
    daemons_[peer] = *said;
    if (sessions_.contains(peer) && sessions_.at(peer).run() != said->run) sessions_.erase(peer);
    if (said->protocol > 0 && sessions_.try_emplace(peer, parts_, peer, said->run, now).second)
        due_ = MonoTime::min();
}

void Replication::on_event(const participant::ParticipantEvent& event, MonoTime now) {
    if (const auto* found = std::get_if<discovery::ParticipantFound>(&event)) {
        sessions_.erase(found->data.guid.prefix);
        on_participant(found->data, now);
    } else if (const auto* changed = std::get_if<discovery::ParticipantChanged>(&event)) {
        on_participant(changed->data, now);
    } else if (const auto* lost = std::get_if<discovery::ParticipantLost>(&event)) {
        daemons_.erase(lost->prefix);
        sessions_.erase(lost->prefix);
    } else if (const auto* writer = std::get_if<discovery::WriterFound>(&event)) {
        // The topic's writer may run where only that daemon has discovered it so far.
        const auto session = sessions_.find(writer->data.guid.prefix);
        if (session != sessions_.end() &&
            parts_.context.groups.of_topic(writer->data.topic).empty())
            session->second.fetch(writer->data.topic, now);
    } else if (const auto* reader = std::get_if<discovery::ReaderFound>(&event)) {
        for (auto& [peer, session] : sessions_)
            session.on_reader_found(reader->data, now);
    }
}

void Replication::on_listed(const store::SamplesListed& listed) {
    for (auto& [peer, session] : sessions_)
        session.on_listed(listed);
}

// A change without a name stands for all topics.
void Replication::compare_all(MonoTime now) {
    ++own_.last_change;
    own_.changes.clear();
    for (auto& [peer, session] : sessions_)
        session.list_topics(now);
    if (!sessions_.empty()) due_ = MonoTime::min();
}

bool Replication::tick(Now now) {
    if (own_.last_announcement.value == 0)
        own_.last_announcement = parts_.replay_side.sedp().last_publication();
    const bool probes = now.mono >= next_probe_;
    bool has_ended = false;
    discovered_ = std::min(discovered_, after(now.mono, Timing::peer_rediscovery));
    if (now.mono >= discovered_ || !sessions_.empty()) {
        discovered_ = MonoTime::min();
        has_ended = !std::exchange(early_topics_, {}).empty();
    }
    due_ = early_topics_.empty() ? MonoTime::max() : discovered_;
    for (auto& [peer, session] : sessions_) {
        has_ended = session.step(own_, now) || has_ended;
        if (!session.is_busy() || !session.is_reachable()) continue;
        if (probes) {
            parts_.replay.reachability().monitor(peer, now.mono, now.mono);
            next_probe_ = after(now.mono, Timing::endpoint_discovery);
        }
        due_ = std::min(due_, next_probe_);
    }
    if (has_ended) due_ = MonoTime::min();  // for the samples and reports that have waited
    return has_ended;
}

bool Replication::has_peers() const {
    return std::ranges::any_of(sessions_,
                               [](const auto& one) { return one.second.is_reachable(); });
}

void Replication::fetch(const std::string& topic, MonoTime now) {
    for (auto& [peer, session] : sessions_) {
        session.fetch(topic, now);
        due_ = MonoTime::min();
    }
}

void Replication::expect_peers(const std::string& topic) {
    if (discovered_ != MonoTime::min()) early_topics_.insert(topic);
}

void Replication::announce_change(const std::string& topic) {
    constexpr std::size_t most_changes = 16;
    ++own_.last_change;
    own_.changes.push_back(topic);
    while (own_.changes.size() > most_changes ||
           encode(own_).size() > SyncMessage::most_change_bytes)
        own_.changes.erase(own_.changes.begin());
    if (!sessions_.empty()) due_ = MonoTime::min();
}

void Replication::announce_exit(const Guid& writer) {
    if (own_.exits.size() == SyncMessage::most_exits) own_.exits.erase(own_.exits.begin());
    own_.exits.push_back(writer);
}

bool Replication::is_fetching(const std::string& topic, MonoTime time) const {
    return early_topics_.contains(topic) || std::ranges::any_of(sessions_, [&](const auto& one) {
               return one.second.is_fetching(topic, time);
           });
}

bool Replication::may_have_more(const discovery::EndpointData& reader, MonoTime time) const {
    const discovery::Spdp& spdp = parts_.replay_side.spdp();
    const Location location = discovery::location_of(spdp, reader);
    return std::ranges::any_of(daemons_, [&](const auto& entry) {
        const GuidPrefix& peer = entry.first;
        const Location there = spdp.location_of(peer);
        if (!there.is_local && location.is_confined) return false;
        const auto session = sessions_.find(peer);
        // An older release cannot be asked, so it counts if only that daemon has the topic.
        if (session == sessions_.end()) {
            const auto is_its = [&](const Guid& endpoint) { return endpoint.prefix == peer; };
            return parts_.context.groups.of_topic(reader.topic).empty() &&
                   std::ranges::any_of(parts_.replay_side.sedp().of_topic(reader.topic), is_its);
        }
        // A host that has lost its store returns under another identity.
        const auto is_successor = [&](const auto& other) {
            return other.second.is_reachable() &&
                   daemons_.at(other.first).host == entry.second.host;
        };
        if (!session->second.is_reachable() && std::ranges::any_of(sessions_, is_successor))
            return false;
        // A daemon on the reader's host may have samples that do not leave that host.
        const bool is_nearer = !location.is_local && discovery::have_same_host(there, location);
        return (is_nearer && session->second.is_reachable()) ||
               session->second.may_have_more(reader, time);
    });
}

std::vector<OtherDaemonStatus> Replication::status(MonoTime now) const {
    std::vector<OtherDaemonStatus> daemons;
    for (const auto& [peer, said] : daemons_) {
        const discovery::RemoteParticipant* const remote = parts_.replay_side.spdp().find(peer);
        if (remote == nullptr) continue;
        const auto session = sessions_.find(peer);
        SyncState state = session == sessions_.end() ? SyncState::too_old
                                                     : session->second.state(own_.last_change);
        const Duration silence = now - std::max(remote->announced, remote->found);
        if (silence > Timing::peer_silence) state = SyncState::unreachable;
        daemons.push_back({said.host, to_string(peer), said.priority, state, silence});
        if (session != sessions_.end())
            daemons.back().declined_topics = session->second.declined_topics();
    }
    return daemons;
}

}  // namespace durability::service
