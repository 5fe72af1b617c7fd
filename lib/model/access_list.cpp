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

bool has_address(const std::vector<std::string>& texts, IpAddress address) {
    return std::ranges::any_of(networks(texts),
                               [&](const IpNetwork& network) { return network.has(address); });
}

AccessList::AccessList(const AccessRule& rule, std::vector<IpAddress> own, ReachLimit limit)
    : allow_(networks(rule.allow)),
      deny_(networks(rule.deny)),
      own_(std::move(own)),
      limit_(std::move(limit)) {}

bool AccessList::is_out_of_reach(IpAddress address) const {
    switch (limit_.reach) {
        case Reach::all:
            return false;
        case Reach::subnet:
            return !is_own(address) &&
                   std::ranges::none_of(limit_.subnets,
                                        [&](const Network& one) { return one.contains(address); });
        case Reach::host:
            return !is_own(address) && !address.matches_any(limit_.named);
        case Reach::none:
            break;
    }
    return true;
}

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
    const bool is_open = allow_.empty() && deny_.empty() && limit_.reach == Reach::all;
    if (is_open || locator.is_multicast()) return false;
    const IpAddress address = locator.ip();
    if (denied_by(address) != nullptr || is_out_of_reach(address)) return true;
    return !allow_.empty() && !is_own(address) &&
           std::ranges::none_of(allow_,
                                [&](const IpNetwork& network) { return network.has(address); });
}

}  // namespace durability
