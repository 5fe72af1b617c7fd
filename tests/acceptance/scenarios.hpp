// What a run fills: for each limit how one more is asked for, and how all of it is given back.
#pragma once

#include "acceptance/installed_daemon.hpp"
#include "sim/udp_peers.hpp"

#include "support/keystore.hpp"

#include <functional>
#include <span>
#include <string_view>
#include <vector>

namespace durability::acceptance {

struct Stage {
    test::Peers& peers;
    const InstalledDaemon& daemon;
    test::Keystore& keystore;  // the daemon has an enclave in it if the scenario is secured
    std::uint16_t port_base{0};
    test::Application* application{nullptr};  // for what needs only one
    test::ModelWriter* writer{nullptr};
};

struct Scenario {
    std::string_view name;
    std::string_view limit;       // "limits.remote_writers"
    std::string_view limits;      // of the configuration; the one in question is small
    std::string_view capability;  // what a participant need not be able to do; empty: all can
    // Other limits that hold what this one refuses: a writer whose topic is refused is a writer.
    std::vector<std::string_view> also;
    // What has to be there first, in each cycle.
    std::function<void(Stage&)> prepare;
    // One more, the number `index` of its cycle.
    std::function<void(Stage&, int index)> ask;
    // All of them; called again when nothing came back of it.
    std::function<void(Stage&)> give_back;
    std::string_view storage{"disk"};
    bool is_secured{false};
};

[[nodiscard]] std::span<const Scenario> scenarios();

struct Untried {
    std::string_view limit;
    std::string_view reason;
};
// Limits that no scenario fills, and why.
[[nodiscard]] std::span<const Untried> untried();

}  // namespace durability::acceptance
