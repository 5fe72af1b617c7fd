#include "model/access_list.hpp"

#include "base/invariant.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace durability {
namespace {

std::vector<IpNetwork> networks(const std::vector<std::string>& texts) {
    std::vector<IpNetwork> result;
    for (const std::string& text : texts) {
        const auto network = parse_network(text);
        invariant(network.has_value(), "a configuration in force has been checked");
        if (network) result.push_back(*network);
    }
    return result;
}

}  // namespace

AccessRule access_of(const Config& config, std::uint32_t domain) {
    const auto entry_for = [&](std::optional<std::uint32_t> wanted) {
        return std::ranges::find(config.access, wanted, &AccessRule::domain);
    };
    auto found = entry_for(domain);
    if (found == config.access.end()) found = entry_for(std::nullopt);
    AccessRule rule = found == config.access.end() ? AccessRule{} : *found;
    rule.domain = domain;
    return rule;
}

AccessList::AccessList(const AccessRule& rule, std::vector<IpAddress> own)
    : allow_(networks(rule.allow)), deny_(networks(rule.deny)), own_(std::move(own)) {}

bool AccessList::is_own(IpAddress address) const {
    return address.is_loopback() || address.matches_any(own_);
}

const IpNetwork* AccessList::denied_by(IpAddress address) const {
    const bool own = is_own(address);
    const auto entry = std::ranges::find_if(deny_, [&](const IpNetwork& network) {
        const bool is_meant = !own || network.is_one_address() || network.address.is_loopback();
        return is_meant && network.has(address);
    });
    return entry == deny_.end() ? nullptr : &*entry;
}

bool AccessList::refuses(const Locator& locator) const {
    if ((allow_.empty() && deny_.empty()) || locator.is_multicast()) return false;
    const IpAddress address = locator.ip();
    if (denied_by(address) != nullptr) return true;
    return !allow_.empty() && !is_own(address) &&
           std::ranges::none_of(allow_,
                                [&](const IpNetwork& network) { return network.has(address); });
}

}  // namespace durability
