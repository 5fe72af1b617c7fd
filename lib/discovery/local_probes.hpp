// When to announce a participant to the discovery ports that are open on this host. Nodes without
// multicast probe only the low participant indexes, which the daemon leaves to them, so the daemon
// has to speak first. No sockets, no clock.
#pragma once

#include "base/time.hpp"
#include "model/locator.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace durability::discovery {

struct LocalSocket {
    Locator locator;
    std::uint64_t id{0};  // changes when another process takes the port
    bool is_guessed{
        false};  // without the socket table: the port may be closed, or change its owner
    bool has_every_address{false};  // `locator` names loopback, but the socket is bound to all
    friend bool operator==(const LocalSocket&, const LocalSocket&) = default;
};

class LocalProbes {
  public:
    struct Probe {
        Locator to;
        MonoTime opened{};  // when the socket was first seen; a guessed one may be new each time
        // The probe also goes to that port of the host's other addresses. Cyclone DDS 11 drops an
        // announcement that arrives on loopback unless it uses that interface.
        bool is_for_every_address{false};
    };

    // A new socket is due at once, and then at growing intervals.
    void set_sockets(std::span<const LocalSocket> sockets, MonoTime now);
    // Probes the guessed ports at once, and often for a while: a reader is about to be served, and
    // an undiscovered writer may have a newer value.
    void search(MonoTime now);
    // min(): never, as with the socket table.
    [[nodiscard]] MonoTime last_search() const { return last_search_; }
    [[nodiscard]] std::vector<Probe> take_due(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;
    // False only if no probe can have gone to that port.
    [[nodiscard]] bool may_have_probed(std::uint32_t port) const;

  private:
    struct Target {
        LocalSocket socket;
        MonoTime opened{};
        MonoTime due{};
    };
    std::vector<Target> targets_;
    std::vector<std::uint32_t> ports_;  // of all targets so far
    MonoTime last_search_{MonoTime::min()};
};

}  // namespace durability::discovery
