#include "service/cover/launch_table.hpp"

#include "base/invariant.hpp"
#include "discovery/peer_facts.hpp"
#include "model/cover_rule.hpp"
#include "service/peers/precedence.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

// One answer is enough, so a large launch is probed a few processes at a time.
constexpr std::size_t probes_per_round = 4;
constexpr Duration probe_repeat = 4 * Timing::probe_answer;
// Bounds the members that a node leaves behind which respawns in a loop.
constexpr std::size_t most_gone_members = 64;

Buffer member_key(const GuidPrefix& participant) {
    return source_key(SourceRecord::launch, {participant, entity::participant});
}

// The participants of a Fast DDS process differ in their last four octets.
GuidPrefix process_key(const discovery::ParticipantData& participant) {
    GuidPrefix process = discovery::process_of(participant);
    if (discovery::is_fastdds(participant.guid.prefix))
        std::fill(process.octets.begin() + 8, process.octets.end(), 0);
    return process;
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
    const auto participant = source_of_key(SourceRecord::launch, record.key);
    const auto stored = participant ? decode_launch_member(record.value) : std::nullopt;
    if (!stored) return;
    Member& member = members_[participant->prefix] = Member{*stored};
    member.is_gone = member.is_gone || parts_.options.is_first_of_boot;
    launches_[member.launch].members.insert(participant->prefix);
    if (member.is_gone) asked_.emplace(member.launch, MonoTime::min());
}

void LaunchTable::start(MonoTime now) {
    is_needed_ = std::ranges::any_of(context_.config.topics, asks_for_cover);
    if (!members_.empty()) absent_due_ = after(now, context_.config.network_lease);
    for (const auto& [prefix, remote] : parts_.ingest.spdp().participants()) {
        if (!members_.contains(prefix)) on_found(prefix, now);
    }
}

// --- members

void LaunchTable::on_found(const GuidPrefix& participant, MonoTime now) {
    const discovery::RemoteParticipant* remote = parts_.ingest.spdp().find(participant);
    if (remote == nullptr || !is_needed_) return;
    if (const auto known = members_.find(participant); known != members_.end()) {
        // After a start the daemon finds the participants that it remembers, alive or not.
        if (!remote->confirmed || !std::exchange(known->second.is_gone, false)) return;
        known->second.found = now;
        save(participant);
    } else if (!service_announcement(remote->data) &&
               parts_.ingest.spdp().location_of(participant).is_on_this_machine()) {
        unidentified_.insert(participant);
    }
}

