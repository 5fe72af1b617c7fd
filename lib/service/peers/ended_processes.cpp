#include "service/peers/ended_processes.hpp"

#include "discovery/peer_facts.hpp"
#include "service/core/timing.hpp"
#include "service/peers/precedence.hpp"

#include <algorithm>

namespace durability::service {

void EndedProcesses::note_lost_port(const discovery::Spdp& spdp,
                                    const Locator& locator,
                                    const GuidPrefix& owner,
                                    MonoTime now) {
    if (!locator.is_udp() || locator.is_multicast() || !spdp.is_own_address(locator.ip())) return;
    for (const auto& [prefix, remote] : spdp.participants()) {
        // Another daemon returns under its old identity.
        if (remote.user->is_on_this_host && remote.admission != discovery::Admission::pending &&
            std::ranges::count(remote.metatraffic->locators, locator) > 0 &&
            discovery::process_of(remote.data) != owner && !service_announcement(remote.data) &&
            !had_ended(spdp, prefix, MonoTime::max()))
            portless_[prefix] = {remote.heard, now};
    }
}

void EndedProcesses::on_event(const discovery::Spdp& spdp,
                              const participant::ParticipantEvent& event,
                              MonoTime now) {
    if (const auto* found = std::get_if<discovery::ParticipantFound>(&event)) {
        const discovery::RemoteParticipant* remote = spdp.find(found->data.guid.prefix);
        // The participants of other vendors may share a port without naming their process.
        const bool owns_port =
            found->data.vendor == vendor::eclipse || found->data.vendor == vendor::eprosima;
        if (remote == nullptr || !remote->confirmed || !remote->user->is_on_this_host || !owns_port)
            return;
        for (const Locator& locator : remote->metatraffic->locators)
            note_lost_port(spdp, locator, discovery::process_of(remote->data), now);
    } else if (const auto* lost = std::get_if<discovery::ParticipantLost>(&event)) {
        const auto known = portless_.extract(lost->prefix);
        if (known && known.mapped().heard == lost->heard &&
            lost->reason == discovery::LossReason::lease_expired &&
            !spdp.knows_process(lost->process))
            ended_.push_back(lost->process);
    }
}

void EndedProcesses::on_lost_by_ingest(const discovery::ParticipantLost& lost) {
    if (lost.reason == discovery::LossReason::disposed && lost.has_unnamed_writers &&
        lost.heard < after(lost.found, Timing::unreachable))
        last_early_exit_ = std::max(last_early_exit_, lost.heard);
}

bool EndedProcesses::had_ended(const discovery::Spdp& spdp,
                               const GuidPrefix& participant,
                               MonoTime time) const {
    const auto lost = portless_.find(participant);
    const discovery::RemoteParticipant* const remote = spdp.find(participant);
    return lost != portless_.end() && remote != nullptr && lost->second.heard == remote->heard &&
           lost->second.noticed < time;
}

}  // namespace durability::service
