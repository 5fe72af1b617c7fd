#include "robot_day.hpp"

#include <fmt/format.h>

#include <random>

namespace durability::interop::no_harm {
namespace {

struct Role {
    std::string name;
    std::string topic;
    bool on_robot{};
};

struct Talker {
    Role role;
    std::unique_ptr<Node> node{};  // null while not running
    int value{};
};

struct Listener {
    Role role;
    bool is_latched{};
    Node node;
    bool is_running{true};
    std::size_t history{};
    std::vector<int> allowed_extras{};
    std::string reader{};  // its GUID
};

class Day {
  public:
    Day(Site& site, const DaySettings& settings, std::string& steps)
        : site_(site), settings_(settings), steps_(steps), random_(settings.seed) {}

    std::vector<Reception> run() {
        for (int i = 0; i < 40; ++i) {
            step();
            watch(200ms);
        }
        if (settings_.has_crashes) covered_crash();
        watch(node_lease + 2s);
        std::vector<Reception> receptions;
        for (const Listener& listener : listeners_) {
            Reception reception{listener.role.name, {}, listener.allowed_extras, listener.history};
            for (const std::string& value : listener.node.received(listener.role.topic))
                reception.values.push_back(std::stoi(value));
            receptions.push_back(std::move(reception));
        }
        return receptions;
    }

  private:
    std::size_t pick(std::size_t choices) { return random_() % choices; }

    void step() {
        Talker& talker = talkers_.at(pick(talkers_.size()));
        const bool on_robot = pick(3) != 0;
        const bool crashes = pick(3) != 0 && settings_.has_crashes;
        const Fate fate = crashes ? Fate::killed : Fate::ended;
        const std::size_t roll = pick(20);
        if (roll < 6) return subscribe(talker.role.topic, on_robot, pick(3) != 0);
        if (roll < 7) return unsubscribe();
        if (roll < 9) return run_tool_once(talker.role.topic, on_robot);
        if (roll < 10) return drop_link();
        if (roll < 11) return relaunch(fate);
        if (roll < 18 && talker.node) return end(talker, fate);
        publish(talker);
    }

    void note(const Role& role, const std::string& action) {
        steps_ += fmt::format(
            "{} ({}, {}) {}\n", role.name, role.on_robot ? "robot" : "remote", role.topic, action);
    }

    [[nodiscard]] Node start(const Role& role) const {
        if (role.on_robot) return {site_.robot, settings_.vendor, role.name, settings_.confinement};
        return {site_.remote, settings_.vendor, role.name};
    }

    [[nodiscard]] bool hears(const Listener& listener, const Role& talker) const {
        return listener.is_running && listener.role.topic == talker.topic &&
               (settings_.confinement.empty() || listener.role.on_robot == talker.on_robot);
    }

    void publish(Talker& talker) {
        const std::string& topic = talker.role.topic;
        talker.value = ++last_value_;
        const std::string value = std::to_string(talker.value);
        note(talker.role, "publishes " + value);
        if (!talker.node) {
            talker.node = std::make_unique<Node>(start(talker.role));
            talker.node->advertise(topic);
        }
        for (const Listener& listener : listeners_) {
            if (hears(listener, talker.role) && !listener.is_latched)
                talker.node->reach(listener.node, topic);
        }
        talker.node->publish(topic, value);
        for (const Listener& listener : listeners_) {
            if (hears(listener, talker.role)) listener.node.await_value(topic, value);
        }
    }

    // Crash cover serves other hosts only the map.
    [[nodiscard]] bool may_be_served(const Listener& listener, const Role& talker) const {
        return hears(listener, talker) && (listener.role.on_robot || talker.topic == "/map");
    }

    // To the daemon, a reader that it discovers after a crash is a late reader.
    void await_discovery_of_listeners(const Role& talker) {
        if (!talker.on_robot || !site_.robot.world().has_daemon()) return;
        for (const Listener& listener : listeners_) {
            if (listener.is_latched && may_be_served(listener, talker))
                site_.robot.await_output({"readers", talker.topic, "--json"}, listener.reader);
        }
    }

    void end(Talker& talker, Fate fate) {
        if (fate == Fate::killed) await_discovery_of_listeners(talker.role);
        note(talker.role, std::string(name(fate)));
        talker.node->end(fate);
        talker.node.reset();
        if (fate == Fate::killed && talker.role.on_robot)
            crashed_.emplace_back(talker.role, talker.value);
    }

    void relaunch(Fate fate) {
        for (Talker& talker : talkers_) {
            if (talker.role.on_robot && talker.node) end(talker, fate);
        }
        for (Talker& talker : talkers_) {
            if (talker.role.on_robot) publish(talker);
        }
    }

    void run_tool_once(const std::string& topic, bool on_robot) {
        Talker tool{{fmt::format("_ros2cli_{}", last_value_), topic, on_robot}};
        publish(tool);
        end(tool, Fate::ended);
    }

    void subscribe(const std::string& topic, bool on_robot, bool is_latched) {
        const Role role{fmt::format("listener_{}", listeners_.size()), topic, on_robot};
        const std::string qos =
            fmt::format("depth={}{}", pick(2) == 0 ? 1 : 10, is_latched ? "" : " volatile");
        note(role, "subscribes with " + qos);
        listeners_.push_back({role, is_latched, start(role)});
        Listener& listener = listeners_.back();
        listener.reader = listener.node.subscribe(topic, qos);
        if (!is_latched) return;
        for (const Talker& talker : talkers_) {
            if (!talker.node || !hears(listener, talker.role)) continue;
            listener.node.await_value(topic, std::to_string(talker.value));
            ++listener.history;
        }
        // A publisher that crashes later has delivered its last value itself.
        for (const auto& [talker, value] : crashed_) {
            if (may_be_served(listener, talker)) listener.allowed_extras.push_back(value);
        }
    }

    void unsubscribe() {
        if (listeners_.empty()) return;
        Listener& listener = listeners_[pick(listeners_.size())];
        if (!std::exchange(listener.is_running, false)) return;
        note(listener.role, "exits");
        listener.node.end(Fate::ended);
    }

    // Shorter than a lease: after an expiry the vendors repeat latched values, depending on timing.
    void drop_link() {
        steps_ += "the link drops\n";
        site_.cut_link();
        std::this_thread::sleep_for(node_lease / 5);
        site_.restore_link();
        std::this_thread::sleep_for(node_lease / 5);
    }

    void covered_crash() {
        const bool has_daemon = site_.robot.world().has_daemon();
        Talker talker{{"router", "/route", true}};
        publish(talker);
        if (has_daemon) site_.robot.await_stored("/route", std::to_string(talker.value));
        end(talker, Fate::killed);
        subscribe("/route", true, true);
        if (has_daemon) listeners_.back().node.await_value("/route", std::to_string(talker.value));
    }

    Site& site_;
    const DaySettings& settings_;
    std::string& steps_;
    std::mt19937 random_;
    std::array<Talker, 4> talkers_{Talker{{"map_server", "/map", true}},
                                   Talker{{"panel", "/mode", true}},
                                   Talker{{"mission", "/mode", true}},
                                   Talker{{"console", "/mode", false}}};
    std::vector<Listener> listeners_;
    std::vector<std::pair<Role, int>> crashed_;
    int last_value_{100};
};

}  // namespace

std::vector<Reception> run_day(Site& site, const DaySettings& settings, std::string& steps) {
    return Day(site, settings, steps).run();
}

}  // namespace durability::interop::no_harm
