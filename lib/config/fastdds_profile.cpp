#include "config/fastdds_profile.hpp"

#include "base/strings.hpp"
#include "config/fastdds_transports.hpp"
#include "config/profile_ports.hpp"
#include "model/host_port.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace durability::config {
namespace {

// The elements that a section has in any release, separated by spaces.
constexpr std::array<std::pair<std::string_view, std::string_view>, 3> fastdds_sections{{
    {"",
     "name builtin port participantID prefix easy_mode_ip userTransports useBuiltinTransports "
     "builtinTransports defaultUnicastLocatorList defaultMulticastLocatorList "
     "default_external_unicast_locators ignore_non_matching_locators netmask_filter "
     "sendSocketBufferSize listenSocketBufferSize propertiesPolicy allocation userData "
     "throughputController flow_controller_descriptor_list builtin_controllers_sender_thread "
     "timed_events_thread discovery_server_thread typelookup_service_thread "
     "builtin_transports_reception_threads security_log_thread"},
    {"builtin",
     "discovery_config initialPeersList metatrafficUnicastLocatorList "
     "metatrafficMulticastLocatorList metatraffic_external_unicast_locators "
     "avoid_builtin_multicast "
     "use_WriterLivelinessProtocol readerHistoryMemoryPolicy writerHistoryMemoryPolicy "
     "readerPayloadSize writerPayloadSize mutation_tries flow_controller_name typelookup_config"},
    {"builtin/discovery_config",
     "discoveryProtocol discoveryServersList ignoreParticipantFlags EDP simpleEDP leaseDuration "
     "leaseAnnouncement initialAnnouncements clientAnnouncementPeriod static_edp_xml_config "
     "staticEndpointXMLFilename"},
}};

struct FastddsLocator {
    ProfileElement setting;  // for remarks: the address, or else the locator
    bool is_udp{false};
    std::string host;  // the loopback address if the locator has none, or the wildcard
    bool is_multicast{false};
    const ProfileElement* port{nullptr};  // null for the default
};

class ParticipantSettings {
  public:
    ParticipantSettings(const ProfileElement& rtps, ProfileReader& reader)
        : rtps_(rtps), reader_(reader), profile_(reader.profile) {}

    void read(const ProfileElement& profiles) {
        report_unknown_elements();
        const ProfileElement* const protocol = discovery("discoveryProtocol");
        const std::string kind = reader_.value(protocol);
        const bool is_simple = kind.empty() || kind == "SIMPLE";
        const bool has_easy_mode_ip = is_simple && !reader_.value(at("easy_mode_ip")).empty();
        const FastddsTransports transports = read_fastdds_transports(
            reader_,
            profiles,
            rtps_,
            has_easy_mode_ip || (is_simple && reader_.context.is_easy_mode));

        if (!is_simple) {
            read_servers(*protocol, kind);
        } else if (has_easy_mode_ip) {
            profile_.servers = {easy_mode_server(reader_.context.domain.value_or(0))};
        } else {
            profile_.servers = reader_.context.servers;
            if (profile_.servers.empty()) read_simple_discovery(transports);
        }
        read_filters();
        read_reach(transports);
    }

  private:
    [[nodiscard]] const ProfileElement* at(std::string_view path) const {
        return element_at(rtps_, path);
    }
    [[nodiscard]] const ProfileElement* discovery(std::string_view name) const {
        return at(fmt::format("builtin/discovery_config/{}", name));
    }

    void report_unknown_elements() {
        for (const auto& [path, children] : fastdds_sections) {
            const std::vector<std::string> names = split_list(children, " ");
            const std::vector<std::string_view> known(names.begin(), names.end());
            for (const ProfileElement* section : elements_at(rtps_, path)) {
                for (const ProfileElement& child : section->children)
                    reader_.report_unknown(child, known);
            }
        }
    }

    FastddsLocator read_locator(const ProfileElement& locator) {
        // A locator without content is one of UDPv4.
        const ProfileElement& body = locator.children.empty() ? locator : locator.children.back();
        const bool is_ipv6 = body.name == "udpv6";
        const ProfileElement* const address = element_at(body, "address");
        const ProfileElement* const port = element_at(body, "port");
        FastddsLocator result{address == nullptr ? body : *address,
                              &body == &locator || body.name == "udpv4" || is_ipv6,
                              reader_.value(address)};
        const auto ip = parse_ip(result.host);
        result.is_multicast = ip && ip->is_multicast();
        if (address == nullptr || (ip && ip->is_unspecified()))
            result.host = to_string(IpAddress::loopback(is_ipv6 ? IpFamily::v6 : IpFamily::v4));
        if (reader_.number(port).value_or(0) != 0) result.port = port;
        return result;
    }

    std::vector<FastddsLocator> locators_in(const ProfileElement* list) {
        std::vector<FastddsLocator> locators;
        if (list == nullptr) return locators;
        for (const ProfileElement* locator : elements_named(*list, "locator"))
            locators.push_back(read_locator(*locator));
        // The address of these has a variable that is not set.
        std::erase_if(locators, [](const FastddsLocator& one) { return one.host.empty(); });
        return locators;
    }

