#include "security/peer_admission.hpp"

#include "security/crypto/validity.hpp"
#include "security/handshake_abort.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace durability::security {
namespace {

using discovery::Admission;
using discovery::LossReason;

constexpr Duration probe_interval = std::chrono::milliseconds{100};
constexpr Duration slow_probe_interval = std::chrono::milliseconds{500};
// A peer that announces itself and answers no probe for so long has probably forgotten its keys.
// The same silence confirms a clear goodbye.
constexpr Duration answer_timeout = std::chrono::seconds{1};
// Messages that were on their way with a goodbye do not disprove it.
constexpr Duration goodbye_reordering = std::chrono::milliseconds{100};
// A lost peer keeps its link as long as the service remembers it. After a clear goodbye, a peer
// that lives after all announces itself much sooner.
constexpr Duration lost_link_timeout = std::chrono::hours{24};
constexpr Duration departed_link_timeout = std::chrono::minutes{5};
constexpr Duration cleanup_interval = std::chrono::seconds{30};

// The standard demands little more than the GUID in a handshake. Stock peers sign everything.
discovery::ParticipantData completed(discovery::ParticipantData proven,
                                     const discovery::ParticipantData& announced) {
    if (proven.metatraffic_unicast.empty() && proven.default_unicast.empty()) {
        proven = announced;
        proven.builtin_endpoints |= discovery::builtin_endpoint::security;
    }
    if (proven.vendor == vendor::unknown) proven.vendor = announced.vendor;
    proven.is_secured = true;
    return proven;
}

bool has_same_rights(const Identity& one, const Identity& other) {
    return one.certificate_pem() == other.certificate_pem() &&
           one.signed_permissions() == other.signed_permissions();
}

}  // namespace

PeerAdmission::PeerAdmission(const SecurityParts& parts)
    : parts_(parts),
      authenticator_({parts.context, parts.spdp, parts.strangers, parts.notices, abort_handshake},
                     {parts.limits.handshakes, parts.limits.handshake_size}) {}

void PeerAdmission::on_announcement(const discovery::UnprovenAnnouncement& announcement,
                                    MonoTime now) {
    const GuidPrefix& peer = announcement.prefix;
    const discovery::RemoteParticipant* remote = parts_.spdp.find(peer);
    if (remote == nullptr) return;
    if (Link* const link = parts_.links.find(peer)) {
        Presence& presence = connect(*remote, *link, now);
        if (announcement.is_goodbye && presence.goodbye == MonoTime::max()) {
            presence.goodbye = now;
            presence.next_probe = now;
        }
        if (remote->confirmed && presence.asked != MonoTime::max())
            presence.announced = std::min(presence.announced, now);
        if (announcement.is_goodbye) due_ = now;
    } else if (remote->data.is_secured) {
        // A peer that is only remembered may have ended long ago.
        if (remote->confirmed) authenticator_.request(peer, now);
    } else if (parts_.context.credentials.governance().allow_unauthenticated) {
        parts_.spdp.admit_unauthenticated(peer);
    } else if (remote->confirmed) {
        refuse(peer,
               {"it does not use DDS Security",
                "run it in an enclave of the keystore, with ROS_SECURITY_ENABLE=true"});
    }
}

PeerAdmission::Presence& PeerAdmission::connect(const discovery::RemoteParticipant& remote,
                                                Link& link,
                                                MonoTime now) {
    const GuidPrefix& peer = remote.data.guid.prefix;
    Presence& presence = present_[peer];
    if (presence.destination == remote.metatraffic && link.channel().is_connected())
        return presence;
    presence = {
        .destination = remote.metatraffic, .asked = now, .next_probe = after(now, probe_interval)};
    const std::int32_t count = std::max(parts_.first_count, parts_.key_outbox.last_count() + 1);
    link.channel().connect(presence.destination, count, now, parts_.key_outbox);
    parts_.links.set_present(peer);
    due_ = now;
    return presence;
}