void LaunchTable::admit_identified(Now now) {
    next_admission_ = MonoTime::max();
    std::erase_if(unidentified_, [&](const GuidPrefix& prefix) {
        const discovery::RemoteParticipant* remote = parts_.ingest.spdp().find(prefix);
        const RosGraph::Kind kind = parts_.graph.kind_of(prefix);
        if (remote == nullptr || kind == RosGraph::Kind::tool) return true;
        if (kind == RosGraph::Kind::pending) return false;
        if (kind == RosGraph::Kind::not_ros && !parts_.publishers.has_samples_of(prefix)) {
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
    if (parts_.options.process_group_of && remote.user->is_on_this_host)
        member.process_group = parts_.options.process_group_of(remote.data);
    member.node = parts_.graph.first_node_of(prefix);
    launches_[prefix].members.insert(prefix);
    save(prefix);
    newcomers_[prefix] = after(now.mono, Timing::unreachable);
    next_round_ = now.mono;
}

void LaunchTable::on_gone(const GuidPrefix& participant, MonoTime last_heard, MonoTime now) {
    const auto found = members_.find(participant);
    if (found == members_.end() || std::exchange(found->second.is_gone, true)) return;
    found->second.last_heard = last_heard;
    save(participant);
    launches_.at(found->second.launch).last_loss = now;
    ask(participant, now);
}

void LaunchTable::on_port_closed(const Locator& locator, MonoTime now) {
    const discovery::Spdp& spdp = parts_.ingest.spdp();
    for (const auto& [prefix, member] : members_) {
        const discovery::RemoteParticipant* remote = member.is_gone ? nullptr : spdp.find(prefix);
        // An address that a local process still announces may belong to another host by now.
        if (remote == nullptr ||
            (remote->user->is_on_this_host && !spdp.is_own_address(locator.ipv4())))
            continue;
        if (std::ranges::count(remote->metatraffic->locators, locator) > 0 ||
            std::ranges::count(remote->user->locators, locator) > 0)
            on_gone(prefix, remote->heard, now);
    }
}

MonoTime LaunchTable::heard(const GuidPrefix& participant) const {
    const Member& member = members_.at(participant);
    const discovery::RemoteParticipant* remote = parts_.ingest.spdp().find(participant);
    return member.is_gone || remote == nullptr ? member.last_heard : remote->heard;
}

void LaunchTable::save(const GuidPrefix& participant) {
    context_.save(
        store::RecordKind::identity, member_key(participant), encode(members_.at(participant)));
}

void LaunchTable::erase(const GuidPrefix& participant) {
    context_.erase(store::RecordKind::identity, member_key(participant));
    newcomers_.erase(participant);
    members_.erase(participant);
}

// --- launches

// A process that had ended before another one started is not of its launch, whatever their times
// or groups say. So each of the two must have been heard after the other was found.
std::vector<GuidPrefix> LaunchTable::join(const GuidPrefix& newcomer, bool is_last_round) {
    const Member& joining = members_.at(newcomer);
    std::vector<GuidPrefix> awaited;
    const std::map<GuidPrefix, bool> respawners = launches_of_namesakes(newcomer, awaited);
    for (const auto& [prefix, member] : members_) {
        if (member.launch == joining.launch) continue;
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
    const auto member = members_.find(participant);
    if (member == members_.end()) return;
    asked_[member->second.launch] = now;
    next_round_ = now;
}

std::vector<GuidPrefix> LaunchTable::present_in(const Launch& launch) const {
    std::vector<GuidPrefix> present(launch.members.begin(), launch.members.end());
    std::erase_if(present, [this](const GuidPrefix& one) { return members_.at(one).is_gone; });
    return present;
}

void LaunchTable::probe_round(MonoTime now) {
    next_round_ = MonoTime::max();
    std::erase_if(newcomers_, [&](const auto& newcomer) {
        std::vector<GuidPrefix> awaited = join(newcomer.first, now >= newcomer.second);
        if (awaited.empty() || now >= newcomer.second) return true;
        probe_some(std::move(awaited), now);
        return false;
    });
    // A probe may reveal a loss, which changes the time of its launch and adds no other.
    for (const auto& [launch, since] : asked_) {
        if (now < after(since, Timing::unreachable))
            probe_some(present_in(launches_.at(launch)), now);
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

void LaunchTable::settle_asked() {
    for (auto at = asked_.begin(); at != asked_.end();) {
        const auto [name, since] = *at++;
        Launch& launch = launches_.at(name);
        const std::vector<GuidPrefix> present = present_in(launch);
        const auto is_joining = [this](const GuidPrefix& one) { return newcomers_.contains(one); };
        const auto has_answered = [this, since = since](const GuidPrefix& one) {
            return heard(one) > since;
        };
        if (present.empty() && std::ranges::none_of(launch.members, is_joining)) {
            end(name);
        } else if (std::ranges::any_of(present, has_answered)) {
            asked_.erase(name);
            prune(launch);
            for (const GuidPrefix& participant : launch.members)
                parts_.publishers.on_launch_changed(participant);
        }
    }
}

// The publishers' records go first: without its launch, a crashed one would count as started alone.
void LaunchTable::end(GuidPrefix launch) {
    const std::set<GuidPrefix>& members = launches_.at(launch).members;
    if (status_of(*members.begin()).value_or(Status{}).has_several_processes) {
        for (const GuidPrefix& participant : members)
            parts_.publishers.on_launch_ended(participant);
    }
    for (const GuidPrefix& participant : members) {
        parts_.publishers.on_launch_changed(participant);
        erase(participant);
    }
    asked_.erase(launch);
    launches_.erase(launch);
}

void LaunchTable::prune(Launch& launch) {
    std::vector<GuidPrefix> spare(launch.members.begin(), launch.members.end());
    std::erase_if(spare, [this](const GuidPrefix& one) {
        return !members_.at(one).is_gone || parts_.publishers.has_samples_of(one);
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
    admit_identified(now);
    if (now.mono >= absent_due_) {
        absent_due_ = MonoTime::max();
        for (const auto& [prefix, member] : members_) {
            if (parts_.ingest.spdp().find(prefix) == nullptr)
                on_gone(prefix, MonoTime::min(), now.mono);
        }
    }
    if (now.mono >= next_round_) probe_round(now.mono);
    settle_asked();
}

MonoTime LaunchTable::next_deadline() const {
    return std::min({next_round_, next_admission_, absent_due_});
}

std::optional<LaunchTable::Status> LaunchTable::status_of(const GuidPrefix& participant) const {
    const auto own = members_.find(participant);
    if (own == members_.end()) return std::nullopt;
    const Launch& launch = launches_.at(own->second.launch);
    Status status;
    for (const GuidPrefix& prefix : launch.members) {
        const Member& member = members_.at(prefix);
        if (member.process != own->second.process) status.has_several_processes = true;
        if (!member.is_gone && heard(prefix) > launch.last_loss)
            status.heard = std::max(status.heard, heard(prefix));
    }
    return status;
}

void LaunchTable::check_invariants() const {
    std::size_t listed = 0;
    for (const auto& [name, launch] : launches_) {
        invariant(!launch.members.empty(), "a launch has members");
        listed += launch.members.size();
        for (const GuidPrefix& participant : launch.members)
            invariant(members_.at(participant).launch == name, "a member names its launch");
    }
    invariant(listed == members_.size(), "each member is in one launch");
}

}  // namespace durability::service
