// Requested durability loses nothing to link outages or to the handover to a live writer.
#include "scenario.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <future>

namespace durability::interop::no_harm::loss_test {
namespace {

void publish_numbers(Node& node, int first, int last, std::chrono::milliseconds period) {
    for (int number = first; number <= last; ++number) {
        node.publish("/log", std::to_string(number));
        std::this_thread::sleep_for(period);
    }
}

TEST_CASE("every acknowledged sample is stored after a fading link and an expired lease",
          "[loss]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon(requested_with("history: keep_all"));
        Node sensor(site.remote, vendor, "sensor");
        sensor.advertise("/log", "depth=200");
        publish_numbers(sensor, 1, 50, 0ms);
        site.robot.await_stored("/log", "50");
        site.cut_link();
        publish_numbers(sensor, 51, 60, 100ms);
        site.robot.accept_incoming();  // samples arrive again, NACKs still do not
        publish_numbers(sensor, 61, 100, 10ms);
        site.robot.drop_incoming();
        site.robot.await_live_writers("/log", 0);
        publish_numbers(sensor, 101, 150, 0ms);
        site.restore_link();
        site.robot.await_stored("/log", "150");
        sensor.await_acknowledged("/log");
        const auto stored = kept_samples(site.robot.world(), "/log");
        expect(stored == 150, fmt::format("150 samples are stored, but {} are", stored));
    });
}

TEST_CASE("a subscriber that was unreachable gets the map published meanwhile", "[loss][cpu:5]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon(requested);
        const Words stock_lease{"lease=0"};
        std::array viewers{Node(site.remote, Vendor::cyclone, "viewer_1", stock_lease),
                           Node(site.remote, Vendor::fastdds, "viewer_2", stock_lease)};
        Node server(site.robot, vendor, "map_server", stock_lease);
        server.latch("/map", "old");
        for (Node& viewer : viewers) {
            viewer.subscribe("/map");
            viewer.await_value("/map", "old");
        }
        watch();
        site.cut_link();
        const auto outage_ends = std::chrono::steady_clock::now() + 4s;
        server.publish("/map", "new");
        site.robot.await_stored("/map", "new");
        std::this_thread::sleep_for(2500ms);
        server.end(Fate::ended);
        std::this_thread::sleep_until(outage_ends);
        site.restore_link();
        for (const Node& viewer : viewers)
            viewer.await_value("/map", "new");
        watch();
        for (const Node& viewer : viewers)
            viewer.expect_received("/map", {"old", "new"});
    });
}

TEST_CASE("history and live samples of a shallow publisher join without a gap", "[loss]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        constexpr int last = 120;
        site.robot.start_daemon(requested_with("history: keep_all"));
        Node sensor(site.robot, vendor, "sensor");
        sensor.latch("/log", "first");
        site.robot.await_stored("/log", "first");
        auto stream =
            std::async(std::launch::async, [&] { publish_numbers(sensor, 1, last, 50ms); });
        std::vector<Node> readers;
        for (std::size_t i = 0; i < 6; ++i) {
            std::this_thread::sleep_for(510ms);  // each reader joins at another phase of the period
            readers.emplace_back(site.robot, both_vendors.at(i % 2), fmt::format("reader_{}", i));
            readers.back().subscribe("/log", "depth=1000");
        }
        stream.get();
        for (const Node& reader : readers) {
            reader.await_value("/log", "first");
            for (int number = 1; number <= last; ++number)
                reader.await_value("/log", std::to_string(number));
        }
    });
}

TEST_CASE("two daemons exchange the transforms published while they were apart", "[loss]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        const std::array hosts{&site.robot, &site.remote};
        make_members(site.robot.world(), site.remote.world());
        for (Host* host : hosts)
            host->start_daemon(requested, "network_lease: 5s\n");
        Node base(site.robot, vendor, "base");
        base.latch("/tf_static", "wheel=1");
        for (const Host* host : hosts) {
            host->await_stored("/tf_static", "wheel");
            host->await_output({"events", "--json"}, "PeerServiceFound");
        }
        base.end(Fate::ended);
        site.cut_link();
        for (const Host* host : hosts)
            host->await_output({"events", "--json"}, "PeerServiceLost");
        latch_and_end(
            site.robot, {site.robot, vendor, "head"}, "/tf_static", "camera=2", Fate::ended);
        latch_and_end(
            site.remote, {site.remote, vendor, "mast"}, "/tf_static", "laser=3", Fate::ended);
        site.restore_link();
        site.robot.await_stored("/tf_static", "laser");
        site.remote.await_stored("/tf_static", "camera");
        for (const Host* host : hosts)
            expect_late_subscribers(*host, {{"/tf_static", {"wheel=1", "camera=2", "laser=3"}}});
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::loss_test
