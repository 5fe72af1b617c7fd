#include "sim/days/generator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <random>
#include <utility>

namespace durability::test::days {
namespace {

std::vector<Endpoint> of_node(std::vector<Endpoint> endpoints, std::size_t node) {
    std::erase_if(endpoints, [node](const Endpoint& one) { return one.node != node; });
    return endpoints;
}

enum class Starts : std::uint8_t {
    alone,
    launches,
    launchers,
    mapping
};

// A day is a sequence of episodes with pauses between them. No function call has two arguments
// that draw random numbers, because their order of evaluation is unspecified.
class DayGenerator {
  public:
    DayGenerator(std::uint64_t seed, Starts starts)
        : random_(seed),
          random_of_ends_(~seed),
          has_launches_(starts != Starts::alone),
          has_launchers_(starts >= Starts::launchers),
          has_mapping_(starts == Starts::mapping) {}

    Plan generate() && {
        choose_setting();
        pause();
        start_publisher();
        for (std::size_t left = 6 + below(8); left > 0; --left) {
            pause();
            if (has_mapping_ && percent(50)) {
                make_way();
                (this->*pick(std::array{&DayGenerator::save_map,
                                        &DayGenerator::start_navigation,
                                        &DayGenerator::play_bag,
                                        &DayGenerator::restart_container}))();
            } else if (has_launchers_ && percent(25)) {
                run_launcher();
            } else if (has_launchers_ && percent(20)) {
                run_session();
            } else if (has_launches_ && percent(30)) {
                launch_episode();
            } else {
                episode();
            }
            while (running_.size() > (has_launches_ ? most_running + 2 : most_running))
                end(pick(running_), Action::exit);
        }
        finish();
        choose_ends();
        return std::move(plan_);
    }

  private:
    static constexpr std::size_t most_running = 5;

    std::size_t below(std::size_t bound) { return random_() % bound; }
    bool percent(std::size_t chance) { return below(100) < chance; }
    template <class Choices>
    typename Choices::value_type pick(const Choices& choices) {
        return choices[below(choices.size())];
    }
    Duration up_to(std::chrono::milliseconds longest) {
        return std::chrono::milliseconds{1 + below(static_cast<std::size_t>(longest.count()))};
    }
    void pause() {
        plan_.wait(up_to(pick(std::array{20ms, 300ms, 300ms, 1500ms, 1500ms, 3000ms, 7000ms})));
    }
    void short_pause() { plan_.wait(up_to(pick(std::array{2ms, 50ms, 600ms}))); }

    void choose_setting() {
        has_crashes_ = percent(70);
        remote_percent_ = pick(std::array<std::size_t, 4>{0, 20, 40, 50});
        plan_.has_daemon[1] = remote_percent_ > 0 && percent(50);
        plan_.link_delay = pick(std::array{230us, 1700us, 19300us});
        for (Confinement& confinement : confinement_) {
            if (percent(30))
                confinement =
                    pick(std::array{Confinement::localhost_only, Confinement::discovery_range});
        }
        const bool needs_iron = std::ranges::count(confinement_, Confinement::discovery_range) > 0;
        release_ = needs_iron || percent(40) ? RosRelease::iron : RosRelease::humble;
        for (std::size_t left = 1 + below(2); left > 0; --left)
            topics_.emplace_back(pick(std::array{"/map",
                                                 "/estop",
                                                 "/cmd_vel",
                                                 "/robot_description",
                                                 "/tf_static",
                                                 "/r1/tf_static"}));
        plan_.has_bridge = has_launches_ && percent(40);
        if (!has_launchers_) return;
        plan_.reveals_process_groups = percent(50);
        topics_ = {pick(std::array{"/map", "/map", "/robot_description"}),
                   pick(std::array{"/estop", "/tf_static"})};
    }

