#include "sim/days/report.hpp"

#include "discovery/peer_facts.hpp"

#include <fmt/format.h>

#include <map>

namespace durability::test::days {
namespace {

double in_seconds(Duration time) {
    return std::chrono::duration<double>(time).count();
}

std::string node_text(const Plan& plan, std::size_t node) {
    return fmt::format("{}#{}", plan.nodes[node].name, node);
}

std::string setting_text(const RosNodeChoice& node) {
    constexpr std::array confinements{"", ", localhost only", ", range LOCALHOST"};
    return fmt::format("host {}, {}, {}{}{}{}",
                       node.placement.host,
                       discovery::vendor_name(node.vendor),
                       node.release == RosRelease::humble ? "Humble" : "Iron",
                       confinements.at(static_cast<std::size_t>(node.placement.confinement)),
                       node.placement.is_in_container ? ", container" : "",
                       node.launch == 0 ? "" : fmt::format(", launch {}", node.launch));
}

std::string endpoint_text(const Plan& plan, const Endpoint& endpoint, std::string_view verb) {
    return fmt::format("{} {} {} ({}, depth {})",
                       node_text(plan, endpoint.node),
                       verb,
                       endpoint.topic,
                       endpoint.qos.is_latched ? "latched" : "volatile",
                       endpoint.qos.depth);
}

std::string message_text(const Plan& plan, const Message& message, std::string_view verb) {
    const Endpoint& publisher = plan.publishers[message.publisher];
    return fmt::format("{} {} {} on {} (p{})",
                       node_text(plan, publisher.node),
                       verb,
                       describe(message.content),
                       publisher.topic,
                       message.publisher);
}

std::string step_text(const Plan& plan, const Step& step) {
    const std::size_t subject = step.subject;
    switch (step.action) {
        case Action::start:
            return node_text(plan, subject) + " starts: " + setting_text(plan.nodes[subject]);
        case Action::exit:
            return node_text(plan, subject) +
                   (plan.misleading_ends.contains(subject) ? " exits with 1" : " exits");
        case Action::crash:
            return node_text(plan, subject) +
                   (plan.misleading_ends.contains(subject) ? " gets SIGHUP" : " CRASHES");
        case Action::advertise:
            return fmt::format(
                "{}: p{}", endpoint_text(plan, plan.publishers[subject], "advertises"), subject);
        case Action::subscribe:
            return fmt::format("{}: s{}",
                               endpoint_text(plan, plan.subscribers[subject], "subscribes to"),
                               subject);
        case Action::publish:
            return message_text(plan, plan.messages[subject], "publishes");
        case Action::publish_when_matched:
            return message_text(plan, plan.messages[subject], "waits to publish");
        case Action::stop_daemon:
            return fmt::format("daemon {} stops", subject);
        case Action::kill_daemon:
            return fmt::format("daemon {} is killed", subject);
        case Action::start_daemon:
            return fmt::format("daemon {} starts", subject);
        case Action::drop_link:
            return "the link drops";
        case Action::restore_link:
            return "the link returns";
    }
    return {};
}

std::string sequence_text(const std::vector<Reception>& received) {
    std::string text;
    for (const Reception& one : received) {
        text += fmt::format(
            "{}{} at {:.3f}", text.empty() ? "" : ", ", describe(one.message), in_seconds(one.at));
        if (one.daemon) text += fmt::format(" from daemon {}", *one.daemon);
    }
    return text.empty() ? "nothing" : text;
}

}  // namespace

std::string_view fault_name(Fault fault) {
    switch (fault) {
        case Fault::changed:
            return "changed";
        case Fault::invented:
            return "invented";
        case Fault::to_volatile:
            return "to_volatile";
        case Fault::bridged:
            return "bridged";
        case Fault::of_tool:
            return "of_tool";
        case Fault::of_command:
            return "of_command";
        case Fault::premature:
            return "premature";
        case Fault::without_crash:
            return "without_crash";
        case Fault::of_ended_launch:
            return "of_ended_launch";
        case Fault::node_is_back:
            return "node_is_back";
        case Fault::to_other_host:
            return "to_other_host";
        case Fault::not_covered:
            return "not_covered";
        case Fault::not_last:
            return "not_last";
        case Fault::duplicate:
            return "duplicate";
        case Fault::outdated:
            return "outdated";
        case Fault::superseded:
            return "superseded";
        case Fault::followed_up:
            return "followed_up";
        case Fault::tool_left:
            return "tool_left";
        case Fault::stale_end:
            return "stale_end";
        case Fault::unseen_end:
            return "unseen_end";
        case Fault::missing:
            return "missing";
        case Fault::across_outage:
            return "across_outage";
        case Fault::resent:
            return "resent";
        case Fault::unverified_order:
            return "unverified_order";
        case Fault::overheard:
            return "overheard";
        case Fault::concurrent:
            return "concurrent";
        case Fault::unseen_newer:
            return "unseen_newer";
    }
    return {};
}

std::string report(const Plan& plan,
                   const Trace& without,
                   const Trace& with,
                   const std::vector<Finding>& findings) {
    if (findings.empty()) return {};
    std::string text = fmt::format("daemon on host 0: {}, on host 1: {}; link delay {:.4f} s\n",
                                   plan.has_daemon[0],
                                   plan.has_daemon[1],
                                   in_seconds(plan.link_delay));
    if (!plan.reveals_process_groups) text += "the daemons see no process groups\n";
    if (plan.kernel == World::Kernel::tells_end) text += "the kernel gives no exit status\n";
    if (plan.kernel == World::Kernel::tells_nothing) text += "the kernel reports no end\n";
    for (const Step& step : with.steps)
        text += fmt::format("{:7.3f} {}\n", in_seconds(step.at), step_text(plan, step));
    std::map<std::size_t, std::string> by_subscriber;
    for (const auto& [fault, subscriber, message] : findings)
        by_subscriber[subscriber] += fmt::format(
            "FAULT {}: message {} at s{}\n", fault_name(fault), describe(message), subscriber);
    for (const auto& [subscriber, faults] : by_subscriber) {
        text += fmt::format("{}  without: {}\n  with:    {}\n",
                            faults,
                            sequence_text(without.received[subscriber]),
                            sequence_text(with.received[subscriber]));
    }
    return text;
}

}  // namespace durability::test::days
