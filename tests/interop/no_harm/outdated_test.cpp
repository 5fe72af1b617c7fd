// No subscriber gets an outdated or repeated value from the daemon: H1, H2, H6 and H7.
#include "scenario.hpp"

#include <catch2/catch.hpp>

namespace durability::interop::no_harm::outdated_test {
namespace {

void go_then_stop(std::string_view rules) {
    for_each_vendor_and_end([&](Site& site, Vendor vendor, Fate fate) {
        site.robot.start_daemon(rules);
        std::array motors{Node(site.robot, Vendor::cyclone, "left"),
                          Node(site.robot, Vendor::fastdds, "right")};
        Node safety(site.robot, vendor, "safety");
        safety.advertise("/drive", "volatile");
        for (Node& motor : motors) {
            motor.subscribe("/drive", "volatile depth=10");
            safety.reach(motor, "/drive");
        }
        outlast_daemon_startup();
        Node teleop(site.robot, vendor, "teleop");
        teleop.advertise("/drive");
        for (const Node& motor : motors)
            teleop.reach(motor, "/drive");
        teleop.publish("/drive", "GO");
        for (const Node& motor : motors)
            motor.await_value("/drive", "GO");
        site.robot.await_stored("/drive", "GO");
        safety.publish("/drive", "STOP");
        for (const Node& motor : motors)
            motor.await_value("/drive", "STOP");
        teleop.end(fate);
        watch(node_lease + 4s);
        for (const Node& motor : motors)
            motor.expect_received("/drive", {"GO", "STOP"});
    });
}

TEST_CASE("a volatile subscriber gets no second GO after STOP: covered", "[H1][quick]") {
    go_then_stop("");
}

TEST_CASE("a volatile subscriber gets no second GO after STOP: requested", "[H1]") {
    go_then_stop(requested);
}

// Without crash cover, a killed publisher counts as live until its lease expires. Its older value
// could then reach a subscriber last, so the daemon repeats the newest one.
std::string repeatable(std::string_view rules, Fate fate, const std::string& newest) {
    return rules == requested && fate == Fate::killed ? newest : "";
}

void released_then_pressed(std::string_view rules) {
    for_each_vendor_and_end([&](Site& site, Vendor vendor, Fate fate) {
        site.robot.start_daemon(rules);
        latch_and_end(site.robot, {site.robot, vendor, "panel"}, "/estop", "released", fate);
        Node button(site.robot, vendor, "button");
        button.latch("/estop", "pressed");
        site.robot.await_stored("/estop", "pressed");
        expect_late_subscribers(
            site.robot, {{"/estop", {"pressed"}}}, "depth=10", repeatable(rules, fate, "pressed"));
    });
}

TEST_CASE("a late subscriber gets only the live publisher's newer value: covered", "[H2][quick]") {
    released_then_pressed("");
}

TEST_CASE("a late subscriber gets only the live publisher's newer value: requested", "[H2]") {
    released_then_pressed(requested);
}

void recalibration(std::string_view rules) {
    for_each_vendor_and_end([&](Site& site, Vendor vendor, Fate fate) {
        site.robot.start_daemon(rules);
        const Words topics{"/tf_static", "/r1/tf_static"};
        Node first(site.robot, vendor, "static_transform_publisher_Xq3v");
        for (const std::string& topic : topics) {
            first.latch(topic, "camera=1 laser=1");
            site.robot.await_stored(topic, "camera");
        }
        first.end(fate);
        Node second(site.robot, vendor, "static_transform_publisher_b7Kd");
        for (const std::string& topic : topics)
            second.latch_acknowledged(topic, "laser=2");
        Words frames{"laser=2"};
        if (rules == requested || fate == Fate::killed) frames.emplace_back("camera=1");
        expect_late_subscribers(site.robot,
                                {{topics[0], frames}, {topics[1], frames}},
                                "depth=100",
                                repeatable(rules, fate, "laser=2"));
    });
}

TEST_CASE("a new static transform replaces only its own frame: covered", "[H2]") {
    recalibration("");
}

TEST_CASE("a new static transform replaces only its own frame: requested", "[H2]") {
    recalibration(requested);
}

constexpr const char* description = "/robot_description";

// The processes start beforehand, so that load does not stretch the subscriber's head start.
void expect_only_new_description(const Host& host, Vendor vendor) {
    Node controller(host, vendor, "controller");
    Node publisher(host, vendor, "state_publisher");
    controller.subscribe(description);
    std::this_thread::sleep_for(500ms);
    publisher.latch(description, "new");
    controller.await_value(description, "new");
    watch();
    controller.expect_received(description, {"new"});
}

TEST_CASE("a relaunch delivers only the new robot description", "[H7]") {
    for_each_vendor_and_end([](Site& site, Vendor vendor, Fate fate) {
        site.robot.start_daemon();
        latch_and_end(
            site.robot, {site.robot, vendor, "state_publisher"}, description, "old", fate);
        site.robot.await_live_writers(description, 0);
        expect_only_new_description(site.robot, vendor);
    });
}

TEST_CASE("hold counts from the first subscriber after a reboot", "[H7][cpu:5]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        site.robot.await_output({"keep", description}, "will be kept");
        latch_and_end(
            site.robot, {site.robot, vendor, "state_publisher"}, description, "old", Fate::ended);
        site.robot.await_live_writers(description, 0);
        site.robot.reboot();
        std::this_thread::sleep_for(12s);  // longer than the default hold
        site.robot.await_stored(description, "old");
        expect_only_new_description(site.robot, vendor);
    });
}

TEST_CASE("a request from a short-lived publisher on another host arrives once", "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        std::array servers{Node(site.robot, Vendor::cyclone, "dock"),
                           Node(site.robot, Vendor::fastdds, "arm")};
        for (Node& server : servers)
            server.subscribe("/request");
        outlast_daemon_startup();
        Node client(site.remote, vendor, "client");
        site.robot.await_output({"explain", "/request"}, client.advertise("/request"));
        client.await_acknowledged("/request", 2);
        client.publish("/request", "undock");
        std::this_thread::sleep_for(1s);
        for (const Node& server : servers)
            server.await_value("/request", "undock");
        client.end(Fate::ended);
        watch(node_lease + 2s);
        for (const Node& server : servers)
            server.expect_received("/request", {"undock"});
    });
}

void namesakes(std::string_view rules) {
    for_each_vendor([&](Site& site, Vendor vendor) {
        site.robot.start_daemon(rules);
        Node companion(site.robot, vendor, "companion");
        companion.latch_acknowledged("/mode", "auto");
        Node older(site.robot, vendor, "broadcaster");
        older.latch("/tf_static", "camera=1");
        site.robot.await_stored("/tf_static", "camera");
        Node newer(site.robot, vendor, "broadcaster");
        newer.latch("/tf_static", "laser=2");
        site.robot.await_stored("/tf_static", "laser");
        watch();
        expect(kept_samples(site.robot.world(), "/tf_static") == 2, "both messages are kept");
        older.end(Fate::killed);
        newer.end(Fate::killed);
        expect_late_subscribers(site.robot, {{"/tf_static", {"camera=1", "laser=2"}}});
    });
}

TEST_CASE("two live nodes of one name both keep their transforms: covered", "[H6]") {
    namesakes("");
}

TEST_CASE("two live nodes of one name both keep their transforms: requested", "[H6]") {
    namesakes(requested);
}

}  // namespace
}  // namespace durability::interop::no_harm::outdated_test
