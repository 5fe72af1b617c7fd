#include "service/peers/host_polls.hpp"

#include "service/core/timing.hpp"

#include <algorithm>

namespace durability::service {
namespace {

constexpr Duration poll_interval = 2 * Timing::probe_answer;

}  // namespace

void HostPolls::start(const GuidPrefix& participant, const Location& location, MonoTime now) {
    const auto [poll, is_new] = polls_.try_emplace(location.host, Poll{location, now, now});
    poll->second.participants.insert(participant);
    if (is_new) ingest_.search_other_hosts(now);
}

std::vector<GuidPrefix> HostPolls::tick(MonoTime now) {
    std::vector<GuidPrefix> answered;
    for (auto at = polls_.begin(); at != polls_.end();) {
        Poll& poll = at->second;
        if (now >= poll.due) {
            poll.due = after(now, poll_interval);
            if (probe(poll, now)) {
                std::erase_if(poll.participants, [&](const GuidPrefix& participant) {
                    if (!are_announcements_answered(participant)) return false;
                    answered.push_back(participant);
                    return true;
                });
            }
        }
        const bool is_over =
            poll.participants.empty() || now >= after(poll.began, Timing::periodic_repair);
        at = is_over ? polls_.erase(at) : std::next(at);
    }
    return answered;
}

// Any datagram counts as an answer, so all are probed a few times in case the true one is lost. A
// participant that stays silent while the link is known to work has crashed.
bool HostPolls::probe(Poll& poll, MonoTime now) {
    const discovery::Spdp& spdp = ingest_.spdp();
    const bool is_early = now < after(poll.began, Timing::host_answer);
    const auto has_just_answered = [&](const GuidPrefix& prefix) {
        const discovery::RemoteParticipant* const remote = spdp.find(prefix);
        return remote != nullptr && remote->heard > std::max(poll.began, now - poll_interval);
    };
    if (std::ranges::any_of(poll.participants, has_just_answered)) ++poll.answered_rounds;
    // The first round has no answers to count.
    const bool awaits_silent = (poll.answered_rounds + 1) * poll_interval < Timing::host_answer;
    bool have_all_answered = probe_missed(poll, awaits_silent, now) && !is_early;
    for (const auto& [prefix, remote] : spdp.participants()) {
        if (remote.user->is_on_this_host ||
            !discovery::have_same_host(spdp.location_of(prefix), poll.host))
            continue;
        if (remote.admission == discovery::Admission::pending) {
            have_all_answered = false;
        } else if (is_early ||
                   (remote.heard <= poll.began ? awaits_silent
                                               : ingest_.sedp().lacks_writers_of(prefix))) {
            have_all_answered = false;
            ingest_.ask_for_writers(prefix, now);
        } else if (awaits_silent && poll.participants.contains(prefix)) {
            ingest_.probe_participant(prefix);
        }
    }
    return have_all_answered;
}

// A participant whose lease has just expired here may still know the daemon, and then ignores its
// announcements. If it answers a probe, the poll cannot end before that participant has returned.
bool HostPolls::probe_missed(const Poll& poll, bool awaits_silent, MonoTime now) {
    const discovery::Spdp& spdp = ingest_.spdp();
    // Under DDS Security such a participant cannot be probed, because its keys are gone.
    const bool can_probe = ingest_.security() == nullptr;
    bool are_all_gone = true;
    for (const discovery::MissedParticipant& missed : spdp.missed(now)) {
        const auto is_beside = [&](const GuidPrefix& prefix) {
            const discovery::RemoteParticipant* const remote = spdp.find(prefix);
            return remote != nullptr && !remote->metatraffic->locators.empty() &&
                   std::ranges::count(missed.metatraffic->locators,
                                      remote->metatraffic->locators.front().ip(),
                                      &Locator::ip) > 0;
        };
        const GuidPrefix& prefix = missed.metatraffic->prefix;
        if (spdp.find(prefix) != nullptr || std::ranges::none_of(poll.participants, is_beside))
            continue;
        if (can_probe && awaits_silent) ingest_.probe_missed(missed);
        if (!can_probe || awaits_silent || spdp.expired().heard(prefix) > poll.began)
            are_all_gone = false;
    }
    return are_all_gone;
}

bool HostPolls::are_announcements_answered(const GuidPrefix& participant) const {
    const discovery::Spdp& spdp = ingest_.spdp();
    const discovery::RemoteParticipant* const remote = spdp.find(participant);
    return remote != nullptr && !remote->is_client() &&
           (remote->sighting.uses_multicast || spdp.location_of(participant).is_unicast_peer);
}

MonoTime HostPolls::next_deadline() const {
    MonoTime due = MonoTime::max();
    for (const auto& [host, poll] : polls_)
        due = std::min(due, poll.due);
    return due;
}

}  // namespace durability::service
