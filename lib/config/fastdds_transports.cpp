#include "config/fastdds_transports.hpp"

#include "config/profile_interfaces.hpp"

#include <algorithm>
#include <array>

namespace durability::config {
namespace {

constexpr std::array<std::string_view, 9> builtin_transport_modes{
    "DEFAULT", "DEFAULTv6", "UDPv4", "UDPv6", "LARGE_DATA", "LARGE_DATAv6", "P2P", "SHM", "NONE"};

class TransportSettings {
  public:
    TransportSettings(ProfileReader& reader, const ProfileElement& rtps)
        : reader_(reader), rtps_(rtps), range_(reader.context.range) {}

    FastddsTransports read(const ProfileElement& profiles, bool is_easy_mode) && {
        has_builtin_udp_ = is_easy_mode || range_ == RosRange::localhost;
        if (!is_easy_mode) read_builtin();
        for (const ProfileElement* id : elements_at(rtps_, "userTransports/transport_id"))
            read_descriptor(profiles, *id);
        if (!has_builtin_udp_ && result_.udp.empty() && range_ != RosRange::loopback) {
            reader_.skip(mode_,
                         "the nodes have no UDP transport, and the daemon discovers them only by "
                         "UDP. Add a UDPv4 transport; for TCP, use LARGE_DATA.");
        }
        read_interfaces();
        return std::move(result_);
    }

  private:
    // Sets mode_ to the setting that decides on the built-in transports, and returns their mode.
    std::string choose_builtin() {
        if (const ProfileElement* chosen = element_at(rtps_, "builtinTransports")) {
            mode_ = *chosen;
            return reader_.value(chosen);
        }
        const ProfileElement* const enabled = element_at(rtps_, "useBuiltinTransports");
        if (enabled != nullptr) mode_ = *enabled;
        if (range_ == RosRange::localhost || range_ == RosRange::loopback ||
            !fastdds_flag(reader_, enabled, true))
            return "NONE";
        const std::string& variable = reader_.context.builtin_transports;
        mode_ = {"FASTDDS_BUILTIN_TRANSPORTS", variable, "the environment", {}};
        std::string mode = variable.substr(0, variable.find('?'));
        if (std::ranges::count(builtin_transport_modes, mode) > 0) return mode;
        if (!variable.empty()) reader_.note(mode_, "is invalid, so the nodes use DEFAULT.");
        return "DEFAULT";
    }

    void read_builtin() {
        const std::string mode = choose_builtin();
        if (mode == "SHM" || mode == "NONE") return;
        has_builtin_udp_ = true;
        result_.joins_group = mode == "LARGE_DATA";
        if (mode == "DEFAULTv6" || mode == "UDPv6") reader_.profile.uses_ipv6 = true;
        if (mode == "LARGE_DATAv6")
            reader_.skip(mode_, "the daemon has TCP only over IPv4. Use LARGE_DATA or DEFAULTv6.");
        if (std::ranges::count(builtin_transport_modes, mode) == 0)
            reader_.skip(mode_, "Fast DDS has no such mode, and rejects the profile. Correct it.");
    }

    void read_descriptor(const ProfileElement& profiles, const ProfileElement& id) {
        const ProfileElements all = elements_named(profiles, "transport_descriptor");
        const std::string wanted = reader_.value(&id);
        const auto found = std::ranges::find_if(all, [&](const ProfileElement* descriptor) {
            return reader_.value(element_at(*descriptor, "transport_id")) == wanted;
        });
        if (found == all.end()) {
            return reader_.skip(
                id,
                "no transport_descriptor has that id, so Fast DDS rejects the profile. Add one.");
        }
        const ProfileElement& descriptor = **found;
        const std::string type = reader_.value(element_at(descriptor, "type"));
        if (type == "UDPv6") reader_.profile.uses_ipv6 = true;
        if (type == "UDPv4" || type == "UDPv6") return result_.udp.push_back(&descriptor);
        if (type == "SHM" || (type == "TCPv4" && element_at(descriptor, "tls") == nullptr)) return;
        reader_.skip(
            id, "the daemon has only UDP, and TCPv4 without TLS. Use one of those transports.");
    }

