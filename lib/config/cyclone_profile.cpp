#include "config/cyclone_profile.hpp"

#include "base/strings.hpp"
#include "config/cyclone_sources.hpp"
#include "config/profile_interfaces.hpp"
#include "config/profile_ports.hpp"
#include "model/host_port.hpp"

#include <algorithm>
#include <array>

namespace durability::config {
namespace {

// `modes` is a value of AllowMulticast in lower case. Source-specific multicast is only for data.
bool allows_discovery_group(const std::string& modes) {
    return std::ranges::any_of(split_list(modes, ","), [](const std::string& mode) {
        return mode != "false" && mode != "ssm";
    });
}

// Of a single value the last one counts, and lists add up.
class CycloneSettings {
  public:
    CycloneSettings(const ProfileElement& domain, ProfileReader& reader)
        : domain_(domain), reader_(reader), profile_(reader.profile) {}

    void read() {
        read_transport();
        read_domain();
        read_interfaces();
        read_multicast();
        read_peers();
        read_participant_index();
        read_ports(reader_,
                   {.base = at("Discovery/Ports/Base"),
                    .domain_gain = at("Discovery/Ports/DomainGain"),
                    .participant_gain = at("Discovery/Ports/ParticipantGain"),
                    .multicast_offset = at("Discovery/Ports/MulticastMetaOffset"),
                    .unicast_offset = at("Discovery/Ports/UnicastMetaOffset")});
        read_reach();
    }

  private:
    [[nodiscard]] const ProfileElement* at(std::string_view path) const {
        return element_at(domain_, path);
    }
    // The element at `path` if it has another value than `usual`; else null.
    const ProfileElement* unusual(std::string_view path, std::string_view usual) {
        const std::string word = reader_.word(at(path));
        return word.empty() || word == usual ? nullptr : at(path);
    }

    void read_transport() {
        const ProfileElement* chosen = unusual("General/Transport", "default");
        const std::string transport = reader_.word(chosen);
        profile_.uses_ipv6 =
            chosen != nullptr ? transport == "udp6" : reader_.word(at("General/UseIPv6")) == "true";
        if (chosen == nullptr && reader_.word(at("TCP/Enable")) == "true")
            chosen = at("TCP/Enable");
        if (chosen != nullptr && transport != "udp" && transport != "udp6")
            reader_.skip(*chosen, "the daemon reaches Cyclone DDS only by UDP. Use udp or udp6.");
    }

    void read_domain() {
        profile_.settings.tag = reader_.value(at("Discovery/Tag"));
        if (const ProfileElement* security = at("Security"))
            profile_.settings.security_place = security->place;
        const ProfileElement* const external = unusual("Discovery/ExternalDomainId", "default");
        profile_.domain = reader_.number(external);
        if (external != nullptr && profile_.domain > highest_ros_domain) {
            reader_.skip(*external, "the daemon serves the domains 0 to 232. Choose one of them.");
            profile_.domain.reset();
        }
    }

    void read_interfaces() {
        // An empty entry is an interface that is not known.
        std::vector<std::string> entries;
        if (reader_.context.range == RosRange::loopback) entries.emplace_back("lo");
        const ProfileElement* automatic = nullptr;
        for (const ProfileElement* one :
             elements_at(domain_, "General/Interfaces/NetworkInterface")) {
            const ProfileElement* given = element_at(*one, "name");
            if (given == nullptr) given = element_at(*one, "address");
            if (given == nullptr) automatic = one;
            add_once(entries, given == nullptr ? "" : entry_for(*given, reader_.value(given)));
        }
        if (const ProfileElement* list = unusual("General/NetworkInterfaceAddress", "auto")) {
            for (const std::string& text : split_list(reader_.value(list), ","))
                add_once(entries, entry_for(*list, text));
        }
        if (std::ranges::count(entries, "") == 0) {
            profile_.settings.interfaces = std::move(entries);
        } else if (automatic != nullptr && entries.size() > 1) {
            reader_.note(*automatic,
                         "lets Cyclone DDS choose an interface, so the daemon uses all of them. "
                         "Name the interface to prevent that.");
        }
    }

    std::string entry_for(const ProfileElement& element, const std::string& text) {
        // Cyclone DDS resolves a host name here, which the daemon would take for an interface.
        if (element.name == "address" && !text.empty() && text != "localhost" &&
            !parse_ip(text.substr(0, text.find('%')))) {
            reader_.skip(element, "it is not an IP address. Write one, or use the attribute name.");
            return {};
        }
        return interface_entry(reader_, element, text);
    }

    // In lower case; empty if the setting is absent or skipped.
    std::string multicast_modes(const ProfileElement* element) {
        constexpr std::array<std::string_view, 6> known{
            "default", "true", "false", "spdp", "asm", "ssm"};
        std::string modes = reader_.word(element);
        for (const std::string& mode : split_list(modes, ",")) {
            if (std::ranges::count(known, mode) > 0) continue;
            reader_.skip(*element, "Cyclone DDS has no such mode. Write true, false or spdp.");
            return {};
        }
        return modes;
    }

