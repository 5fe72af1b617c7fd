#include "service/peers/ended_processes.hpp"

#include "discovery/peer_facts.hpp"
#include "service/peers/precedence.hpp"

#include <algorithm>

namespace durability::service {

void EndedProcesses::note_lost_port(const discovery::Spdp& spdp,
                                    const Locator& locator,
                                    const GuidPrefix& owner) {
    if (!locator.is_udp() || locator.is_multicast() || !spdp.is_own_address(locator.ip())) return;
    for (const auto& [prefix, remote] : spdp.participants()) {
        // Another daemon returns under its old identity.
        if (remote.user->is_on_this_host && remote.admission != discovery::Admission::pending &&
            std::ranges::count(remote.metatraffic->locators, locator) > 0 &&
            discovery::process_of(remote.data) != owner && !service_announcement(remote.data))
            portless_[prefix] = remote.heard;
    }
}

void EndedProcesses::on_event(const discovery::Spdp& spdp,
                              const participant::ParticipantEvent& event) {
    if (const auto* found = std::get_if<discovery::ParticipantFound>(&event)) {
        const discovery::RemoteParticipant* remote = spdp.find(found->data.guid.prefix);
        // The participants of other vendors may share a port without naming their process.
        const bool owns_port =
            found->data.vendor == vendor::eclipse || found->data.vendor == vendor::eprosima;
        if (remote == nullptr || !remote->confirmed || !remote->user->is_on_this_host || !owns_port)
            return;
        for (const Locator& locator : remote->metatraffic->locators)
            note_lost_port(spdp, locator, discovery::process_of(remote->data));
    } else if (const auto* lost = std::get_if<discovery::ParticipantLost>(&event)) {
        const auto known = portless_.extract(lost->prefix);
        if (known && known.mapped() == lost->heard &&
            lost->reason == discovery::LossReason::lease_expired &&
            !spdp.knows_process(lost->process))
            ended_.push_back(lost->process);
    }
}

}  // namespace durability::service
