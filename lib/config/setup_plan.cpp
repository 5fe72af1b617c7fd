#include "config/setup_plan.hpp"

#include "config/profile_plan.hpp"
#include "model/host_port.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace durability::config {
namespace {

using HostList = std::vector<std::string>;

bool is_other_host(const std::string& text) {
    const auto host = parse_host_port(text);
    return host && host->host != "localhost" && !host->address.value_or(IpAddress{}).is_loopback();
}

std::set<std::string> with_server_ports(const HostList& servers) {
    std::set<std::string> complete;
    for (const std::string& server : servers) {
        auto host = parse_host_port(server);
        if (host && !host->port) host->port = default_discovery_server_port;
        complete.insert(host ? to_string(*host) : server);
    }
    return complete;
}

void plan_domains(const RosDiscovery& nodes, const Config& config, SetupPlan& plan) {
    const bool is_served = std::ranges::count(config.domains, nodes.domain.value_or(0)) > 0;
    if (!nodes.domain) {
        if (is_served) return;
        plan.notes.push_back(
            fmt::format("ROS_DOMAIN_ID is not set, which means domain 0, but the configuration has "
                        "domains: [{}]. "
                        "To change that, set ROS_DOMAIN_ID=0 and run this command again.",
                        fmt::join(config.domains, ", ")));
        return;
    }
    PlannedSetting domains{{"domains", {}}, {}};
    for (const std::uint32_t domain : config.domains)
        domains.current.push_back(std::to_string(domain));
    // A daemon with several domains also serves other nodes than these.
    if (is_served || config.domains.size() > 1) domains.wanted.values = domains.current;
    if (!is_served) domains.wanted.values.push_back(std::to_string(*nodes.domain));
    plan.settings.push_back(std::move(domains));
}

void plan_interfaces(const RosDiscovery& nodes, const Config& config, SetupPlan& plan) {
    const Config::Network& network = config.network;
    const bool is_on_loopback =
        network.interfaces == HostList{"lo"} || network.interfaces == HostList{"127.0.0.1"};
    const auto set = [&](HostList interfaces) {
        plan.settings.push_back(
            {{"network.interfaces", std::move(interfaces)}, network.interfaces});
    };
    const bool has_other_hosts = std::ranges::any_of(nodes.peers, is_other_host) ||
                                 std::ranges::any_of(nodes.servers, is_other_host);
    const bool is_confined = nodes.localhost_only && !has_other_hosts && nodes.servers.empty();
    if (nodes.profile && !nodes.profile->interfaces.empty() && !is_confined)
        return plan_profile_interfaces(*nodes.profile, config, plan);
    if (has_other_hosts) {
        if (is_on_loopback) set({});
        return;
    }
    // A server on this host can have clients on other hosts.
    if (!is_confined) {
        if (is_on_loopback)
            plan.notes.emplace_back(
                "network.interfaces keeps the daemon off the network, but the nodes may use it.");
        return;
    }
    if (is_on_loopback) return set(network.interfaces);
    if (config.domains.size() == 1 && network.discovery_servers.empty() &&
        std::ranges::none_of(network.peers, is_other_host))
        return set({"lo"});
    plan.notes.emplace_back(
        "The nodes keep to this host. network.interfaces stays as it is, because the configuration "
        "names other hosts or domains.");
}

void plan_ipv6(const RosDiscovery& nodes, const Config& config, SetupPlan& plan) {
    if (!nodes.ipv6) return;
    plan.settings.push_back(
        {{"network.ipv6", {"true"}, true}, {config.network.ipv6 ? "true" : "false"}});
    if (config.network.ipv6) return;
    plan.notes.emplace_back(
        "A global IPv6 address has no NAT in front of it. Use network.interfaces, access or a "
        "firewall to limit who reaches the daemon.");
}

void plan_peers(const RosDiscovery& nodes, const Config& config, SetupPlan& plan) {
    if (nodes.peers.empty()) return;
    HostList peers = config.network.peers;
    for (const std::string& peer : nodes.peers) {
        if (std::ranges::count(peers, peer) == 0) peers.push_back(peer);
    }
    plan.settings.push_back({{"network.peers", std::move(peers)}, config.network.peers});
}

void plan_servers(const RosDiscovery& nodes, const Config& config, SetupPlan& plan) {
    const HostList& current = config.network.discovery_servers;
    if (!nodes.servers.empty()) {
        const bool is_same = with_server_ports(current) == with_server_ports(nodes.servers);
        plan.settings.push_back(
            {{"network.discovery_servers", is_same ? current : nodes.servers}, current});
    } else if (!current.empty()) {
        plan.notes.emplace_back(
            "The nodes use no discovery server. Remove network.discovery_servers if no other node "
            "does.");
    }
}

void plan_keystore(const std::string& keystore, const Config& config, SetupPlan& plan) {
    const std::string& current = config.security.keystore;
    if (!keystore.empty()) {
        plan.settings.push_back({{"security.keystore", {keystore}, true},
                                 current.empty() ? HostList{} : HostList{current}});
    } else if (!current.empty()) {
        plan.notes.emplace_back(
            "The nodes use no DDS Security, but the daemon does. security.keystore stays.");
    }
}

}  // namespace

SetupPlan plan_setup(const RosDiscovery& nodes, const std::string& keystore, const Config& config) {
    SetupPlan plan{{}, nodes.notes};
    plan_domains(nodes, config, plan);
    plan_interfaces(nodes, config, plan);
    plan_ipv6(nodes, config, plan);
    plan_peers(nodes, config, plan);
    plan_servers(nodes, config, plan);
    plan_keystore(keystore, config, plan);
    plan_profile_settings(nodes, config, plan);
    for (const std::string& sentence : nodes.skipped)
        plan.skip(sentence);
    return plan;
}

}  // namespace durability::config
