// The part of Spdp for a Fast DDS participant that shares several networks with this host, such as
// cable and Wi-Fi. Fast DDS sends to every address that it is told, so it is told all shared ones.
// The daemon sends on one path, and changes over when messages come on another one only.
#include "discovery/group_offer.hpp"
#include "discovery/spdp.hpp"

#include <algorithm>

namespace durability::discovery {

std::vector<Locator> Spdp::shared_with(const RemoteParticipant& remote,
                                       std::vector<Locator> own) const {
    const auto are_neighbours = [this](const Locator& ours, const Locator& theirs) {
        return !is_own_address(theirs.ip()) &&
               std::ranges::any_of(networks_, [&](const Network& network) {
                   return network.address == ours.ip() && network.contains(theirs.ip());
               });
    };
    std::erase_if(own, [&](const Locator& ours) {
        return std::ranges::none_of(remote.data.default_unicast, [&](const Locator& theirs) {
            return are_neighbours(ours, theirs);
        });
    });
    // The path in use may lead through a router. Only name_only() knows our address on that one.
    const Locator& in_use = remote.metatraffic->locators.front();
    if (std::ranges::none_of(own,
                             [&](const Locator& ours) { return are_neighbours(ours, in_use); }))
        own.clear();
    return own;
}

bool Spdp::has_several_paths(const RemoteParticipant& remote) const {
    return remote.data.vendor == vendor::eprosima && !remote.user->is_on_this_host &&
           remote.data.default_unicast.size() > 1 && networks_.size() > 1 &&
           shared_with(remote, own_.default_unicast).size() > 1;
}

void Spdp::announce_to(const RemoteParticipant& remote, rtps::Outbox& outbox) {
    if (remote.is_client()) return;
    // Under DDS Security the announcement must equal the one that the handshake has signed.
    if (!options_.needs_admission && is_offered_group(remote.data, remote.sighting)) {
        ParticipantData own = own_;
        for (const Locator& group : remote.data.metatraffic_multicast) {
            if (std::ranges::count(options_.announce_to, group) > 0)
                own.metatraffic_multicast.push_back(group);
        }
        return send(remote.metatraffic, {}, encode_participant(own), PayloadKind::data, outbox);
    }
    if (!has_several_paths(remote))
        return send(remote.metatraffic, {}, announcement_, PayloadKind::data, outbox);
    ParticipantData own = own_;
    own.metatraffic_unicast = shared_with(remote, own_.metatraffic_unicast);
    own.default_unicast = shared_with(remote, own_.default_unicast);
    send(remote.metatraffic, {}, encode_participant(own), PayloadKind::data, outbox);
}

// Fast DDS gives an endpoint the addresses in the latest announcement of its participant, and a
// multicast announcement names only one. So the directed ones are numbered in advance, and Fast DDS
// drops the multicast ones as outdated. Other receivers must see rising numbers (fact sheet 1.2).
SequenceNumber Spdp::number_for(const GuidPrefix& receiver) {
    // Lasts several periods with 1,000 participants, and fits the numbers reserved for a restart.
    constexpr std::int64_t advance = 10'000;
    const SequenceNumber number = take_number();
    const RemoteParticipant* remote = find(receiver);
    if (remote == nullptr || !remote->had_several_paths) return number;
    last_advanced_number_ = SequenceNumber{number.value + advance};
    return last_advanced_number_;
}

void Spdp::follow_path(RemoteParticipant& remote, const Locator& came_from, MonoTime now) const {
    // The copies of one message come on all paths within this time. Two may be lost on the way.
    constexpr Duration copies_apart = std::chrono::milliseconds{100};
    constexpr unsigned messages_until_dead = 3;
    if (remote.data.vendor != vendor::eprosima || remote.user->is_on_this_host) return;
    if (is_at(remote, came_from)) {
        remote.times_elsewhere = 0;
        remote.counted_at = now;
        return;
    }
    const std::vector<Locator>& announced = remote.data.default_unicast;
    if (now < after(remote.counted_at, copies_apart) ||
        std::ranges::find(announced, came_from.ip().in_zone(0), &Locator::ip) == announced.end())
        return;
    remote.counted_at = now;
    if (++remote.times_elsewhere < messages_until_dead) return;
    remote.times_elsewhere = 0;
    choose_paths(remote, remote.data, came_from, true);
}

}  // namespace durability::discovery
