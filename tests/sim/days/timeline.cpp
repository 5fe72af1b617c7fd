#include "sim/days/timeline.hpp"

namespace durability::test::days {
namespace {

Duration time_of(const std::vector<Step>& steps, Action action, std::size_t subject) {
    const auto found = std::ranges::find_if(
        steps, [&](const Step& step) { return step.action == action && step.subject == subject; });
    return found == steps.end() ? never : found->at;
}

std::vector<EndpointLife> lives_of(const std::vector<Endpoint>& endpoints,
                                   Action creation,
                                   const Plan& plan,
                                   const std::vector<Step>& steps) {
    std::vector<EndpointLife> lives;
    for (const auto& [node, topic, qos] : endpoints) {
        const Duration crash = time_of(steps, Action::crash, node);
        const Duration end = std::min({crash, time_of(steps, Action::exit, node), plan.length});
        const Period life{time_of(steps, creation, lives.size()), end};
        lives.push_back({plan.nodes[node],
                         topic,
                         qos,
                         life,
                         time_of(steps, Action::start, node),
                         crash != never,
                         {},
                         node});
    }
    return lives;
}

}  // namespace

Timeline::Timeline(const Plan& plan, const std::vector<Step>& steps)
    : publishers(lives_of(plan.publishers, Action::advertise, plan, steps)),
      subscribers(lives_of(plan.subscribers, Action::subscribe, plan, steps)),
      published(plan.messages.size(), never) {
    for (std::size_t host = 0; host < host_count; ++host) {
        if (!plan.has_daemon[host]) daemon_down[host].push_back({0s, never});
    }
    for (std::size_t node = 0; node < plan.nodes.size(); ++node) {
        const Duration end =
            std::min(time_of(steps, Action::crash, node), time_of(steps, Action::exit, node));
        processes.push_back({time_of(steps, Action::start, node), end});
    }
    for (const auto& [at, action, subject] : steps) {
        switch (action) {
            case Action::publish:
                published[subject] = at;
                publishers[plan.messages[subject].publisher].messages.push_back(subject);
                break;
            case Action::stop_daemon:
            case Action::kill_daemon:
                daemon_down[subject].push_back({at, never});
                break;
            case Action::start_daemon:
                daemon_down[subject].back().to = at;
                break;
            case Action::drop_link:
                link_down.push_back({at, never});
                break;
            case Action::restore_link:
                link_down.back().to = at;
                break;
            default:
                break;
        }
    }
}

}  // namespace durability::test::days
