#include "config/cyclone_sources.hpp"

#include "base/strings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace durability::config {
namespace {

struct CycloneSection {
    std::string_view name;
    std::string_view children;  // separated by spaces
    bool is_complete{false};    // all children of releases 0.10 and 11 are listed
};

constexpr std::array<CycloneSection, 13> cyclone_sections{{
    {"CycloneDDS",
     "Domain General Discovery Compatibility Partitioning TCP DDSSecurity DDSI2E DDSI2"},
    {"Domain",
     "Id General Discovery Compatibility Partitioning TCP Security DDSSecurity Internal "
     "Unsupported "
     "Tracing Threads Sizing SharedMemory SSL Channels",
     true},
    {"General",
     "Interfaces NetworkInterfaceAddress MulticastRecvNetworkInterfaceAddresses AllowMulticast "
     "ExternalNetworkAddress ExternalNetworkMask PreferMulticast MulticastTimeToLive DontRoute "
     "UseIPv6 Transport EnableMulticastLoopback MaxMessageSize MaxRexmitMessageSize FragmentSize "
     "RedundantNetworking EntityAutoNaming AddrsetCosts",
     true},
    {"Interfaces", "NetworkInterface PubSubMessageExchange", true},
    {"NetworkInterface",
     "name address autodetermine multicast allow_multicast priority prefer_multicast "
     "presence_required AddrsetCosts",
     true},
    {"Discovery",
     "Tag ExternalDomainId Peers ParticipantIndex MaxAutoParticipantIndex Ports "
     "SPDPMulticastAddress DefaultMulticastAddress SPDPInterval LeaseDuration DSGracePeriod "
     "EnableTopicDiscoveryEndpoints InitialLocatorPruneDelay DiscoveredLocatorPruneDelay",
     true},
    {"Peers", "Peer Group AddLocalhost", true},
    {"Group", "Peer", true},
    {"Peer", "Address PruneDelay", true},
    {"Ports",
     "Base DomainGain ParticipantGain MulticastMetaOffset UnicastMetaOffset MulticastDataOffset "
     "UnicastDataOffset",
     true},
    {"Compatibility", "ManySocketsMode"},
    {"Partitioning", "IgnoredPartitions"},
    {"TCP", "Enable"},
}};

// Cyclone DDS ignores the case of names. In the variable itself it also takes any unique prefix.
void respell(ProfileElement& element, const std::vector<std::string>& names, bool is_inline) {
    const std::string typed = lower_case(element.name);
    auto match = std::ranges::find(names, typed, lower_case);
    if (match == names.end() && is_inline) {
        match = std::ranges::find_if(
            names, [&](const std::string& name) { return lower_case(name).starts_with(typed); });
    }
    if (match != names.end()) element.name = *match;
}

void respell_children(ProfileElement& parent, bool is_inline) {
    const auto* const section =
        std::ranges::find(cyclone_sections, parent.name, &CycloneSection::name);
    if (section == cyclone_sections.end()) return;
    const std::vector<std::string> names = split_list(section->children, " ");
    for (ProfileElement& child : parent.children) {
        respell(child, names, is_inline);
        if (child.name == "DDSI2E" || child.name == "DDSI2") child.name = "Domain";
        if (child.name == "DDSSecurity") child.name = "Security";
        respell_children(child, is_inline);
    }
}

void report_unknown_children(const ProfileElement& parent, ProfileReader& reader) {
    const auto* const section =
        std::ranges::find(cyclone_sections, parent.name, &CycloneSection::name);
    if (section == cyclone_sections.end() || !section->is_complete) return;
    const std::vector<std::string> names = split_list(section->children, " ");
    const std::vector<std::string_view> known(names.begin(), names.end());
    for (const ProfileElement& child : parent.children) {
        reader.report_unknown(child, known);
        report_unknown_children(child, reader);
    }
}

ProfileElement inside(const std::string& name, ProfileElement child) {
    ProfileElement parent{name, {}, child.place, {}};
    parent.children.push_back(std::move(child));
    return parent;
}

// Removes a file name or an element from the front of `uri`, and returns its CycloneDDS element.
Result<ProfileElement> take_cyclone_source(std::string_view& uri) {
    const bool is_inline = uri.starts_with('<');
    std::string_view path;
    if (!is_inline) {
        path = uri.substr(0, uri.find(','));
        uri.remove_prefix(path.size());
        constexpr std::string_view scheme = "file://";
        if (path.starts_with(scheme)) path.remove_prefix(scheme.size());
    }
    auto top = is_inline ? take_inline_xml(uri, "CYCLONEDDS_URI")
                         : read_profile_xml(std::string(path), XmlDialect::cyclone);
    if (!top || top->children.empty()) return top;
    ProfileElement root = std::move(top->children.front());
    respell(root, {"CycloneDDS", "Domain"}, false);
    if (root.name != "CycloneDDS") {
        if (!is_inline)
            return fail(Errc::invalid_argument,
                        fmt::format("the outermost element is not CycloneDDS ({})", path));
        if (root.name != "Domain") root = inside("Domain", std::move(root));
        root = inside("CycloneDDS", std::move(root));
    }
    respell_children(root, is_inline);
    return root;
}

// Empty for a section that applies to every domain.
std::optional<std::uint32_t> domain_of_section(const ProfileElement& section,
                                               ProfileReader& reader) {
    const ProfileElement* const id = element_at(section, "Id");
    return reader.word(id) == "any" ? std::nullopt : reader.number(id);
}

}  // namespace

Result<ProfileElement> read_cyclone_sources(std::string_view uri, ProfileReader& reader) {
    ProfileElement merged{"Domain", {}, {}, {}};
    std::vector<std::pair<ProfileElement, std::uint32_t>> other_domains;
    for (;;) {
        uri.remove_prefix(std::min(uri.find_first_not_of(", \t\r\n"), uri.size()));
        if (uri.empty()) break;
        auto root = take_cyclone_source(uri);
        if (!root) return root;
        if (root->name.empty()) reader.note({"The XML", {}, root->place, {}}, "has no element.");
        for (ProfileElement& section : root->children) {
            // Early releases had the sections beside the Domain element.
            if (section.name != "Domain") section = inside("Domain", std::move(section));
            const auto domain = domain_of_section(section, reader);
            if (domain && *domain != reader.context.domain.value_or(0))
                other_domains.emplace_back(*element_at(section, "Id"), *domain);
            else
                std::ranges::move(section.children, std::back_inserter(merged.children));
        }
    }
    // A file that is shared between domains needs no remark if it also has settings for this one.
    for (const auto& [id, domain] : other_domains) {
        if (merged.children.empty()) reader.report_other_domain(id, domain);
    }
    report_unknown_children(merged, reader);
    return merged;
}

}  // namespace durability::config
