#include "discovery/locator_choice.hpp"

#include <algorithm>

namespace durability::discovery {
namespace {

bool is_unicast(const Locator& locator) {
    constexpr std::uint32_t first_group = 0xe0000000U;
    return (locator.is_udp() && !locator.is_multicast()) ||
           (locator.is_tcp_v4() && locator.ip().v4() < first_group);
}

// The higher the better; 0 for a locator that must not be used.
int rank_of(const Locator& locator,
            const std::optional<Locator>& came_from,
            std::span<const IpAddress> broadcasts) {
    if (!is_unicast(locator) || locator.ip().is_unspecified() || is_broadcast(locator, broadcasts))
        return 0;
    if (locator.ip().is_link_local() && locator.zone == 0) return 0;
    const bool same_address = came_from && came_from->ip() == locator.ip();
    if (locator.is_tcp_v4()) {
        if (came_from) return same_address ? 3 : 0;
        return is_loopback(locator) ? 1 : 3;
    }
    if (same_address) return 7;
    if (is_loopback(locator)) return 2;
    if (locator.ip().is_link_local()) return 4;
    return locator.ip().family() == (came_from ? came_from->ip().family() : IpFamily::v4) ? 6 : 5;
}

}  // namespace

bool is_broadcast(const Locator& locator, std::span<const IpAddress> broadcasts) {
    constexpr std::uint32_t everybody = 0xffffffffU;
    return locator.ip() == everybody ||
           std::ranges::find(broadcasts, locator.ip()) != broadcasts.end();
}

bool is_loopback(const Locator& locator) {
    return locator.ip().is_loopback();
}

bool keeps_to_loopback(std::span<const Locator> unicast) {
    return !unicast.empty() && std::ranges::all_of(unicast, is_loopback);
}

bool is_same_host(std::span<const Locator> unicast, std::span<const Locator> own) {
    return std::ranges::all_of(unicast, [&](const Locator& one) {
        return is_loopback(one) ||
               std::ranges::any_of(own, [&](const Locator& ours) { return ours.ip() == one.ip(); });
    });
}

std::vector<Locator> reached_at(std::span<const Locator> unicast,
                                const std::optional<Locator>& heard_at) {
    std::vector<Locator> result(unicast.begin(), unicast.end());
    if (!heard_at || !is_loopback(*heard_at)) return result;
    for (Locator& one : result) {
        if (!is_unicast(one) || one.ip().family() != heard_at->ip().family()) continue;
        one.address = heard_at->address;
        one.zone = 0;
    }
    return result;
}

std::optional<Locator> nearest_own(std::span<const Locator> unicast, std::span<const Locator> own) {
    std::optional<Locator> nearest;
    for (const Locator& theirs : unicast) {
        const auto same = std::ranges::find_if(own, [&](const Locator& ours) {
            return ours.kind == theirs.kind && ours.ip().matches(theirs.ip());
        });
        if (same != own.end() && (!nearest || is_loopback(theirs))) nearest = *same;
    }
    if (nearest || std::ranges::none_of(unicast, &Locator::is_udp_v4)) return nearest;
    const auto loopback = std::ranges::find_if(
        own, [](const Locator& ours) { return ours.is_udp_v4() && is_loopback(ours); });
    return loopback == own.end() ? std::nullopt : std::optional(*loopback);
}

std::vector<Locator> choose_locators(std::span<const Locator> unicast,
                                     std::span<const Locator> multicast,
                                     const std::optional<Locator>& came_from,
                                     std::span<const Locator> current,
                                     std::span<const IpAddress> broadcasts) {
    if (current.size() == 1 &&
        std::find(unicast.begin(), unicast.end(), current[0]) != unicast.end()) {
        return {current[0]};
    }
    const Locator* best = nullptr;
    int best_rank = 0;
    for (const Locator& locator : unicast) {
        const int rank = rank_of(locator, came_from, broadcasts);
        if (rank > best_rank) {
            best = &locator;
            best_rank = rank;
        }
    }
    if (best != nullptr) return {*best};
    const auto group = std::find_if(multicast.begin(), multicast.end(), [](const Locator& locator) {
        return locator.is_multicast();
    });
    if (group != multicast.end()) return {*group};
    return {};
}

}  // namespace durability::discovery
