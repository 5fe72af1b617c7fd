#include "profile.hpp"

#include "peers/enclave.hpp"

#include <fmt/format.h>

#include <atomic>
#include <fstream>

namespace durability::interop::no_harm {
namespace {

// Empty if the content is.
std::string element(std::string_view name, const std::string& content) {
    return content.empty() ? content : fmt::format("<{0}>{1}</{0}>", name, content);
}

std::string cyclone_xml(const Ipv6Profile& profile) {
    std::string general = element("Transport", "udp6");
    if (!profile.address.empty())
        general += element("Interfaces", "<NetworkInterface address='" + profile.address + "'/>");
    std::string discovery;
    for (const std::string& address : profile.peers)
        discovery += fmt::format("<Peer address='{}'/>", address);
    if (!discovery.empty()) {
        general += element("AllowMulticast", "false");
        discovery = element("ParticipantIndex", "auto") + element("Peers", discovery);
    }
    const std::string security =
        profile.enclave.empty() ? "" : peer::cyclone_security(profile.enclave);
    return element(
        "CycloneDDS",
        element("Domain",
                element("General", general) + element("Discovery", discovery) + security));
}

std::string fastdds_xml(const Ipv6Profile& profile) {
    std::string used;
    std::string descriptors;
    for (const std::string& type : profile.with_ipv4 ? Words{"UDPv4", "UDPv6"} : Words{"UDPv6"}) {
        used += element("transport_id", type);
        descriptors +=
            element("transport_descriptor",
                    element("transport_id", type) + element("type", type) +
                        element("interfaceWhiteList", element("address", profile.address)));
    }
    std::string builtin;
    for (const std::string& address : profile.peers)
        builtin += element("locator", element("udpv6", element("address", address)));
    if (!builtin.empty())
        builtin = element("initialPeersList", builtin) +
                  element("metatrafficUnicastLocatorList", "<locator><udpv6/></locator>");
    std::string properties;
    if (!profile.enclave.empty()) {
        for (const auto& [key, value] : peer::fastdds_security(profile.enclave))
            properties += element("property", element("name", key) + element("value", value));
    }
    return fmt::format(
        "<profiles>{}<participant profile_name='node' "
        "is_default_profile='true'><rtps>{}{}{}</rtps></participant></profiles>",
        element("transport_descriptors", descriptors),
        element("userTransports", used),
        element("builtin", builtin),
        element("propertiesPolicy", element("properties", properties)));
}

}  // namespace

Words ipv6_options(Host& host, Vendor vendor, const Ipv6Profile& profile) {
    static std::atomic<int> files{0};
    const std::string path = host.world().directory() / fmt::format("profile-{}.xml", ++files);
    const bool is_cyclone = vendor == Vendor::cyclone;
    std::ofstream(path) << (is_cyclone ? cyclone_xml(profile) : fastdds_xml(profile));
    if (is_cyclone) return {"profile", "CYCLONEDDS_URI=file://" + path};
    return {"profile",
            "FASTRTPS_DEFAULT_PROFILES_FILE=" + path,
            "FASTDDS_DEFAULT_PROFILES_FILE=" + path};
}

}  // namespace durability::interop::no_harm
