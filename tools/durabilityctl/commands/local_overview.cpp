#include "durabilityctl/commands/local_overview.hpp"

#include "durabilityctl/commands/other_domains.hpp"
#include "durabilityctl/sources/ros_environment.hpp"
#include "durabilityctl/views/container_network.hpp"
#include "durabilityctl/views/surroundings.hpp"

#include <algorithm>
#include <iterator>

namespace durability::ctl {

Overview local_overview(const Arguments& arguments, const ServiceStatus& status) {
    Overview overview = overview_of(status);
    if (arguments.domain >= 0) overview.rescues = rescues_of(status, true);
    std::ranges::move(concerns_of(look_around(callers_variable("ROS_DOMAIN_ID")), status),
                      std::back_inserter(overview.concerns));
    if (arguments.domain < 0)
        std::ranges::move(other_domain_notes(status), std::back_inserter(overview.notes));
    if (auto concern = container_network_concern(status))
        overview.concerns.push_back(*std::move(concern));
    return overview;
}

}  // namespace durability::ctl
