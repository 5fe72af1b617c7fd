#include "config/vendor_profiles.hpp"

#include "base/text.hpp"
#include "config/cyclone_profile.hpp"
#include "config/fastdds_profile.hpp"
#include "config/profile_interfaces.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>

namespace durability::config {
namespace {

constexpr const char* middleware_advice =
    "If all nodes use one middleware, set RMW_IMPLEMENTATION to it, and name only one profile.";

class ProfileFinder {
  public:
    ProfileFinder(const RosEnvironment& environment, const NodeHost& host, RosDiscovery& nodes)
        : environment_(environment), nodes_(nodes), context_{host} {
        context_.release = ros_release(value("ROS_DISTRO"));
        context_.range = range();
        context_.domain = nodes.domain;
        context_.servers = nodes.servers;
        context_.is_easy_mode = !value("ROS2_EASY_MODE").empty();
        context_.builtin_transports = value("FASTDDS_BUILTIN_TRANSPORTS");
    }

    // One profile for each kind of node that the environment can start. Without RMW_IMPLEMENTATION,
    // those may be of either vendor.
    std::vector<VendorProfile> find() {
        const std::string middleware = value("RMW_IMPLEMENTATION");
        if (middleware.empty() || middleware.starts_with("rmw_fast")) find_fastdds();
        const std::string uri = value("CYCLONEDDS_URI");
        if (!uri.empty() && (middleware.empty() || middleware.starts_with("rmw_cyclone"))) {
            has_xml_ = true;
            auto profile = read_cyclone_profile(uri, context_);
            if (!profile)
                nodes_.skipped.push_back(unreadable_file("CYCLONEDDS_URI", profile.error()));
            profiles_.push_back(std::move(profile).value_or(VendorProfile{}));
        }
        return std::move(profiles_);
    }

    [[nodiscard]] bool has_xml() const { return has_xml_; }
    [[nodiscard]] const ProfileContext& context() const { return context_; }

  private:
    [[nodiscard]] std::string value(std::string_view name) const {
        const auto found = environment_.find(name);
        return found == environment_.end() ? std::string() : found->second.value;
    }

    [[nodiscard]] RosRange range() const {
        const std::string name = value("ROS_AUTOMATIC_DISCOVERY_RANGE");
        const bool has_ranges = context_.release >= RosRelease::iron_or_jazzy || !name.empty();
        if (nodes_.localhost_only) return has_ranges ? RosRange::localhost : RosRange::loopback;
        return has_ranges && (name.empty() || name == "SUBNET") ? RosRange::subnet
                                                                : RosRange::unmanaged;
    }

    // Empty if there is no such file in the working directory, or the nodes skip it.
    [[nodiscard]] std::string default_file_named(std::string_view name) const {
        std::string path = std::filesystem::path(context_.host.directory) / name;
        std::error_code ignored;
        const bool is_read = !value("SKIP_DEFAULT_XML_FILE").starts_with('1') &&
                             std::filesystem::exists(path, ignored);
        return is_read ? path : std::string();
    }

    // Fast DDS 3 has renamed the variable and the default file. Kilted and Lyrical still take the
    // old variable.
    void find_fastdds() {
        constexpr const char* old_variable = "FASTRTPS_DEFAULT_PROFILES_FILE";
        constexpr const char* new_variable = "FASTDDS_DEFAULT_PROFILES_FILE";
        const std::string old_default = default_file_named("DEFAULT_FASTRTPS_PROFILES.xml");
        const std::string new_default = default_file_named("DEFAULT_FASTDDS_PROFILES.xml");
        const bool has_old = !value(old_variable).empty();
        const bool has_new = !value(new_variable).empty();
        const auto note_ignored = [&](const char* ignored, const char* read) {
            if (value(ignored) == value(read)) return;
            nodes_.notes.push_back(fmt::format(
                "{} is ignored: ROS 2 {} reads only {}.", ignored, value("ROS_DISTRO"), read));
        };
        switch (context_.release) {
            case RosRelease::unknown:
                add_fastdds(old_variable, old_default);
                add_fastdds(new_variable, new_default);
                break;
            case RosRelease::until_humble:
            case RosRelease::iron_or_jazzy:
                add_fastdds(old_variable, old_default);
                if (has_new) note_ignored(new_variable, old_variable);
                break;
            case RosRelease::kilted_or_lyrical:
                if (has_old) add_fastdds(old_variable, new_default);
                if (has_new || !has_old) add_fastdds(new_variable, new_default);
                break;
            case RosRelease::after_lyrical:
                add_fastdds(new_variable, new_default);
                if (has_old) note_ignored(old_variable, new_variable);
                break;
        }
        if (profiles_.empty() && is_fastdds_expected()) add_fastdds_without_files();
    }

    // Galactic is the one release whose default middleware is Cyclone DDS.
    [[nodiscard]] bool is_fastdds_expected() const {
        return !value("RMW_IMPLEMENTATION").empty() || !context_.servers.empty() ||
               !context_.builtin_transports.empty() ||
               (context_.release != RosRelease::unknown && value("ROS_DISTRO") != "galactic");
    }

