// The part of Spdp for DDS Security, where an announcement alone proves nothing.
#include "discovery/departure.hpp"
#include "discovery/peer_facts.hpp"
#include "discovery/spdp.hpp"

#include <utility>

namespace durability::discovery {

ParticipantData Spdp::unproven(ParticipantData data) const {
    if (!options_.needs_admission) return data;
    data.builtin_endpoints &= ~builtin_endpoint::security;
    std::erase_if(data.properties, [](const auto& property) {
        return property.first.starts_with(own_property_prefix);
    });
    return data;
}

void Spdp::admit(const ParticipantData& proven, MonoTime now) {
    const GuidPrefix prefix = proven.guid.prefix;
    const auto found = participants_.find(prefix);
    if (found == participants_.end()) return;
    RemoteParticipant& remote = found->second;
    // The address in use has carried the proof, so it stays in use if the participant names it.
    const bool was_confirmed = std::exchange(remote.confirmed, true);
    const MonoTime announced = remote.announced;
    update(remote, proven, remote.metatraffic->locators.front(), now);
    remote.announced = announced;
    remote.confirmed = was_confirmed;
    remote.admission = Admission::authenticated;
    acquaint(remote);
    const auto waiting = unreported_.find(prefix);
    if (waiting != unreported_.end() && waiting->second.due == MonoTime::max())
        report_found(prefix);
}

void Spdp::admit_unauthenticated(const GuidPrefix& prefix) {
    const auto found = participants_.find(prefix);
    if (found == participants_.end() || found->second.admission != Admission::pending) return;
    found->second.admission = Admission::unauthenticated;
    if (unreported_.at(prefix).due == MonoTime::max()) report_found(prefix);
}

void Spdp::send_reintroductions(rtps::Outbox& outbox) {
    for (const auto& [prefix, says_goodbye] : std::exchange(reintroductions_, {})) {
        const RemoteParticipant* remote = find(prefix);
        if (remote == nullptr) continue;
        if (says_goodbye) {
            send(remote->metatraffic,
                 encode_departure(own_.guid),
                 encode_participant_key(own_.guid),
                 PayloadKind::key,
                 outbox);
        }
        announce_to(*remote, outbox);
    }
}

void Spdp::suspend(const GuidPrefix& prefix) {
    const auto found = participants_.find(prefix);
    if (found == participants_.end() || found->second.admission == Admission::pending) return;
    RemoteParticipant& remote = found->second;
    report_found(prefix);
    events_.emplace_back(ParticipantLost{
        prefix, LossReason::lease_expired, remote.heard, process_of(remote.data), true});
    remote.admission = Admission::pending;
    remote.knows_us = false;
    remote.data = unproven(std::move(remote.data));
    unreported_[prefix] = {MonoTime::max(), false};
}

}  // namespace durability::discovery
