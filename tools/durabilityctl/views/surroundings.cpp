#include "durabilityctl/views/surroundings.hpp"

#include "base/advice.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"
#include "config/loader.hpp"
#include "wire/locator.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <sstream>

namespace durability::ctl {
namespace {

constexpr std::uint32_t last_domain = 232;

std::string cure_for(const ServiceStatus& daemon,
                     std::set<std::uint32_t> served,
                     std::uint32_t other) {
    if (daemon.domains_origin == config::command_line) {
        if (!installation().has_unit)
            return fmt::format(
                "add `--domain {}` to the command line of the daemon, then restart the daemon",
                other);
        return format_advice(
            "add `--domain {0}` to the command line of the daemon (`systemctl cat durabilityd` "
            "shows it), then run `{sudo}systemctl daemon-reload` and restart the daemon",
            other);
    }
    if (daemon.domains_origin == config::ros_environment_origin || installation().is_image)
        return fmt::format("restart the daemon with ROS_DOMAIN_ID={} in its environment", other);
    if (!installation().can_set_up)
        return fmt::format("restart the daemon with `--domain {}`", other);
    served.insert(other);
    return format_advice(
        "run '{ctl} setup' in the shell of your ROS 2 nodes, or write `domains: [{0}]` into "
        "durabilityd.yaml and restart the daemon",
        fmt::join(served, ", "));
}

std::string content_of(const char* file) {
    std::ostringstream text;
    text << std::ifstream(file).rdbuf();
    return text.str();
}

}  // namespace

std::set<std::uint32_t> domains_in_use(std::span<const net::BoundSocket> sockets,
                                       const std::string& handed_out) {
    std::uint32_t first_handed_out = 0;
    std::uint32_t last_handed_out = 0;
    std::istringstream(handed_out) >> first_handed_out >> last_handed_out;
    std::set<std::uint32_t> domains;
    for (std::uint32_t domain = 0; domain <= last_domain; ++domain) {
        const std::uint16_t port = wire::PortMapping{}.multicast_metatraffic(domain).value();
        if ((port < first_handed_out || port > last_handed_out) &&
            std::ranges::count(sockets, port, &net::BoundSocket::port) > 0)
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
    const std::string& id = surroundings.ros_domain_id;
    const std::uint32_t own = parse_integer<std::uint32_t>(trimmed(id)).value_or(0);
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
    return {domains_in_use(net::bound_udp_sockets().value_or(std::vector<net::BoundSocket>{}),
                           content_of("/proc/sys/net/ipv4/ip_local_port_range")),
            std::move(ros_domain_id)};
}

}  // namespace durability::ctl
