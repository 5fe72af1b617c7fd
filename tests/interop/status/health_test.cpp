// A full disk, a damaged pin and a refused sample: what is kept, and what the health checks say.
#include "console.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::no_harm::health_test {
namespace {

constexpr const char* check = "durabilityctl status --check";
constexpr const char* strict_check = "durabilityctl status --check --strict";

std::string good_map() {
    return "good" + std::string(900, '.');
}

void run_slam(Site& site, const std::string& node, const std::string& map) {
    latch_and_end(site.robot, {site.robot, Vendor::cyclone, node}, "/map", map, Fate::ended);
}

void expect_status(const Console& console, const std::string& line, int status) {
    const test::Ran ran = console.run(line);
    expect(ran.status == status, fmt::format("`{}` gives {}: {}", line, status, ran.output));
}

// Changes one bit of the good map in the files of the store whose names match `pattern`.
void flip_bit(const Console& console, const std::string& pattern) {
    console.type(
        fmt::format("for file in $(grep -rl --include='{}' 'good[.]' state); do "
                    "at=$(grep -abo 'good[.]' $file | cut -d: -f1); "
                    "printf f | dd of=$file bs=1 seek=$at conv=notrunc; done; test -n \"$file\"",
                    pattern));
}

void leave_free(const Console& console, const std::string& bytes) {
    console.type(fmt::format(
        "fallocate -l $(($(df -B1 --output=avail state | tail -1) - {})) $(mktemp -p state)",
        bytes));
}

TEST_CASE("below the reserve a replaced map becomes a version, and a rollback loses none") {
    run_once([](Site& site) {
        const Console console(site.robot);
        console.restart_after("mount -t tmpfs -o size=300m none state");
        console.type("durabilityctl keep /map");
        run_slam(site, "first", good_map());
        expect_text(console.type("durabilityctl"), "nearly full", false);
        leave_free(console, "100 * 1024 * 1024");
        expect_text(console.type("durabilityctl"), "nearly full: 100.0 MiB free");
        console.restart_after("true");

        run_slam(site, "second", "new");
        console.await_text("durabilityctl history /map", "/first");
        console.await_text("durabilityctl rollback /map", "To undo this");
        expect_late_subscribers(site.robot, {{"/map", {good_map()}}});

        // One more version does not fit.
        console.type("rm state/tmp.*");
        run_slam(site, "third", "newest");
        leave_free(console, "8 * 1024 * 1024 + 4096");
        const bool is_refused = console.run("durabilityctl rollback /map").status != 0;
        if (is_refused) expect_late_subscribers(site.robot, {{"/map", {"newest"}}});
        if (!is_refused) expect_text(console.type("durabilityctl history /map"), "/third");
    });
}

TEST_CASE("a pin with a flipped bit is replaced, and shows in the status until it is deleted") {
    run_once([](Site& site) {
        const Console console(site.robot);
        console.type("durabilityctl keep /map");
        run_slam(site, "first", good_map());
        console.type("durabilityctl pin /map");
        expect_status(console, strict_check, 0);
        flip_bit(console, "*.pinned");
        expect_text(console.type("durabilityctl pin /map"), "Version 2 of /map");
        run_slam(site, "second", "new");
        console.type("durabilityctl rollback /map");
        expect_late_subscribers(site.robot, {{"/map", {good_map()}}});

        // The next run finds the damage by itself.
        console.restart_after("true");
        console.await_text("durabilityctl", "the pinned version 1 is damaged");
        expect_text(console.type("durabilityctl metrics"), "versions_damaged{domain=\"0\"} 1");
        expect_status(console, check, 0);
        expect_status(console, strict_check, 69);
        expect_text(console.type(commands_in(console.run(strict_check).output).at(0)),
                    "was deleted");
        expect_status(console, strict_check, 0);
    });
}

TEST_CASE("export takes what can be read from a disk that is full, or damaged") {
    run_once([](Site& site) {
        const Console console(site.robot);
        console.restart_after("mount -t tmpfs -o size=140m none state");
        console.type("durabilityctl keep /map; durabilityctl keep /zones");
        run_slam(site, "first", good_map());
        leave_free(console, "0");
        console.restart_after("true");
        Node editor(site.robot, Vendor::cyclone, "editor");
        console.type("rm state/tmp.*");
        editor.latch_acknowledged("/zones", "stored");
        leave_free(console, "0");
        editor.publish("/zones", std::string(3'000, 'z'));
        editor.publish("/zones", std::string(3'001, 'z'));
        console.await_text(check, "unhealthy: /zones (degraded)");
        expect_text(console.type("durabilityctl export all.mcap"), "2 samples of 2 topics");

        flip_bit(console, "*.log");
        const test::Ran ran = console.run("durabilityctl export rest.mcap");
        expect(ran.status == 65, "the export says that it is incomplete: " + ran.output);
        expect_text(ran.output, "/map is left out");
        expect_text(ran.output, "1 sample of 1 topic");

        console.type("rm state/tmp.*");
        console.await_text(check, "Running, but needs attention");
        expect_text(console.run(strict_check).output, "/map: ");
    });
}

TEST_CASE("the health check passes once a refused publisher has gone, and the strict one later") {
    const bool is_too_large = GENERATE(false, true);
    const bool has_stored_value = !is_too_large || GENERATE(false, true);
    CAPTURE(is_too_large, has_stored_value);
    run_once([&](Site& site) {
        const Console console(site.robot,
                              "  - {topic: /map, storage: disk, contract: {scope: topic, "
                              "history: keep_all, max_samples: 1}}\n");
        console.restart_after("echo 'limits: {sample_size: 1KiB}' >>durabilityd.yaml");
        Node slam(site.robot, Vendor::cyclone, "slam");
        slam.advertise("/map");
        if (has_stored_value) slam.publish("/map", "small");
        slam.await_acknowledged("/map");
        expect_status(console, strict_check, 0);
        slam.publish("/map", std::string(is_too_large ? 2'000 : 5, 'x'));
        if (is_too_large) {
            console.await_text(strict_check, "needs attention: /map: ");
        } else {
            console.await_text(check, "unhealthy: /map (full)");
        }
        slam.end(Fate::ended);
        console.await_text(check, "Running, but needs attention");
        console.restart_after("true");
        expect_status(console, check, 0);
        expect_text(console.run(strict_check).output, "needs attention:\n  /map: ");
        console.type("durabilityctl dismiss /map");
        expect_status(console, strict_check, 0);
    });
}

TEST_CASE("the strict health check fails for nodes in another domain") {
    run_once([](Site& site) {
        const Console console(site.robot);
        const auto node = site.robot.publisher(
            Vendor::cyclone, {"--domain", "7", "--topic", "rt/map", "--count", "1"});
        console.await_text(strict_check, "uses DDS domain 7");
        expect_status(console, strict_check, 69);
        expect_status(console, check, 0);
        expect_status(console, "durabilityctl status --strict", 64);
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::health_test
