// The server keeps a member's pins until they are unpinned.
#include "fleet/protocol/pin_list.hpp"
#include "simulation.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <set>

namespace durability::fleet::pins_test {

using namespace std::chrono_literals;
using Values = std::multiset<std::string>;

Values pins_of(const Member& member) {
    Values values;
    for (const FeedPin& pin : member.daemon.pins.pinned)
        values.insert(member.daemon.versions.at(pin.number));
    return values;
}

struct OneRobot {
    explicit OneRobot(std::uint64_t seed = 1) : fleet(seed) {}

    [[nodiscard]] PinList list() const {
        const auto found = fleet.stream.messages.find(pin_list_subject("r1"));
        return found == fleet.stream.messages.end() ? PinList{}
                                                    : parse_pin_list(found->second.bytes).value();
    }
    [[nodiscard]] Values on_server() const {
        Values values;
        for (const Pin& pin : list().pins)
            values.insert(fleet.assemble("r1", pin.entry));
        return values;
    }
    [[nodiscard]] std::size_t filled_parts() const {
        return static_cast<std::size_t>(
            std::ranges::count_if(fleet.stream.messages, [](const auto& one) {
                return one.first.starts_with("dur.r1.pins.part.") && !one.second.bytes.empty();
            }));
    }
    [[nodiscard]] std::string problem() const { return fleet.head("r1").report.problems.at(0); }
    void pin(const std::string& value) {
        robot.daemon.pin("map", value);
        fleet.run_for(5s);
    }

