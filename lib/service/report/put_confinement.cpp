#include "service/report/put_confinement.hpp"

#include "service/peers/peer_services.hpp"
#include "service/ros/ros_graph.hpp"

#include <algorithm>
#include <array>

namespace durability::service {

bool is_put_confined(const DomainView& domain, const std::string& topic) {
    std::array<std::vector<Location>, 3> evidence;
    auto& [of_topic, of_host, of_puts] = evidence;
    for (const auto& [key, group] : domain.groups.all()) {
        for (const Guid& source : group->authors) {
            const Publisher& publisher = domain.sources.of(source);
            if (!publisher.location.is_local) continue;
            if (publisher.origin == Publisher::Origin::discovered)
                (key.topic == topic ? of_topic : of_host).push_back(publisher.location);
            if (publisher.origin == Publisher::Origin::put && key.topic == topic)
                of_puts.push_back(publisher.location);
        }
    }
    const discovery::Spdp& spdp = domain.ingest_side.spdp();
    for (const auto& [prefix, remote] : spdp.participants()) {
        if (remote.user->is_on_this_host && !service_of(domain.ingest_side, prefix) &&
            domain.graph.kind_of(prefix) != RosGraph::Kind::tool)
            of_host.push_back(spdp.location_of(prefix));
    }
    const auto* const first =
        std::ranges::find_if(evidence, [](const auto& all) { return !all.empty(); });
    return first != evidence.end() && std::ranges::all_of(*first, [](const Location& one) {
               return one.is_confined || one.has_only_loopback;
           });
}

}  // namespace durability::service
