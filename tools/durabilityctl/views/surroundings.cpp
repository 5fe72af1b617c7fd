#include "durabilityctl/views/surroundings.hpp"

#include "base/advice.hpp"
#include "base/text.hpp"
#include "config/loader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <fstream>
#include <sstream>

namespace durability::ctl {
namespace {

constexpr std::uint32_t first_port = 7400;
constexpr std::uint32_t ports_of_domain = 250;
constexpr std::uint32_t last_domain = 232;

std::string cure_for(const ServiceStatus& daemon,
                     std::set<std::uint32_t> served,
                     std::uint32_t other) {
    if (daemon.domains_origin == config::command_line) {
        return format_advice(
            "add `--domain {}` to the command line of the daemon (`systemctl cat durabilityd` "
            "shows it), then run `sudo systemctl daemon-reload` and restart the daemon",
            other);
    }
    if (daemon.domains_origin == config::ros_environment_origin || installation().is_image)
        return fmt::format("restart the daemon with ROS_DOMAIN_ID={} in its environment", other);
    if (!installation().can_set_up)
        return fmt::format("restart the daemon with `--domain {}`", other);
    served.insert(other);
    return format_advice(
        "run 'sudo durabilityctl setup' in the shell of your ROS 2 nodes, or write `domains: [{}]` "
        "into durabilityd.yaml and restart the daemon",
        fmt::join(served, ", "));
}

std::string content_of(const char* file) {
    std::ostringstream text;
    text << std::ifstream(file).rdbuf();
    return text.str();
}

}  // namespace

std::set<std::uint32_t> domains_in_use(std::string_view table, const std::string& handed_out) {
    std::uint32_t first_handed_out = 0;
    std::uint32_t last_handed_out = 0;
    std::istringstream(handed_out) >> first_handed_out >> last_handed_out;
    std::set<std::uint32_t> domains;
    while (!table.empty()) {
        const std::string_view line = table.substr(0, table.find('\n'));
        table.remove_prefix(std::min(table.size(), line.size() + 1));
        // "  12: 0100007F:1CE8 00000000:0000 07 ..."
        const std::size_t number = line.find(": ");
        const std::size_t colon = line.find(':', number == line.npos ? line.npos : number + 2);
        if (colon == line.npos || colon + 5 > line.size()) continue;
        std::uint32_t port = 0;
        const char* begin = line.data() + colon + 1;
        if (std::from_chars(begin, begin + 4, port, 16).ptr != begin + 4) continue;
        if (port >= first_handed_out && port <= last_handed_out) continue;
        const std::uint32_t domain = (port - first_port) / ports_of_domain;
        if (port >= first_port && domain <= last_domain &&
            (port - first_port) % ports_of_domain == 0)
            domains.insert(domain);
    }
    return domains;
}

std::vector<Concern> concerns_of(const Surroundings& surroundings, const ServiceStatus& daemon) {
    // The configuration names other domains already, and the pending restart is reported.
    if (std::ranges::count(daemon.restart_pending, "domains") > 0) return {};
    std::set<std::uint32_t> served;
    for (const DomainStatus& domain : daemon.domains)
        served.insert(domain.domain);
    std::vector<Concern> concerns;
    std::uint32_t own = 0;
    const std::string& id = surroundings.ros_domain_id;
    std::from_chars(id.data(), id.data() + id.size(), own);
    for (const std::uint32_t domain : surroundings.domains) {
        if (served.contains(domain)) continue;
        concerns.push_back({"",
                            fmt::format("A program on this machine uses DDS domain {}; the daemon "
                                        "serves domain {}.",
                                        domain,
                                        fmt::join(served, ", ")),
                            cure_for(daemon, served, domain)});
    }
    if (!id.empty() && !served.contains(own) && !surroundings.domains.contains(own)) {
        concerns.push_back({"",
                            fmt::format("ROS_DOMAIN_ID is {} here; the daemon serves domain {}.",
                                        own,
                                        fmt::join(served, ", ")),
                            cure_for(daemon, served, own)});
    }
    return concerns;
}

Surroundings look_around(std::string ros_domain_id) {
    return {domains_in_use(content_of("/proc/net/udp"),
                           content_of("/proc/sys/net/ipv4/ip_local_port_range")),
            std::move(ros_domain_id)};
}

}  // namespace durability::ctl
