// Computers are replaced: by a blank card, by a spare that was another robot, and at the site.
#include "fleet/protocol/pin_list.hpp"
#include "sim/schedules.hpp"
#include "simulation.hpp"

#include "model/fleet_names.hpp"

#include <catch2/catch.hpp>

namespace durability::fleet::replacement_test {

using namespace std::chrono_literals;
using Values = std::set<std::string>;

struct Fleet : Simulation {
    explicit Fleet(std::uint64_t seed = 1) : Simulation(seed) {}

    Member& add_robot(const std::string& name) {
        Member& member = add(name, {"map"}, {"site_map"});
        member.daemon.clock = [this] {
            return static_cast<std::uint64_t>(now().time_since_epoch() / 1s);
        };
        return member;
    }
    [[nodiscard]] Values pins_on_server(const std::string& name) const {
        const auto found = stream.messages.find(pin_list_subject(name));
        Values values;
        if (found == stream.messages.end()) return values;
        const PinList list = parse_pin_list(found->second.bytes).value();
        for (const Pin& pin : list.pins)
            values.insert(assemble(name, pin.entry));
        return values;
    }
    [[nodiscard]] bool has_problem(const std::string& name, std::string_view event) const {
        const Head own = head(name);
        return std::ranges::any_of(own.report.problems,
                                   [&](const auto& problem) { return problem.starts_with(event); });
    }
    // The publisher has ended before the rollback.
    static void roll_back(Member& member, const std::string& value) {
        REQUIRE(member.daemon.put("map", bytes_of(value), {PutMode::exact}));
    }
};

// The robot r1 has sent a map that has stood for an hour.
struct GoodMap : Fleet {
    Member& robot = add_robot("r1");