void PeerAdmission::on_key_exchange(const GuidPrefix& peer,
                                    const wire::Submessage& submessage,
                                    bool is_fresh,
                                    MonoTime now) {
    const auto presence = present_.find(peer);
    Link* const link = parts_.links.edit(peer);
    if (presence == present_.end() || link == nullptr) return;
    link->receive(submessage, now, parts_.key_outbox);
    due_ = std::min(due_, link->channel().next_deadline());
    if (!is_fresh || !std::holds_alternative<wire::AckNack>(submessage) ||
        !link->has_builtin_keys() || std::exchange(presence->second.is_proven, true))
        return;
    presence->second.asked = presence->second.announced = MonoTime::max();
    authenticator_.settle(peer);
    refused_.erase(peer);
    parts_.spdp.admit(link->data(), now);
}

void PeerAdmission::on_proven_goodbye(const GuidPrefix& peer) {
    parts_.spdp.remove(peer, LossReason::disposed);
    present_.erase(peer);
    const DomainGovernance& governance = parts_.context.credentials.governance();
    if (governance.discovery.is_protected() || governance.message.is_protected())
        parts_.links.erase(peer);
}

void PeerAdmission::on_lost(const GuidPrefix& peer, MonoTime now) {
    if (parts_.spdp.find(peer) != nullptr) return;  // only suspended
    authenticator_.forget(peer);
    const auto presence = present_.extract(peer);
    const bool has_departed = presence && presence.mapped().goodbye != MonoTime::max();
    refused_.erase(peer);
    if (Link* const link = parts_.links.find(peer)) {
        link->channel().disconnect();
        parts_.links.set_lost(peer,
                              after(now, has_departed ? departed_link_timeout : lost_link_timeout));
        parts_.links.expire(parts_.limits.lost_peers, now);
    }
}

void PeerAdmission::on_port_closed(const Locator& locator) {
    for (const auto& [peer, presence] : present_) {
        const discovery::RemoteParticipant* remote = parts_.spdp.find(peer);
        if (presence.goodbye == MonoTime::max() || remote == nullptr) continue;
        if (std::ranges::count(remote->metatraffic->locators, locator) != 0 ||
            std::ranges::count(remote->user->locators, locator) != 0)
            parts_.spdp.remove(peer, LossReason::disposed);
    }
}

void PeerAdmission::drop_expired() {
    for (const GuidPrefix& peer : parts_.links.peers()) {
        const Identity identity = parts_.links.find(peer)->identity();
        if (parts_.context.now <= identity.not_after()) continue;
        parts_.spdp.suspend(peer);
        parts_.links.erase(peer);
        if (present_.erase(peer) == 0) continue;
        refuse(peer,
               {fmt::format("the certificate or grant of {} expired on {}",
                            identity.subject(),
                            utc_text(identity.not_after())),
                std::string(cure_renew_enclave)});
    }
}

void PeerAdmission::establish(const GuidPrefix& peer, Agreement agreement, MonoTime now) {
    const discovery::RemoteParticipant& remote = *parts_.spdp.find(peer);
    agreement.peer.data = completed(std::move(agreement.peer.data), remote.data);
    const std::unique_ptr<Link> earlier =
        parts_.links.put(std::make_unique<Link>(std::move(agreement),
                                                parts_.context.own.guid.prefix,
                                                parts_.own,
                                                parts_.limits.replay_window));
    Link& link = *parts_.links.find(peer);
    link.share_builtin_keys();
    if (earlier && remote.admission == Admission::authenticated &&
        has_same_rights(earlier->identity(), link.identity())) {
        // Only the peer had lost the other side. The service notices nothing.
        for (const EndpointPair& pair : link.inherit(*earlier)) {
            link.match(pair);
            if (parts_.sedp.is_announced_to(peer, pair.local)) link.share_keys(pair.local);
        }
    } else {
        parts_.spdp.suspend(peer);
    }
    connect(remote, link, now);
}

void PeerAdmission::refuse(const GuidPrefix& peer, Refusal refusal) {
    const discovery::RemoteParticipant* remote = parts_.spdp.find(peer);
    // Anybody can begin a handshake in the name of an admitted peer.
    if (remote == nullptr || remote->admission == Admission::authenticated) return;
    if (parts_.context.credentials.governance().allow_unauthenticated &&
        parts_.links.find(peer) == nullptr)
        parts_.spdp.admit_unauthenticated(peer);
    // A peer that was refused for a reason falls silent, and that timeout is no news.
    if (!refused_.try_emplace(peer, refusal).second) return;
    parts_.notices.push_back(
        {Notice::Kind::authentication_failed, std::move(refusal), {peer, entity::participant}});
}

