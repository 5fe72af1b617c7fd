#include "config/vendor_profiles.hpp"

#include "base/regular_file.hpp"
#include "base/xml.hpp"
#include "model/ip_address.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::config {
namespace {

constexpr std::size_t largest_profile = 1U << 20U;

using XmlElements = std::vector<const XmlElement*>;

// Cyclone DDS ignores the case of names and keywords.
bool is_xml_word(std::string_view text, std::string_view word) {
    return in_upper_case(text) == in_upper_case(word);
}

// At any depth, in the order of the document.
XmlElements elements_named(const XmlElement& root, std::string_view name) {
    if (is_xml_word(root.name, name)) return {&root};
    XmlElements found;
    for (const XmlElement& child : root.children)
        std::ranges::copy(elements_named(child, name), std::back_inserter(found));
    return found;
}

// The attribute of that name, or the text of that child; empty if there is neither.
std::string xml_value(const XmlElement& element, std::string_view name) {
    for (const auto& [key, value] : element.attributes) {
        if (is_xml_word(key, name)) return value;
    }
    for (const XmlElement& child : element.children) {
        if (is_xml_word(child.name, name)) return child.text;
    }
    return {};
}

Result<XmlElement> parse_profile(const Result<std::string>& text) {
    if (!text) return tl::unexpected(text.error());
    return parse_xml(Buffer(text->begin(), text->end()));
}

// Removes one element from the front of `uri`, and returns it as well-formed XML. In the variable,
// Cyclone DDS accepts "</>" for any end tag, and closes the elements that are open at its end.
std::string take_inline_xml(std::string_view& uri) {
    std::string xml;
    std::vector<std::string_view> open;
    const auto close = [&] {
        xml += fmt::format("</{}>", open.back());
        open.pop_back();
    };
    const auto take = [&](std::size_t size) {
        const std::string_view taken = uri.substr(0, size);
        uri.remove_prefix(taken.size());
        return taken;
    };
    while (!uri.empty()) {
        xml += take(uri.find('<'));
        const std::string_view ending = uri.starts_with("<!--") ? "-->" : ">";
        const std::string_view tag = take(std::min(uri.find(ending), uri.size()) + ending.size());
        if (tag.empty() || tag.starts_with("<?") || tag.starts_with("<!--")) continue;
        if (tag.starts_with("</") && !open.empty()) {
            close();
        } else {
            xml += tag;
            if (!tag.ends_with("/>"))
                open.push_back(tag.substr(1, tag.find_first_of(" \t\r\n>") - 1));
        }
        if (open.empty()) break;
    }
    while (!open.empty())
        close();
    return xml;
}

Result<std::string> take_cyclone_source(std::string_view& uri) {
    if (uri.starts_with('<')) return take_inline_xml(uri);
    std::string_view path = uri.substr(0, uri.find(','));
    uri.remove_prefix(path.size());
    constexpr std::string_view scheme = "file://";
    if (path.starts_with(scheme)) path.remove_prefix(scheme.size());
    return read_regular(std::string(path), largest_profile);
}

void apply_cyclone_element(const XmlElement& element,
                           std::uint32_t domain,
                           VendorProfile& profile) {
    if (is_xml_word(element.name, "Domain")) {
        // "any" applies, and so does a variable such as ${ROS_DOMAIN_ID}.
        const std::string id = xml_value(element, "Id");
        const bool is_number =
            !id.empty() && id.find_first_not_of("0123456789") == std::string::npos;
        if (is_number && id != std::to_string(domain)) return;
    } else if (is_xml_word(element.name, "Transport") && !is_xml_word(element.text, "default")) {
        profile.uses_ipv6 = is_xml_word(element.text, "udp6");
    } else if (is_xml_word(element.name, "UseIPv6") && !is_xml_word(element.text, "default")) {
        profile.uses_ipv6 = is_xml_word(element.text, "true");
    } else if (is_xml_word(element.name, "Peer")) {
        constexpr std::string_view transport = "udp6/";
        const std::string peer = xml_value(element, "Address");
        profile.peers.push_back(peer.substr(peer.starts_with(transport) ? transport.size() : 0));
    }
    for (const XmlElement& child : element.children)
        apply_cyclone_element(child, domain, profile);
}

// Empty for a locator without an address, and for a multicast group.
std::string host_of_locator(const XmlElement& locator) {
    std::string host = xml_value(locator, "address");
    const std::string port = xml_value(locator, "port");
    if (host.empty() || parse_ip(host).value_or(IpAddress{}).is_multicast()) return {};
    if (port.empty() || port == "0") return host;
    return is_meant_as_ipv6(host) ? fmt::format("[{}]:{}", host, port)
                                  : fmt::format("{}:{}", host, port);
}

std::vector<std::string> hosts_in_list(const XmlElement& participant, std::string_view name) {
    std::vector<std::string> hosts;
    for (const XmlElement* list : elements_named(participant, name)) {
        for (const std::string_view kind : {"udpv4", "udpv6"}) {
            for (const XmlElement* locator : elements_named(*list, kind))
                hosts.push_back(host_of_locator(*locator));
        }
    }
    std::erase(hosts, "");
    return hosts;
}

bool has_udpv6_transport(const XmlElement& root, const XmlElement& participant) {
    const XmlElements used = elements_named(participant, "transport_id");
    const auto is_used_udpv6 = [&](const XmlElement* descriptor) {
        return xml_value(*descriptor, "type") == "UDPv6" &&
               std::ranges::count(used, xml_value(*descriptor, "transport_id"), &XmlElement::text) >
                   0;
    };
    const auto is_builtin_udpv6 = [](const XmlElement* mode) {
        return mode->text == "UDPv6" || mode->text == "DEFAULTv6";
    };
    return std::ranges::any_of(elements_named(root, "transport_descriptor"), is_used_udpv6) ||
           std::ranges::any_of(elements_named(participant, "builtinTransports"), is_builtin_udpv6);
}

}  // namespace

Result<VendorProfile> read_cyclone_profile(std::string_view uri, std::uint32_t domain) {
    VendorProfile profile;
    for (;;) {
        uri.remove_prefix(std::min(uri.find_first_not_of(", \t\r\n"), uri.size()));
        if (uri.empty()) return profile.uses_ipv6 ? profile : VendorProfile{};
        const auto root = parse_profile(take_cyclone_source(uri));
        if (!root) return tl::unexpected(root.error());
        apply_cyclone_element(*root, domain, profile);
    }
}

Result<VendorProfile> read_fastdds_profile(const std::string& path) {
    const auto root = parse_profile(read_regular(path, largest_profile));
    if (!root) return tl::unexpected(root.error());
    const XmlElement* chosen = nullptr;
    for (const XmlElement* participant : elements_named(*root, "participant")) {
        if (xml_value(*participant, "is_default_profile") == "true") chosen = participant;
    }
    if (chosen == nullptr || !has_udpv6_transport(*root, *chosen)) return VendorProfile{};
    return VendorProfile{true,
                         hosts_in_list(*chosen, "initialPeersList"),
                         hosts_in_list(*chosen, "discoveryServersList")};
}

}  // namespace durability::config
