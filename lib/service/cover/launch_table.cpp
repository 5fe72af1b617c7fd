#include "service/cover/launch_table.hpp"

#include "base/invariant.hpp"
#include "discovery/peer_facts.hpp"
#include "model/cover_rule.hpp"
#include "service/peers/precedence.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

namespace durability::service {
namespace {

// One answer is enough, so a large launch is probed a few processes at a time.
constexpr std::size_t probes_per_round = 4;
constexpr Duration probe_repeat = 4 * Timing::probe_answer;
// Bounds the members that a node leaves behind which respawns in a loop.
constexpr std::size_t most_gone_members = 64;

Buffer member_key(const GuidPrefix& participant) {
    return source_key(store::RecordType::launch, {participant, entity::participant});
}

// The participants of a Fast DDS process differ in their last four octets.
GuidPrefix process_key(const discovery::ParticipantData& participant) {
    GuidPrefix process = discovery::process_of(participant);
    if (discovery::is_fastdds(participant.guid.prefix))
        std::fill(process.octets.begin() + 8, process.octets.end(), 0);
    return process;
}

// The processes of a container with both address families may be heard at different addresses.
std::string container_of(const Location& location) {
    if (location.is_local) return {};
    return location.host_addresses.empty() ? location.host
                                           : to_string(location.host_addresses.front());
}

// When the participant announced its oldest endpoint. max(): it has given no time. Nothing: it has
// no endpoint.
std::optional<WallTime> first_announcement(const discovery::Sedp& sedp, const GuidPrefix& prefix) {
    std::optional<WallTime> first;
    for (const auto* endpoints : {&sedp.writers(), &sedp.readers()}) {
        for (auto at = endpoints->lower_bound({prefix, {}});
             at != endpoints->end() && at->first.prefix == prefix;
             ++at) {
            const Timestamp created = at->second.created;
            first = std::min(first.value_or(WallTime::max()),
                             created.valid() ? to_wall_time(created) : WallTime::max());
        }
    }
    return first;
}

}  // namespace

void LaunchTable::restore(const store::Record& record) {
    if (record.kind != store::RecordKind::identity) return;
    const auto participant = source_of_key(store::RecordType::launch, record.key);
    const auto stored = participant ? decode_launch_member(record.value) : std::nullopt;
    if (!stored) return;
    Member& member = members_[participant->prefix] = Member{*stored};
    member.is_gone = member.is_gone || parts_.options.is_first_of_boot;
    if (parts_.options.is_first_of_boot) member.last_heard = MonoTime::min();
    has_losses_ = true;
    if (!member.is_gone) unwatched_[participant->prefix] = MonoTime::max();
    if (is_launcher(member)) return;
    launches_[member.launch].members.insert(participant->prefix);
    if (member.is_gone) asked_.emplace(member.launch, MonoTime::min());
}

void LaunchTable::start(MonoTime now) {
    is_needed_ = std::ranges::any_of(context_.config.topics, asks_for_cover);
    if (!members_.empty()) absent_due_ = after(now, context_.config.network_lease);
    for (const auto& [prefix, remote] : parts_.ingest.spdp().participants()) {
        if (!members_.contains(prefix)) on_found(prefix, now);
    }
    for (const auto& [key, group] : context_.groups.all())
        note_covered(*group, now);
    // Releases up to 0.8.3 stored a launcher as a member of its launch.
    for (auto& [prefix, launcher] : members_) {
        const auto launch = launches_.find(launcher.launch);
        if (!is_launcher(launcher) || launcher.has_said_goodbye || launch == launches_.end())
            continue;
        for (const GuidPrefix& child : launch->second.members) {
            if (members_.at(child).launcher == unknown_prefix) adopt(prefix, child);
        }
    }
}

// --- members

void LaunchTable::on_found(const GuidPrefix& participant, MonoTime now) {
    const discovery::RemoteParticipant* remote = parts_.ingest.spdp().find(participant);
    if (remote == nullptr || !is_needed_) return;
    if (absent_due_ != MonoTime::max()) note_replaced(now);
    if (const auto known = members_.find(participant); known != members_.end()) {
        // After a start the daemon finds the participants that it remembers, alive or not.
        // A discovery server also lists those that an earlier run has seen crash.
        const bool is_only_listed = remote->is_client() && known->second.found == MonoTime::min();
        if (!remote->confirmed || is_only_listed || !std::exchange(known->second.is_gone, false))
            return;
        known->second.found = now;
        known->second.has_said_goodbye = known->second.has_error_exit = false;
        unwatched_[participant] = MonoTime::max();
        save(participant);
        return;
    }
    // A crashed participant is remembered until its lease expires, and must not join a launch.
    const auto has_ended = [&](const Guid& source) {
        return !remote->confirmed && parts_.sources.of(source).process_end != ProcessEnd{};
    };
    if (!service_announcement(remote->data) &&
        parts_.ingest.spdp().location_of(participant).is_on_this_machine() &&
        std::ranges::none_of(parts_.sources.sources_of(participant), has_ended))
        unidentified_.insert(participant);
}

// Until a remembered participant has answered, its process id may belong to another process.
void LaunchTable::watch_restored() {
    for (auto at = unwatched_.begin(); at != unwatched_.end();) {
        auto& [prefix, first_heard] = *at;
        const auto member = members_.find(prefix);
        const bool is_gone = member == members_.end() || member->second.is_gone;
        const discovery::RemoteParticipant* remote = parts_.ingest.spdp().find(prefix);
        if (remote != nullptr) first_heard = std::min(first_heard, remote->heard);
        const bool has_answered =
            remote != nullptr && (remote->confirmed || remote->heard > first_heard);
        if (!is_gone && has_answered && remote->user->is_on_this_host)
            processes_.watch(remote->data, is_launcher(member->second));
        at = is_gone || has_answered ? unwatched_.erase(at) : std::next(at);
    }
}

void LaunchTable::admit_identified(Now now) {
    next_admission_ = MonoTime::max();
    std::erase_if(unidentified_, [&](const GuidPrefix& prefix) {
        const discovery::RemoteParticipant* remote = parts_.ingest.spdp().find(prefix);
        const RosGraph::Kind kind = parts_.graph.kind_of(prefix);
        if (remote == nullptr) return true;
        // A tool's process may add a node that is none.
        if (kind == RosGraph::Kind::pending || kind == RosGraph::Kind::tool) return false;
        if (kind == RosGraph::Kind::not_ros && !parts_.sources.has_samples_of(prefix)) {
            const MonoTime due = after(remote->found, Timing::graph_endpoints);
            if (now.mono < due) next_admission_ = std::min(next_admission_, due);
            if (now.mono < due || !first_announcement(parts_.ingest.sedp(), prefix)) return false;
        }
        admit(*remote, now);
        return true;
    });
}

void LaunchTable::admit(const discovery::RemoteParticipant& remote, Now now) {
    const GuidPrefix& prefix = remote.data.guid.prefix;
    Member& member = members_[prefix];
    member.launch = prefix;
    member.process = process_key(remote.data);
    member.started = member.found = remote.found;
    // A process that ran before the daemon is found long after its start.
    const WallTime announced = first_announcement(parts_.ingest.sedp(), prefix).value_or(now.wall);
    if (announced < now.wall)
        member.started = std::min(member.started, now.mono - (now.wall - announced));
    member.node = parts_.graph.first_node_of(prefix);
    if (remote.user->is_on_this_host)
        member.process_group = processes_.watch(remote.data, is_launcher(member)).group;
    if (parts_.options.control_group_of && remote.user->is_on_this_host)
        member.control_group = parts_.options.control_group_of(remote.data);
    member.container = container_of(parts_.ingest.spdp().location_of(prefix));
    if (!is_launcher(member)) launches_[prefix].members.insert(prefix);
    save(prefix);
    companions_until_ = newcomers_[prefix] = after(now.mono, Timing::unreachable);
    next_round_ = now.mono;
    note_covered(prefix, now.mono);
}

void LaunchTable::on_gone(const GuidPrefix& participant, MonoTime last_heard, MonoTime now) {
    const auto found = members_.find(participant);
    if (found == members_.end() || found->second.is_gone) return;
    found->second.last_heard = last_heard;
    on_loss(participant, now);
}

// A goodbye can be read after the closed port was noticed.
void LaunchTable::on_lost(const discovery::ParticipantLost& lost, MonoTime now) {
    const auto found = members_.find(lost.prefix);
    if (found == members_.end() || lost.reason != discovery::LossReason::disposed)
        return on_gone(lost.prefix, lost.heard, now);
    found->second.has_said_goodbye = true;
    if (!found->second.is_gone) found->second.last_heard = now;
    shutdowns_over_.push_back(after(now, Timing::launch_shutdown));
    on_loss(lost.prefix, now);
}

void LaunchTable::on_loss(const GuidPrefix& participant, MonoTime now) {
    const auto is_concerned = [&](const GuidPrefix& one) {
        return one == participant || members_.at(one).launcher == participant;
    };
    for (auto& [name, launch] : launches_) {
        if (std::ranges::none_of(launch.members, is_concerned) &&
            std::ranges::count(state_of(launch).witnesses, participant) == 0)
            continue;
        asked_[name] = launch.last_loss = next_round_ = now;
    }
    members_.at(participant).is_gone = has_losses_ = true;
    lost_.push_back(participant);
    processes_.on_gone(participant, members_.at(participant).has_said_goodbye, now);
    if (members_.at(participant).found == MonoTime::min()) absent_.push_back(participant);
    find_companions();
    if (is_launcher(members_.at(participant))) parts_.cover_ends.on_launch_ended(participant);
    save(participant);
}

bool LaunchTable::on_process_ended(std::uint32_t id, ProcessEnd end, bool is_final, MonoTime now) {
    bool seems_live = false;
    for (const GuidPrefix& participant : processes_.on_ended(id, end, is_final, now)) {
        const auto member = members_.find(participant);
        if (member == members_.end() || member->second.is_gone) {
            note_process_end(participant);
        } else if (parts_.ingest.spdp().find(participant) != nullptr) {
            // Only the closed port is proof, because the process may have been mistaken.
            parts_.ingest.probe_participant(participant);
            seems_live = true;
        }
        if (member == members_.end()) processes_.forget(participant);
    }
    return seems_live;
}

void LaunchTable::note_process_end(const GuidPrefix& participant) {
    if (processes_.is_awaited(participant)) return;
    const auto member = members_.find(participant);
    const auto [end, time] = processes_.outcome_of(
        participant, member == members_.end() ? MonoTime::min() : member->second.last_heard);
    has_losses_ = true;
    if (member != members_.end() && end.is_error_exit()) {
        member->second.has_error_exit = true;
        save(participant);
    }
    for (const Guid& source : parts_.sources.sources_of(participant)) {
        const Publisher& known = parts_.sources.of(source);
        // A node that runs on after it has deleted a publisher has withdrawn that one on purpose.
        const bool is_withdrawn =
            known.end == Publisher::End::exit &&
            (known.ended_at == MonoTime::min() || is_long_before(known.ended_at, time));
        // After a restart, the daemon loses a remembered participant once more.
        const bool is_recorded = known.process_end.kind > end.kind;
        if (time != MonoTime::min() && !is_withdrawn && !is_recorded)
            parts_.sources.amend(source, [end = end](Publisher& one) { one.process_end = end; });
    }
    parts_.cover_ends.on_launch_changed(participant);
}

void LaunchTable::on_port_closed(const Locator& locator, MonoTime now) {
    const discovery::Spdp& spdp = parts_.ingest.spdp();
    for (const auto& [prefix, member] : members_) {
        const discovery::RemoteParticipant* remote = member.is_gone ? nullptr : spdp.find(prefix);
        // An address that a local process still announces may belong to another host by now.
        if (remote == nullptr ||
            (remote->user->is_on_this_host && !spdp.is_own_address(locator.ip())))
            continue;
        if (std::ranges::count(remote->metatraffic->locators, locator) > 0 ||
            std::ranges::count(remote->user->locators, locator) > 0)
            on_gone(prefix, remote->heard, now);
    }
}

// The next run of a launch takes the ports of the last, so no ICMP error reveals that one's end.
void LaunchTable::note_replaced(MonoTime now) {
    for (const auto& [prefix, member] : members_) {
        if (member.is_gone || member.found != MonoTime::min()) continue;
        const discovery::RemoteParticipant* remote = parts_.ingest.spdp().find(prefix);
        if (remote != nullptr && !remote->confirmed && parts_.ingest.replaced(*remote))
            on_gone(prefix, remote->heard, now);
    }
}

// Only an answer shows that a process has outlived a goodbye for longer than a shutdown takes.
void LaunchTable::probe_survivors() {
    for (const auto& [prefix, member] : members_) {
        if (!member.is_gone && member.covered_since != MonoTime::max() &&
            parts_.ingest.spdp().find(prefix) != nullptr)
            parts_.ingest.probe_participant(prefix);
    }
}

MonoTime LaunchTable::heard(const GuidPrefix& participant) const {
    const Member& member = members_.at(participant);
    const discovery::RemoteParticipant* remote = parts_.ingest.spdp().find(participant);
    return member.is_gone || remote == nullptr ? member.last_heard : remote->heard;
}

void LaunchTable::save(const GuidPrefix& participant) {
    summaries_.clear();
    context_.save(
        store::RecordKind::identity, member_key(participant), encode(members_.at(participant)));
}

void LaunchTable::erase(const GuidPrefix& participant) {
    summaries_.clear();
    context_.erase(store::RecordKind::identity, member_key(participant));
    newcomers_.erase(participant);
    processes_.forget(participant);
    members_.erase(participant);
}

// --- launchers and companions

bool LaunchTable::may_have_launched(const GuidPrefix& launcher, const Member& child) const {
    if (child.launcher != unknown_prefix || is_launcher(child)) return false;
    return started_together(members_.at(launcher), child) ||
           std::ranges::any_of(members_, [&](const auto& earlier) {
               return earlier.second.launcher == launcher && earlier.second.is_gone &&
                      is_respawn(earlier.second, child) && earlier.second.last_heard <= child.found;
           });
}

// As in join(), each of the two must have been heard after the other was found.
std::vector<GuidPrefix> LaunchTable::link_launcher(const GuidPrefix& newcomer) {
    const Member& joining = members_.at(newcomer);
    std::vector<GuidPrefix> awaited;
    for (const auto& [prefix, other] : members_) {
        if (is_launcher(other) == is_launcher(joining)) continue;
        const GuidPrefix& launcher = is_launcher(other) ? prefix : newcomer;
        const GuidPrefix& child = is_launcher(other) ? newcomer : prefix;
        if (!may_have_launched(launcher, members_.at(child))) continue;
        if (heard(prefix) <= joining.found) {
            awaited.push_back(prefix);
        } else if (heard(newcomer) <= other.found) {
            awaited.push_back(newcomer);
        } else {
            adopt(launcher, child);
        }
    }
    std::erase_if(awaited, [this](const GuidPrefix& one) { return members_.at(one).is_gone; });
    return awaited;
}

void LaunchTable::adopt(const GuidPrefix& launcher, const GuidPrefix& child) {
    members_.at(child).launcher = launcher;
    members_.at(launcher).launch = child;
    save(child);
    save(launcher);
}

void LaunchTable::on_publishers_changed(const std::string& topic, MonoTime now) {
    for (const ServedGroup* group : context_.groups.of_topic(topic))
        note_covered(*group, now);
}

void LaunchTable::note_covered(const GuidPrefix& participant, MonoTime now) {
    for (const Guid& source : parts_.sources.sources_of(participant))
        on_publishers_changed(parts_.sources.life_of(source).topic, now);
}

void LaunchTable::note_covered(const ServedGroup& group, MonoTime now) {
    if (!group.policy.is_cover()) return;
    for (const Guid& guid : group.authors) {
        const auto found = members_.find(guid.prefix);
        if (found == members_.end() || found->second.covered_since != MonoTime::max() ||
            (found->second.is_gone && std::ranges::count(lost_, guid.prefix) == 0))
            continue;
        found->second.covered_since = next_round_ = now;
        companions_until_ = after(now, Timing::unreachable);
        save(guid.prefix);
    }
}

bool LaunchTable::take_companion(const GuidPrefix& program, const GuidPrefix& candidate) {
    Member& member = members_.at(program);
    if (heard(candidate) <= std::max(member.found, member.started)) return false;
    member.has_companions = true;
    save(program);
    return true;
}

// The end of a program is noticed late, so only its answer shows that it still ran when another one
// published. One without a covered topic needs no probe: it matters only if it publishes later.
MonoTime LaunchTable::ran_until(const GuidPrefix& program) const {
    const Member& member = members_.at(program);
    return member.is_gone || member.covered_since != MonoTime::max() ? heard(program)
                                                                     : MonoTime::max();
}

std::set<GuidPrefix> LaunchTable::find_companions() {
    std::vector<std::pair<MonoTime, GuidPrefix>> covered;  // the latest first
    for (const auto& [prefix, member] : members_) {
        if (member.covered_since != MonoTime::max())
            covered.emplace_back(member.covered_since, prefix);
    }
    std::ranges::sort(covered, std::greater{});
    std::set<GuidPrefix> awaited;
    for (auto& [prefix, program] : members_) {
        if (is_launcher(program) || (program.has_companions && program.is_gone)) continue;
        const MonoTime until = ran_until(prefix);
        for (const auto& [since, candidate] : covered) {
            if (members_.at(candidate).process == program.process) continue;
            if (until <= since) {
                awaited.insert(prefix);
            } else if (!program.has_companions && !take_companion(prefix, candidate)) {
                awaited.insert(candidate);
            }
            if (program.has_companions) break;
        }
    }
    std::erase_if(awaited, [this](const GuidPrefix& one) { return members_.at(one).is_gone; });
    return awaited;
}

// --- launches

// A process that had ended before another one started is not of its launch, whatever their times
// or groups say. So each of the two must have been heard after the other was found.
std::vector<GuidPrefix> LaunchTable::join(const GuidPrefix& newcomer, bool is_last_round) {
    const Member& joining = members_.at(newcomer);
    std::vector<GuidPrefix> awaited;
    if (is_launcher(joining)) return awaited;
    const std::map<GuidPrefix, bool> respawners = launches_of_namesakes(newcomer, awaited);
    for (const auto& [prefix, member] : members_) {
        if (member.launch == joining.launch || is_launcher(member)) continue;
        const auto respawner =
            member.node == joining.node ? respawners.end() : respawners.find(member.launch);
        const bool is_together = started_together(member, joining);
        if (!is_together && respawner == respawners.end()) continue;
        const bool has_answered = heard(prefix) > joining.found;
        if (!has_answered || heard(newcomer) <= member.found) {
            awaited.push_back(has_answered ? newcomer : prefix);
        } else if (is_together || respawner->second || is_last_round) {
            merge(member.launch, joining.launch);
        }
    }
    std::erase_if(awaited, [&](const GuidPrefix& prefix) {
        const Member& member = members_.at(prefix);
        return member.is_gone || (prefix != newcomer && member.launch == joining.launch);
    });
    return awaited;
}

// A namesake that answers has not been respawned.
std::map<GuidPrefix, bool> LaunchTable::launches_of_namesakes(
    const GuidPrefix& newcomer, std::vector<GuidPrefix>& silent) const {
    const Member& joining = members_.at(newcomer);
    std::map<GuidPrefix, bool> launches;
    for (const auto& [prefix, member] : members_) {
        if (prefix == newcomer || !is_respawn(member, joining) || heard(prefix) > joining.found)
            continue;
        silent.push_back(prefix);
        bool& have_all_gone = launches.try_emplace(member.launch, true).first->second;
        have_all_gone = have_all_gone && member.is_gone;
    }
    for (const auto& [prefix, member] : members_) {
        if (member.node == joining.node && heard(prefix) > joining.found)
            launches.erase(member.launch);
    }
    return launches;
}

void LaunchTable::merge(GuidPrefix one, GuidPrefix other) {
    if (launches_.at(one).members.size() < launches_.at(other).members.size())
        std::swap(one, other);
    Launch& larger = launches_.at(one);
    const Launch smaller = std::move(launches_.extract(other).mapped());
    for (const GuidPrefix& participant : smaller.members) {
        members_.at(participant).launch = one;
        larger.members.insert(participant);
        save(participant);
    }
    larger.last_loss = std::max(larger.last_loss, smaller.last_loss);
    if (const auto asked = asked_.extract(other)) {
        MonoTime& since = asked_.try_emplace(one, asked.mapped()).first->second;
        since = std::max(since, asked.mapped());
    }
}

void LaunchTable::ask(const GuidPrefix& participant, MonoTime now) {
    if (launch_of(participant) == nullptr) return;
    asked_[members_.at(participant).launch] = now;
    next_round_ = now;
}

const LaunchTable::Launch* LaunchTable::launch_of(const GuidPrefix& participant) const {
    const auto member = members_.find(participant);
    if (member == members_.end() || is_launcher(member->second)) return nullptr;
    return &launches_.at(member->second.launch);
}

void LaunchTable::probe_round(MonoTime now) {
    next_round_ = MonoTime::max();
    std::erase_if(newcomers_, [&](const auto& newcomer) {
        std::vector<GuidPrefix> awaited = join(newcomer.first, now >= newcomer.second);
        std::ranges::copy(link_launcher(newcomer.first), std::back_inserter(awaited));
        if (awaited.empty() || now >= newcomer.second) return true;
        probe_some(std::move(awaited), now);
        return false;
    });
    if (now < companions_until_) {
        const std::set<GuidPrefix> awaited = find_companions();
        if (!awaited.empty()) probe_some({awaited.begin(), awaited.end()}, now);
    }
    // A probe may reveal a loss, which can add launches and removes none.
    for (const auto& [launch, since] : asked_) {
        if (now < after(since, Timing::unreachable))
            probe_some(state_of(launches_.at(launch)).witnesses, now);
    }
}

void LaunchTable::probe_some(std::vector<GuidPrefix> candidates, MonoTime now) {
    next_round_ = std::min(next_round_, after(now, Timing::probe_answer));
    std::ranges::stable_sort(
        candidates, {}, [this](const GuidPrefix& one) { return members_.at(one).probed; });
    std::size_t sent = 0;
    for (const GuidPrefix& participant : candidates) {
        Member& member = members_.at(participant);
        const discovery::RemoteParticipant* remote = parts_.ingest.spdp().find(participant);
        const bool is_pending =
            heard(participant) <= member.probed && now < after(member.probed, probe_repeat);
        if (remote == nullptr || is_pending) continue;
        if (parts_.ingest.replaced(*remote)) {
            on_gone(participant, remote->heard, now);
            continue;
        }
        member.probed = now;
        parts_.ingest.probe_participant(participant);
        if (++sent == probes_per_round) return;
    }
}

void LaunchTable::settle(GuidPrefix name, MonoTime now) {
    using Kind = LaunchState::Kind;
    Launch& launch = launches_.at(name);
    const bool is_undecided = std::ranges::any_of(launch.members, [this](const GuidPrefix& one) {
        return newcomers_.contains(one) || processes_.is_awaited(one);
    });
    if (!is_undecided && state_of(launch).kind == Kind::launcher_exited) {
        keep_only_descriptions(launch);
        asked_[name] = next_round_ = now;
    }
    const LaunchState state = state_of(launch);
    const auto has_answered = [&](const GuidPrefix& one) { return heard(one) > asked_.at(name); };
    const bool awaits_goodbye =
        state.kind == Kind::launcher_lost && now < after(launch.last_loss, Timing::unreachable);
    if (state.witnesses.empty() && !is_undecided && !awaits_goodbye) {
        remove(name, state.kind != Kind::alone);
    } else if (std::ranges::any_of(state.witnesses, has_answered)) {
        asked_.erase(name);
        prune(launch);
        for (const GuidPrefix& participant : launch.members)
            parts_.cover_ends.on_launch_changed(participant);
    }
}

// From now on the child counts as a program that was started alone.
void LaunchTable::keep_only_descriptions(const Launch& launch) {
    for (const GuidPrefix& participant : launch.members) {
        for (const Guid& source : parts_.sources.sources_of(participant)) {
            const auto is_its_description = [&](const ServedGroup* group) {
                return group->authors.contains(source) && is_description(*group);
            };
            const std::string& topic = parts_.sources.life_of(source).topic;
            if (std::ranges::none_of(context_.groups.of_topic(topic), is_its_description))
                parts_.cover_ends.end_cover(source, Publisher::CoverEnd::launch_ended);
        }
    }
    for (const GuidPrefix& participant : launch.members) {
        members_.at(participant).launcher = unknown_prefix;
        save(participant);
    }
    has_losses_ = true;
}

// The publishers' records go first: without its launch, a crashed one would count as started alone.
void LaunchTable::remove(GuidPrefix launch, bool ends_cover) {
    const std::set<GuidPrefix>& members = launches_.at(launch).members;
    for (const GuidPrefix& participant : members) {
        if (ends_cover) parts_.cover_ends.on_launch_ended(participant);
    }
    for (const GuidPrefix& participant : members) {
        parts_.cover_ends.on_launch_changed(participant);
        erase(participant);
    }
    asked_.erase(launch);
    launches_.erase(launch);
    has_losses_ = true;
}

// Bounds what a program leaves behind that respawns in a loop. A launcher's latest child stays,
// because its name identifies the respawn.
void LaunchTable::remove_unneeded() {
    const auto is_needed = [this](const GuidPrefix& one) {
        const Member& member = members_.at(one);
        const auto launcher = members_.find(member.launcher);
        return !member.is_gone || newcomers_.contains(one) || processes_.is_awaited(one) ||
               parts_.sources.has_samples_of(one) ||
               (launcher != members_.end() && launcher->second.launch == one);
    };
    for (auto at = launches_.begin(); at != launches_.end();) {
        const auto& [name, launch] = *at++;
        if (std::ranges::none_of(launch.members, is_needed)) remove(name, false);
    }
    std::set<GuidPrefix> childless;
    for (const auto& [prefix, member] : members_) {
        if (member.is_gone && is_launcher(member)) childless.insert(prefix);
    }
    for (const auto& [prefix, member] : members_)
        childless.erase(member.launcher);
    for (const GuidPrefix& launcher : childless)
        erase(launcher);
}

void LaunchTable::prune(Launch& launch) {
    std::vector<GuidPrefix> spare(launch.members.begin(), launch.members.end());
    std::erase_if(spare, [this](const GuidPrefix& one) {
        return !members_.at(one).is_gone || parts_.sources.has_samples_of(one);
    });
    if (spare.size() <= most_gone_members) return;
    std::ranges::sort(
        spare, {}, [this](const GuidPrefix& one) { return members_.at(one).started; });
    spare.resize(spare.size() - most_gone_members);
    for (const GuidPrefix& participant : spare) {
        launch.members.erase(participant);
        erase(participant);
    }
}

void LaunchTable::tick(Now now) {
    watch_restored();
    admit_identified(now);
    if (now.mono >= absent_due_) {
        absent_due_ = MonoTime::max();
        for (const auto& [prefix, member] : members_) {
            if (parts_.ingest.spdp().find(prefix) == nullptr)
                on_gone(prefix, MonoTime::min(), now.mono);
        }
    }
    if (now.mono >= next_round_) probe_round(now.mono);
    if (std::erase_if(shutdowns_over_, [&](MonoTime due) { return due <= now.mono; }) > 0)
        probe_survivors();
    // A node can publish and fail within one turn.
    for (const GuidPrefix& participant : lost_)
        note_covered(participant, now.mono);
    // After the events of the turn, because a goodbye can be read after the closed port.
    for (const GuidPrefix& participant : std::exchange(lost_, {})) {
        for (const GuidPrefix& program : note_companion_end(
                 members_, participant, std::bind_front(&LaunchTable::ran_until, this)))
            save(program);
        note_process_end(participant);
        if (const Launch* launch = launch_of(participant)) {
            for (const GuidPrefix& member : early_leavers(members_, launch->members))
                parts_.cover_ends.on_launch_ended(member);
        }
    }
    for (const GuidPrefix& participant : processes_.tick(now.mono))
        note_process_end(participant);
    for (auto at = asked_.begin(); at != asked_.end();)
        settle(at++->first, now.mono);
    if (std::exchange(has_losses_, false)) remove_unneeded();
}

MonoTime LaunchTable::next_deadline() const {
    const MonoTime survivors = shutdowns_over_.empty() ? MonoTime::max() : shutdowns_over_.front();
    return std::min(
        {next_round_, next_admission_, absent_due_, survivors, processes_.next_deadline()});
}

LaunchTable::Summary LaunchTable::summary_of(const Launch& launch) const {
    return {state_of(launch), has_several_processes(members_, launch.members)};
}

std::optional<LaunchTable::Status> LaunchTable::status_of(const GuidPrefix& participant) const {
    using Kind = LaunchState::Kind;
    const Launch* launch = launch_of(participant);
    if (launch == nullptr) return std::nullopt;
    const Member& own = members_.at(participant);
    const auto [summary, is_new] = summaries_.try_emplace(own.launch);
    if (is_new) summary->second = summary_of(*launch);
    if constexpr (costly_invariants)
        invariant(summary->second == summary_of(*launch), "each change of a member is saved");
    const LaunchState& state = summary->second.state;
    Status status;
    status.depends_on_others = summary->second.has_several_processes ||
                               own.launcher != unknown_prefix || own.has_companions;
    status.is_running = state.kind == Kind::running || state.kind == Kind::launcher_runs;
    for (const GuidPrefix& witness : state.witnesses) {
        if (heard(witness) > launch->last_loss)
            status.heard = std::max(status.heard, heard(witness));
    }
    return status;
}

std::vector<std::pair<GuidPrefix, LaunchMember>> LaunchTable::members_with(
    const GuidPrefix& participant) const {
    std::vector<std::pair<GuidPrefix, LaunchMember>> found;
    const Launch* launch = launch_of(participant);
    if (launch == nullptr) return found;
    const auto add = [&](const GuidPrefix& one) { found.emplace_back(one, members_.at(one)); };
    std::ranges::for_each(launch->members, add);
    if (const GuidPrefix& launcher = members_.at(participant).launcher; members_.contains(launcher))
        add(launcher);
    if (const LaunchState state = state_of(*launch);
        state.kind == LaunchState::Kind::companions_run)
        std::ranges::for_each(state.witnesses, add);
    return found;
}

void LaunchTable::check_invariants() const {
    std::size_t listed = 0;
    for (const auto& [name, launch] : launches_) {
        invariant(!launch.members.empty(), "a launch has members");
        listed += launch.members.size();
        for (const GuidPrefix& participant : launch.members)
            invariant(members_.at(participant).launch == name, "a member names its launch");
    }
    for (const auto& [prefix, member] : members_)
        listed += is_launcher(member) ? 1U : 0U;
    invariant(listed == members_.size(), "each member is in one launch, and a launcher in none");
}

}  // namespace durability::service