    std::vector<std::string> entries_at(const ProfileElement& descriptor, std::string_view path) {
        std::vector<std::string> entries;
        for (const ProfileElement* element : elements_at(descriptor, path))
            add_once(entries, interface_entry(reader_, *element, reader_.value(element)));
        return entries;
    }

    // Empty for all interfaces.
    std::vector<std::string> interfaces_of(const ProfileElement& descriptor) {
        const ProfileElement* newer = element_at(descriptor, "interfaces");
        if (newer == nullptr) newer = element_at(descriptor, "interfaceWhiteList/interface");
        if (newer != nullptr && reader_.context.release == RosRelease::until_humble) {
            reader_.skip(*newer,
                         "the Fast DDS of this ROS 2 release rejects a profile with it. List "
                         "addresses in interfaceWhiteList instead.");
            return {};
        }
        auto allowed = entries_at(descriptor, "interfaces/allowlist/interface/name");
        if (allowed.empty()) {
            allowed = entries_at(descriptor, "interfaceWhiteList/address");
            for (const std::string& entry : entries_at(descriptor, "interfaceWhiteList/interface"))
                add_once(allowed, entry);
        }
        if (std::ranges::count(allowed, "") > 0) return {};
        const ProfileElement* const blocklist = element_at(descriptor, "interfaces/blocklist");
        if (blocklist == nullptr) return allowed;

        std::vector<std::string> blocked;
        for (const ProfileElement* name : elements_at(*blocklist, "interface/name"))
            blocked.push_back(reader_.value(name));
        const bool is_ipv6 = reader_.value(element_at(descriptor, "type")) == "UDPv6";
        auto entries = without_blocked(
            allowed, blocked, is_ipv6 ? IpFamily::v6 : IpFamily::v4, reader_.context.host);
        if (entries.empty()) {
            reader_.skip(*blocklist, "it leaves the nodes no interface. Remove an entry.");
        } else if (allowed.empty()) {
            reader_.note(*blocklist,
                         "becomes a list of the other interfaces that are up now. Add later ones "
                         "to network.interfaces.");
        }
        return entries;
    }

    void read_interfaces() {
        if (has_builtin_udp_) {
            for (const ProfileElement* descriptor : result_.udp) {
                for (const std::string_view list : {"interfaceWhiteList", "interfaces"})
                    note_useless_list(element_at(*descriptor, list));
            }
            return;
        }
        std::vector<std::string> entries;
        if (range_ == RosRange::loopback) entries.emplace_back("lo");
        for (const ProfileElement* descriptor : result_.udp) {
            const std::vector<std::string> own = interfaces_of(*descriptor);
            if (own.empty()) return;
            for (const std::string& entry : own)
                add_once(entries, entry);
        }
        reader_.profile.settings.interfaces = std::move(entries);
    }

    void note_useless_list(const ProfileElement* list) {
        if (list == nullptr) return;
        reader_.note(*list,
                     range_ == RosRange::localhost
                         ? "has no effect, because the discovery range LOCALHOST adds a transport."
                         : "has no effect, because a built-in transport uses all interfaces. To "
                           "restrict nodes and daemon, set useBuiltinTransports to false.");
    }

    ProfileReader& reader_;
    const ProfileElement& rtps_;
    RosRange range_;
    ProfileElement mode_;
    bool has_builtin_udp_{false};  // on all interfaces
    FastddsTransports result_;
};

}  // namespace

FastddsTransports read_fastdds_transports(ProfileReader& reader,
                                          const ProfileElement& profiles,
                                          const ProfileElement& rtps,
                                          bool is_easy_mode) {
    return TransportSettings(reader, rtps).read(profiles, is_easy_mode);
}

bool fastdds_flag(ProfileReader& reader, const ProfileElement* element, bool otherwise) {
    const std::string word = reader.word(element);
    return word.empty() ? otherwise : word != "false" && word != "0";
}

}  // namespace durability::config