    void choose_ends() {
        constexpr std::array kernels{World::Kernel::tells_status,
                                     World::Kernel::tells_status,
                                     World::Kernel::tells_end,
                                     World::Kernel::tells_nothing};
        plan_.kernel = kernels.at(random_of_ends_() % kernels.size());
        for (std::size_t node = 0; node < plan_.nodes.size(); ++node) {
            if (random_of_ends_() % 4 == 0 && !plan_.nodes[node].is_launcher())
                plan_.misleading_ends.insert(node);
        }
    }

    void episode() {
        using Episode = void (DayGenerator::*)();
        static constexpr std::array<std::pair<std::size_t, Episode>, 11> percentages{
            {{13, &DayGenerator::start_publisher},
             {18, &DayGenerator::start_subscriber},
             {13, &DayGenerator::publish_again},
             {10, &DayGenerator::end_node},
             {14, &DayGenerator::subscribe_after_end},
             {8, &DayGenerator::respawn},
             {4, &DayGenerator::relaunch},
             {7, &DayGenerator::run_tool},
             {4, &DayGenerator::run_waiting_tool},
             {7, &DayGenerator::drop_link},
             {2, &DayGenerator::restart_daemon}}};
        std::size_t drawn = below(100);
        for (const auto& [share, run] : percentages) {
            if (drawn < share) return (this->*run)();
            drawn -= share;
        }
    }

    // The day ends with late subscribers, and lasts until the lease of every ended node is over.
    void finish() {
        pause();
        for (const std::string& topic : topics_)
            subscribe(start("late", placement()), topic, true);
        plan_.length = std::max({plan_.length, link_returns_, daemon_returns_});
        plan_.wait(default_lease(vendor::eprosima) + 4s);
        std::ranges::stable_sort(plan_.steps, {}, &Step::at);
    }

    // --- episodes

    void start_publisher() {
        // Few names, so that live nodes share one at times; launch files also make up names.
        std::string name = pick(std::array{"driver", "panel", "planner", "server"});
        if (percent(25)) name += fmt::format("_{}", plan_.nodes.size());
        const std::size_t node = start(name, placement());
        if (percent(50)) short_pause();
        for (std::size_t left = percent(15) ? 2 : 1; left > 0; --left) {
            const std::string topic = pick(topics_);
            RosQos qos;
            if (!has_frames(topic)) qos = {percent(85), pick(std::array{1, 1, 1, 3, 10})};
            const std::size_t publisher = plan_.advertise(node, topic, qos);
            if (percent(90)) publish(publisher);
        }
    }

    void start_subscriber() {
        const std::string topic = pick(topics_);
        const bool is_latched = percent(65);
        if (!running_.empty() && percent(25)) return subscribe(pick(running_), topic, is_latched);
        const std::string name = percent(15) ? tool_name() : "listener";
        const std::size_t node = start(name, placement());
        if (percent(50)) short_pause();
        subscribe(node, topic, is_latched);
    }

    void publish_again() {
        const std::size_t publisher = running_publisher();
        for (std::size_t left = pick(std::array<std::size_t, 3>{1, 1, 4}); left > 0; --left)
            publish(publisher);
    }

    void end_node() {
        if (!running_.empty()) end(pick(running_), ending());
    }

    void subscribe_after_end() {
        const std::size_t index = running_publisher();
        const Endpoint publisher = plan_.publishers[index];
        if (percent(70)) {
            end_other_publishers(publisher);
            plan_.wait(300ms);
            publish(index);
            plan_.wait(200ms);
        }
        pause();
        end(publisher.node, ending());
        pause();
        const Placement where = percent(75) ? plan_.nodes[publisher.node].placement : placement();
        subscribe(start("viewer", where), publisher.topic, true);
        if (percent(70)) plan_.wait(4s);
    }

    void respawn() {
        const std::size_t node = plan_.publishers[running_publisher()].node;
        short_pause();
        end(node, ending());
        pause();
        start_again(node);
    }