    Simulation fleet;
    Member& robot = fleet.add("r1", {"map*"});
};

TEST_CASE("only an unpin ends a pin, whatever is lost and whichever request fails") {
    const int seed = GENERATE(range(1, 7));
    OneRobot world(static_cast<std::uint64_t>(seed));
    Simulation& fleet = world.fleet;
    Member& robot = world.robot;
    Values pinned;
    for (int step = 0; step < 25; ++step) {
        const std::string value = "map " + std::to_string(fleet.random() % 5);
        const auto action = fleet.random() % 9;
        CAPTURE(seed, step, action, value);
        if (action == 0) {
            robot.wipe();
            // The publisher below precedes the restore, so the backup becomes a pin.
            if (step > 0) pinned.insert(std::to_string(step - 1));
        } else if (action == 1) {
            robot.daemon.pins.pinned.clear();
        } else if (action == 2) {
            fleet.stream = {};
        } else if (action == 3) {
            fleet.stream.messages.erase(head_subject("r1"));
        } else if (pinned.erase(value) > 0) {
            robot.daemon.unpin("map", value);
        } else {
            pinned.insert(value);
            robot.daemon.pin("map", value);
        }
        robot.daemon.publish("map", std::to_string(step), std::to_string(step));
        robot.percent_failing = 20;
        fleet.run_for(std::chrono::milliseconds{fleet.random() % 2'500});
        if (fleet.random() % 3 == 0) robot.start();
        fleet.run_for(5s);
        robot.percent_failing = 0;
        fleet.run_for(10s);
        REQUIRE(pins_of(robot) == pinned);
        REQUIRE(world.on_server() == pinned);
        REQUIRE(world.filled_parts() == pinned.size());
        const Head head = fleet.head("r1");
        for (const Pin& pin : world.list().pins)
            REQUIRE(std::ranges::count(head.versions, pin.entry.number, &Entry::number) == 0);
    }
}

TEST_CASE_METHOD(OneRobot, "an unpin on a card that has lost the name deletes nothing") {
    pin("good");
    Member& replacement = fleet.add("r1", {"map"});
    fleet.run_for(5s);
    robot.daemon.unpin("map", "good");
    fleet.run_for(5s);
    CHECK(on_server() == Values{"good"});
    replacement.stop();
    robot.link().adopt();
    fleet.run_for(5s);
    CHECK(pins_of(robot) == Values{"good"});
    robot.daemon.unpin("map", "good");
    fleet.run_for(5s);
    CHECK(on_server().empty());
}

TEST_CASE_METHOD(OneRobot, "a replica's outdated claim does not get a pin emptied") {
    robot.daemon.pin("map", "good");
    REQUIRE(fleet.run_until([&] { return !list().spent.empty(); }));
    const Stream::Message claim = fleet.stream.messages.at(pin_list_subject("r1"));
    fleet.run_for(5s);
    robot.lagging_replica = fleet.stream;
    robot.lagging_replica->messages[pin_list_subject("r1")] = claim;
    robot.wipe();
    fleet.run_for(5s);
    robot.lagging_replica.reset();
    fleet.run_for(5s);
    CHECK(pins_of(robot) == Values{"good"});
}

TEST_CASE_METHOD(OneRobot, "a pin that has lost a part is sent again") {
    pin("good");
    fleet.stream.messages.erase(part_subject("r1", list().pins.at(0).entry, 0));
    robot.start();
    fleet.run_for(5s);
    CHECK(on_server() == Values{"good"});
}

TEST_CASE_METHOD(OneRobot, "a pin that cannot be sent is a problem, and displaces nothing") {
    pin("good");
    SECTION("the server's bound") {
        for (std::size_t i = 1; i < most_pins_of_topic; ++i)
            robot.daemon.pin("map", std::to_string(i));
        pin("last");
        CHECK_THAT(problem(), Catch::Contains("at most 16 pins"));
        robot.daemon.unpin("map", "1");
        fleet.run_for(3s);
        CHECK(on_server() == pins_of(robot));
        CHECK(fleet.head("r1").report.problems.empty());
    }
    SECTION("a full stream") {
        fleet.max_bytes = part_size + 20'000;
        pin(std::string(2 * part_size, 'x'));
        CHECK_THAT(problem(), Catch::Contains("PinNotSent map"));
        CHECK(fleet.head("r1").unsent_seconds > 0);
        CHECK(fleet.run_until([&] { return filled_parts() == 1; }, 5s));
    }
    SECTION("DDS Security, and a topic that is not in 'send'") {
        robot.daemon.publish("map", "secret").facts.is_protected = true;
        robot.daemon.pin("other", "private");
        pin("secret");
        CHECK_THAT(problem(), Catch::Contains("PinNotSent map") && Catch::Contains("DDS Security"));
        CHECK(filled_parts() == 1);
    }
    CHECK(on_server().contains("good"));
}

TEST_CASE_METHOD(OneRobot, "pins that a new card refuses stay on the server until it takes them") {
    pin("first");
    pin("second");
    robot.wipe();
    robot.daemon.refusal = Error{Errc::resource_limit, 0, "no space"};
    fleet.run_for(10s);
    CHECK_THAT(problem(), Catch::Contains("PinNotRestored map"));
    robot.daemon.refusal.reset();
    CHECK(fleet.run_until([&] { return pins_of(robot) == Values{"first", "second"}; }));
}

TEST_CASE_METHOD(OneRobot, "an unreadable list of pins is left as it is, and topics are sent") {
    const auto [from, to] =
        GENERATE(table<std::string, std::string>({{R"("version":1)", R"("version":2)"},
                                                  {R"("pins")", R"("misspelt")"},
                                                  {R"("number":1)", R"("number":0)"},
                                                  {R"("id":")", R"("id":"0)"}}));
    pin("good");
    Buffer& bytes = fleet.stream.messages.at(pin_list_subject("r1")).bytes;
    std::string text(bytes.begin(), bytes.end());
    text.replace(text.find(from), from.size(), to);
    bytes.assign(text.begin(), text.end());
    robot.start();
    robot.daemon.publish("map", "current");
    pin("second");
    CHECK_THAT(problem(), Catch::Contains("PinsUnreadable"));
    CHECK(std::string(bytes.begin(), bytes.end()) == text);
    CHECK(fleet.stored("r1", "map") == "current");
}

}  // namespace durability::fleet::pins_test
