// Runs a scenario in several variants at once, each on two hosts of its own.
#pragma once

#include "expect.hpp"
#include "node.hpp"

#include <functional>
#include <map>

namespace durability::interop::no_harm {

// An operator's rule for every latched topic, which precedes the packaged crash cover.
inline constexpr std::string_view requested = "  - {topic: '/*', storage: memory}\n";
// The same with the options of a contract.
std::string requested_with(std::string_view contract);

struct Site {
    Site() { robot.connect_to(remote); }
    void cut_link() const;
    void restore_link() const;

    Host robot{"robot", 1};
    Host remote{"remote", 2};
};

void for_each_vendor(const std::function<void(Site&, Vendor)>& scenario);
// A clean exit and a kill.
void for_each_vendor_and_end(const std::function<void(Site&, Vendor, Fate)>& scenario);
// The two ROS 2 settings that confine a node to its host, as options of a Node.
void for_each_vendor_and_confinement(
    const std::function<void(Site&, Vendor, const Words&)>& scenario);
void run_once(const std::function<void(Site&)>& scenario);

// A daemon that has just started assumes that the endpoints it finds have long known each other.
inline void outlast_daemon_startup() {
    std::this_thread::sleep_for(4s);
}

// Starts a subscriber of each vendor. Each must get exactly these values of each topic, in any
// order. Only `repeatable` may arrive more than once.
void expect_late_subscribers(const Host& host,
                             const std::map<std::string, Words>& values,
                             const std::string& qos = "depth=10",
                             const std::string& repeatable = "");

// Latches a value, and waits until the host's daemon has the value and the node's name.
// nameless_test.cpp covers a node that ends sooner.
void latch_named(const Host& host, Node& node, const std::string& topic, const std::string& value);
// The same, and then ends the node.
void latch_and_end(
    const Host& host, Node node, const std::string& topic, const std::string& value, Fate fate);

}  // namespace durability::interop::no_harm
