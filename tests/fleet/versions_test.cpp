// Which states the server keeps as versions.
#include "fleet/protocol/versions.hpp"

#include "fleet/protocol/writers.hpp"
#include "simulation.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace durability::fleet::versions_test {

using namespace std::chrono_literals;
using Values = std::vector<std::string>;

// The manual's rule, for a topic with one value.
struct Model {
    std::size_t depth;
    std::string current{};
    Values versions{};

    void change(const std::string& value, bool keeps_old) {
        if (keeps_old && !current.empty() && current != value) {
            std::erase(versions, current);
            versions.push_back(current);
            if (versions.size() > depth) versions.erase(versions.begin());
        }
        current = value;
    }
};

// Lets the link send while requests fail and it crashes, and compares the stream with the model.
void settle(Simulation& fleet, Member& member, const Model& model) {
    member.percent_failing = 10;
    fleet.run_for(std::chrono::milliseconds{fleet.random() % 2'500});
    if (fleet.random() % 3 == 0) member.start();
    fleet.run_for(20s);
    member.percent_failing = 0;
    fleet.run_for(20s);
    const std::string& name = member.policy.name;
    REQUIRE(member.daemon.value("map") == model.current);
    REQUIRE(fleet.stored(name, "map") == model.current);
    REQUIRE(fleet.versions(name, "map") == model.versions);
}

TEST_CASE("a publisher that repeats the server's state on a new card makes no version later") {
    Simulation fleet;
    Member& robot = fleet.add("r1", {"map"});
    for (int card = 0; card < 2; ++card) {
        robot.wipe();
        robot.daemon.publish("map", "first");
        fleet.run_for(5s);
    }
    robot.daemon.publish("map", "second");
    fleet.run_for(5s);
    CHECK(fleet.stored("r1", "map") == "second");
    CHECK(fleet.versions("r1", "map").empty());
}

TEST_CASE("a robot's topic keeps the last three states that another source replaced") {
    const int seed = GENERATE(range(1, 9));
    CAPTURE(seed);
    Simulation fleet(static_cast<std::uint64_t>(seed));
    Member& robot = fleet.add("r1", {"map"});
    Model model{3};
    std::string node;  // the publisher that runs, if any
    for (int step = 0; step < 30; ++step) {
        const std::string value = "map " + std::to_string(fleet.random() % 7);
        const auto action = fleet.random() % 8;
        CAPTURE(step, action, value);
        if (action < 2) robot.wipe();
        if (action < 5) node.clear();
        if (action == 2) {
            robot.daemon.topics.clear();
            model.change({}, false);
        } else if (action != 0) {
            model.change(value, node.empty());
            if (node.empty()) node = std::to_string(step);
            robot.daemon.publish("map", value, node);
        }
        settle(fleet, robot, model);
    }
    // Beside the pins of unrestored backups, only the head, the state and the versions take space.
    const auto is_filled = [](const auto& message) {
        return !message.second.bytes.empty() && !message.first.starts_with("dur.r1.pins.");
    };
    CHECK(static_cast<std::size_t>(std::ranges::count_if(fleet.stream.messages, is_filled)) ==
          1 + model.versions.size() + (model.current.empty() ? 0 : 1));
}

TEST_CASE("a site topic keeps its last five states, whoever replaced or purged them") {
    const int seed = GENERATE(range(1, 9));
    CAPTURE(seed);
    Simulation fleet(static_cast<std::uint64_t>(seed));
    Member& site = fleet.add("site", {"map"});
    Model model{5};
    for (int step = 0; step < 30; ++step) {
        const std::string value =
            fleet.random() % 5 == 0 ? "" : "map " + std::to_string(fleet.random() % 9);
        CAPTURE(step, value);
        if (value.empty()) {
            site.daemon.topics.clear();
        } else {
            site.daemon.publish("map", value, std::to_string(step / 3));
        }
        model.change(value, true);
        settle(fleet, site, model);
    }
}

TEST_CASE("in a full stream the site's oldest versions make way, and a robot's do not") {
    const std::string name = GENERATE("site", "r1");
    Simulation fleet;
    fleet.max_bytes = 4 * part_size + part_size / 2;
    Member& member = fleet.add(name, {"map"});
    for (const char fill : {'a', 'b', 'c', 'd', 'e'}) {
        member.daemon.publish("map", std::string(part_size, fill), {fill});
        fleet.run_for(30s);
    }
    std::string kept;
    for (const std::string& version : fleet.versions(name, "map"))
        kept += version.front();
    kept += fleet.stored(name, "map").front();
    CHECK(kept == (name == "site" ? "bcde" : "abcd"));
    CHECK(member.count("VersionDropped") == (name == "site" ? 1 : 0));
}

TEST_CASE("versions never make a head too large, and the newest of each topic stays") {
    Simulation fleet;
    Head head{to_id(1), to_id(2), 1, to_id(3), {}, {}, {}, {}};
    std::size_t dropped = 0;
    for (char slot = 'a'; slot <= 'f'; ++slot) {
        for (std::size_t topic = 0; topic < most_topics; ++topic) {
            Entry entry{std::to_string(topic), to_id(2), slot, largest_state, std::string(64, 'f')};
            entry.topic.resize(longest_topic_name, 'x');
            entry.provenance = {
                to_id(fleet.random()) + to_id(0), 1, std::string(longest_source, 's')};
            if (slot == 'f') {
                head.topics.push_back(entry);
            } else {
                dropped += add_version(head, entry, site_versions).size();
            }
            head.spent.clear();
        }
    }
    CHECK(dropped > 0);
    CHECK(former_states(head).size() == most_topics);
    CHECK((parse_head(encode_head(head)).value() == head));
}

// Each state is written as pairs of a writer and its values: "A1B2".
TEST_CASE("a takeover is told from the writers of a topic with several") {
    const auto [states, expected] =
        GENERATE(table<Values, std::string>({{{"A1", "A2", "A3"}, "--"},
                                             {{"A1", "A1B2", "A1B2C3"}, "--"},
                                             {{"A1B2", "A1C2", "A1C3"}, "--"},
                                             {{"A1B2", "A1C3"}, "T"},
                                             {{"A1", "A1B2", "B2"}, "-T"},
                                             {{"A1", "A2B3", "A4B5", "B6"}, "T--"},
                                             {{"A1", "B2", "A3", "B4", "A5", "C6"}, "T---T"}}));
    CAPTURE(states);
    Writers known;
    std::string verdicts;
    for (const std::string& state : states) {
        Writers present;
        for (std::size_t at = 0; at < state.size(); at += 2)
            present.push_back({state.substr(at, 1), state.substr(at + 1, 1)});
        const Succession succession = follow_writers(known, present);
        verdicts += succession.is_takeover ? 'T' : '-';
        known = succession.known;
    }
    CHECK(verdicts == "T" + expected);
}

}  // namespace durability::fleet::versions_test
