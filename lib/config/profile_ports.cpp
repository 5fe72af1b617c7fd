#include "config/profile_ports.hpp"

#include "wire/locator.hpp"

#include <algorithm>
#include <array>

namespace durability::config {

void read_ports(ProfileReader& reader, const PortElements& elements) {
    const std::array all{elements.multicast_port,
                         elements.base,
                         elements.domain_gain,
                         elements.multicast_offset,
                         elements.unicast_offset,
                         elements.participant_gain};
    const auto* const first = std::ranges::find_if(all, [](auto* one) { return one != nullptr; });
    if (first == all.end()) return;

    constexpr std::int64_t domain_gain = wire::PortMapping{}.domain_gain;
    constexpr std::int64_t participant_gain = wire::PortMapping{}.participant_gain;
    constexpr std::int64_t unicast_offset = wire::PortMapping{}.d1;
    const auto number = [&](const ProfileElement* element, std::int64_t otherwise) {
        const auto given = reader.number(element);
        return given ? std::int64_t{*given} : otherwise;
    };
    VendorProfile& profile = reader.profile;
    const std::int64_t domain = profile.domain.value_or(reader.context.domain.value_or(0));
    const std::int64_t start = number(elements.base, default_port_base) +
                               number(elements.domain_gain, domain_gain) * domain;
    const std::int64_t multicast =
        number(elements.multicast_port, start + number(elements.multicast_offset, 0));
    const std::int64_t unicast = start + number(elements.unicast_offset, unicast_offset);

    const std::int64_t own_start =
        profile.settings.multicast ? multicast : unicast - unicast_offset;
    const std::int64_t base = own_start - domain_gain * domain;
    if (base < 1 || own_start + domain_gain > 65'536) {
        return reader.skip(**first,
                           "no network.port_base gives these ports. Use the default parameters.");
    }
    profile.settings.port_base = static_cast<std::uint16_t>(base);

    const bool has_same_gain =
        number(elements.participant_gain, participant_gain) == participant_gain;
    const bool needs_unicast_ports = !profile.settings.multicast || !profile.peers.empty();
    if (!needs_unicast_ports || (has_same_gain && unicast == own_start + unicast_offset)) return;
    const ProfileElement* cause =
        has_same_gain ? elements.unicast_offset : elements.participant_gain;
    reader.skip(cause == nullptr ? **first : *cause,
                "the daemon would probe other unicast ports than the nodes have. Change only the "
                "port base.");
}

void check_group(ProfileReader& reader, const ProfileElement& element, const std::string& group) {
    const IpAddress address = parse_ip(group).value_or(IpAddress{});
    if (group.empty() || address == IpAddress(wire::spdp_multicast_address) ||
        std::ranges::count(wire::spdp_ipv6_groups, address) > 0)
        return;
    reader.skip(element,
                "the daemon joins only the standard discovery group. Use that group and separate "
                "the systems by domain, or turn multicast off and list the hosts as peers.");
}

void check_time_to_live(ProfileReader& reader, const ProfileElement* element) {
    const auto hops = reader.number(element);
    if (element == nullptr || !hops || !reader.profile.settings.multicast) return;
    if (*hops == 0 && reader.profile.settings.interfaces != std::vector<std::string>{"lo"}) {
        reader.limit_reach(Reach::host);
    } else if (*hops > 1) {
        reader.note(*element,
                    "does not apply to the daemon, whose multicast passes no router. Add hosts "
                    "behind a router to network.peers.");
    }
}

void check_participant_index(ProfileReader& reader, const ProfileElement& element) {
    // See PORTS in durabilityd-dds(5).
    constexpr std::uint32_t first_of_daemon = 33;
    constexpr std::uint32_t last_probed = 36;
    const std::uint32_t index = reader.number(&element).value_or(0);
    if (index == first_of_daemon || index == first_of_daemon + 1) {
        reader.skip(element, "the daemon takes the ports of that index. Choose one below 33.");
    } else if (index > last_probed && !reader.profile.settings.multicast) {
        reader.note(element,
                    "is above the indexes that the daemon probes on other hosts. Add such a node "
                    "to network.peers with its port.");
    }
}

}  // namespace durability::config
