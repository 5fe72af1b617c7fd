#include "config/profile_plan.hpp"

#include "base/quoting.hpp"
#include "base/text.hpp"
#include "config/schema.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::config {
namespace {

// The options under `network` apply to all domains of a daemon, and a profile only to these nodes.
void skip_for_several_domains(const ListEdit& wanted, SetupPlan& plan) {
    plan.skip(fmt::format(
        "The profile's {0}: {1} is not taken over, because it would apply to all of the daemon's "
        "domains. Set {0} by hand, or run one daemon for each domain.",
        wanted.path,
        written_value(wanted)));
}

void plan_multicast(const RosDiscovery& nodes,
                    const ProfileSettings& profile,
                    const Config& config,
                    SetupPlan& plan) {
    // The daemon recognizes confined nodes only while it has multicast itself.
    if (nodes.localhost_only) return;
    if (profile.multicast) {
        if (config.network.multicast || !nodes.servers.empty()) return;
        plan.notes.emplace_back("The nodes may use multicast, but network.multicast stays false.");
        return;
    }
    if (nodes.peers.empty() && config.network.peers.empty()) {
        plan.notes.emplace_back(
            "The nodes use no multicast, and name no other host. If other hosts name this one as "
            "a peer, add them to network.peers.");
    }
    if (config.domains.size() > 1 && config.network.multicast) {
        plan.notes.emplace_back(
            "The nodes use no multicast. network.multicast stays true for the other domains.");
        return;
    }
    plan.settings.push_back(
        {{"network.multicast", {"false"}, true}, {config.network.multicast ? "true" : "false"}});
}

void plan_port_base(const ProfileSettings& profile, const Config& config, SetupPlan& plan) {
    const auto& base = config.network.port_base;
    const std::string current = base ? std::to_string(*base) : "auto";
    if (!profile.port_base) {
        if (base == default_port_base) return;
        plan.notes.push_back(fmt::format(
            "The profile has the default ports, but network.port_base stays {}.", current));
        return;
    }
    ListEdit wanted{"network.port_base", {std::to_string(*profile.port_base)}, true};
    if (config.domains.size() > 1 && base != profile.port_base)
        return skip_for_several_domains(wanted, plan);
    plan.settings.push_back({std::move(wanted), {current}});
}

// Only the user widens the reach, because other nodes may have another profile.
void plan_reach(const ProfileSettings& profile, const Config& config, SetupPlan& plan) {
    const auto name_of = [](Reach reach) {
        return std::string(find_option("network.reach")->choices[static_cast<std::size_t>(reach)]);
    };
    const Reach current = config.network.reach;
    if (profile.reach < current) {
        plan.notes.push_back(
            fmt::format("The profile lets the nodes reach further, but network.reach stays {}.",
                        name_of(current)));
        return;
    }
    if (profile.reach == Reach::all) return;
    ListEdit wanted{"network.reach", {name_of(profile.reach)}, true};
    if (config.domains.size() > 1 && current != profile.reach)
        return skip_for_several_domains(wanted, plan);
    plan.settings.push_back({std::move(wanted), {name_of(current)}});
}

// An entry of `access` also decides which hosts take part, so only the user changes it.
void check_domain_tag(std::uint32_t domain,
                      const std::string& wanted,
                      const Config& config,
                      SetupPlan& plan) {
    auto rule = std::ranges::find(config.access, std::optional(domain), &AccessRule::domain);
    if (rule == config.access.end())
        rule =
            std::ranges::find_if(config.access, [](const AccessRule& one) { return !one.domain; });
    const bool has_rule = rule != config.access.end();
    if (wanted == (has_rule ? rule->tag : std::string())) return;
    if (wanted.empty()) {
        plan.notes.emplace_back(
            "The profile has no domain tag, but the daemon has one in access, and so ignores these "
            "nodes.");
        return;
    }
    const std::string tag = yaml_quoted(wanted);
    plan.skip(fmt::format(
        "The profile's domain tag '{}' is not taken over, and the nodes ignore a daemon without "
        "it. {}",
        printable(wanted, 80),
        has_rule
            ? fmt::format("Set tag: {} in the entry of access for domain {}.", tag, domain)
            : fmt::format(
                  "Add access: [{{ domain: {}, tag: {} }}] to the configuration.", domain, tag)));
}

}  // namespace

void plan_profile_interfaces(const ProfileSettings& profile,
                             const Config& config,
                             SetupPlan& plan) {
    const std::vector<std::string>& current = config.network.interfaces;
    ListEdit wanted{"network.interfaces", profile.interfaces};
    if (std::ranges::is_permutation(current, wanted.values)) wanted.values = current;
    if (config.domains.size() == 1 || wanted.values == current)
        return plan.settings.push_back({std::move(wanted), current});
    if (current.empty()) return skip_for_several_domains(wanted, plan);
    plan.notes.push_back(
        fmt::format("The nodes use the interfaces {}. network.interfaces stays as it is, because "
                    "the configuration has several domains.",
                    written_value(wanted)));
}

void plan_profile_settings(const RosDiscovery& nodes, const Config& config, SetupPlan& plan) {
    if (!nodes.profile) return;
    const ProfileSettings& profile = *nodes.profile;
    plan_multicast(nodes, profile, config, plan);
    plan_port_base(profile, config, plan);
    plan_reach(profile, config, plan);
    check_domain_tag(nodes.domain.value_or(0), profile.tag, config, plan);
    if (!profile.security_place.empty() && nodes.keystore.empty() &&
        config.security.keystore.empty()) {
        plan.skip(fmt::format(
            "DDS Security in {} is not taken over: the daemon needs credentials of its own. Set "
            "security.keystore; see durabilityd-security(7).",
            profile.security_place));
    }
}

}  // namespace durability::config
