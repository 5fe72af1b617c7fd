#include "support/sim_network.hpp"

#include <algorithm>

namespace durability::test {

SimNetwork::SimNetwork(std::uint64_t seed, LinkConditions conditions)
    : random_(seed), conditions_(conditions) {}

SimNetwork::Machine SimNetwork::add_machine(std::vector<Locator> listens) {
    machines_.push_back(std::move(listens));
    return machines_.size() - 1U;
}

void SimNetwork::set_locators(Machine machine, std::vector<Locator> listens) {
    machines_.at(machine) = std::move(listens);
}

void SimNetwork::set_conditions(Machine from, Machine to, LinkConditions conditions) {
    links_[{from, to}] = conditions;
}

const LinkConditions& SimNetwork::conditions(Machine from, Machine to) const {
    const auto link = links_.find({from, to});
    return link == links_.end() ? conditions_ : link->second;
}

bool SimNetwork::happens(double probability) {
    // Not a distribution of the library: those differ between implementations.
    const double drawn = static_cast<double>(random_() >> 11U) / 9007199254740992.0;
    return drawn < probability;
}

bool SimNetwork::loses(const LinkConditions& link, std::size_t datagram_size) {
    constexpr std::size_t packet = 1'472;  // of Ethernet, without the headers of IP and UDP
    for (std::size_t at = 0; at < datagram_size; at += packet) {
        if (happens(link.loss)) return true;
    }
    return false;
}

Duration SimNetwork::delay(const LinkConditions& link) {
    const auto spread = static_cast<std::uint64_t>((link.max_delay - link.min_delay).count());
    const std::uint64_t extra = spread == 0 ? 0 : random_() % (spread + 1U);
    return link.min_delay + Duration{static_cast<std::int64_t>(extra)};
}

void SimNetwork::send(Machine from,
                      const std::vector<Locator>& to,
                      const Buffer& datagram,
                      MonoTime now) {
    for (const Locator& locator : to) {
        bool anybody = false;
        for (Machine machine = 0; machine < machines_.size(); ++machine) {
            const std::vector<Locator>& listens = machines_[machine];
            if (std::find(listens.begin(), listens.end(), locator) == listens.end()) continue;
            anybody = true;
            carry(from, machine, datagram, now);
        }
        if (!anybody) ++counters_.unreachable;
    }
}

void SimNetwork::carry(Machine from, Machine to, const Buffer& datagram, MonoTime now) {
    if (cut_.count({from, to}) != 0) {
        ++counters_.unreachable;
        return;
    }
    const LinkConditions& link = conditions(from, to);
    ++counters_.sent;
    if (loses(link, datagram.size())) {
        ++counters_.lost;
        return;
    }
    under_way_.emplace(std::pair{now + delay(link), serial_++}, Arrival{to, from, datagram});
    if (happens(link.duplication)) {
        ++counters_.duplicated;
        under_way_.emplace(std::pair{now + delay(link), serial_++}, Arrival{to, from, datagram});
    }
}

std::vector<std::uint16_t> SimNetwork::open_ports(std::uint32_t host) const {
    std::vector<std::uint16_t> ports;
    for (const auto& [machine, socket] : sockets_) {
        if (socket.host == host) ports.push_back(socket.port);
    }
    return ports;
}

constexpr Duration local_delay = std::chrono::microseconds{50};

// A container reports a closed port for as long as any of its processes is left.
bool SimNetwork::route_on_bridge(Machine from,
                                 const Locator& to,
                                 const Buffer& datagram,
                                 MonoTime now) {
    const Socket& own = sockets_.at(from);
    bool has_listener = false;
    bool has_host = false;
    for (const auto& [machine, socket] : sockets_) {
        if (socket.host != own.host || socket.bridged_address == 0) continue;
        has_host = has_host || socket.bridged_address == to.ip().v4();
        if (!to.is_multicast() &&
            (socket.bridged_address != to.ip().v4() || socket.port != to.port))
            continue;
        has_listener = true;
        if (cut_.contains({from, machine})) continue;
        ++counters_.sent;
        under_way_.emplace(std::pair{now + local_delay, serial_++},
                           Arrival{machine,
                                   from,
                                   datagram,
                                   Locator::udp_v4(own.bridged_address, own.port),
                                   to.is_multicast() ? 0 : to.ip().v4()});
    }
    return has_listener || !has_host;
}

bool SimNetwork::is_stalled(Machine from, Machine to, MonoTime time) const {
    const auto stall = stalled_until_.find({from, to});
    return stall != stalled_until_.end() && stall->second > time;
}

MonoTime SimNetwork::after_stall(Machine from, Machine to, MonoTime now) {
    if (stalls.longest == Duration{}) return now;
    MonoTime& until = stalled_until_[{from, to}];
    if (until <= now && happens(stalls.probability))
        until = now + delay({.max_delay = stalls.longest});
    return std::max(now, until);
}

bool SimNetwork::route(
    Machine from, std::uint32_t source, const Locator& to, const Buffer& datagram, MonoTime now) {
    if (is_on_bridge(source)) return route_on_bridge(from, to, datagram, now);
    const Socket& own = sockets_.at(from);
    const bool via_loopback = source == loopback_address;
    const std::uint32_t host = to.ip().v4() == loopback_address ? own.host : to.ip().v4();
    const auto listens = [&](const Socket& socket) {
        if (socket.bridged_address > bridge_address) return false;
        if (!to.is_multicast()) return socket.host == host && socket.port == to.port;
        return via_loopback ? socket.hears_loopback_multicast : socket.hears_external_multicast;
    };
    bool has_listener = false;
    for (const auto& [machine, socket] : sockets_) {
        if (!listens(socket)) continue;
        has_listener = true;
        const bool is_local = socket.host == own.host;
        if (!is_local && (via_loopback || !host_link.is_up)) continue;
        if (cut_.contains({from, machine})) continue;
        ++counters_.sent;
        const MonoTime sent = after_stall(from, machine, now);
        under_way_.emplace(std::pair{sent + (is_local ? local_delay : host_link.delay), serial_++},
                           Arrival{machine,
                                   from,
                                   datagram,
                                   Locator::udp_v4(source, own.port),
                                   to.is_multicast() ? 0 : to.ip().v4()});
    }
    return has_listener || host != own.host;
}

std::optional<SimNetwork::Arrival> SimNetwork::receive(MonoTime now) {
    if (under_way_.empty() || under_way_.begin()->first.first > now) return std::nullopt;
    Arrival arrival = std::move(under_way_.begin()->second);
    under_way_.erase(under_way_.begin());
    ++counters_.delivered;
    return arrival;
}

MonoTime SimNetwork::next_arrival() const {
    return under_way_.empty() ? MonoTime::max() : under_way_.begin()->first.first;
}

}  // namespace durability::test
