#include "durabilityctl/commands/keep_hints.hpp"

#include "durabilityctl/sources/ros_environment.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/views/surroundings.hpp"

#include "base/exact_pattern.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <optional>
#include <vector>

namespace durability::ctl {
namespace {

// A topic that has only readers or volatile writers has no row in the status.
bool has_endpoints(const Arguments& arguments, const TopicSelector& topic) {
    control::Request request{control::Command::explain};
    request.topic = exact_name(topic.pattern()).value_or("");
    return !request.topic.empty() && ask_daemon(arguments, request).has_value();
}

std::optional<std::string> similar_topic(const ServiceStatus& status, const TopicSelector& topic) {
    std::vector<std::string> names;
    for (const DomainStatus& domain : status.domains) {
        for (const auto* rows : {&domain.topics, &domain.not_kept}) {
            for (const TopicStatus& row : *rows)
                names.push_back(people_name(row.topic));
        }
    }
    const std::vector<std::string_view> known(names.begin(), names.end());
    const auto near = closest_match(topic.label(), known);
    return near && *near != topic.label() ? std::optional<std::string>(*near) : std::nullopt;
}

}  // namespace

std::string hints_for_absent_topic(const Arguments& arguments,
                                   const ServiceStatus& status,
                                   const TopicSelector& topic,
                                   const TopicSelector& typed) {
    if (has_endpoints(arguments, topic) || has_endpoints(arguments, typed)) return {};
    std::string hints;
    if (const auto near = similar_topic(status, topic)) {
        hints = fmt::format("\nThere is no such topic now; did you mean {}?\nTo undo: {}",
                            *near,
                            typed.command("forget"));
    }
    for (const Concern& concern :
         concerns_of(look_around(callers_variable("ROS_DOMAIN_ID")), status))
        hints += fmt::format("\nNote: {}\nTo do: {}", concern.text, concern.cure);
    return hints;
}

}  // namespace durability::ctl
