// Each sample is retained and served by the QoS of its own writer: H4 and H5.
#include "scenario.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::no_harm::writer_qos_test {
namespace {

// Two publishers of independent values, each given with its QoS, publish in this order and exit.
void publish_in_turn(Host& host,
                     Vendor vendor,
                     const std::vector<std::pair<std::string, std::string>>& publishers) {
    host.start_daemon(requested_with("scope: writer"));
    for (const auto& [value, qos] : publishers) {
        Node node(host, vendor, value);
        node.latch_acknowledged("/state", value, qos);
        node.end(Fate::ended);
    }
}

TEST_CASE("a sample does not expire by the lifespan of an earlier publisher", "[H5]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        publish_in_turn(site.robot, vendor, {{"brief", "lifespan=1000"}, {"lasting", ""}});
        std::this_thread::sleep_for(1500ms);
        expect_late_subscribers(site.robot, {{"/state", {"lasting"}}});
    });
}

TEST_CASE("a sample expires although an earlier publisher had no lifespan", "[H5]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        publish_in_turn(site.robot, vendor, {{"lasting", ""}, {"brief", "lifespan=1000"}});
        std::this_thread::sleep_for(1500ms);
        expect_late_subscribers(site.robot, {{"/state", {"lasting"}}});
    });
}

TEST_CASE("a subscriber with a deadline gets only the samples of writers that offered it", "[H5]") {
    const bool periodic_is_first = GENERATE(true, false);
    CAPTURE(periodic_is_first);
    for_each_vendor([&](Site& site, Vendor vendor) {
        std::vector<std::pair<std::string, std::string>> publishers{{"periodic", "deadline=1000"},
                                                                    {"sporadic", ""}};
        if (!periodic_is_first) std::swap(publishers[0], publishers[1]);
        publish_in_turn(site.robot, vendor, publishers);
        expect_late_subscribers(site.robot, {{"/state", {"periodic"}}}, "depth=10 deadline=2000");
        expect_late_subscribers(site.robot, {{"/state", {"periodic", "sporadic"}}});
    });
}

void publish_four(const Host& host, Node& node, const std::string& topic, int depth) {
    node.advertise(topic, fmt::format("depth={}", depth));
    for (int i = 1; i <= 4; ++i) {
        const std::string value = fmt::format("depth{}-{}", depth, i);
        node.publish(topic, value);
        host.await_stored(topic, value);
    }
}

// Fast DDS 2 does not announce a writer's depth, so the publishers use Cyclone DDS.
TEST_CASE("a respawned publisher is covered to its own depth", "[H5]") {
    run_once([](Site& site) {
        site.robot.start_daemon();
        for (const int depth : {1, 3}) {
            Node node(site.robot, Vendor::cyclone, "markers");
            publish_four(site.robot, node, "/grows", depth);
            publish_four(site.robot, node, "/shrinks", 4 - depth);
            node.end(Fate::killed);
            site.robot.await_live_writers("/grows", 0);
        }
        expect_late_subscribers(
            site.robot,
            {{"/grows", {"depth3-2", "depth3-3", "depth3-4"}}, {"/shrinks", {"depth1-4"}}});
    });
}

TEST_CASE("under exclusive ownership the stronger writer's value is retained", "[H4]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon(requested_with("scope: topic"));
        Node strong(site.robot, vendor, "strong");
        strong.latch_acknowledged("/speed", "1", "strength=10");
        Node weak(site.robot, vendor, "weak");
        weak.latch_acknowledged("/speed", "900", "strength=1");
        weak.end(Fate::ended);
        strong.end(Fate::ended);
        expect_late_subscribers(site.robot, {{"/speed", {"1"}}}, "depth=10 strength=1");
        site.robot.world().kill_daemon();
        site.robot.world().start_daemon();
        expect_late_subscribers(site.robot, {{"/speed", {"1"}}}, "depth=10 strength=1");
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::writer_qos_test
