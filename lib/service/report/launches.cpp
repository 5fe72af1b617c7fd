// The launches that `explain` lists.
#include "service/cover/launch_table.hpp"
#include "service/report/report.hpp"

#include <algorithm>
#include <set>

namespace durability::service {
namespace {

std::string name_in_launch(const DomainSnapshot& domain,
                           const Guid& endpoint,
                           const std::string& node) {
    if (!node.empty()) return node;
    const std::string program = owner_of(domain, Side::ingest, endpoint).program;
    return program.empty() ? to_string(endpoint.prefix) : program;
}

// A node that has crashed many times is listed once as ended.
std::vector<LaunchProcess> launch_processes(
    const DomainSnapshot& domain, const std::vector<std::pair<GuidPrefix, LaunchMember>>& members) {
    std::vector<LaunchProcess> processes;
    for (const auto& [prefix, member] : members) {
        LaunchProcess process{
            name_in_launch(domain, {prefix, entity::participant}, member.node),
            member.launch == members.front().second.launch ? "member" : "companion",
            !member.is_gone};
        if (is_launcher(member)) process.role = "launcher";
        if (process.is_running || std::ranges::count(processes, process) == 0)
            processes.push_back(std::move(process));
    }
    std::ranges::stable_sort(processes, {}, &LaunchProcess::name);
    return processes;
}

}  // namespace

std::vector<LaunchExplanation> explain_launches(const DomainSnapshot& domain,
                                                const std::string& topic) {
    std::set<Guid> sources;
    for (const ServedGroup* const group : domain.groups.of_topic(topic)) {
        if (!group->policy.is_cover()) continue;
        sources.insert(group->authors.begin(), group->authors.end());
        for (const auto& [guid, writer] : group->writers)
            sources.insert(guid);
    }
    std::vector<LaunchExplanation> launches;
    std::set<GuidPrefix> listed;
    for (const Guid& source : sources) {
        const auto members = domain.launches.members_with(source.prefix);
        if (members.empty() || !listed.insert(members.front().second.launch).second) continue;
        launches.push_back(
            {name_in_launch(domain, source, owner_of(domain, Side::ingest, source).node),
             launch_processes(domain, members)});
    }
    return launches;
}

}  // namespace durability::service
