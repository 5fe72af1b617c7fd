// Datagrams between simulated machines: lost, doubled, delayed and reordered by a seeded generator,
// with time moved by hand. The same seed and the same calls give the same run.
#pragma once

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "model/locator.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <utility>
#include <vector>

namespace durability::test {

// What happens to the datagrams of one link. Probabilities from 0 to 1, that of loss for each
// packet a datagram travels in: it is lost with any of them. Each datagram waits between min_delay
// and max_delay, so different delays reorder.
struct LinkConditions {
    double loss{0.0};
    double duplication{0.0};
    Duration min_delay{std::chrono::microseconds{50}};
    Duration max_delay{std::chrono::microseconds{50}};
};

inline constexpr std::uint32_t loopback_address = 0x7f000001U;
// A host's address on the bridge for its containers, whose network has 16 bits.
inline constexpr std::uint32_t bridge_address = 0xac110001U;
[[nodiscard]] constexpr bool is_on_bridge(std::uint32_t address) {
    return address >> 16U == bridge_address >> 16U;
}

class SimNetwork {
  public:
    using Machine = std::size_t;
    struct Arrival {
        Machine to{0};
        Machine from{0};
        Buffer datagram;
        // Set by route(): the source, and the destination address (0 for a multicast group).
        std::optional<Locator> source{};
        std::uint32_t at{0};
    };
    // A UDP port on a host that has loopback and one external interface.
    struct Socket {
        std::uint32_t host{0};  // the address of the external interface
        std::uint16_t port{0};
        bool hears_loopback_multicast{true};
        bool hears_external_multicast{true};
        // On the bridge of `host`. A socket with another one than the host's is in a container.
        std::uint32_t bridged_address{0};
    };
    struct Counters {
        std::uint64_t sent{0};
        std::uint64_t lost{0};
        std::uint64_t duplicated{0};
        std::uint64_t delivered{0};
        std::uint64_t unreachable{0};  // nobody listens there, or the link is cut
    };

    explicit SimNetwork(std::uint64_t seed, LinkConditions conditions = {});

    // A machine that listens on these locators; multicast ones are groups it has joined.
    Machine add_machine(std::vector<Locator> listens);
    // From now on it listens there instead; an empty list: it is gone.
    void set_locators(Machine machine, std::vector<Locator> listens);
    void set_conditions(LinkConditions conditions) { conditions_ = conditions; }
    // For datagrams from `from` to `to` only; replaces the general ones.
    void set_conditions(Machine from, Machine to, LinkConditions conditions);
    // Datagrams from `from` to `to` vanish, until restored.
    void cut(Machine from, Machine to) { cut_.insert({from, to}); }
    void restore(Machine from, Machine to) { cut_.erase({from, to}); }

    // To every machine that listens on one of the locators, the sender included for multicast.
    void send(Machine from, const std::vector<Locator>& to, const Buffer& datagram, MonoTime now);
    // The next datagram that has arrived by `now`, in order of arrival.
    [[nodiscard]] std::optional<Arrival> receive(MonoTime now);
    // When the next datagram arrives; MonoTime::max() when none is under way.
    [[nodiscard]] MonoTime next_arrival() const;
    [[nodiscard]] const Counters& counters() const { return counters_; }

    // --- Hosts. Datagrams between sockets ignore LinkConditions. Without `stalls` they draw no
    // random numbers, so one socket's traffic has no influence on another's. cut() applies.

    void bind(Machine machine, const Socket& socket) { sockets_[machine] = socket; }
    void close(Machine machine) { sockets_.erase(machine); }
    [[nodiscard]] std::vector<std::uint16_t> open_ports(std::uint32_t host) const;
    // Sends from the socket of `from`; the address `source` also selects the multicast interface.
    // Returns false for ICMP port unreachable, which only the sender's own host reports.
    bool route(Machine from,
               std::uint32_t source,
               const Locator& to,
               const Buffer& datagram,
               MonoTime now);
    // The link that connects all hosts.
    struct HostLink {
        bool is_up{true};
        Duration delay{std::chrono::microseconds{500}};
    } host_link;
    // Busy processes: a datagram waits at random, and with it the later ones between the two
    // sockets.
    struct Stalls {
        double probability{0.0};
        Duration longest{};
    } stalls;
    // Whether a stall holds up datagrams on that path beyond that time.
    [[nodiscard]] bool is_stalled(Machine from, Machine to, MonoTime time) const;

  private:
    bool route_on_bridge(Machine from, const Locator& to, const Buffer& datagram, MonoTime now);
    void carry(Machine from, Machine to, const Buffer& datagram, MonoTime now);
    [[nodiscard]] const LinkConditions& conditions(Machine from, Machine to) const;
    [[nodiscard]] MonoTime after_stall(Machine from, Machine to, MonoTime now);
    [[nodiscard]] bool happens(double probability);
    [[nodiscard]] bool loses(const LinkConditions& link, std::size_t datagram_size);
    [[nodiscard]] Duration delay(const LinkConditions& link);

    std::mt19937_64 random_;
    LinkConditions conditions_;
    std::map<std::pair<Machine, Machine>, LinkConditions> links_;
    std::set<std::pair<Machine, Machine>> cut_;
    std::vector<std::vector<Locator>> machines_;
    std::map<Machine, Socket> sockets_;
    std::map<std::pair<Machine, Machine>, MonoTime> stalled_until_;
    // Ordered by arrival, then by the order of sending.
    std::map<std::pair<MonoTime, std::uint64_t>, Arrival> under_way_;
    std::uint64_t serial_{0};
    Counters counters_;
};

}  // namespace durability::test
