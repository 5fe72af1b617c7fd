// wait, explain, the overview and the page must agree with what a late subscriber gets.
#include "console.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::no_harm::served_test {
namespace {

constexpr Vendor cyclone = Vendor::cyclone;
constexpr const char* serves = "the daemon serves its samples";

void expect_wait_to_time_out(const Console& console,
                             const std::string& topic,
                             const std::string& environment = "") {
    const test::Ran ran = console.run(environment + " durabilityctl wait --timeout 0.1 " + topic);
    expect(ran.status == 75, fmt::format("wait times out, but: {} {}", ran.status, ran.output));
}

// For the daemon's only topic, /task.
void expect_withheld(const Console& console, const std::string& reason) {
    expect_wait_to_time_out(console, "/task");
    const Words views{console.run("durabilityctl explain /task | tr -s '\\n ' ' '; echo").output,
                      console.type("durabilityctl"),
                      console.page("/api/overview")};
    for (const std::string& view : views) {
        for (const char* claim : {serves, "no publisher", "anyway: "})
            expect_text(view, claim, false);
    }
    // A sweep may have deleted expired samples by now, and left nothing to explain.
    if (kept_samples(console.host().world(), "rt/task") == 0) return;
    expect_text(views[0], reason);
    expect_text(views[1], reason);
    expect_text(views[2], "\"withheld\"");
}

TEST_CASE("a value past its LIFESPAN is not shown as served") {
    run_once([](Site& site) {
        const Console console(site.robot, requested);
        Node planner(site.robot, cyclone, "planner");
        planner.latch_acknowledged("/task", "go", "lifespan=2000");
        planner.end(Fate::ended);
        site.robot.await_live_writers("/task", 0);
        watch(2s);
        expect_withheld(console, "its LIFESPAN has ended");
        expect_late_subscribers(site.robot, {{"/task", {}}});
    });
}

TEST_CASE("wait goes by each writer's own LIFESPAN") {
    run_once([](Site& site) {
        const Console console(site.robot, requested);
        Node brief(site.robot, cyclone, "brief");
        brief.latch_acknowledged("/task", "old", "lifespan=1000");
        latch_and_end(site.robot, {site.robot, cyclone, "lasting"}, "/task", "new", Fate::ended);
        brief.end(Fate::ended);
        watch(1s);
        expect_late_subscribers(site.robot, {{"/task", {"new"}}});
        console.type("durabilityctl wait /task --timeout 10");
    });
}

TEST_CASE("a value that seems to have expired during a downtime is not shown as served") {
    run_once([](Site& site) {
        const Console console(site.robot,
                              "  - {topic: /task, storage: disk, contract: {max_age: 5s}}\n");
        Node planner(site.robot, cyclone, "planner");
        planner.latch_acknowledged("/task", "go");
        planner.end(Fate::ended);
        site.robot.world().stop_daemon();
        watch(5s);
        // Another uptime is another boot. 5 is TIME_ERROR.
        const auto daemon = console.start(
            "exec unshare --time --boottime 1000 strace -DD -o /dev/null -e "
            "inject=/adjtime:retval=5 durabilityd");
        expect(daemon->wait_line("event=Ready", patience).has_value(), "the daemon starts");
        expect_late_subscribers(site.robot, {{"/task", {}}});
        expect_withheld(console, "no time service confirms the clock");
    });
}

TEST_CASE("a kept value is not shown as served while an unrecorded writer may have a newer one") {
    run_once([](Site& site) {
        const Console console(site.robot, requested);
        latch_and_end(site.robot, {site.robot, cyclone, "planner"}, "/task", "go", Fate::ended);
        console.restart_after("echo 'limits: {served_groups: 1}' >>durabilityd.yaml");
        Node other(site.robot, cyclone, "other");
        other.advertise("/task", "deadline=60000");
        console.await_text("durabilityctl explain /task", "limits.served_groups is reached");
        expect_late_subscribers(site.robot, {{"/task", {}}});
        expect_withheld(console, "a writer that is not recorded may have a newer value");

        other.end(Fate::ended);
        console.type("durabilityctl wait /task");
        console.await_text("durabilityctl explain /task", serves);
        expect_late_subscribers(site.robot, {{"/task", {"go"}}});
    });
}

TEST_CASE("a publisher without a message does not make a withheld value count") {
    for_each_vendor([](Site& site, Vendor vendor) {
        const Console console(site.robot);
        latch_and_end(site.robot, {site.robot, vendor, "planner"}, "/task", "old", Fate::ended);
        Node next(site.robot, vendor, "teleop");
        next.advertise("/task");
        next.await_acknowledged("/task");
        expect_late_subscribers(site.robot, {{"/task", {}}});
        expect_wait_to_time_out(console, "/task");
        expect_text(console.type("durabilityctl"), "Withheld (/task)");
        expect_text(console.page("/api/topic?0/rt/task"), "crash cover does not stand in");

        next.publish("/task", "new");
        console.type("durabilityctl wait /task");
        expect_text(console.type("durabilityctl"), "Withheld", false);
    });
}

TEST_CASE("in a localhost-only shell, wait does not count another host's value") {
    run_once([](Site& site) {
        const Console console(site.robot, requested);
        latch_and_end(site.robot, {site.remote, cyclone, "laptop"}, "/task", "go", Fate::ended);
        Node confined(site.robot, cyclone, "driver", {"localhost_only"});
        site.robot.await_output({"readers", "/task", "--json"}, confined.subscribe("/task"));
        expect_late_subscribers(site.robot, {{"/task", {"go"}}}, "depth=10", "go");
        confined.expect_received("/task", {});
        console.type("durabilityctl wait /task");
        expect_wait_to_time_out(console, "/task", "ROS_LOCALHOST_ONLY=1");
        expect_text(console.type("durabilityctl explain /task"),
                    "confined to localhost get no value");
    });
}

TEST_CASE("explain says why another host gets nothing of a confined publisher") {
    run_once([](Site& site) {
        const Console console(site.robot, requested);
        latch_and_end(site.robot,
                      {site.robot, cyclone, "planner", {"localhost_only"}},
                      "/task",
                      "go",
                      Fate::ended);
        Node laptop(site.remote, cyclone, "laptop");
        const std::string text =
            console.await_text("durabilityctl explain /task", laptop.subscribe("/task"));
        expect_text(text, "offered localhost, requested another host");
        console.type("ROS_LOCALHOST_ONLY=1 durabilityctl wait /task");
        laptop.expect_received("/task", {});
    });
}

TEST_CASE("wait counts a table while one of its instances is not disposed") {
    run_once([](Site& site) {
        const Console console(site.robot);
        const auto write = [&](const std::string& operations) {
            const auto writer = site.robot.publisher(cyclone,
                                                     {"--topic",
                                                      "table",
                                                      "--type",
                                                      "keyed",
                                                      "--durability",
                                                      "persistent",
                                                      "--autodispose",
                                                      "no",
                                                      "--ops",
                                                      operations});
            expect(not_acknowledged(*writer).empty(), "the daemon stores " + operations);
            meet(*writer, Fate::ended);
            site.robot.await_live_writers("table", 0);
        };
        write("w1 w2 d2");
        console.type("durabilityctl wait table");
        write("d1");
        expect_wait_to_time_out(console, "table");
        expect_text(console.type("durabilityctl explain table"), "instances are disposed");
    });
}

TEST_CASE("wait compares each instance of writers that overlap") {
    run_once([](Site& site) {
        const Console console(site.robot);
        const Words table{"--topic", "table", "--type", "keyed", "--durability", "persistent"};
        // Another DEADLINE makes another group.
        const auto write = [&](const std::string& deadline, const std::string& operations) {
            Words options = table;
            options.insert(options.end(),
                           {"--autodispose", "no", "--deadline", deadline, "--ops", operations});
            const auto writer = site.robot.publisher(cyclone, options);
            expect(not_acknowledged(*writer).empty(), "the daemon stores " + operations);
            meet(*writer, Fate::ended);
            site.robot.await_live_writers("table", 0);
        };
        const auto expect_states = [&](const std::string& states) {
            Words options = table;
            options.insert(options.end(), {"--expect-states", states});
            const auto reader = site.robot.subscriber(cyclone, options);
            const auto ended = reader->wait(patience);
            expect(ended && ended->status == 0, states + ": " + reader->output());
        };
        write("600000", "w1 w2 w3");
        write("700000", "w2 w3 d3 d2");
        expect_states("1=ALIVE 2=DISPOSED 3=DISPOSED");
        console.type("durabilityctl wait table --timeout 10");
        write("700000", "w1 d1");
        expect_states("1=DISPOSED 2=DISPOSED 3=DISPOSED");
        expect_wait_to_time_out(console, "table");
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::served_test