    std::string host_and_port(const FastddsLocator& locator) {
        if (locator.port == nullptr) return locator.host;
        const std::string port = reader_.value(locator.port);
        return is_meant_as_ipv6(locator.host) ? fmt::format("[{}]:{}", locator.host, port)
                                              : fmt::format("{}:{}", locator.host, port);
    }

    void read_servers(const ProfileElement& protocol, const std::string& kind) {
        const bool is_server = kind == "SERVER" || kind == "BACKUP";
        if (!is_server && kind != "CLIENT" && kind != "SUPER_CLIENT") {
            return reader_.skip(protocol,
                                "the daemon cannot discover such nodes. Use SIMPLE, CLIENT or "
                                "SUPER_CLIENT.");
        }
        const std::vector<FastddsLocator> locators =
            locators_in(is_server ? at("builtin/metatrafficUnicastLocatorList")
                                  : discovery("discoveryServersList"));
        if (locators.empty()) reader_.skip(protocol, "the profile has no server address. Add one.");
        for (const FastddsLocator& locator : locators)
            add_server(locator);
        const std::vector<std::string>& others = reader_.context.servers;
        if (!others.empty() && others != profile_.servers)
            reader_.note(protocol,
                         "takes precedence over ROS_DISCOVERY_SERVER and ROS2_EASY_MODE.");
    }

    void add_server(const FastddsLocator& locator) {
        if (!locator.is_udp || locator.is_multicast) {
            return reader_.skip(locator.setting,
                                "the daemon reaches a discovery server only by UDP unicast. Give "
                                "the server such a locator, and name that one.");
        }
        auto server = parse_host_port(host_and_port(locator));
        if (!server)
            return reader_.skip(locator.setting,
                                fmt::format("it {}. Correct it.", server.error().message));
        if (!server->port) server->port = default_discovery_server_port;
        if (is_ipv6_address(server->host)) profile_.uses_ipv6 = true;
        add_once(profile_.servers, to_string(*server));
    }

    void read_simple_discovery(const FastddsTransports& transports) {
        if (const ProfileElement* list = discovery("discoveryServersList"))
            reader_.note(*list,
                         "has no effect unless discoveryProtocol is CLIENT or SUPER_CLIENT.");
        const auto unicast = locators_in(at("builtin/metatrafficUnicastLocatorList"));
        const auto peers = locators_in(at("builtin/initialPeersList"));
        const RosRange range = reader_.context.range;
        std::vector<FastddsLocator> groups;
        if (range != RosRange::localhost)
            groups = locators_in(at("builtin/metatrafficMulticastLocatorList"));
        for (const FastddsLocator& peer : peers) {
            if (peer.is_multicast)
                groups.push_back(peer);
            else if (peer.is_udp)
                reader_.add_peer(peer.setting, host_and_port(peer));
            else
                reader_.skip(peer.setting,
                             "the daemon discovers peers only by UDP. Use a udpv4 locator.");
        }

        // A unicast locator, even an empty one, replaces the default group. ROS 2 then adds the
        // group to a list of peers again.
        profile_.settings.multicast = !groups.empty() || transports.joins_group ||
                                      (unicast.empty() && range != RosRange::localhost) ||
                                      (!peers.empty() && range == RosRange::subnet);
        const ProfileElement* group_port = nullptr;
        for (const FastddsLocator& group : groups) {
            if (group.is_multicast) check_group(reader_, group.setting, group.host);
            if (group_port == nullptr) group_port = group.port;
        }
        // The daemon's probes reach a fixed port only if it is a peer.
        for (const FastddsLocator& own : unicast) {
            if (own.is_udp && own.port != nullptr && !profile_.settings.multicast)
                reader_.add_peer(own.setting, host_and_port(own));
        }
        for (const ProfileElement* descriptor : transports.udp)
            check_time_to_live(reader_, element_at(*descriptor, "TTL"));
        if (const ProfileElement* id = at("participantID");
            id != nullptr && reader_.value(id) != "-1")
            check_participant_index(reader_, *id);
        read_ports(reader_,
                   {.base = at("port/portBase"),
                    .domain_gain = at("port/domainIDGain"),
                    .participant_gain = at("port/participantIDGain"),
                    .multicast_offset = at("port/offsetd0"),
                    .unicast_offset = at("port/offsetd1"),
                    .multicast_port = group_port});
    }