    // All nodes of a host end and start again in another order.
    void relaunch() {
        const std::size_t host = placement().host;
        std::vector<std::size_t> nodes = running_;
        std::erase_if(nodes,
                      [&](std::size_t node) { return plan_.nodes[node].placement.host != host; });
        for (const std::size_t node : nodes)
            end(node, percent(50) ? ending() : Action::exit);
        pause();
        while (!nodes.empty()) {
            const std::size_t node = pick(nodes);
            std::erase(nodes, node);
            start_again(node);
            short_pause();
        }
    }

    void run_tool() {
        const std::size_t node = start(tool_name(), placement());
        if (percent(50)) short_pause();
        const RosQos qos{.is_latched = percent(75)};
        publish(plan_.advertise(node, pick(topics_), qos));
        plan_.wait(up_to(1500ms));
        end(node, percent(30) ? ending() : Action::exit);
    }

    // The daemon must not end the wait, whether or not it already covers the topic.
    void run_waiting_tool() {
        const Placement where = placement();
        const RosQos qos{.is_latched = percent(75)};
        const bool is_subscriber_first = percent(35);
        const std::string topic = percent(40) ? "/goal" : pick(topics_);
        const auto start_receiver = [&] {
            const std::size_t node = start("receiver", where);
            subscribe(node, topic, qos.is_latched && percent(50));
        };
        if (is_subscriber_first) start_receiver();
        short_pause();
        const std::size_t tool = start(tool_name(), where);
        if (percent(50)) short_pause();
        plan_.publish(
            plan_.advertise(tool, topic, qos), frames(topic), Action::publish_when_matched);
        if (!is_subscriber_first) {
            plan_.wait(up_to(4000ms));
            start_receiver();
        }
        plan_.wait(500ms);
        end(tool, Action::exit);
    }

    // The next episodes happen during the outage, which may outlast any lease.
    void drop_link() {
        if (remote_percent_ == 0 || plan_.length <= link_returns_) return;
        plan_.add(Action::drop_link);
        link_returns_ = plan_.length + up_to(pick(std::array{2000ms, 6000ms, 15000ms, 40000ms}));
        plan_.steps.push_back({link_returns_, Action::restore_link, 0});
    }

    void restart_daemon() {
        if (plan_.length <= daemon_returns_) return;
        const std::size_t host = plan_.has_daemon[1] ? below(host_count) : 0;
        plan_.add(percent(50) ? Action::stop_daemon : Action::kill_daemon, host);
        daemon_returns_ = plan_.length + up_to(pick(std::array{300ms, 4000ms}));
        plan_.steps.push_back({daemon_returns_, Action::start_daemon, host});
    }

    // --- episodes with launches

    void launch_episode() {
        if (running_launch() == 0 || percent(20)) start_launch();
        pause();
        const std::vector<std::size_t> nodes = nodes_of(running_launch());
        if (percent(50)) return stop_untidily(nodes);
        const std::size_t node = pick(nodes);
        end(node, Action::crash);
        pause();
        if (percent(30)) return start_again(node);
        subscribe(start("viewer", plan_.nodes[node].placement), pick(topics_), true);
        if (percent(70)) plan_.wait(4s);
    }

    void start_launch() {
        const std::uint32_t launch = ++last_launch_;
        const Placement where = placement();
        for (std::size_t left = 2 + below(3); left > 0; --left) {
            // Only a name tells the daemon which container has respawned a node.
            const std::string name =
                fmt::format("node{}_{}", left, hides_groups(where) ? launch : 0);
            const std::size_t node = running_.emplace_back(
                start_process({name, pick(both_vendors), where, release_, launch}));
            if (percent(25)) subscribe(node, pick(topics_), true);
            if (left == 1 || percent(50)) publish(plan_.advertise(node, pick(topics_)));
            if (percent(50)) short_pause();
            if (!hides_groups(where) && percent(10)) plan_.wait(6s);
        }
    }

