#include "discovery/spdp.hpp"

#include "discovery/departure.hpp"
#include "discovery/host_networks.hpp"
#include "discovery/locator_choice.hpp"
#include "discovery/peer_facts.hpp"
#include "model/rtps_time.hpp"
#include "wire/parameter_id.hpp"

#include <algorithm>
#include <array>
#include <functional>

namespace durability::discovery {
namespace {

bool has_address(std::span<const Locator> locators, const Locator& wanted) {
    return std::ranges::any_of(locators,
                               [&](const Locator& one) { return one.ip().matches(wanted.ip()); });
}

}  // namespace

Spdp::Spdp(ParticipantData own, SpdpOptions options)
    : own_(std::move(own)),
      options_(std::move(options)),
      announcement_(encode_participant(own_)),
      everybody_(std::make_shared<rtps::Destination>(
          rtps::Destination{unknown_prefix, options_.announce_to, vendor::unknown})),
      next_number_(options_.first_number) {
    note_announced();
}

void Spdp::note_announced() {
    for (const Locator& locator : own_.metatraffic_unicast) {
        if (std::ranges::find(announced_, locator) == announced_.end())
            announced_.push_back(locator);
    }
}

void Spdp::ignore(GuidPrefix prefix) {
    ignored_.push_back(prefix);
}

bool Spdp::is_ignored(GuidPrefix prefix) const {
    return prefix == own_.guid.prefix || prefix == unknown_prefix ||
           std::find(ignored_.begin(), ignored_.end(), prefix) != ignored_.end();
}

bool Spdp::restore(const ParticipantData& data,
                   MonoTime now,
                   std::vector<IpAddress> reaches_us_at,
                   Sighting sighting) {
    const GuidPrefix prefix = data.guid.prefix;
    if (is_ignored(prefix) || find(prefix) != nullptr || !is_for_us(data, prefix)) return false;
    RemoteParticipant* remote = add(data, data.vendor, std::nullopt, std::move(sighting), now);
    if (remote == nullptr) return false;
    remote->knew_earlier_run = !reaches_us_at.empty();
    remote->reaches_us_at = std::move(reaches_us_at);
    // Only those that answered are remembered.
    acquaint(*remote);
    report_when_located(*remote, now);
    if (options_.needs_admission) events_.emplace_back(UnprovenAnnouncement{prefix});
    return true;
}

void Spdp::start(MonoTime now, rtps::Outbox& outbox) {
    announce_soon(now);
    next_directed_ = now;
    tick(now, outbox);
}

Duration Spdp::period() const {
    const Duration lease = to_duration(own_.lease);
    const Duration wanted =
        std::clamp<Duration>(lease / 10, std::chrono::seconds{1}, std::chrono::seconds{3});
    return std::max<Duration>(std::min<Duration>(wanted, lease / 3), std::chrono::milliseconds{10});
}

void Spdp::on_data(const wire::ReceiverState& from,
                   const std::optional<Locator>& came_from,
                   const wire::Data& data,
                   MonoTime now,
                   rtps::Outbox& outbox,
                   IpAddress at) {
    if (data.writer != entity::spdp_writer || is_ignored(from.source)) return;
    const auto qos = wire::decode_inline_qos(data.inline_qos, data.order);
    if (!qos) {
        events_.push_back(MalformedAnnouncement{{from.source, data.writer}, qos.error()});
        return;
    }
    if (qos->has_unknown_must_understand) return;
    if (is_departure(*qos)) {
        on_departure(from, *qos, data);
        return;
    }
    if (data.has_data) on_announcement(from, came_from, data, now, outbox, at.is_unspecified());
}

void Spdp::on_announcement(const wire::ReceiverState& from,
                           const std::optional<Locator>& came_from,
                           const wire::Data& data,
                           MonoTime now,
                           rtps::Outbox& outbox,
                           bool by_multicast) {
    auto decoded = decode_participant(data.payload, options_.string_limits, from.source_vendor);
    if (!decoded) {
        events_.push_back(MalformedAnnouncement{{from.source, data.writer}, decoded.error()});
        return;
    }
    drop_unusable_locators(*decoded);
    // A discovery server belongs to ServerLink. An answer from here would upset its numbering.
    if (decoded->server_role == ServerRole::server) return;
    if (!is_for_us(*decoded, from.source)) {
        const bool is_of_domain = is_of_own_domain(*decoded) && decoded->guid.prefix == from.source;
        if (is_of_domain) note_hidden(*decoded, from.source_vendor, now);
        return;
    }
    if (options_.needs_admission) events_.emplace_back(UnprovenAnnouncement{from.source});
    const MonoTime directed_at = from.destination == own_.guid.prefix ? now : MonoTime::min();
    const auto known = participants_.find(from.source);
    if (known != participants_.end()) {
        if (known->second.is_client()) return;
        if (known->second.admission == Admission::authenticated) {
            const MonoTime heard = known->second.heard;
            update(known->second, known->second.data, came_from, now);
            known->second.heard = heard;
        } else {
            update(known->second, unproven(std::move(*decoded)), came_from, now);
        }
        note_sighting(known->second, came_from, by_multicast);
        known->second.directed_at = std::max(known->second.directed_at, directed_at);
        const bool was_confirmed = std::exchange(known->second.confirmed, true);
        if (is_answer(from, known->second, came_from)) acquaint(known->second);
        // It may have been away when start() addressed it.
        if (!was_confirmed) {
            announce_to(known->second, outbox);
            known->second.found = now;
            schedule_greeting(known->second);
        } else if (known->second.metatraffic->is_stranger && from.destination == unknown_prefix) {
            // What it was sent so far may be lost, or was held back. Two that answer each other's
            // answers would never end.
            announce_to(known->second, outbox);
        }
        return;
    }
    Sighting sighting{.uses_multicast = by_multicast || answers_multicast(from, *decoded)};
    if (came_from) sighting.sources = {came_from->ip()};
    RemoteParticipant* remote =
        add(std::move(*decoded), from.source_vendor, came_from, std::move(sighting), now);
    if (remote == nullptr) return;
    remote->confirmed = true;
    remote->directed_at = directed_at;
    if (is_answer(from, *remote, came_from)) acquaint(*remote);
    schedule_greeting(*remote);
    // The answer that is not waited for saves the other side up to a period (fact sheet 12.6). It
    // is given to directed messages too; no loop, because only the first message finds somebody
    // new.
    announce_to(*remote, outbox);
    report_when_located(*remote, now);
}

// On Wi-Fi, Cyclone DDS announces no multicast locator, and its next multicast may be 8 s away. If
// its first message names us although we sent nothing to its port, it has heard our multicast.
bool Spdp::answers_multicast(const wire::ReceiverState& from, const ParticipantData& data) const {
    if (data.vendor == vendor::eprosima || from.destination != own_.guid.prefix) return false;
    const std::vector<Locator>& peers = options_.announce_to;
    return std::ranges::none_of(data.metatraffic_unicast, [&](const Locator& one) {
        return local_probes_.may_have_probed(one.port) ||
               std::ranges::find(peers, one.port, &Locator::port) != peers.end();
    });
}

void Spdp::drop_unusable_locators(ParticipantData& data) const {
    if (options_.has_ipv6) return;
    for (auto* list : {&data.metatraffic_unicast,
                       &data.metatraffic_multicast,
                       &data.default_unicast,
                       &data.default_multicast})
        std::erase_if(*list, std::mem_fn(&Locator::is_udp_v6));
}

std::vector<Locator> Spdp::choose(std::span<const Locator> unicast,
                                  std::span<const Locator> multicast,
                                  const std::optional<Locator>& came_from,
                                  std::span<const Locator> current) const {
    const bool is_known = came_from || current.empty();
    std::vector<Locator> allowed(unicast.begin(), unicast.end());
    // Before reached_at(), which would turn a broadcast address into loopback.
    std::erase_if(allowed,
                  [this](const Locator& one) { return is_broadcast(one, options_.broadcasts); });
    const std::optional<Locator> heard_at = is_known ? came_from : current.front();
    if (options_.has_ipv6) {
        place_link_local(
            allowed, heard_at ? heard_at->ip() : IpAddress{}, networks_, own_.default_unicast);
    } else {
        std::erase_if(allowed, std::mem_fn(&Locator::is_udp_v6));
    }
    allowed = reached_at(allowed, heard_at);
    // An endpoint cannot have the daemon connect to another host than its participant's.
    std::erase_if(allowed, [&](const Locator& one) {
        return !is_known && one.is_tcp_v4() && !has_address(current, one);
    });
    std::erase_if(allowed, [this](const Locator& locator) { return refuses(locator); });
    return choose_locators(allowed, multicast, came_from, current, options_.broadcasts);
}

// Metatraffic for a participant that names no locator for it goes where its other data goes.
std::vector<Locator> Spdp::metatraffic_of(const ParticipantData& data,
                                          const std::optional<Locator>& came_from,
                                          std::span<const Locator> current) const {
    auto chosen = choose(data.metatraffic_unicast, data.metatraffic_multicast, came_from, current);
    if (!chosen.empty()) return chosen;
    return choose(data.default_unicast, data.default_multicast, came_from, current);
}

// And the other way round.
std::vector<Locator> Spdp::user_of(const ParticipantData& data,
                                   const std::optional<Locator>& came_from,
                                   std::span<const Locator> current) const {
    auto chosen = choose(data.default_unicast, data.default_multicast, came_from, current);
    if (!chosen.empty()) return chosen;
    return choose(data.metatraffic_unicast, data.metatraffic_multicast, came_from, current);
}

// Nobody takes leave for somebody else.
void Spdp::on_departure(const wire::ReceiverState& from,
                        const wire::InlineQos& qos,
                        const wire::Data& data) {
    const auto key =
        departed_guid(qos, data.payload_kind(), data.payload, wire::pid::participant_guid);
    if (!key) {
        events_.push_back(MalformedAnnouncement{{from.source, data.writer}, key.error()});
        return;
    }
    if (*key != Guid{from.source, entity::participant}) return;
    const RemoteParticipant* remote = find(from.source);
    if (remote != nullptr && remote->admission == Admission::authenticated) {
        events_.emplace_back(UnprovenAnnouncement{from.source, true});
    } else {
        remove(from.source, LossReason::disposed);
    }
}

// Absent counts as equal (fact sheet 1.2).
bool Spdp::is_of_own_domain(const ParticipantData& data) const {
    return !data.domain_id || !own_.domain_id || *data.domain_id == *own_.domain_id;
}

bool Spdp::is_for_us(const ParticipantData& data, GuidPrefix source) const {
    return data.guid.prefix == source && is_of_own_domain(data) &&
           data.domain_tag == own_.domain_tag;
}

RemoteParticipant* Spdp::add(ParticipantData data,
                             VendorId vendor,
                             const std::optional<Locator>& came_from,
                             Sighting sighting,
                             MonoTime now) {
    const GuidPrefix prefix = data.guid.prefix;
    drop_unusable_locators(data);
    // The link of a remembered participant is known only from its earlier datagrams.
    std::optional<Locator> source = came_from;
    if (!source && !sighting.sources.empty() && sighting.sources.front().is_v6())
        source = Locator::udp(sighting.sources.front(), 0);
    auto metatraffic = metatraffic_of(data, source);
    // Nothing to answer to: Cyclone DDS and Fast DDS ignore such a participant as well.
    if (metatraffic.empty()) {
        note_hidden(data, vendor, now);
        return nullptr;
    }
    if (participants_.size() >= options_.max_participants && !remove_silent_stranger()) {
        events_.push_back(LimitReached{DiscoveryLimit::remote_participants, data.guid});
        return nullptr;
    }
    std::erase_if(hidden_, [&](const auto& one) { return one.guid == data.guid; });

    RemoteParticipant remote;
    remote.metatraffic = std::make_shared<rtps::Destination>(
        rtps::Destination{prefix, std::move(metatraffic), vendor});
    remote.user = std::make_shared<rtps::Destination>(
        rtps::Destination{prefix, user_of(data, source), vendor});
    remote.metatraffic->is_stranger = remote.user->is_stranger = true;
    remote.data = unproven(std::move(data));
    if (options_.needs_admission) remote.admission = Admission::pending;
    remote.heard = remote.announced = now;
    remote.found = remote.counted_at = now;
    remote.sighting = std::move(sighting);
    // The sighting of an earlier run stands, if that run recorded one.
    if (came_from || remote.sighting.sources.empty())
        remote.sighting.predates_network = keeps_to_loopback(own_.default_unicast);
    locate(remote);
    RemoteParticipant& added = participants_.emplace(prefix, std::move(remote)).first->second;
    schedule_lease(prefix, added);
    return &added;
}

void Spdp::note_hidden(const ParticipantData& data, VendorId vendor, MonoTime now) {
    constexpr std::size_t most_remembered = 16;
    std::erase_if(hidden_,
                  [&](const auto& one) { return one.guid == data.guid || one.until < now; });
    if (hidden_.size() >= most_remembered) hidden_.erase(hidden_.begin());
    const Duration lease = std::min(to_duration(data.lease), options_.longest_lease);
    HiddenParticipant hidden{data.guid, vendor, data.entity_name, {}, after(now, lease)};
    if (data.domain_tag != own_.domain_tag) hidden.other_tag = data.domain_tag;
    hidden_.push_back(std::move(hidden));
}

std::vector<HiddenParticipant> Spdp::hidden(MonoTime now) const {
    std::vector<HiddenParticipant> result = hidden_;
    std::erase_if(result, [now](const auto& one) { return one.until < now; });
    return result;
}

void Spdp::choose_paths(RemoteParticipant& remote,
                        const ParticipantData& data,
                        const std::optional<Locator>& came_from,
                        bool anew) const {
    const auto current = [&](const rtps::Destination& destination) {
        return anew ? std::span<const Locator>() : destination.locators;
    };
    auto metatraffic = metatraffic_of(data, came_from, current(*remote.metatraffic));
    auto user = user_of(data, came_from, current(*remote.user));
    // Announcing no address at all would only make it unreachable; the old ones stay.
    if (!metatraffic.empty() && metatraffic != remote.metatraffic->locators) {
        // Somebody else may have said so in its name.
        remote.metatraffic->is_stranger = remote.user->is_stranger = true;
        remote.metatraffic->locators = std::move(metatraffic);
    }
    if (!user.empty()) remote.user->locators = std::move(user);
}

void Spdp::update(RemoteParticipant& remote,
                  ParticipantData data,
                  const std::optional<Locator>& came_from,
                  MonoTime now) {
    remote.heard = remote.announced = now;
    drop_unusable_locators(data);
    // Of one that is only remembered nobody knows which of its addresses leads to it.
    const bool chooses_anew = !remote.confirmed || has_moved(remote, data, came_from, now);
    // What it says in another network that we share is no news of where it is.
    if (!chooses_anew && peer_facts(data.vendor).names_one_address && !is_at(remote, came_from)) {
        data.metatraffic_unicast = remote.data.metatraffic_unicast;
        data.default_unicast = remote.data.default_unicast;
    }
    const bool is_news = data != remote.data;
    if (!is_news && !chooses_anew) return;
    choose_paths(remote, data, came_from, chooses_anew);
    remote.data = std::move(data);
    locate(remote);
    if (!is_news) return;
    const GuidPrefix prefix = remote.data.guid.prefix;
    lease_checks_.erase({remote.checked_at, prefix});
    schedule_lease(prefix, remote);
    if (!unreported_.contains(prefix)) events_.push_back(ParticipantChanged{remote.data});
}

// Each announcement comes from all addresses of the participant that are left, within a second;
// what it says stays the same when one goes. Two may be lost on the way.
bool Spdp::has_moved(RemoteParticipant& remote,
                     const ParticipantData& data,
                     const std::optional<Locator>& came_from,
                     MonoTime now) {
    constexpr unsigned times_until_believed = 3;
    if (is_at(remote, came_from)) {
        remote.times_elsewhere = 0;
        remote.counted_at = now;
        return false;
    }
    if (is_loopback(*came_from)) {
        // A participant with both families is heard from both loopback addresses.
        const Locator& in_use = remote.metatraffic->locators.front();
        return !is_loopback(in_use) || in_use.ip().family() == came_from->ip().family();
    }
    if (keeps_to_loopback(remote.metatraffic->locators) ||
        !has_address(data.metatraffic_unicast, *came_from) ||
        now < after(remote.counted_at, std::chrono::seconds{1}))
        return false;
    remote.counted_at = now;
    if (++remote.times_elsewhere < times_until_believed) return false;
    remote.times_elsewhere = 0;
    return true;
}

void Spdp::remove(GuidPrefix prefix, LossReason reason, bool is_dropped) {
    const auto found = participants_.find(prefix);
    if (found == participants_.end()) return;
    if (found->second.admission == Admission::pending) reason = LossReason::lease_expired;
    const bool is_unasked = unreported_.contains(prefix);
    report_found(prefix);
    unreported_.erase(prefix);
    lease_checks_.erase({found->second.checked_at, prefix});
    cancel_greeting(found->second);
    const MonoTime heard = found->second.heard;
    const MonoTime since = found->second.found;
    const GuidPrefix process = process_of(found->second.data);
    const bool may_have_exited =
        is_dropped || (found->second.is_client() && !found->second.is_listed);
    participants_.erase(found);
    events_.push_back(
        ParticipantLost{prefix, reason, heard, process, may_have_exited, since, is_unasked});
}

// The one that was not heard of for longest. Announcements alone may be forged, any number of them.
bool Spdp::remove_silent_stranger() {
    const RemoteParticipant* oldest = nullptr;
    for (const auto& [prefix, remote] : participants_) {
        const bool has_answered = !remote.metatraffic->is_stranger || remote.knows_us;
        if (has_answered && remote.admission != Admission::pending) continue;
        if (oldest == nullptr || remote.heard < oldest->heard) oldest = &remote;
    }
    if (oldest == nullptr) return false;
    remove(oldest->data.guid.prefix, LossReason::lease_expired, true);
    return true;
}

void Spdp::drop_refused() {
    std::vector<GuidPrefix> refused;
    for (const auto& [prefix, remote] : participants_) {
        const bool is_refused = std::ranges::any_of(
            remote.metatraffic->locators, [this](const Locator& one) { return refuses(one); });
        if (is_refused) refused.push_back(prefix);
    }
    for (const GuidPrefix& prefix : refused)
        remove(prefix, LossReason::lease_expired, true);
}

bool Spdp::can_reach(const RemoteParticipant& from, const RemoteParticipant& to) const {
    if (!keeps_to_loopback(to.metatraffic->locators)) return true;
    return std::ranges::any_of(to.data.metatraffic_unicast, [&](const Locator& one) {
        return has_address(own_.metatraffic_unicast, one) ||
               (one.is_udp_v6() && is_own_address(one.ip())) ||
               has_address(from.data.metatraffic_unicast, one);
    });
}

bool Spdp::can_meet(const GuidPrefix& one, const GuidPrefix& other) const {
    const RemoteParticipant* first = find(one);
    const RemoteParticipant* second = find(other);
    return first == nullptr || second == nullptr ||
           (can_reach(*first, *second) && can_reach(*second, *first));
}

bool Spdp::knows_process(const GuidPrefix& process) const {
    return std::ranges::any_of(
        participants_, [&](const auto& entry) { return process_of(entry.second.data) == process; });
}

Duration Spdp::lease_of(const RemoteParticipant& remote) const {
    // A client speaks only when it is probed, every few seconds.
    constexpr Duration shortest_of_client = std::chrono::seconds{10};
    const Duration lease =
        std::clamp(to_duration(remote.data.lease), options_.shortest_lease, options_.longest_lease);
    return remote.is_client() ? std::max(lease, shortest_of_client) : lease;
}

void Spdp::schedule_lease(GuidPrefix prefix, RemoteParticipant& remote) {
    remote.checked_at = after(remote.heard, lease_of(remote));
    lease_checks_.emplace(remote.checked_at, prefix);
}

// Whether that address is a new one.
bool Spdp::note_reached(RemoteParticipant& remote, IpAddress at) {
    std::vector<IpAddress>& known = remote.reaches_us_at;
    if (at.is_unspecified() || std::ranges::find(known, at) != known.end()) return false;
    if (known.size() == RemoteParticipant::most_reached) known.erase(known.begin());
    known.push_back(at);
    return true;
}

// The GUID alone says nothing: a multicast comes back to its sender. What names an address that is
// not ours does not come from us.
void Spdp::on_own_prefix(const wire::Data& data) {
    if (data.writer != entity::spdp_writer || !data.has_data) return;
    const auto said = decode_participant(data.payload, options_.string_limits, own_.vendor);
    if (!said || !is_for_us(*said, own_.guid.prefix)) return;
    const auto foreign = std::ranges::find_if(said->metatraffic_unicast, [&](const Locator& one) {
        return std::ranges::find(announced_, one) == announced_.end();
    });
    if (foreign != said->metatraffic_unicast.end()) events_.push_back(TwinFound{*foreign});
}

void Spdp::renew(
    GuidPrefix prefix, MonoTime now, Addressed addressed, IpAddress at, const Locator* came_from) {
    const auto found = participants_.find(prefix);
    if (found == participants_.end()) return expired_.on_message(prefix, now);
    RemoteParticipant& remote = found->second;
    if (remote.confirmed) remote.silence.note(remote.heard, now);
    if (now > after(remote.heard, ParticipantReturned::shortest_silence))
        events_.emplace_back(ParticipantReturned{prefix});
    remote.heard = std::max(remote.heard, now);
    if (came_from != nullptr) follow_path(remote, *came_from, now);
    const bool knows_us_now =
        addressed == Addressed::us && !remote.knows_us && remote.admission != Admission::pending;
    if (note_reached(remote, at) || knows_us_now) events_.push_back(ParticipantReachesUs{prefix});
    if (!knows_us_now) return;
    remote.knows_us = true;
    cancel_greeting(remote);
}

void Spdp::note_answer(GuidPrefix prefix, const std::optional<Locator>& came_from) {
    const auto found = participants_.find(prefix);
    if (found == participants_.end() || !found->second.metatraffic->is_stranger) return;
    if (!is_at(found->second, came_from)) return;
    acquaint(found->second);
    events_.push_back(ParticipantReachesUs{prefix});
}

bool Spdp::is_answer(const wire::ReceiverState& from,
                     const RemoteParticipant& remote,
                     const std::optional<Locator>& came_from) const {
    return from.destination == own_.guid.prefix && is_at(remote, came_from);
}

void Spdp::acquaint(RemoteParticipant& remote) {
    remote.metatraffic->is_stranger = remote.user->is_stranger = false;
}

bool Spdp::is_at(const RemoteParticipant& remote, const std::optional<Locator>& came_from) {
    return !came_from || has_address(remote.metatraffic->locators, *came_from);
}

void Spdp::schedule_greeting(RemoteParticipant& remote) {
    cancel_greeting(remote);
    if (remote.knows_us || remote.greetings >= options_.greet_again_after.size()) return;
    remote.greet_at = after(remote.found, options_.greet_again_after[remote.greetings]);
    greetings_.emplace(remote.greet_at, remote.data.guid.prefix);
}

void Spdp::cancel_greeting(RemoteParticipant& remote) {
    greetings_.erase({remote.greet_at, remote.data.guid.prefix});
}

void Spdp::greet_again(MonoTime now, rtps::Outbox& outbox) {
    while (!greetings_.empty() && greetings_.begin()->first <= now) {
        RemoteParticipant& remote = participants_.at(greetings_.begin()->second);
        announce_to(remote, outbox);
        ++remote.greetings;
        schedule_greeting(remote);
    }
}

void Spdp::note_missed(const RemoteParticipant& remote, MonoTime now) {
    constexpr std::size_t most_missed = 64;
    while (!missed_.empty() && (missed_.front().until < now || missed_.size() >= most_missed))
        missed_.pop_front();
    if (remote.reaches_us_at.empty()) return;
    missed_.push_back(
        {remote.metatraffic, remote.reaches_us_at, after(now, to_duration(own_.lease))});
}

std::vector<MissedParticipant> Spdp::missed(MonoTime now) const {
    std::vector<MissedParticipant> result(missed_.begin(), missed_.end());
    std::erase_if(result, [now](const auto& one) { return one.until < now; });
    return result;
}

void Spdp::expire_leases(MonoTime now) {
    while (!lease_checks_.empty() && lease_checks_.begin()->first <= now) {
        const GuidPrefix prefix = lease_checks_.begin()->second;
        RemoteParticipant& remote = participants_.at(prefix);
        if (remote.is_listed) {
            lease_checks_.erase(lease_checks_.begin());
            remote.checked_at = MonoTime::max();  // until release_client()
        } else if (after(remote.heard, lease_of(remote)) <= now) {
            note_missed(remote, now);
            expired_.on_expired(prefix, now);
            remove(prefix, LossReason::lease_expired);
        } else {
            lease_checks_.erase(lease_checks_.begin());
            schedule_lease(prefix, remote);
        }
    }
}

// Without INFO_DST, like announce(). A participant that was last heard before the socket appeared
// may be the port's previous owner.
void Spdp::probe_local_sockets(MonoTime now, rtps::Outbox& outbox) {
    std::vector<Locator> unanswered;
    for (const LocalProbes::Probe& probe : local_probes_.take_due(now)) {
        const bool is_known = std::ranges::any_of(participants_, [&](const auto& entry) {
            const RemoteParticipant& remote = entry.second;
            return remote.knows_us && remote.heard > probe.opened && remote.user->is_on_this_host &&
                   remote.metatraffic->locators.front().port == probe.to.port;
        });
        if (is_known) continue;
        unanswered.push_back(probe.to);
        for (const Network& own : networks_) {
            if (probe.is_for_every_address && own.address.family() == probe.to.ip().family())
                unanswered.push_back(Locator::udp(own.address, probe.to.physical_port()));
        }
    }
    const bool is_announcing = next_announcement_ != MonoTime::max();
    if (unanswered.empty() || !is_announcing) return;
    const auto destination = std::make_shared<rtps::Destination>(
        rtps::Destination{unknown_prefix, std::move(unanswered), vendor::unknown});
    send(destination, {}, announcement_, PayloadKind::data, outbox);
}

void Spdp::tick(MonoTime now, rtps::Outbox& outbox) {
    expire_leases(now);
    report_overdue(now);
    greet_again(now, outbox);
    send_reintroductions(outbox);
    probe_local_sockets(now, outbox);
    if (next_announcement_ <= now) {
        announce(outbox);
        if (initial_left_ > 0) --initial_left_;
        next_announcement_ = after(now, initial_left_ > 0 ? options_.initial_period : period());
    }
    if (next_directed_ <= now) {
        announce_to_all_known(outbox);
        next_directed_ = after(now, std::max<Duration>(to_duration(own_.lease) / 3, period()));
    }
}

MonoTime Spdp::next_deadline() const {
    if (!reintroductions_.empty()) return MonoTime::min();
    const MonoTime lease = lease_checks_.empty() ? MonoTime::max() : lease_checks_.begin()->first;
    const MonoTime greeting = greetings_.empty() ? MonoTime::max() : greetings_.begin()->first;
    MonoTime due = std::min(
        {lease, greeting, next_announcement_, next_directed_, local_probes_.next_deadline()});
    for (const auto& [prefix, unreported] : unreported_)
        due = std::min(due, unreported.due);
    return due;
}

std::optional<SpdpEvent> Spdp::next_event() {
    if (events_.empty()) return std::nullopt;
    SpdpEvent event = std::move(events_.front());
    events_.pop_front();
    return event;
}

void Spdp::announce_soon(MonoTime now) {
    initial_left_ = options_.initial_announcements;
    next_announcement_ = now;
}

void Spdp::set_own(ParticipantData own, MonoTime now) {
    own_ = std::move(own);
    for (auto& [prefix, remote] : participants_)
        locate(remote);
    note_announced();
    announcement_ = encode_participant(own_);
    announce_soon(now);
    next_directed_ = now;
}

// Without INFO_DST: Cyclone DDS does not answer a directed announcement (fact sheet 1.3).
void Spdp::announce(rtps::Outbox& outbox) {
    if (options_.announce_to.empty()) return;
    send(everybody_, {}, announcement_, PayloadKind::data, outbox);
    // A participant that has missed the directed announcements has just learned a single address.
    for (const auto& [prefix, remote] : participants_) {
        if (has_several_paths(remote)) announce_to(remote, outbox);
    }
}

// Whoever found us through its own peer list need not hear our multicast; without other traffic
// between us it would lose us at the end of the lease.
void Spdp::announce_to_all_known(rtps::Outbox& outbox) {
    for (const auto& [prefix, remote] : participants_) {
        announce_to(remote, outbox);
    }
}

void Spdp::send(const rtps::DestinationPtr& destination,
                ByteView inline_qos,
                ByteView payload,
                PayloadKind kind,
                rtps::Outbox& outbox) {
    wire::DataFields fields;
    fields.reader = entity::spdp_reader;
    fields.writer = entity::spdp_writer;
    fields.number = number_for(destination->prefix);
    fields.inline_qos = inline_qos;
    fields.payload = payload;
    fields.payload_kind = kind;
    outbox.data(destination, fields, invalid_timestamp);
}

void Spdp::goodbye(rtps::Outbox& outbox) {
    const Buffer inline_qos = encode_departure(own_.guid);
    const Buffer key = encode_participant_key(own_.guid);
    if (!options_.announce_to.empty()) send(everybody_, inline_qos, key, PayloadKind::key, outbox);
    for (const auto& [prefix, remote] : participants_) {
        if (!remote.is_client())
            send(remote.metatraffic, inline_qos, key, PayloadKind::key, outbox);
    }
    next_announcement_ = MonoTime::max();
    next_directed_ = MonoTime::max();
    greetings_.clear();
}

const RemoteParticipant* Spdp::find(GuidPrefix prefix) const {
    const auto found = participants_.find(prefix);
    return found == participants_.end() ? nullptr : &found->second;
}

}  // namespace durability::discovery
