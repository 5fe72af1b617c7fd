// Drives a scripted ROS 2 node. tests/peers/ros_node/main.cpp lists the options and the QoS words.
#pragma once

#include "host.hpp"

namespace durability::interop::no_harm {

// The participant lease of a node, unless its options have another one.
inline constexpr std::chrono::milliseconds node_lease{4000};

class Node {
  public:
    // The node is in the process group of `sibling`, as in one launch. Null: in one of its own.
    // An option that begins with a capital letter is an environment variable, NAME=VALUE.
    // With `pid_namespace` the node is the first process of a namespace, and only a kill ends it.
    // With `launcher` it is the child of a process without DDS, which leads its process group.
    Node(const Host& host,
         Vendor vendor,
         const std::string& node_name,
         const Words& options = {},
         const Node* sibling = nullptr);

    [[nodiscard]] const std::string& node_name() const { return node_name_; }

    // Both return the endpoint's GUID.
    std::string advertise(const std::string& topic, const std::string& qos = "");
    std::string subscribe(const std::string& topic, const std::string& qos = "depth=10");
    void publish(const std::string& topic, const std::string& value);
    // Advertises and publishes; returns the writer's GUID.
    std::string latch(const std::string& topic,
                      const std::string& value,
                      const std::string& qos = "");
    // Returns when a reader has acknowledged the value.
    void latch_acknowledged(const std::string& topic,
                            const std::string& value,
                            const std::string& qos = "");
    // Publishes probes until `subscriber` has one. A volatile subscriber can miss a message for a
    // moment after the match, but not after a probe. received() leaves probes out.
    void reach(const Node& subscriber, const std::string& topic);

    int matched(const std::string& topic);
    int publishers(const std::string& topic);
    int alive_count(const std::string& topic);
    // Waits until at least `readers` are matched, and all have acknowledged everything.
    void await_acknowledged(const std::string& topic, int readers = 1);

    [[nodiscard]] Words received(const std::string& topic) const;
    [[nodiscard]] bool has(const std::string& topic, const std::string& value) const;
    void await_value(const std::string& topic, const std::string& value) const;
    void expect_received(const std::string& topic, const Words& values) const;
    // `repeatable` is the one value that may arrive more than once.
    void expect_in_any_order(const std::string& topic,
                             const Words& values,
                             const std::string& repeatable = "") const;

    void end(Fate fate) { meet(*process_, fate); }
    // With `launcher`, signal() is for the launcher, and raise() for the node.
    void signal(int number) { process_->kill(number); }
    void raise(int number) { process_->write_line("raise " + std::to_string(number)); }
    // Shuts DDS down, and exits with that status.
    void exit(int status);
    // Reaps the process, or its launcher.
    void await_end();
    void withdraw(const std::string& topic) { ask("withdraw " + topic); }

  private:
    std::string ask(const std::string& command);

    std::string node_name_;
    std::string label_;
    std::unique_ptr<test::Process> process_;
};

}  // namespace durability::interop::no_harm