    // A closed terminal, or a segfault at exit. The next launch may start its subscriber first.
    void stop_untidily(const std::vector<std::size_t>& nodes) {
        const bool is_hangup = percent(60);
        for (const std::size_t node : nodes) {
            end(node, is_hangup || percent(50) ? Action::crash : Action::exit);
            if (!is_hangup) short_pause();
        }
        plan_.wait(up_to(pick(std::array{50ms, 2000ms, 12000ms, 25000ms})));
        const std::uint32_t launch = ++last_launch_;
        const Placement where = plan_.nodes[nodes.front()].placement;
        const std::string name = fmt::format("listener_{}", hides_groups(where) ? launch : 0);
        const std::size_t listener = running_.emplace_back(
            start_process({name, pick(both_vendors), where, release_, launch}));
        for (const std::string& topic : topics_)
            subscribe(listener, topic, true);
        if (percent(40)) return;
        plan_.wait(1s);
        for (const std::size_t node : nodes) {
            if (percent(80)) start_again(node, launch);
        }
    }

    // 0: there is none.
    [[nodiscard]] std::uint32_t running_launch() const {
        std::uint32_t launch = 0;
        for (const std::size_t node : running_)
            launch = std::max(launch, plan_.nodes[node].launch);
        return launch;
    }
    [[nodiscard]] std::vector<std::size_t> nodes_of(std::uint32_t launch) const {
        std::vector<std::size_t> nodes = running_;
        std::erase_if(nodes, [&](std::size_t node) { return plan_.nodes[node].launch != launch; });
        return nodes;
    }

    [[nodiscard]] bool hides_groups(const Placement& where) const {
        return where.is_in_container || !plan_.reveals_process_groups;
    }

    // Without process groups, only time tells what is started separately.
    std::size_t start_process(const RosNodeChoice& node) {
        for (const Step& step : plan_.steps) {
            if (step.action != Action::start || node.is_tool()) continue;
            const RosNodeChoice& other = plan_.nodes[step.subject];
            const bool is_apart = node.launch == 0 || node.launch != other.launch;
            if (is_apart && !other.is_tool() &&
                (hides_groups(node.placement) || hides_groups(other.placement)))
                plan_.length = std::max(plan_.length, step.at + 4500ms);
        }
        return plan_.start(node);
    }

    // --- episodes with launchers and sessions, whose processes all end within the episode

    // `ros2 launch` with lifecycle nodes, at times beside another unit.
    void run_launcher() {
        make_way();
        if (percent(25)) start_launch();
        const std::uint32_t launch = ++last_launch_;
        const Placement where = placement();
        const auto node = [&](std::string_view name) {
            return RosNodeChoice{
                fmt::format("{}_{}", name, launch), pick(both_vendors), where, release_, launch};
        };
        std::vector<std::size_t> children;
        if (percent(40)) children.push_back(latch(node("slam"), topics_));
        const std::size_t launcher = start_process(node("launch_ros"));
        short_pause();
        if (children.empty()) children.push_back(latch(node("slam"), topics_));
        if (percent(25)) children.push_back(start_process(node("navigator")));
        pause();
        if (percent(20)) {
            plan_.wait(300ms);
            end(children.front(), Action::crash);
            pause();
            children.front() = latch(node("slam"), topics_);
            pause();
        }
        end_launcher(launcher, children);
        view(where);
    }

    // On Ctrl-C the launcher exits first. Otherwise it follows its children, or dies with them.
    void end_launcher(std::size_t launcher, const std::vector<std::size_t>& children) {
        const bool is_interrupted = percent(20);
        if (is_interrupted) end(launcher, Action::exit);
        short_pause();
        for (const std::size_t child : children)
            end(child, Action::crash);
        if (is_interrupted) return;
        if (percent(20)) view(plan_.nodes[launcher].placement);
        if (percent(30)) return end(launcher, Action::crash);
        short_pause();
        end(launcher, Action::exit);
    }

    // A tmux session, or one unit for each program.
    void run_session() {
        make_way();
        const Placement where = placement();
        std::vector<std::size_t> programs;
        for (const std::string& topic : topics_) {
            const std::string name = fmt::format("pane{}", programs.size());
            programs.push_back(latch({name, pick(both_vendors), where, release_}, {topic}));
            pause();
        }
        const std::size_t first = pick(programs);
        std::erase(programs, first);
        end(first, Action::crash);
        if (percent(50)) view(where);
        end(programs.front(), percent(70) ? Action::crash : Action::exit);
        view(where);
    }

