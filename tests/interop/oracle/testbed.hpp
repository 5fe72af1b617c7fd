// Where a scenario's processes run: on the loopback, or on two hosts of which the first has the
// daemon.
#pragma once

#include "interop/no_harm/host.hpp"
#include "oracle/scenario.hpp"

namespace durability::interop {

class Testbed {
  public:
    // The daemon has no other rules than `rules`, and is not started yet.
    Testbed(oracle::Network network, std::string_view rules);
    // Two hosts. The daemon has the packaged configuration, and is not started yet.
    Testbed();

    [[nodiscard]] World& world() const { return loopback_ ? *loopback_ : first_->world(); }
    // For a daemon on the second of two hosts.
    [[nodiscard]] World& second_world() const { return second_->world(); }
    [[nodiscard]] std::unique_ptr<test::Process> publisher(const oracle::Endpoint& endpoint,
                                                           const Words& options) const;
    [[nodiscard]] std::unique_ptr<test::Process> subscriber(const oracle::Endpoint& endpoint,
                                                            const Words& options) const;

  private:
    void connect_hosts();

    std::unique_ptr<World> loopback_;  // null with two hosts
    std::unique_ptr<no_harm::Host> first_;
    std::unique_ptr<no_harm::Host> second_;
};

}  // namespace durability::interop
