// A robot day as data: the nodes, their endpoints and messages, and what happens when.
#pragma once

#include "sim/days/ros_process.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace durability::test::days {

inline constexpr std::size_t host_count = 2;

struct Endpoint {
    std::size_t node{0};
    std::string topic;
    RosQos qos;
};

struct Message {
    std::size_t publisher{0};
    RosMessage content;  // the value is the index in Plan::messages
};

enum class Action : std::uint8_t {
    // The subject is a node.
    start,
    exit,
    crash,
    // The subject is a publisher, or a subscriber.
    advertise,
    subscribe,
    // The subject is a message.
    publish,
    publish_when_matched,  // `ros2 topic pub --once`: waits for a subscriber, publishes and exits
    // The subject is a host.
    stop_daemon,
    kill_daemon,
    start_daemon,
    // No subject.
    drop_link,
    restore_link
};

struct Step {
    Duration at{};  // since the start of the day
    Action action{};
    std::size_t subject{0};  // an index
    friend bool operator==(const Step&, const Step&) = default;
};

struct Plan {
    std::array<bool, host_count> has_daemon{true, false};
    Duration link_delay{500us};
    bool has_bridge{false};             // on host 0, for containers
    bool reveals_process_groups{true};  // false: the daemons cannot see other processes
    World::Kernel kernel{World::Kernel::tells_status};
    // The nodes whose exit has status 1, or whose crash is a SIGHUP.
    std::set<std::size_t> misleading_ends;
    std::vector<RosNodeChoice> nodes;  // one for each process: a respawned node has a new entry
    std::vector<Endpoint> publishers;
    std::vector<Endpoint> subscribers;
    std::vector<Message> messages;
    std::vector<Step> steps;
    Duration length{0};

    // These build a plan in the order of time. Steps are added at the current end of the day;
    // the result is the index of the new subject.
    void wait(Duration time) { length += time; }
    void add(Action action, std::size_t subject = 0) { steps.push_back({length, action, subject}); }
    std::size_t start(RosNodeChoice node);
    std::size_t advertise(std::size_t node, std::string topic, RosQos qos = {});
    std::size_t subscribe(std::size_t node, std::string topic, RosQos qos = {});
    std::size_t publish(std::size_t publisher,
                        std::vector<std::string> frames = {},
                        Action action = Action::publish);
};

}  // namespace durability::test::days