    // --- episodes of a mapping day

    RosNodeChoice member(std::string_view name, const Placement& where, std::uint32_t launch) {
        return {fmt::format("{}_{}", name, launch), pick(both_vendors), where, release_, launch};
    }

    // A child of SLAM, or a companion, leaves shortly or long before SLAM crashes.
    void save_map() {
        const std::uint32_t launch = ++last_launch_;
        const Placement where = placement();
        std::optional<std::size_t> launcher;
        if (percent(50)) launcher = start_process(member("launch_ros", where, launch));
        const std::size_t slam = latch(member("slam", where, launch), topics_);
        if (!hides_groups(where)) pause();
        const bool is_child = percent(65);
        const std::size_t passer = is_child
                                       ? start_process(member("helper", where, launch))
                                       : latch(member("teleop", where, ++last_launch_), {"/mode"});
        if (is_child) subscribe(passer, topics_.front(), true);
        plan_.wait(300ms + up_to(2000ms));
        end(passer, percent(85) ? Action::exit : Action::crash);
        plan_.wait(pick(std::array{0s, 2s, 5s, 5s}));
        pause();
        if (launcher) {
            end_launcher(*launcher, {slam});
        } else {
            end(slam, Action::crash);
        }
        view(where);
    }

    // Nav2 configures its map server and AMCL, and then may activate them.
    void start_navigation() {
        const Placement where = placement();
        const std::size_t slam = latch(member("slam", where, ++last_launch_), {topics_.front()});
        plan_.wait(300ms);
        end(slam, Action::crash);
        pause();
        const std::uint32_t launch = ++last_launch_;
        const std::size_t server = start_process(member("map_server", where, launch));
        const std::size_t map = plan_.advertise(server, topics_.front());
        short_pause();
        const std::size_t amcl = start_process(member("amcl", where, launch));
        subscribe(amcl, topics_.front(), true);
        pause();
        if (percent(60)) publish(map);
        plan_.wait(14100ms);
        end(amcl, Action::exit);
        end(server, Action::exit);
    }

    void play_bag() {
        const Placement where = placement();
        const std::string name = pick(std::array{"rosbag2_player", "rqt_gui_py_node_7"});
        const std::size_t player = latch({name, pick(both_vendors), where, release_}, topics_);
        pause();
        end(player, Action::crash);
        view(where);
    }

    // As `docker compose up`, and later `docker kill` of one of its containers.
    void restart_container() {
        if (!plan_.has_bridge) return;
        const Placement where{.is_in_container = true};
        const std::uint32_t launch = ++last_launch_;
        const std::size_t planner = start_process(member("planner", where, launch));
        const std::size_t server = latch(member("server", where, launch), topics_);
        const std::size_t driver = plan_.start(member("driver", where, ++last_launch_));
        pause();
        end(planner, Action::crash);
        end(server, Action::crash);
        view(where);
        end(driver, Action::exit);
    }

    // Live publishers would hide what the daemon serves.
    void make_way() {
        if (percent(25)) return;
        for (const Endpoint& publisher : plan_.publishers) {
            if (is_running(publisher.node)) end(publisher.node, Action::exit);
        }
        short_pause();
    }

    std::size_t latch(const RosNodeChoice& choice, const std::vector<std::string>& topics) {
        const std::size_t node = start_process(choice);
        for (const std::string& topic : topics)
            publish(plan_.advertise(node, topic));
        return node;
    }

    void view(Placement where) {
        pause();
        const std::size_t viewer = start("viewer", where);
        for (const std::string& topic : topics_)
            subscribe(viewer, topic, true);
        plan_.wait(4100ms);
        end(viewer, Action::exit);
    }

    // --- parts of episodes

