#include "service/replication/replication.hpp"

#include "base/advice.hpp"
#include "discovery/endpoint_location.hpp"
#include "service/replay/replay.hpp"

namespace durability::service {

Replication::Replication(const DomainParts& parts, const ServiceAnnouncement& own)
    : parts_(parts), host_name_(own.host), orders_(parts.context), own_{.run = own.run} {}

void Replication::follow_config(MonoTime now) {
    membership_ = membership_of(parts_.context.config, host_name_);
    for (const std::string& name : membership_.others)
        members_.try_emplace(name);
    for (const auto& [peer, said] : daemons_)
        on_participant(peer, said, now);
    std::erase_if(members_,
                  [this](const auto& one) { return !membership_.others.contains(one.first); });
    orders_.keep_for(membership_.others);
    due_ = MonoTime::min();
}

void Replication::on_participant(const GuidPrefix& peer,
                                 const ServiceAnnouncement& said,
                                 MonoTime now) {
    const bool is_member = membership_.includes(said.membership);
    if (const auto known = sessions_.find(peer);
        known != sessions_.end() && (!is_member || known->second.run() != said.run ||
                                     known->second.name() != said.membership.name))
        end_session(peer, false, now);
    if (!is_member) return;
    members_.at(said.membership.name).location = parts_.replay_side.spdp().location_of(peer);
    if (sessions_.try_emplace(peer, parts_, orders_, peer, said.membership.name, said.run, now)
            .second)
        due_ = MonoTime::min();
}

void Replication::end_session(const GuidPrefix& peer, bool has_left, MonoTime now) {
    const auto ended = sessions_.extract(peer);
    if (!ended) return;
    const PeerSession& session = ended.mapped();
    Member& member = members_.at(session.name());
    member.has_left = has_left;
    member.lost = now;
    if (session.has_orders()) member.is_acquainted = false;
    if (!session.is_acquainted()) return;
    member.is_acquainted = true;
    member.lacking = session.lacking_topics();
}

void Replication::on_event(const participant::ParticipantEvent& event, MonoTime now) {
    const auto note = [&](const discovery::ParticipantData& data) {
        const auto said = service_announcement(data);
        if (said && said->role == ServiceRole::replay)
            on_participant(data.guid.prefix, daemons_[data.guid.prefix] = *said, now);
    };
    if (const auto* found = std::get_if<discovery::ParticipantFound>(&event)) {
        end_session(found->data.guid.prefix, false, now);
        note(found->data);
    } else if (const auto* changed = std::get_if<discovery::ParticipantChanged>(&event)) {
        note(changed->data);
    } else if (const auto* lost = std::get_if<discovery::ParticipantLost>(&event)) {
        daemons_.erase(lost->prefix);
        end_session(lost->prefix, lost->reason == discovery::LossReason::disposed, now);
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

void Replication::on_answer(std::uint64_t ticket, bool has_succeeded) {
    for (auto& [peer, session] : sessions_)
        session.on_answer(ticket, has_succeeded);
}

void Replication::on_disposes_held(const store::DisposesHeld& held) {
    // A group that is not open here cannot be fetched. Each sweep reports it again.
    const ServedGroup* const group = parts_.context.groups.find(held.group);
    if (group == nullptr || held_.contains(held.group)) return;
    const bool is_shared = group->is_replicated();
    if (is_shared) announce_change(group->meta.key.topic);
    held_[held.group] = {held.through, is_shared ? own_.last_change : 0};
    due_ = MonoTime::min();
}

void Replication::release_disposes() {
    std::erase_if(held_, [this](const auto& entry) {
        const HeldDisposes& held = entry.second;
        const auto lacks = [&](const auto& member) {
            return member.second.caught_up_with < held.change;
        };
        if (std::ranges::any_of(members_, lacks)) return false;
        parts_.context.commands.emplace_back(store::ReleaseDisposes{entry.first, held.through});
        return true;
    });
}

Status Replication::check_order() const {
    if (!orders_.is_full()) return {};
    return fail(Errc::resource_limit,
                format_advice("{0} purges and dismissals wait for a member that is away; start it, "
                              "or run '{ctl} remove-member NAME'",
                              OrderBook::most));
}

void Replication::add_order(Order order, MonoTime given, Now now) {
    order.pending = membership_.others;
    orders_.add(std::move(order), given, now);
    due_ = MonoTime::min();
}

void Replication::search(MonoTime now) {
    if (now < next_search_) return;
    next_search_ = after(now, Timing::endpoint_discovery);
    parts_.replay_side.announce_again(now);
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
    started_ = std::min(started_, now.mono);
    const bool probes = now.mono >= next_probe_;
    bool has_ended = false;
    discovered_ = std::min(discovered_, after(now.mono, Timing::peer_rediscovery));
    if (now.mono >= discovered_ || !sessions_.empty()) {
        discovered_ = MonoTime::min();
        has_ended = !std::exchange(early_topics_, {}).empty();
    }
    due_ = early_topics_.empty() ? MonoTime::max() : discovered_;
    for (auto& [peer, session] : sessions_) {
        has_ended = session.step(own_, membership_.others, now) || has_ended;
        std::uint64_t& caught_up_with = members_.at(session.name()).caught_up_with;
        caught_up_with =
            std::max(caught_up_with, std::min(session.caught_up_with(), own_.last_change));
        if (!session.is_busy() || !session.is_reachable()) continue;
        if (probes) {
            parts_.replay.reachability().monitor(peer, now.mono, now.mono);
            next_probe_ = after(now.mono, Timing::endpoint_discovery);
        }
        due_ = std::min(due_, next_probe_);
    }
    release_disposes();
    if (has_ended) due_ = MonoTime::min();  // for the samples and reports that have waited
    return has_ended;
}

bool Replication::has_peers() const {
    return std::ranges::any_of(sessions_,
                               [](const auto& one) { return one.second.is_reachable(); });
}

bool Replication::takes_copies(const GuidPrefix& sender, const std::string& topic) const {
    const auto session = sessions_.find(sender);
    return session != sessions_.end() && !orders_.concerns(session->second.name(), topic);
}

bool Replication::is_member_host(const Location& location) const {
    return std::ranges::any_of(members_, [&](const auto& entry) {
        const std::optional<Location>& there = entry.second.location;
        return there && !there->is_local && discovery::have_same_host(*there, location);
    });
}

void Replication::fetch(const std::string& topic, MonoTime now) {
    for (auto& [peer, session] : sessions_) {
        session.fetch(topic, now);
        due_ = MonoTime::min();
    }
}

void Replication::expect_peers(const std::string& topic) {
    if (discovered_ != MonoTime::min() && !members_.empty()) early_topics_.insert(topic);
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

std::vector<GuidPrefix> Replication::sessions_of(const std::string& member) const {
    std::vector<GuidPrefix> reachable;
    std::vector<GuidPrefix> others;
    for (const auto& [peer, session] : sessions_) {
        if (session.name() == member) (session.is_reachable() ? reachable : others).push_back(peer);
    }
    return reachable.empty() ? others : reachable;
}

bool Replication::may_have_more(const discovery::EndpointData& reader, MonoTime time) const {
    const discovery::Spdp& spdp = parts_.replay_side.spdp();
    const Location location = discovery::location_of(spdp, reader);
    const auto has_more = [&](const GuidPrefix& peer) {
        const PeerSession& session = sessions_.at(peer);
        // A daemon on the reader's host may have samples that do not leave that host.
        const bool is_nearer =
            !location.is_local && discovery::have_same_host(spdp.location_of(peer), location);
        return (is_nearer && session.is_reachable()) || session.may_have_more(reader, time);
    };
    return std::ranges::any_of(members_, [&](const auto& entry) {
        const auto& [name, member] = entry;
        if (!member.may_serve(location)) return false;
        const std::vector<GuidPrefix> peers = sessions_of(name);
        if (peers.empty()) return !member.is_acquainted || member.lacking.contains(reader.topic);
        return std::ranges::any_of(peers, has_more);
    });
}

Replication::Absence Replication::absence(const Location& reader) const {
    Absence worst = Absence::none;
    for (const auto& [name, member] : members_) {
        const std::vector<GuidPrefix> peers = sessions_of(name);
        if (!member.may_serve(reader) ||
            (!peers.empty() && sessions_.at(peers.front()).is_reachable()))
            continue;
        worst =
            std::max(worst, peers.empty() && member.has_left ? Absence::left : Absence::missing);
    }
    return worst;
}

}  // namespace durability::service
