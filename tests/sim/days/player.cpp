#include "sim/days/player.hpp"

#include <map>
#include <tuple>
#include <utility>

namespace durability::test::days {
namespace {

class DayPlayer {
  public:
    // `config` is null for a day without daemons.
    DayPlayer(const Plan& plan, const Config* config)
        : plan_(plan), has_daemons_(config != nullptr) {
        world_.use_hosts(host_count);
        if (plan.has_bridge) world_.use_bridge();
        world_.reveals_process_groups = plan.reveals_process_groups;
        world_.kernel = plan.kernel;
        world_.network.host_link.delay = plan.link_delay;
        if (config != nullptr) world_.config = *config;
        for (std::size_t host = 0; host < host_count; ++host) {
            if (has_daemons_ && plan.has_daemon[host]) world_.start_daemon(host);
        }
        world_.run(1s);
        start_ = world_.now().mono;
        trace_.received.resize(plan.subscribers.size());
        for (const Step& step : plan.steps)
            agenda_.emplace(step.at, step);
    }

    Trace play() && {
        while (!agenda_.empty() && agenda_.begin()->first <= plan_.length) {
            const Step step = agenda_.begin()->second;
            agenda_.erase(agenda_.begin());
            run_to(step.at);
            if (has_ended(step)) continue;
            perform(step);
            if (step.action != Action::publish_when_matched) trace_.steps.push_back(step);
        }
        run_to(plan_.length);
        for (std::size_t host = 0; host < host_count; ++host)
            take_events(host);
        return std::move(trace_);
    }

  private:
    // How often a tool looks for a subscriber, and how long it stays after publishing.
    static constexpr Duration tool_interval = 100ms;

    struct Subscription {
        const AppReader* reader{nullptr};
        std::size_t taken{0};
    };

    [[nodiscard]] Duration elapsed() const { return world_.now().mono - start_; }
    [[nodiscard]] std::size_t node_of(std::size_t message) const {
        return plan_.publishers[plan_.messages[message].publisher].node;
    }

    // A waiting tool can end before the steps that remain for it.
    [[nodiscard]] bool has_ended(const Step& step) const {
        if (step.action == Action::exit || step.action == Action::crash)
            return !running_.contains(step.subject);
        const bool publishes =
            step.action == Action::publish || step.action == Action::publish_when_matched;
        return publishes && !running_.contains(node_of(step.subject));
    }

    void perform(const Step& step) {
        const std::size_t subject = step.subject;
        switch (step.action) {
            case Action::start:
                running_.try_emplace(subject, world_, plan_.nodes[subject]);
                break;
            case Action::exit:
                running_.at(subject).exit(plan_.misleading_ends.contains(subject) ? 1 : 0);
                running_.erase(subject);
                break;
            case Action::crash:
                running_.at(subject).crash(plan_.misleading_ends.contains(subject) ? SIGHUP
                                                                                   : SIGKILL);
                running_.erase(subject);
                break;
            case Action::advertise: {
                const auto& [node, topic, qos] = plan_.publishers[subject];
                writers_[subject] = &running_.at(node).advertise(topic, qos);
                break;
            }
            case Action::subscribe: {
                const auto& [node, topic, qos] = plan_.subscribers[subject];
                subscriptions_[subject].reader = &running_.at(node).subscribe(topic, qos);
                break;
            }
            case Action::publish: {
                const auto& [publisher, content] = plan_.messages[subject];
                running_.at(node_of(subject)).publish(*writers_.at(publisher), content);
                break;
            }
            case Action::publish_when_matched:
                poll_for_subscriber(subject);
                break;
            case Action::stop_daemon:
                take_events(subject);
                if (has_daemons_) world_.end_daemon(Ending::stopped, subject);
                break;
            case Action::kill_daemon:
                take_events(subject);
                if (has_daemons_) world_.end_daemon(Ending::killed, subject);
                break;
            case Action::start_daemon:
                if (has_daemons_) world_.start_daemon(subject);
                break;
            case Action::drop_link:
                world_.network.host_link.is_up = false;
                break;
            case Action::restore_link:
                world_.network.host_link.is_up = true;
                break;
        }
    }

    void take_events(std::size_t host) {
        if (!world_.has_daemon(host)) return;
        for (const Event& event : world_.daemon(host).events()) {
            if (event.kind != EventKind::OrderUnverified) continue;
            const std::string& topic = event.fields.front().second;
            // An event that names no writer excuses no wrong order.
            if (event.fields.at(1).second != "unknown") trace_.unverified_orders.insert(topic);
            if (event.fields.at(3).second.find("VOLATILE") != std::string::npos)
                trace_.overheard_resends.insert(topic);
        }
    }

    void poll_for_subscriber(std::size_t message) {
        if (writers_.at(plan_.messages[message].publisher)->matched() == 0)
            return schedule(tool_interval, Action::publish_when_matched, message);
        schedule(tool_interval, Action::publish, message);
        schedule(2 * tool_interval, Action::exit, node_of(message));
    }

    void schedule(Duration delay, Action action, std::size_t subject) {
        const Duration at = elapsed() + delay;
        agenda_.emplace(at, Step{at, action, subject});
    }

    void run_to(Duration time) {
        const auto after_each_event = [this] {
            take_messages();
            return false;
        };
        std::ignore = world_.run_until(after_each_event, time - elapsed());
    }

    void take_messages() {
        for (auto& [subscriber, subscription] : subscriptions_) {
            const AppReader& reader = *subscription.reader;
            while (subscription.taken < reader.count()) {
                const Delivered& sample = reader.received[subscription.taken++];
                for (RosMessage& message : ros_messages(reader, sample))
                    trace_.received[subscriber].push_back(
                        {elapsed(), std::move(message), daemon_of(sample.sender)});
            }
        }
    }

    [[nodiscard]] std::optional<std::size_t> daemon_of(const Guid& writer) const {
        for (std::size_t host = 0; host < host_count; ++host) {
            if (writer.prefix == world_.replay_prefix(host)) return host;
        }
        return std::nullopt;
    }

    const Plan& plan_;
    bool has_daemons_;
    World world_;
    MonoTime start_{};
    std::multimap<Duration, Step> agenda_;
    // By index in the plan.
    std::map<std::size_t, RosProcess> running_;
    std::map<std::size_t, ModelWriter*> writers_;
    std::map<std::size_t, Subscription> subscriptions_;
    Trace trace_;
};

}  // namespace

Trace play_without_daemons(const Plan& plan) {
    return DayPlayer(plan, nullptr).play();
}

Trace play_with_daemons(const Plan& plan, const Config& config) {
    return DayPlayer(plan, &config).play();
}

}  // namespace durability::test::days
