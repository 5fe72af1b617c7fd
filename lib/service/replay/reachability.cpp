#include "service/replay/reachability.hpp"

#include "service/core/timing.hpp"

#include <algorithm>

namespace durability::service {
namespace {

constexpr int probes_before_short_outage = 3;
constexpr int probes_before_link_failure = 8;
constexpr auto probes_before_outage = Timing::unreachable / Timing::probe_answer;

Reachability::Silence silence_of(int probes) {
    using enum Reachability::Silence;
    if (probes > probes_before_outage) return unreachable;
    if (probes > probes_before_link_failure) return link_failure;
    return probes > probes_before_short_outage ? short_outage : none;
}

}  // namespace

void Reachability::monitor(const GuidPrefix& participant, MonoTime until, MonoTime now) {
    Peer& peer = peers_[participant];
    peer.until = std::max(peer.until, until);
    if (!std::exchange(peer.is_monitored, true)) due_.set(participant, now);
}

Reachability::Step Reachability::step(
    const std::function<std::optional<MonoTime>(const GuidPrefix&)>& last_heard, MonoTime now) {
    Step result;
    for (const GuidPrefix& participant : due_.take(now)) {
        const std::optional<MonoTime> heard = last_heard(participant);
        if (!heard) {
            peers_.erase(participant);
            continue;
        }
        Peer& peer = peers_.at(participant);
        if (peer.unanswered > 0 && *heard > peer.heard_before) {
            Answer& answer = result.answers.emplace_back(Answer{participant, {}});
            if (peer.unanswered > 1) answer.silent_since = peer.heard_before;
            answer.silence = silence_of(peer.unanswered);
            answer.silent_until = peer.last_lost_probe;
            peer.unanswered = 0;
            peer.answered = *heard;
            peer.is_monitored = *heard < peer.until;
            if (!peer.is_monitored) continue;
        }
        if (peer.unanswered++ > 0) peer.missed = now;
        peer.last_lost_probe = std::exchange(peer.last_probe, now);
        peer.heard_before = *heard;
        if (peer.unanswered > probes_before_outage) peer.last_unreachable = now;
        const bool is_remote = hosts_.contains(participant);
        if (peer.unanswered == 1 + (is_remote ? probes_before_short_outage : probes_before_outage))
            result.outages.emplace_back(participant, *heard);
        result.probes.push_back(participant);
        due_.set(
            participant,
            after(now, is_unreachable(participant) ? Timing::unreachable : Timing::probe_answer));
    }
    return result;
}

void Reachability::on_lost(const GuidPrefix& participant, std::optional<MonoTime> last_heard) {
    constexpr std::size_t max_hosts = 1'024;
    peers_.erase(participant);
    due_.set(participant, MonoTime::max());
    const auto host = hosts_.extract(participant);
    const auto is_neighbour = [&](const auto& other) { return other.second == host.mapped(); };
    if (!host || !last_heard || std::ranges::any_of(hosts_, is_neighbour)) return;
    absences_[host.mapped()] = {*last_heard, MonoTime::max()};
    if (absences_.size() > max_hosts)
        absences_.erase(
            std::ranges::min_element(absences_, {}, [](const auto& one) { return one.second; }));
}

void Reachability::on_found(const GuidPrefix& participant, const std::string& host, MonoTime now) {
    if (!host.empty()) hosts_[participant] = host;
    if (const auto absence = absences_.find(host); absence != absences_.end())
        absence->second.second = std::min(absence->second.second, now);
}

void Reachability::on_met(const GuidPrefix& participant, MonoTime now) {
    MonoTime& met = peers_[participant].met;
    met = std::min(met, now);
}

MonoTime Reachability::discovered_by(const GuidPrefix& participant, MonoTime found) const {
    const MonoTime limit = after(found, Timing::rediscovery / Timing::discovery_margin);
    const MonoTime met = std::clamp(find(participant).met, found, limit);
    return after(found, (met - found) * Timing::discovery_margin);
}

bool Reachability::was_cut_off(const std::string& host, MonoTime from, MonoTime to) const {
    const auto absence = absences_.find(host);
    return absence != absences_.end() && absence->second.first < from &&
           to < absence->second.second;
}

MonoTime Reachability::last_unreachable(const std::string& host) const {
    MonoTime last = MonoTime::min();
    for (const auto& [participant, its_host] : hosts_) {
        if (its_host == host) last = std::max(last, find(participant).last_unreachable);
    }
    return last;
}

MonoTime Reachability::returned(const std::string& host) const {
    const auto absence = absences_.find(host);
    return absence == absences_.end() ? MonoTime::min() : absence->second.second;
}

Reachability::Peer Reachability::find(const GuidPrefix& participant) const {
    const auto found = peers_.find(participant);
    return found == peers_.end() ? Peer{} : found->second;
}

bool Reachability::is_unreachable(const GuidPrefix& participant) const {
    return find(participant).unanswered > probes_before_outage;
}

bool Reachability::is_responsive(const GuidPrefix& participant, MonoTime since) const {
    const Peer peer = find(participant);
    return peer.answered > since && peer.missed < since;
}

}  // namespace durability::service
