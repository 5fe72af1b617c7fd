// What subscribers get of a put: H1, H2 and H6 of lib/semantics.md.
#include "content.hpp"
#include "interop/no_harm/scenario.hpp"

#include <catch2/catch.hpp>

namespace durability::interop::transfer::readers_test {
namespace {

using namespace no_harm;
using enum PutOutcome::Kind;

constexpr std::string_view kept = "  - {topic: '/*', storage: disk}\n";

TEST_CASE("present and late subscribers get a put once, and a volatile one never") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon(kept);
        const World& world = site.robot.world();
        Node present(site.robot, vendor, "present");
        Node confined(site.robot, vendor, "confined", {"localhost_only"});
        Node motor(site.robot, vendor, "motor");
        present.subscribe("/map");
        confined.subscribe("/map");
        motor.subscribe("/map", "volatile depth=10");
        put_as(stored, world, latched("/map", {"factory"}));
        for (const Node* node : {&present, &confined})
            node->await_value("/map", "factory");
        put_as(stored, world, latched("/map", {"site"}));
        put_as(same, world, latched("/map", {"site"}));
        expect_late_subscribers(site.robot, {{"/map", {"site"}}});
        for (const Node* node : {&present, &confined})
            node->expect_received("/map", {"factory", "site"});
        motor.expect_received("/map", {});
        site.robot.await_output({"events"}, "TopicReplaced");
    });
}

TEST_CASE("a put yields to a live publisher, brings an old value back, and is succeeded") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon(kept);
        const World& world = site.robot.world();
        Node server(site.robot, vendor, "map_server");
        server.latch("/map", "yesterday");
        site.robot.await_stored("/map", "yesterday");
        await([&] { return get(world, "/map").description.writers.at(0).node == "/map_server"; },
              "the sample has its node");
        const Content backup = get(world, "/map");
        server.publish("/map", "today");
        site.robot.await_stored("/map", "today");
        expect(put_as(kept_local, world, backup).publishers == Words{"/map_server"},
               "the answer names the publisher");
        server.end(Fate::ended);
        site.robot.await_live_writers("/map", 0);
        put_as(stored, world, backup);
        expect_late_subscribers(site.robot, {{"/map", {"yesterday"}}});
        latch_and_end(
            site.robot, {site.robot, vendor, "map_server"}, "/map", "tomorrow", Fate::ended);
        await([&] { return get(world, "/map").samples.size() == 1; }, "the put is purged");
        expect_late_subscribers(site.robot, {{"/map", {"tomorrow"}}});
    });
}

TEST_CASE("a live publisher's transform wins over that of a put, frame by frame") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon(kept);
        const World& world = site.robot.world();
        Node factory(site.robot, vendor, "factory");
        factory.latch("/tf_static", "camera=1 lidar=1");
        site.robot.await_stored("/tf_static", "lidar");
        const Content backup = get(world, "/tf_static");
        factory.end(Fate::ended);
        site.robot.await_live_writers("/tf_static", 0);
        Node calibration(site.robot, vendor, "calibration");
        calibration.latch("/tf_static", "camera=2");
        await([&] { return get(world, "/tf_static").samples.size() == 2; }, "both are stored");
        put_as(stored, world, backup);
        expect_late_subscribers(site.robot, {{"/tf_static", {"camera=2", "lidar=1"}}});
    });
}

TEST_CASE("a put does not yield to a publisher from before a reboot") {
    run_once([](Site& site) {
        site.robot.start_daemon(kept);
        World& world = site.robot.world();
        Node server(site.robot, Vendor::cyclone, "map_server");
        server.latch_acknowledged("/map", "old");
        world.stop_daemon();
        server.end(Fate::killed);
        std::filesystem::remove_all(world.directory() / "run");
        world.start_daemon();
        put_as(stored, world, latched("/map", {"new"}));
    });
}

TEST_CASE("a subscriber that stayed gets what was put while the daemon was offline") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon(kept);
        World& world = site.robot.world();
        Node present(site.robot, vendor, "present");
        present.subscribe("/map");
        put_as(stored, world, latched("/map", {"first"}));
        present.await_value("/map", "first");
        site.robot.await_output({"readers"}, "complete");
        world.stop_daemon();
        world.add_daemon_options({"--offline"});
        world.start_daemon();
        const auto sockets = site.robot.launch({"cat", "/proc/net/udp"});
        expect(sockets->wait(patience).has_value(), "the sockets are listed");
        const auto fds =
            std::filesystem::path("/proc") / std::to_string(world.daemon().pid()) / "fd";
        for (const auto& fd : std::filesystem::directory_iterator(fds)) {
            const std::string target = std::filesystem::read_symlink(fd);
            if (!target.starts_with("socket:[")) continue;
            const std::string inode = " " + target.substr(8, target.size() - 9) + " ";
            expect(sockets->output().find(inode) == std::string::npos, "no UDP socket is open");
        }
        put_as(stored, world, latched("/map", {"second"}));
        world.stop_daemon();
        world.add_daemon_options({});
        world.start_daemon();
        present.await_value("/map", "second");
        present.expect_received("/map", {"first", "second"});
        expect(world.daemon().output().find("IdentityReplaced") == std::string::npos,
               "the daemon has its old identity");
    });
}

}  // namespace
}  // namespace durability::interop::transfer::readers_test
