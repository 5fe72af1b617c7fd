#include "service/peers/access_gate.hpp"

#include "base/advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

namespace durability::service {
namespace {

constexpr Duration told_again_after = std::chrono::hours{1};
constexpr Duration recent = std::chrono::minutes{1};

}  // namespace

AccessGate::AccessGate(Context& context, std::vector<IpAddress> own)
    : context_(context), own_(std::move(own)), limit_{context.config.network.reach} {
    follow();
}

void AccessGate::follow() {
    list_ = AccessList(access_of(context_.config, context_.domain), own_, limit_);
    // Who is refused from now on is told of anew, with the reason of now.
    refused_.clear();
}

void AccessGate::set_own_addresses(std::vector<IpAddress> own) {
    if (own == own_) return;
    own_ = std::move(own);
    follow();
}

void AccessGate::set_subnets(std::vector<Network> subnets) {
    if (subnets == limit_.subnets) return;
    limit_.subnets = std::move(subnets);
    follow();
}

void AccessGate::set_named(const std::vector<Locator>& peers,
                           const std::vector<std::optional<Locator>>& servers) {
    std::set<IpAddress> named;
    for (const Locator& peer : peers)
        named.insert(peer.ip());
    for (const std::optional<Locator>& server : servers) {
        if (server) named.insert(server->ip());
    }
    if (std::ranges::equal(named, limit_.named)) return;
    limit_.named.assign(named.begin(), named.end());
    follow();
}

std::string AccessGate::reason(IpAddress address) const {
    const IpNetwork* entry = list_.denied_by(address);
    return entry == nullptr ? "the address is not in access[].allow"
                            : "the address is in access[].deny: " + to_string(*entry);
}

void AccessGate::tell(IpAddress address,
                      std::uint64_t datagrams,
                      std::string_view subject,
                      Now now) {
    context_.events.report(
        context_.domain_event(EventKind::PeerRefused,
                              {{"address", to_string(address)},
                               {"reason", reason(address)},
                               {"datagrams", std::to_string(datagrams)},
                               {"cure",
                                format_advice("to admit the machine, change access in the "
                                              "configuration, then run '{ctl} reload'")}}),
        subject,
        now);
}

bool AccessGate::admits(const Locator& from, Now now) {
    if (!list_.refuses(from)) return true;
    const IpAddress address = from.ip();
    // The nodes do not see that host either, so nothing needs attention.
    if (list_.is_out_of_reach(address)) return false;
    if (!refused_.contains(address) && refused_.size() >= most_remembered) {
        std::erase_if(refused_,
                      [&](const auto& one) { return after(one.second.latest, recent) < now.mono; });
        if (refused_.size() >= most_remembered) {
            tell(address, 1, "others", now);
            return false;
        }
    }
    const auto [entry, is_new] = refused_.try_emplace(address);
    Refused& refused = entry->second;
    ++refused.datagrams;
    refused.latest = now.mono;
    if (is_new || after(refused.told, told_again_after) <= now.mono) {
        tell(address, std::exchange(refused.datagrams, 0), to_string(address), now);
        refused.told = now.mono;
    }
    return false;
}

std::vector<std::string> AccessGate::remarks(MonoTime now) const {
    std::map<std::string, std::vector<IpAddress>> by_reason;
    for (const auto& [address, refused] : refused_) {
        if (after(refused.latest, recent) >= now) by_reason[reason(address)].push_back(address);
    }
    std::vector<std::string> result;
    for (const auto& [why, addresses] : by_reason) {
        const std::size_t others = addresses.size() - 1;
        result.push_back(
            fmt::format("the processes at {}{} are ignored: {}",
                        to_string(addresses.front()),
                        others == 0 ? "" : fmt::format(" and at {} other addresses", others),
                        why));
    }
    return result;
}

}  // namespace durability::service