    // Settings with which a node discovers the daemon's participants, but not all of their
    // endpoints.
    void read_filters() {
        const ProfileElement* const flags = discovery("ignoreParticipantFlags");
        const std::string filters = reader_.value(flags);
        if (filters.find("FILTER_DIFFERENT_HOST") != std::string::npos) {
            reader_.skip(*flags,
                         "the nodes take the daemon for another host, and ignore it. Confine them "
                         "to the loopback interface instead.");
            reader_.limit_reach(Reach::host);
        }
        if (filters.find("FILTER_DIFFERENT_PROCESS") != std::string::npos) {
            reader_.skip(*flags,
                         "the daemon serves nobody, or it would pass samples between processes "
                         "that ignore each other. Separate them by domain instead.");
            reader_.limit_reach(Reach::none);
        }
        const ProfileElement* const endpoints = discovery("EDP");
        if (const std::string kind = reader_.value(endpoints); !kind.empty() && kind != "SIMPLE")
            reader_.skip(*endpoints, "the daemon has no static endpoint discovery. Use SIMPLE.");
        for (const std::string_view half : {"PUBWRITER_SUBREADER", "PUBREADER_SUBWRITER"}) {
            const ProfileElement* const enabled = discovery(fmt::format("simpleEDP/{}", half));
            if (!fastdds_flag(reader_, enabled, true))
                reader_.note(*enabled, "hides the nodes' writers or readers from the daemon.");
        }
        const ProfileElement* const most = at("allocation/total_participants/maximum");
        if (reader_.number(most).value_or(0) != 0)
            reader_.note(*most,
                         "limits the participants that a node knows. Allow two for the daemon.");
        for (const ProfileElement* name :
             elements_at(rtps_, "propertiesPolicy/properties/property/name")) {
            if (name->text == "dds.sec.auth.plugin") profile_.settings.security_place = name->place;
        }
    }

    void read_reach(const FastddsTransports& transports) {
        for (const std::string_view path : {"default_external_unicast_locators",
                                            "builtin/metatraffic_external_unicast_locators"}) {
            if (const ProfileElement* locators = at(path)) {
                reader_.skip(*locators,
                             "the daemon announces only its own addresses, so it does not work "
                             "across NAT. Connect the hosts by a VPN instead.");
            }
        }
        ProfileElements filters = elements_at(rtps_, "netmask_filter");
        for (const ProfileElement* descriptor : transports.udp)
            std::ranges::copy(elements_named(*descriptor, "netmask_filter"),
                              std::back_inserter(filters));
        std::erase_if(filters,
                      [&](const ProfileElement* one) { return reader_.value(one) != "ON"; });
        const ProfileElement* const matching = at("ignore_non_matching_locators");
        if (fastdds_flag(reader_, matching, false)) filters.push_back(matching);
        if (!filters.empty()) reader_.limit_reach(Reach::subnet);
    }

    const ProfileElement& rtps_;
    ProfileReader& reader_;
    VendorProfile& profile_;
};

// The last one with the attribute, but Fast DDS refuses a second profile of the same name. Null if
// there is none.
const ProfileElement* default_participant(const ProfileElement& profiles, ProfileReader& reader) {
    const ProfileElements all = elements_at(profiles, "profiles/participant");
    const ProfileElement* chosen = nullptr;
    std::set<std::string> names;
    for (const ProfileElement* participant : all) {
        const ProfileElement* const name = element_at(*participant, "profile_name");
        const ProfileElement* const is_default = element_at(*participant, "is_default_profile");
        if (name == nullptr) {
            reader.skip(*participant, "Fast DDS ignores it without a profile_name. Add one.");
        } else if (names.insert(name->text).second && is_default != nullptr &&
                   is_default->text == "true") {
            chosen = participant;
        }
    }
    if (chosen != nullptr || names.empty()) return chosen;
    if (reader.context.release == RosRelease::unknown) {
        reader.skip(*all.front(),
                    "no participant has is_default_profile=\"true\". Add that to the one that the "
                    "nodes use.");
    } else {
        reader.note(*all.front(),
                    "has no effect on ROS 2 nodes without is_default_profile=\"true\".");
    }
    return nullptr;
}

}  // namespace

Result<VendorProfile> read_fastdds_profile(const std::vector<std::string>& files,
                                           const ProfileContext& context) {
    ProfileElement profiles;
    for (const std::string& file : files) {
        const auto top = read_profile_xml(file, XmlDialect::fastdds);
        if (!top) return tl::unexpected(top.error());
        const auto is_root = [](const ProfileElement& one) {
            return one.name == "dds" || one.name == "profiles" || one.name == "log" ||
                   one.name == "types" || one.name == "library_settings";
        };
        if (std::ranges::none_of(top->children, is_root))
            return fail(
                Errc::invalid_argument,
                fmt::format("the outermost element is neither dds nor profiles ({})", file));
        for (const ProfileElement* section : elements_named(*top, "profiles"))
            profiles.children.push_back(*section);
    }
    ProfileReader reader(context);
    const ProfileElement none;
    const ProfileElement* participant = default_participant(profiles, reader);
    if (participant == nullptr) participant = &none;
    const ProfileElement* const id = element_at(*participant, "domainId");
    if (const auto domain = reader.number(id); domain && *domain != context.domain.value_or(0))
        reader.report_other_domain(*id, *domain);
    const ProfileElement* const rtps = element_at(*participant, "rtps");
    ParticipantSettings(rtps == nullptr ? none : *rtps, reader).read(profiles);
    return std::move(reader.profile);
}

}  // namespace durability::config