    GoodMap() {
        robot.daemon.publish("map", "good");
        run_for(1h);
    }
    void start_slam(const std::string& map, Duration lifetime = 3s) {
        robot.daemon.publish("map", map, map);
        run_for(lifetime);
    }
};

Values pins_in(const Member& member) {
    Values values;
    for (const FeedPin& pin : member.daemon.pins.pinned)
        values.insert(member.daemon.versions.at(pin.number));
    return values;
}

TEST_CASE_METHOD(GoodMap, "a backup that was not restored is a pin and a problem, until decided") {
    robot.wipe();
    check = [this] {
        REQUIRE((stored("r1", "map") == "good" || pins_on_server("r1").contains("good")));
    };
    for (const char* map : {"a", "b", "c", "d", "e"})
        start_slam(map, 10min);
    // The next card inherits the question.
    if (GENERATE(false, true)) robot.wipe();
    run_for(5s);
    CHECK(robot.daemon.value("map") == "e");
    CHECK(pins_in(robot) == Values{"good"});
    CHECK(has_problem("r1", "BackupNotRestored map"));
    CHECK(robot.daemon.report.problems == head("r1").report.problems);

    check = {};
    const bool rolls_back = GENERATE(false, true);
    rolls_back ? roll_back(robot, "good") : robot.daemon.unpin("map", "good");
    run_for(5s);
    CHECK(head("r1").report.problems.empty());
    CHECK(pins_on_server("r1").contains("good") == rolls_back);
    start_slam("f");
    robot.wipe();
    run_for(5s);
    CHECK(head("r1").report.problems.empty());
}

TEST_CASE_METHOD(GoodMap, "a backup that cannot be pinned stays the server's current state") {
    robot.wipe();
    robot.daemon.pin_refusal = Error{Errc::resource_limit, 0, "too many pins"};
    start_slam("a", 5min);
    CHECK(stored("r1", "map") == "good");
    CHECK(has_problem("r1", "RestoreFailed map"));
    robot.daemon.pin_refusal.reset();
    run_for(2min);
    CHECK(stored("r1", "map") == "a");
    CHECK(pins_on_server("r1") == Values{"good"});
}

TEST_CASE_METHOD(GoodMap, "the server keeps a long-standing map through a respawn loop") {
    // The map is on a new card, or the link restarts, or neither.
    const int variant = GENERATE(0, 1, 2);
    if (variant == 1) robot.wipe();
    run_for(5s);
    for (int run = 1; run <= 20; ++run) {
        if (variant == 2 && run % 3 == 0) robot.start();
        start_slam(std::to_string(run), 8s);
    }
    CHECK(versions("r1", "map") == std::vector<std::string>{"good", "18", "19"});
    for (const char* map : {"a", "b", "c", "d"})
        start_slam(map, 10min);
    CHECK(versions("r1", "map") == std::vector<std::string>{"a", "b", "c"});
}

TEST_CASE_METHOD(GoodMap, "a map that was made without a connection counts as long-standing") {
    robot.is_online = false;
    for (int update = 0; update < 10; ++update) {
        robot.daemon.publish("map", "long " + std::to_string(update), "long run");
        run_for(1min);
    }
    robot.daemon.publish("map", "long", "long run");
    robot.is_online = true;
    run_for(3s);
    for (int run = 1; run <= 10; ++run)
        start_slam(std::to_string(run));
    CHECK(versions("r1", "map") == std::vector<std::string>{"good", "long", "9"});
}

TEST_CASE_METHOD(GoodMap, "what a spare had under another name is neither served nor sent") {
    Member& spare = add_robot("r2");
    spare.daemon.publish("map", "of r2");
    spare.daemon.pin("map", "pin of r2");
    run_for(5s);
    const std::string name = GENERATE("r1", "r3");
    const bool is_unsent = GENERATE(false, true);
    const bool is_live = GENERATE(false, true);
    CAPTURE(name, is_unsent, is_live);
    robot.stop();
    if (is_unsent) spare.daemon.publish("map", "unsent of r2", "a later run");
    spare.daemon.topics["map"].has_live_publisher = is_live;
    const std::string backup = name == "r1" ? "good" : "";
    check = [&] {
        REQUIRE(stored(name, "map") == backup);
        REQUIRE(pins_on_server(name).empty());
    };
    spare.policy.name = name;
    spare.is_online = false;
    spare.start();
    run_for(5s);
    CHECK(spare.daemon.value("map").empty() == !is_live);
    spare.is_online = true;
    spare.start();
    run_for(1min);
    CHECK(has_problem(name, "LeftoverState map") == is_live);
    if (is_live) spare.daemon.topics["map"].has_live_publisher = false;
    run_for(1min);
    CHECK(spare.daemon.value("map") == backup);
    CHECK(head(name).report.problems.empty());
    CHECK(pins_in(spare).contains("unsent of r2") == is_unsent);
    CHECK(stored("r2", "map") == "of r2");

    check = {};
    spare.daemon.publish("map", "new", "a run in the new body");
    run_for(5s);
    CHECK(stored(name, "map") == "new");
}

TEST_CASE_METHOD(GoodMap, "a computer that returns to its former name sends its pins again") {
    robot.daemon.pin("map", "good");
    for (const char* name : {"r1", "r2", "r1"}) {
        robot.policy.name = name;
        robot.start();
        run_for(1min);
    }
    CHECK(pins_on_server("r2").empty());
    stream = {};
    run_for(3min);
    CHECK(pins_on_server("r1") == Values{"good"});
}

TEST_CASE_METHOD(Fleet, "a backup of another domain is not restored into domain 0 unasked") {
    Member& robot = add_robot("r1");
    robot.daemon.domain = 7;
    robot.daemon.publish("map", "good");
    run_for(5s);
    // Two cards in a row, because the first must not overwrite the domain.
    for (int card = 0; card < 2; ++card) {
        robot.daemon.domain = 0;
        robot.wipe();
        run_for(3min);
        CHECK(robot.daemon.value("map").empty());
        CHECK(has_problem("r1", "DomainDiffers"));
    }
    if (GENERATE(false, true)) {
        robot.policy.has_domain = true;
        robot.start();
    } else {
        robot.daemon.domain = 7;
        robot.daemon.store = "of domain 7";
    }
    run_for(2min);
    CHECK(robot.daemon.value("map") == "good");
    CHECK(head("r1").report.problems.empty());
    CHECK(head("r1").domain == robot.daemon.domain);
}

TEST_CASE_METHOD(GoodMap, "the daemon hears what the server has, also without a connection") {
    const auto has_current = [this] {
        const std::string mark = backup_mark("map", robot.daemon.topics["map"].facts.revision);
        return robot.daemon.report.sent == std::vector{mark};
    };
    CHECK(has_current());
    robot.is_online = false;
    start_slam("a");
    robot.start();
    run_for(3s);
    CHECK(!has_current());
    CHECK(!robot.daemon.report.down_reason.empty());
    robot.is_online = true;
    max_bytes = stream.bytes() + 10'000;
    robot.daemon.publish("map", std::string(20'000, 'x'));
    run_for(5min);
    CHECK((robot.daemon.report.down_reason.empty() && !robot.daemon.report.is_overdue));
    run_for(6min);
    CHECK(robot.daemon.report.is_overdue);
    max_bytes = UINT64_MAX;
    run_for(6min);
    CHECK((has_current() && !robot.daemon.report.is_overdue));
}

// What the manual promises of one robot's name.
struct Promise {
    std::string map{};   // on the robot, and as its backup
    Values undecided{};  // backups that gave way to a publisher
    Values pinned{};     // these, and those that were rolled back to
};

class Replacements : Fleet {
  public:
    using Fleet::Fleet;

    void play(int steps) {
        for (Member& member : members)
            member.policy.every = Policy{}.every;
        site_.daemon.publish("site_map", site_map_);
        settle();
        for (int step = 0; step < steps; ++step) {
            const std::string name = random() % 2 == 0 ? "r1" : "r2";
            const auto action = random() % 9;
            CAPTURE(step, name, action);
            act(action, name, name + " map " + std::to_string(step));
            settle();
            compare();
        }
    }

  private:
    void act(std::uint64_t action, const std::string& name, const std::string& map) {
        Member& robot = *robots_.at(name);
        Promise& promise = promises_[name];
        if (action == 0) return robot.wipe();
        if (action == 1) return swap_computers();
        if (action == 2) return rebuild_site();
        if (action == 3)
            return static_cast<void>(site_.daemon.publish("site_map", site_map_ = map));
        if (action == 4) return decide(robot, promise);
        if (action == 5) {
            robot.wipe();
            if (!promise.map.empty()) {
                promise.undecided.insert(promise.map);
                promise.pinned.insert(promise.map);
            }
        }
        robot.daemon.publish("map", promise.map = map, map);
    }

    void decide(Member& robot, Promise& promise) {
        if (promise.undecided.empty()) return;
        const std::string backup = promise.undecided.extract(promise.undecided.begin()).value();
        if (random() % 2 == 0) return roll_back(robot, promise.map = backup);
        promise.pinned.erase(backup);
        robot.daemon.unpin("map", backup);
    }

    void swap_computers() {
        std::swap(robots_.at("r1"), robots_.at("r2"));
        for (const auto& [name, computer] : robots_) {
            computer->policy.name = name;
            computer->start();
        }
    }

    // The manual's procedure: a new server and site, which imports a robot's copy.
    void rebuild_site() {
        stream = {};
        site_.wipe();
        run_for(std::chrono::seconds{random() % 100});
        const std::string copy = robots_.at("r1")->daemon.value("site_map");
        REQUIRE(site_.daemon.put("site_map", bytes_of(copy), {}));
    }

    // Requests fail and links crash, and then all is quiet.
    void settle() {
        for (const unsigned percent : {15U, 0U}) {
            for (Member& member : members)
                member.percent_failing = percent;
            run_for(std::chrono::milliseconds{random() % 2'500});
            for (Member& member : members) {
                if (percent > 0 && random() % 3 == 0) member.start();
            }
            run_for(percent > 0 ? 10s : 150s);
        }
    }

    void compare() {
        for (const auto& [name, robot] : robots_) {
            CAPTURE(name);
            const Promise& promise = promises_[name];
            REQUIRE(robot->daemon.value("map") == promise.map);
            REQUIRE(stored(name, "map") == promise.map);
            REQUIRE(robot->daemon.value("site_map") == site_map_);
            REQUIRE(pins_on_server(name) == promise.pinned);
            REQUIRE(std::ranges::includes(pins_in(*robot), promise.pinned));
            REQUIRE(has_problem(name, "BackupNotRestored") == !promise.undecided.empty());
            for (const std::string& version : versions(name, "map"))
                REQUIRE(version.starts_with(name));
        }
        REQUIRE(stored("site", "site_map") == site_map_);
    }

    Member& site_ = add("site", {"site_map"});
    std::map<std::string, Member*> robots_{{"r1", &add_robot("r1")}, {"r2", &add_robot("r2")}};
    std::map<std::string, Promise> promises_;
    std::string site_map_{"site"};
};

TEST_CASE("each robot keeps its own map while cards, computers and the site are replaced",
          "[generator]") {
    for (const std::uint64_t seed : test::chosen_seeds(10)) {
        CAPTURE(seed);
        Replacements(seed).play(25);
    }
}

}  // namespace durability::fleet::replacement_test
