#include "config/profile_interfaces.hpp"

#include "model/host_port.hpp"

#include <algorithm>

namespace durability::config {
namespace {

bool is_named_by(const InterfaceAddress& one, const std::string& entry) {
    return one.interface == entry || parse_ip(entry) == one.address;
}

// The configuration takes no label such as "eth0:1".
std::string name_or_address(const InterfaceAddress& one) {
    return is_interface_name(one.interface) ? one.interface : to_string(one.address);
}

}  // namespace

std::string interface_entry(ProfileReader& reader,
                            const ProfileElement& element,
                            const std::string& text) {
    if (text.empty()) return {};
    const std::vector<InterfaceAddress>& present = reader.context.host.addresses;
    const auto address = parse_ip(text.substr(0, text.find('%')));
    if (text == "localhost" || (address && address == IpAddress::loopback(address->family())))
        return "lo";
    if (!address) {
        const auto named = std::ranges::find(present, text, &InterfaceAddress::interface);
        if (named != present.end()) return name_or_address(*named);
        // A text that begins with a digit and has a dot is a mistyped address.
        const bool is_numeric = text[0] >= '0' && text[0] <= '9' && text.find('.') < text.size();
        if (is_interface_name(text) && !is_numeric) return text;
        reader.skip(element, "it is neither an interface of this host nor an address. Correct it.");
        return {};
    }
    if (address->is_v6() && !reader.profile.uses_ipv6) {
        reader.skip(element, "the nodes do not use IPv6. Name the interface, or its IPv4 address.");
        return {};
    }
    if (address->is_v6() || is_interface_up(text, reader.context.host)) return to_string(*address);
    const auto member = std::ranges::find_if(present, [&](const InterfaceAddress& one) {
        return one.address.masked(one.netmask) == *address;
    });
    if (member != present.end()) return name_or_address(*member);
    if (!text.ends_with(".0")) return text;
    reader.skip(element, "no interface is on that network now. Connect it, or name the interface.");
    return {};
}

std::vector<std::string> without_blocked(const std::vector<std::string>& allowed,
                                         const std::vector<std::string>& blocked,
                                         IpFamily family,
                                         const NodeHost& host) {
    const auto is_blocked = [&](const InterfaceAddress& one) {
        return std::ranges::any_of(blocked,
                                   [&](const auto& entry) { return is_named_by(one, entry); });
    };
    std::vector<std::string> candidates = allowed;
    for (const InterfaceAddress& one : host.addresses) {
        if (allowed.empty() && one.address.family() == family)
            add_once(candidates, name_or_address(one));
    }
    std::vector<std::string> entries;
    for (const std::string& entry : candidates) {
        if (std::ranges::count(blocked, entry) > 0) continue;
        std::vector<InterfaceAddress> named = host.addresses;
        std::erase_if(named, [&](const InterfaceAddress& one) {
            return one.address.family() != family || !is_named_by(one, entry);
        });
        // An interface with a blocked address is replaced by its other addresses.
        if (std::erase_if(named, is_blocked) == 0) {
            add_once(entries, entry);
            continue;
        }
        for (const InterfaceAddress& one : named)
            add_once(entries, to_string(one.address));
    }
    return entries;
}

bool is_interface_up(const std::string& entry, const NodeHost& host) {
    return std::ranges::any_of(
        host.addresses, [&](const InterfaceAddress& one) { return is_named_by(one, entry); });
}

}  // namespace durability::config