    Placement placement() {
        if (plan_.has_bridge && percent(45)) return {.is_in_container = true};
        const std::size_t host = percent(remote_percent_) ? 1 : 0;
        // Some processes are started from a shell that lacks the host's setting.
        return {host, percent(8) ? Confinement::none : confinement_[host]};
    }
    [[nodiscard]] bool is_running(std::size_t node) const {
        return std::ranges::count(running_, node) > 0;
    }
    Action ending() { return has_crashes_ && percent(70) ? Action::crash : Action::exit; }
    [[nodiscard]] std::string tool_name() const {
        return fmt::format("_ros2cli_{}", 4000 + plan_.nodes.size());
    }

    std::size_t start(const std::string& name, const Placement& where) {
        return running_.emplace_back(start_process({name, pick(both_vendors), where, release_}));
    }

    // `launch`: 0 for a respawn in the node's own one, if that still runs.
    void start_again(std::size_t ended, std::uint32_t launch = 0) {
        RosNodeChoice choice = plan_.nodes[ended];
        if (launch != 0 || (hides_groups(choice.placement) && nodes_of(choice.launch).empty()))
            choice.launch = launch;
        const std::size_t node = running_.emplace_back(start_process(choice));
        for (const Endpoint& old : of_node(plan_.subscribers, ended))
            plan_.subscribe(node, old.topic, old.qos);
        for (const Endpoint& old : of_node(plan_.publishers, ended)) {
            const std::size_t publisher = plan_.advertise(node, old.topic, old.qos);
            if (percent(85)) publish(publisher);
        }
    }

    void end(std::size_t node, Action action) {
        plan_.add(action, node);
        std::erase(running_, node);
    }

    void end_other_publishers(const Endpoint& kept) {
        for (const Endpoint& other : plan_.publishers) {
            if (other.topic == kept.topic && other.node != kept.node && is_running(other.node))
                end(other.node, ending());
        }
    }

    void subscribe(std::size_t node, const std::string& topic, bool is_latched) {
        plan_.subscribe(node, topic, {is_latched, pick(std::array{1, 1, 5, 10, 100})});
    }

    void publish(std::size_t publisher) {
        short_pause();
        plan_.publish(publisher, frames(plan_.publishers[publisher].topic));
    }

    std::vector<std::string> frames(const std::string& topic) {
        std::vector<std::string> chosen;
        while (has_frames(topic) && chosen.empty()) {
            for (const char* frame : {"camera", "gripper_link", "imu", "lidar"}) {
                if (percent(35)) chosen.emplace_back(frame);
            }
        }
        return chosen;
    }

    // Starts a publisher if none is running.
    std::size_t running_publisher() {
        std::vector<std::size_t> found;
        for (std::size_t index = 0; index < plan_.publishers.size(); ++index) {
            if (is_running(plan_.publishers[index].node)) found.push_back(index);
        }
        if (!found.empty()) return pick(found);
        start_publisher();
        return plan_.publishers.size() - 1;
    }

    std::mt19937_64 random_;
    std::mt19937_64 random_of_ends_;  // apart, so that a listed seed keeps its steps
    bool has_launches_;
    bool has_launchers_;
    bool has_mapping_;
    std::uint32_t last_launch_{0};
    Plan plan_;
    bool has_crashes_{false};
    std::size_t remote_percent_{0};  // the share of nodes on host 1
    std::array<Confinement, host_count> confinement_{};
    RosRelease release_{};
    std::vector<std::string> topics_;
    std::vector<std::size_t> running_;  // nodes
    Duration link_returns_{0};
    Duration daemon_returns_{0};
};

}  // namespace

Plan generate_day(std::uint64_t seed) {
    return DayGenerator(seed, Starts::alone).generate();
}

Plan generate_day_with_launches(std::uint64_t seed) {
    return DayGenerator(seed, Starts::launches).generate();
}

Plan generate_day_with_launchers(std::uint64_t seed) {
    return DayGenerator(seed, Starts::launchers).generate();
}

Plan generate_mapping_day(std::uint64_t seed) {
    return DayGenerator(seed, Starts::mapping).generate();
}

}  // namespace durability::test::days