    void read_multicast() {
        const ProfileElement* const allowed = at("General/AllowMulticast");
        const bool is_confined = reader_.context.range == RosRange::localhost;
        std::string general = multicast_modes(allowed);
        if (general.empty()) general = is_confined ? "false" : "default";
        const auto uses_multicast = [&](const ProfileElement* interface) {
            const std::string own = multicast_modes(element_at(*interface, "allow_multicast"));
            return reader_.word(element_at(*interface, "multicast")) != "false" &&
                   allows_discovery_group(own.empty() || own == "default" ? general : own);
        };
        const ProfileElements interfaces =
            elements_at(domain_, "General/Interfaces/NetworkInterface");
        profile_.settings.multicast = interfaces.empty()
                                          ? allows_discovery_group(general)
                                          : std::ranges::any_of(interfaces, uses_multicast);
        is_multicast_forbidden_ = !allows_discovery_group(general);
        if (!profile_.settings.multicast) return;

        if (is_confined && allowed != nullptr) {
            reader_.note(*allowed,
                         "overrides the discovery range LOCALHOST, but the daemon keeps to that "
                         "range. Remove one of the two.");
        }
        if (const ProfileElement* group = at("Discovery/SPDPMulticastAddress"))
            check_group(reader_, *group, reader_.value(group));
        check_time_to_live(reader_, at("General/MulticastTimeToLive"));
        if (const ProfileElement* loop = unusual("General/EnableMulticastLoopback", "true"))
            reader_.skip(*loop, "the daemon would not hear the nodes of its own host. Remove it.");
    }

    void read_peers() {
        for (const ProfileElement* list : elements_at(domain_, "Discovery/Peers")) {
            for (const ProfileElement* address : elements_named(*list, "Address")) {
                for (const std::string& entry : split_list(reader_.value(address), ","))
                    read_peer(*address, entry);
            }
        }
    }

    void read_peer(const ProfileElement& element, std::string entry) {
        if (entry.starts_with("udp/") || entry.starts_with("udp6/"))
            entry.erase(0, entry.find('/') + 1);
        const auto peer = parse_host_port(entry);
        if (peer && peer->address.value_or(IpAddress{}).is_multicast())
            return check_group(reader_, element, peer->host);
        reader_.add_peer(element, entry);
    }

    // Without an index a node has random ports, at which only multicast discovery finds it.
    void read_participant_index() {
        constexpr std::string_view advice =
            "without multicast, the daemon finds only nodes that have a participant index. Set "
            "Discovery/ParticipantIndex to auto.";
        const ProfileElement* const index = unusual("Discovery/ParticipantIndex", "default");
        const std::string word = reader_.word(index);
        if (index != nullptr && word != "none" && word != "auto")
            return check_participant_index(reader_, *index);
        if (profile_.settings.multicast) return;
        const ProfileElement* const sockets = at("Compatibility/ManySocketsMode");
        if (reader_.word(sockets) == "none")
            return reader_.skip(*sockets, "the nodes have no unicast port to probe. Remove it.");

        // On an interface that cannot multicast, Cyclone DDS chooses an index by itself.
        const ProfileElement* const allowed = at("General/AllowMulticast");
        if (!is_multicast_forbidden_ || word == "auto") return;
        if (index != nullptr) return reader_.skip(*index, advice);
        const ProfileContext& context = reader_.context;
        if (allowed == nullptr || context.range == RosRange::subnet ||
            context.range == RosRange::localhost)
            return;
        if (context.release == RosRelease::until_humble ||
            context.release == RosRelease::iron_or_jazzy)
            return reader_.skip(*allowed, advice);
        reader_.note(*allowed,
                     "hides the nodes of Cyclone DDS 0.10 from the daemon, unless "
                     "Discovery/ParticipantIndex is auto.");
    }

    void read_reach() {
        if (const ProfileElement* address = unusual("General/ExternalNetworkAddress", "auto")) {
            reader_.skip(*address,
                         "the daemon announces only its own addresses, so it does not work across "
                         "NAT. Connect the hosts by a VPN instead.");
        }
        if (unusual("General/DontRoute", "false") != nullptr) reader_.limit_reach(Reach::subnet);
        const ProfileElement* const listening =
            unusual("General/MulticastRecvNetworkInterfaceAddresses", "preferred");
        if (listening != nullptr && profile_.settings.multicast) {
            reader_.note(*listening,
                         "does not apply to the daemon, which listens on network.interfaces.");
        }
        if (const ProfileElement* ignored = at("Partitioning/IgnoredPartitions")) {
            reader_.note(*ignored,
                         "keeps topics inside their process, where the daemon cannot record them.");
        }
    }

    const ProfileElement& domain_;
    ProfileReader& reader_;
    VendorProfile& profile_;
    bool is_multicast_forbidden_{false};  // by AllowMulticast, and not only by an interface
};

}  // namespace

Result<VendorProfile> read_cyclone_profile(std::string_view uri, const ProfileContext& context) {
    ProfileReader reader(context);
    const auto domain = read_cyclone_sources(uri, reader);
    if (!domain) return tl::unexpected(domain.error());
    CycloneSettings(*domain, reader).read();
    return std::move(reader.profile);
}

}  // namespace durability::config
