#include "config/address_families.hpp"

#include "base/text.hpp"
#include "config/interpret.hpp"
#include "model/host_port.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::config {
namespace {

bool denies_only_ipv4(const AccessRule& rule) {
    const bool allows_ipv6 = rule.allow.empty() || std::ranges::any_of(rule.allow, is_ipv6_address);
    return allows_ipv6 && !rule.deny.empty() && std::ranges::none_of(rule.deny, is_ipv6_address);
}

}  // namespace

void check_address_families(const Loaded& loaded, std::vector<Problem>& problems) {
    const Config& config = loaded.config;
    const auto check = [&](const std::string& path, const std::vector<std::string>& entries) {
        for (const std::string& entry : entries) {
            if (config.network.ipv6 || !is_ipv6_address(entry)) continue;
            add_problem(
                problems,
                loaded.problem(path,
                               fmt::format("'{}' needs IPv6, which is off", printable(entry, 80)),
                               "set network.ipv6: true, or remove the entry"));
        }
    };
    check("network.interfaces", config.network.interfaces);
    check("network.peers", config.network.peers);
    check("network.discovery_servers", config.network.discovery_servers);
    for (std::size_t i = 0; i < config.access.size(); ++i) {
        const AccessRule& rule = config.access[i];
        const std::string deny = fmt::format("access[{}].deny", i);
        check(fmt::format("access[{}].allow", i), rule.allow);
        check(deny, rule.deny);
        if (!config.network.ipv6 || !denies_only_ipv4(rule)) continue;
        add_problem(problems,
                    as_warning(loaded.problem(
                        deny,
                        "has only IPv4 entries, so these hosts can still take part over IPv6",
                        "add their IPv6 addresses, or list the allowed hosts in allow")));
    }
}

}  // namespace durability::config