    void add_fastdds(const char* variable, const std::string& default_path) {
        std::vector<std::string> files{value(variable), default_path};
        std::erase(files, "");
        if (files.empty()) return;
        has_xml_ = true;
        if (!default_path.empty()) {
            add_once(nodes_.notes,
                     fmt::format("{} counts, because Fast DDS reads it from the working directory.",
                                 printable(default_path, 4'096)));
        }
        auto profile = read_fastdds_profile(files, context_);
        if (profile) return profiles_.push_back(*std::move(profile));
        const char* const source = value(variable).empty() ? "The Fast DDS profile" : variable;
        add_once(nodes_.skipped, unreadable_file(source, profile.error()));
        add_fastdds_without_files();
    }

    void add_fastdds_without_files() {
        profiles_.push_back(read_fastdds_profile({}, context_).value_or(VendorProfile{}));
    }

    const RosEnvironment& environment_;
    RosDiscovery& nodes_;
    ProfileContext context_;
    std::vector<VendorProfile> profiles_;
    bool has_xml_{false};
};

// The daemon uses every interface, and multicast, if any kind of node does.
void combine_reach(const std::vector<VendorProfile>& profiles,
                   ProfileSettings& settings,
                   RosDiscovery& nodes) {
    bool uses_all_interfaces = false;
    bool has_unicast_nodes = false;
    settings.multicast = false;
    for (const VendorProfile& profile : profiles) {
        (profile.settings.multicast ? settings.multicast : has_unicast_nodes) = true;
        if (profile.settings.interfaces.empty()) uses_all_interfaces = true;
        for (const std::string& entry : profile.settings.interfaces)
            add_once(settings.interfaces, entry);
    }
    const bool is_wider = (uses_all_interfaces && !settings.interfaces.empty()) ||
                          (settings.multicast && has_unicast_nodes);
    if (uses_all_interfaces) settings.interfaces.clear();
    if (is_wider && !nodes.localhost_only) {
        nodes.notes.push_back(
            fmt::format("A profile restricts interfaces or multicast, but the daemon does not "
                        "follow it, because other nodes may run without it. {}",
                        middleware_advice));
    }
}

// The daemon has one domain id, port base and tag for these nodes, so the profiles must agree.
void combine_identity(const std::vector<VendorProfile>& profiles,
                      ProfileSettings& settings,
                      RosDiscovery& nodes) {
    const VendorProfile& first = profiles.front();
    const auto identity = [&](const VendorProfile& profile) {
        return std::tuple{profile.domain.value_or(nodes.domain.value_or(0)),
                          profile.settings.port_base.value_or(default_port_base),
                          profile.settings.tag};
    };
    if (std::ranges::any_of(profiles,
                            [&](const auto& one) { return identity(one) != identity(first); })) {
        nodes.skipped.push_back(
            fmt::format("A profile's domain id, ports or domain tag are not taken over: other "
                        "nodes may run without that profile. {}",
                        middleware_advice));
        return;
    }
    if (first.domain) nodes.domain = first.domain;
    settings.port_base = first.settings.port_base;
    settings.tag = first.settings.tag;
}

void remark_on_interfaces(const ProfileContext& context,
                          const std::vector<std::string>& interfaces,
                          RosDiscovery& nodes) {
    if (interfaces == std::vector<std::string>{"lo"}) {
        nodes.localhost_only = true;
        return;
    }
    if (context.range == RosRange::loopback) {
        nodes.notes.emplace_back(
            "A profile may let the nodes use the network in spite of ROS_LOCALHOST_ONLY. If they "
            "are meant to, unset that variable.");
    }
    const auto is_up = [&](const std::string& entry) {
        return is_interface_up(entry, context.host);
    };
    if (!interfaces.empty() && std::ranges::none_of(interfaces, is_up)) {
        nodes.notes.push_back(
            fmt::format("None of the profile's interfaces is up on this host: {}. The daemon "
                        "serves no node until one is.",
                        fmt::join(interfaces, ", ")));
    }
}

}  // namespace

void add_vendor_profiles(const RosEnvironment& environment,
                         const NodeHost& host,
                         RosDiscovery& nodes) {
    ProfileFinder finder(environment, host, nodes);
    const std::vector<VendorProfile> profiles = finder.find();
    const auto add_all = [](std::vector<std::string>& list, const std::vector<std::string>& more) {
        for (const std::string& entry : more)
            add_once(list, entry);
    };
    // The profiles of Fast DDS have the servers of the variables, unless they override them.
    nodes.servers.clear();
    ProfileSettings settings;
    for (const VendorProfile& profile : profiles) {
        if (profile.uses_ipv6) nodes.ipv6 = true;
        settings.reach = std::max(settings.reach, profile.settings.reach);
        if (!profile.settings.security_place.empty())
            settings.security_place = profile.settings.security_place;
        add_all(nodes.peers, profile.peers);
        add_all(nodes.servers, profile.servers);
        add_all(nodes.notes, profile.notes);
        add_all(nodes.skipped, profile.skipped);
    }
    if (!finder.has_xml()) return;
    combine_reach(profiles, settings, nodes);
    combine_identity(profiles, settings, nodes);
    remark_on_interfaces(finder.context(), settings.interfaces, nodes);
    nodes.profile = std::move(settings);
}

std::string unreadable_file(std::string_view source, const Error& error) {
    return fmt::format("{} is ignored: {}. Correct that, or make the file readable here.",
                       source,
                       printable(error.text(), 400));
}

}  // namespace durability::config