MonoTime PeerAdmission::monitor(const GuidPrefix& peer, Presence& presence, MonoTime now) {
    const discovery::RemoteParticipant* remote = parts_.spdp.find(peer);
    Link* const link = parts_.links.find(peer);
    if (remote == nullptr || link == nullptr) return MonoTime::max();
    if (link->channel().next_deadline() <= now)
        parts_.links.edit(peer)->tick(now, parts_.key_outbox);
    if (presence.is_proven && remote->heard > presence.asked) {
        presence.asked = presence.announced = MonoTime::max();
        authenticator_.settle(peer);
    }
    if (remote->heard > after(presence.goodbye, goodbye_reordering))
        presence.goodbye = MonoTime::max();
    if (now >= after(presence.goodbye, answer_timeout)) {
        parts_.spdp.remove(peer, LossReason::disposed);
        return MonoTime::max();
    }
    // An idle peer sends only clear announcements, so it is probed well within its lease.
    const Duration lease = parts_.spdp.lease_of(*remote);
    const MonoTime idle_from = after(remote->heard, lease / 3);
    if (presence.is_proven && presence.goodbye == MonoTime::max() && now < idle_from)
        return std::min(idle_from, link->channel().next_deadline());
    presence.asked = std::min(presence.asked, now);
    const bool is_silent = now >= after(presence.asked, answer_timeout);
    if (now >= presence.next_probe) {
        const Duration interval = is_silent ? slow_probe_interval : probe_interval;
        presence.next_probe = after(now, std::min(interval, lease / 10));
        if (presence.is_proven) {
            parts_.sedp.ask(peer, parts_.outbox);
        } else {
            link->channel().ask(parts_.key_outbox);
        }
    }
    // The handshake runs beside the old keys. A peer that still has those ignores it.
    if (now >= after(presence.announced, answer_timeout)) {
        presence.announced = MonoTime::max();
        authenticator_.request(peer, now);
    }
    return std::min(presence.next_probe, link->channel().next_deadline());
}

void PeerAdmission::tick(MonoTime now) {
    if (now >= cleanup_due_) {
        cleanup_due_ = after(now, cleanup_interval);
        authenticator_.forget_unknown();
        parts_.links.expire(parts_.limits.lost_peers, now);
    }
    for (const GuidPrefix& peer : authenticator_.take_stalled(now)) {
        // Fast DDS 2.9 can lose the match of its handshake endpoints when it discovers two
        // participants at once. With keys, the peer may hold samples for us, and must not forget.
        const discovery::RemoteParticipant* remote = parts_.spdp.find(peer);
        if (remote != nullptr && remote->data.vendor == vendor::eprosima &&
            remote->admission == Admission::pending && parts_.links.find(peer) == nullptr)
            parts_.spdp.reintroduce(peer);
    }
    for (Authenticator::Outcome& outcome : authenticator_.tick(now)) {
        if (outcome.result) {
            establish(outcome.peer, *std::move(outcome.result), now);
        } else {
            refuse(outcome.peer, std::move(outcome.result.error()));
        }
    }
    if (now < due_) return;
    due_ = MonoTime::max();
    for (auto& [peer, presence] : present_)
        due_ = std::min(due_, monitor(peer, presence, now));
}

MonoTime PeerAdmission::next_deadline() const {
    return std::min({due_, cleanup_due_, authenticator_.next_deadline()});
}

void PeerAdmission::restore(const KeyRecords& records, MonoTime now) {
    cleanup_due_ = after(now, cleanup_interval);
    for (const auto& [name, record] : records) {
        const auto peer =
            parse_guid(name.substr(0, name.find('.')) + ':' + to_string(entity::participant));
        if (!peer) continue;
        authenticator_.restore(name, peer->prefix, record);
        if (!LinkTable::is_record(name)) continue;
        auto link =
            Link::restore(record, parts_.context, parts_.own, parts_.limits.replay_window, now);
        if (link && link->data().guid == *peer) {
            parts_.links.put(std::move(link));
            parts_.links.set_lost(peer->prefix, after(now, lost_link_timeout));
        } else {
            parts_.links.erase(peer->prefix);
        }
    }
}

void PeerAdmission::take_records(KeyRecords& records) {
    authenticator_.take_records(records);
    parts_.links.take_records(records);
}

}  // namespace durability::security
