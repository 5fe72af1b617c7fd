#include "fleet/protocol/missed_names.hpp"

#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::fleet {

void report_missed_names(Context& context, const Head* site) {
    const Policy& policy = context.policy;
    std::vector<std::string> missed;
    const auto check = [&](const auto& topics, const Selection& list, std::string_view option) {
        const auto has = [&](const std::string& name) {
            return std::ranges::any_of(topics, [&](const auto& one) { return one.topic == name; });
        };
        for (const auto& one : topics) {
            const auto ros = ros_topic_of_dds(one.topic);
            if (!ros || !list.matches(ros->substr(1)) || policy.send.matches(one.topic) ||
                policy.receive.matches(one.topic) || has(ros->substr(1)))
                continue;
            missed.push_back(one.topic);
            context.problems.raise(
                "TopicMissed",
                one.topic,
                fmt::format("'{}' has its name without the slash, which is a DDS name; if you mean "
                            "this ROS 2 topic, add the slash",
                            option));
        }
    };
    check(context.store.topics(), policy.send, "send");
    if (site != nullptr) check(site->topics, policy.receive, "receive");
    context.problems.keep_only("TopicMissed", missed);
}

}  // namespace durability::fleet
