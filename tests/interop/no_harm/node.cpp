#include "node.hpp"

#include "expect.hpp"

#include "support/places.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include <unistd.h>

namespace durability::interop::no_harm {

Node::Node(const Host& host,
           Vendor vendor,
           const std::string& node_name,
           const Words& options,
           const Node* sibling)
    : node_name_(node_name), label_(fmt::format("{} ({})", node_name, name(vendor))) {
    Words command{test::program_path(fmt::format("ros_node_{}", name(vendor))),
                  node_name,
                  fmt::format("lease={}", node_lease.count())};
    for (const std::string& option : options) {
        if (option[0] >= 'A' && option[0] <= 'Z') {
            command.insert(command.begin(), {"env", option});
        } else if (option == "pid_namespace") {
            command.insert(command.begin(), {"unshare", "--pid", "--kill-child"});
        } else if (option == "launcher") {
            command.insert(command.begin(), {"sh", "-c", R"("$@"; exit 0)", "launcher"});
        } else {
            command.push_back(option);
        }
    }
    process_ = host.launch(command, sibling == nullptr ? 0 : ::getpgid(sibling->process_->pid()));
    if (!process_->wait_line("READY", longest_wait))
        throw std::runtime_error(label_ + " does not start:\n" + process_->output());
}

std::string Node::ask(const std::string& command) {
    constexpr std::string_view done = "DONE ";
    const std::size_t from = process_->line_count();
    process_->write_line(command);
    if (const auto answer = process_->wait_line(done, longest_wait, from))
        return answer->substr(done.size());
    throw std::runtime_error(
        fmt::format("{} fails `{}`:\n{}", label_, command, process_->output()));
}

void Node::exit(int status) {
    process_->write_line(fmt::format("exit {}", status));
    await_end();
}

void Node::await_end() {
    expect(process_->wait(longest_wait).has_value(), label_ + " ends");
}

std::string Node::advertise(const std::string& topic, const std::string& qos) {
    return ask(fmt::format("advertise {} {}", topic, qos));
}

std::string Node::subscribe(const std::string& topic, const std::string& qos) {
    return ask(fmt::format("subscribe {} {}", topic, qos));
}

void Node::publish(const std::string& topic, const std::string& value) {
    ask(fmt::format("publish {} {}", topic, value));
}

std::string Node::latch(const std::string& topic,
                        const std::string& value,
                        const std::string& qos) {
    std::string writer = advertise(topic, qos);
    publish(topic, value);
    return writer;
}

void Node::latch_acknowledged(const std::string& topic,
                              const std::string& value,
                              const std::string& qos) {
    advertise(topic, qos);
    // Cyclone DDS counts a sample written before the match as acknowledged.
    await_acknowledged(topic);
    publish(topic, value);
    await_acknowledged(topic);
}

void Node::reach(const Node& subscriber, const std::string& topic) {
    const std::string probe = fmt::format("probe-{}", process_->pid());
    const auto has_arrived = [&] {
        if (subscriber.has(topic, probe)) return true;
        publish(topic, probe);
        return false;
    };
    await(has_arrived, fmt::format("{} reaches {} on {}", label_, subscriber.label_, topic));
}

int Node::matched(const std::string& topic) {
    return std::stoi(ask("matched " + topic));
}

int Node::publishers(const std::string& topic) {
    return std::stoi(ask("publishers " + topic));
}

int Node::alive_count(const std::string& topic) {
    return std::stoi(ask("alive " + topic));
}

void Node::await_acknowledged(const std::string& topic, int readers) {
    await([&] { return matched(topic) >= readers && ask("acknowledged " + topic) == "1"; },
          fmt::format("{} readers acknowledge {} of {}", readers, topic, label_));
}

Words Node::received(const std::string& topic) const {
    const std::string prefix = fmt::format("GOT {} ", topic);
    Words values;
    for (const std::string& line : process_->lines()) {
        if (line.starts_with(prefix) && !line.starts_with(prefix + "probe-"))
            values.push_back(line.substr(prefix.size()));
    }
    return values;
}

bool Node::has(const std::string& topic, const std::string& value) const {
    return std::ranges::count(process_->lines(), fmt::format("GOT {} {}", topic, value)) > 0;
}

void Node::await_value(const std::string& topic, const std::string& value) const {
    const bool arrived = test::wait_until([&] { return has(topic, value); }, longest_wait);
    expect(arrived,
           fmt::format("{} gets {} on {}, but got {}", label_, value, topic, received(topic)));
}

void Node::expect_received(const std::string& topic, const Words& values) const {
    expect_in_any_order(topic, values);
    const Words got = received(topic);
    expect(got == values, fmt::format("{} gets {} in order, but got {}", label_, values, got));
}

void Node::expect_in_any_order(const std::string& topic,
                               const Words& values,
                               const std::string& repeatable) const {
    expect(!process_->wait(0ms), label_ + " is still running");
    const Words got = received(topic);
    Words counted = got;
    if (std::erase(counted, repeatable) > 0) counted.push_back(repeatable);
    expect(std::ranges::is_permutation(counted, values),
           fmt::format("{} gets {} on {}, but got {}", label_, values, topic, got));
}

}  // namespace durability::interop::no_harm
