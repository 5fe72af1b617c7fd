#include "sim/days/plan.hpp"

#include <utility>

namespace durability::test::days {

std::size_t Plan::start(RosNodeChoice node) {
    add(Action::start, nodes.size());
    nodes.push_back(std::move(node));
    return nodes.size() - 1;
}

std::size_t Plan::advertise(std::size_t node, std::string topic, RosQos qos) {
    add(Action::advertise, publishers.size());
    publishers.push_back({node, std::move(topic), qos});
    return publishers.size() - 1;
}

std::size_t Plan::subscribe(std::size_t node, std::string topic, RosQos qos) {
    add(Action::subscribe, subscribers.size());
    subscribers.push_back({node, std::move(topic), qos});
    return subscribers.size() - 1;
}

std::size_t Plan::publish(std::size_t publisher, std::vector<std::string> frames, Action action) {
    const std::size_t index = messages.size();
    add(action, index);
    messages.push_back({publisher, {static_cast<std::uint32_t>(index), std::move(frames)}});
    return index;
}

}  // namespace durability::test::days
