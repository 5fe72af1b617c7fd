// The part of Replication that tells the operator about the other daemons.
#include "base/advice.hpp"
#include "base/quoting.hpp"
#include "service/core/source_table.hpp"
#include "service/replication/replication.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace durability::service {

std::vector<OtherDaemonStatus> Replication::status(MonoTime now) const {
    std::vector<OtherDaemonStatus> daemons;
    for (const auto& [peer, said] : daemons_) {
        const discovery::RemoteParticipant* const remote = parts_.replay_side.spdp().find(peer);
        if (remote == nullptr) continue;
        const Duration silence = now - std::max(remote->announced, remote->found);
        OtherDaemonStatus& other = daemons.emplace_back(OtherDaemonStatus{
            said.host, to_string(peer), said.priority, SyncState::unrelated, silence});
        other.name = said.membership.name;
        const auto session = sessions_.find(peer);
        if (session == sessions_.end()) continue;
        other.state = silence > Timing::peer_silence ? SyncState::unreachable
                                                     : session->second.state(own_.last_change);
        other.declined_topics = session->second.declined_topics();
    }
    for (const auto& [name, member] : members_) {
        if (!sessions_of(name).empty()) continue;
        const MonoTime since = std::max(member.lost, std::min(started_, now));
        daemons.push_back({.host = name,
                           .participant = {},
                           .state = SyncState::unreachable,
                           .silence = now - since,
                           .name = name});
    }
    return daemons;
}

std::optional<DomainConcern> Replication::concern_about(const std::string& member,
                                                        MonoTime now) const {
    std::size_t answering = 0;
    bool has_stranger = false;
    for (const OtherDaemonStatus& other : status(now)) {
        if (other.name != member || other.silence > Timing::peer_silence) continue;
        has_stranger = has_stranger || other.state == SyncState::unrelated;
        if (other.state != SyncState::unrelated && other.state != SyncState::unreachable)
            ++answering;
    }
    if (answering == 1 || now < after(started_, Timing::peer_silence)) return std::nullopt;
    if (answering > 1) {
        return DomainConcern{
            {},
            fmt::format("{} daemons have the member's name {}.", answering, member),
            "give each its own redundancy.name"};
    }
    if (has_stranger) {
        return DomainConcern{
            {},
            fmt::format("The daemon {} does not name this one as a member, so nothing is copied.",
                        member),
            fmt::format("add {} to redundancy.members there, and reload", membership_.name)};
    }
    return DomainConcern{
        {},
        fmt::format(
            "The member {} does not answer. Deletions are kept for it, and wait_for_history "
            "fails where it may have more.",
            member),
        fmt::format("start its daemon; if it is gone for good, run {}",
                    cited(ctl_command("remove-member", member)))};
}

// Release 1.0.0 copied from every daemon that it met.
std::optional<DomainConcern> Replication::concern_about_copies() const {
    const auto is_copy = [this](const Guid& source) {
        const Publisher& publisher = parts_.sources.of(source);
        return is_daemon_copy(source, publisher) || publisher.copied_through.value > 0;
    };
    if (!parts_.context.config.redundancy.members.empty() ||
        std::ranges::none_of(parts_.context.groups.all(), [&](const auto& entry) {
            return std::ranges::any_of(entry.second->authors, is_copy);
        }))
        return std::nullopt;
    std::set<std::string> names{membership_.name};
    for (const auto& [peer, said] : daemons_) {
        const std::string name =
            said.membership.name.empty() ? daemon_name(said.host) : said.membership.name;
        if (is_daemon_name(name) && names.size() < most_set_members) names.insert(name);
    }
    return DomainConcern{
        {},
        "This daemon has copies from another one, but names no members, so it copies no more.",
        fmt::format(
            "on each host that belongs together, add 'redundancy: {{ members: [{}{}] }}' to "
            "the configuration, and reload. A daemon that stays alone names only itself",
            fmt::join(names, ", "),
            names.size() == 1 ? ", OTHER_HOST" : "")};
}

std::vector<DomainConcern> Replication::concerns(MonoTime now) const {
    std::vector<DomainConcern> concerns;
    for (const auto& [name, member] : members_) {
        if (auto concern = concern_about(name, now)) concerns.push_back(*std::move(concern));
    }
    if (auto concern = concern_about_copies()) concerns.push_back(*std::move(concern));
    return concerns;
}

}  // namespace durability::service
