// The replay writer stands in for its sources: it serves the readers that they would have served.
#include "steps.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>

namespace durability::interop::state::matching_test {
namespace {

void use_packaged_rules(const World& world) {
    std::filesystem::create_directory(world.directory() / "conf.d");
    std::filesystem::copy(packaged_rules(), world.directory() / "conf.d");
}

Words ros_type(const std::string& type) {
    return {"--type-name", type, "--type-information", "no"};
}

Peer latch(const World& world, const std::string& topic, int value, const Words& options) {
    return publish(
        world,
        Vendor::cyclone,
        Words{"--topic", topic, "--durability", "transient_local", "--history", "keep_last:1"} +
            Words{"--autodispose", "no", "--count", "1", "--start-seq", std::to_string(value)} +
            options);
}

TEST_CASE("a writer in the partition p* is recorded, and served in p1") {
    World world;
    world.start_daemon();
    const Peer writer =
        publish(world,
                Vendor::cyclone,
                Words{"--topic", "zone", "--durability", "transient", "--partition", "p*"} +
                    Words{"--autodispose", "no", "--count", "1"});
    end_last_writer(world, *writer, "zone");
    check_late_readers(world, "zone", {"--partition", "p1"}, "0=1");
    const Peer outside = join(world, Vendor::cyclone, "zone", {"--partition", "q1"});
    check_output(world, {"explain", "zone"}, {R"(partition: offered "p*", requested "q1")"});
    CHECK(taken_by(*outside).table.empty());
    world.stop_daemon();
}

TEST_CASE("a stored ROS 2 message is withheld from a subscriber with another type hash") {
    const auto version = [](int hash) {
        return ros_type("robot::msg::dds_::Pose_") +
               Words{"--user-data", fmt::format("typehash=RIHS01_{:064x};", hash)};
    };
    World world;
    use_packaged_rules(world);
    world.start_daemon();
    check_output(world, {"keep", "/pose"}, {"will be kept"});
    end_last_writer(world, *latch(world, "rt/pose", 7, version(1)), "rt/pose");
    check_late_readers(world, "rt/pose", version(1), "0=7");
    check_late_readers(world, "rt/pose", version(2), "");

    const Peer updated = join(world, Vendor::cyclone, "rt/pose", version(2));
    check_output(world, {"explain", "/pose"}, {"unserved", "type hash"});
    check_event(world, "ReaderCannotBeServed", {"type hash"});
    world.stop_daemon();
}

TEST_CASE("a subscriber with the announced depth holds the parts of five crashed nodes") {
    const Words markers = ros_type("visualization_msgs::msg::dds_::Marker_");
    World world("  - {topic: '/*', after: crash, each_node: true}\n");
    world.start_daemon();
    const Peer companion = latch(world, "rt/other_markers", 1, markers);
    const Values all{1, 2, 3, 4, 5};
    std::vector<Peer> nodes;
    for (const std::uint32_t value : all) {
        const Words node{"--node", fmt::format("adapter_{}", value)};
        nodes.push_back(latch(world, "rt/markers", static_cast<int>(value), markers + node));
    }
    for (const Peer& node : nodes)
        meet(*node, Fate::killed);

    // The subscriber takes nothing until all has arrived, so it holds only as much as its depth.
    const Peer bridge =
        join(world,
             Vendor::cyclone,
             "rt/markers",
             markers + Words{"--node", "foxglove_bridge", "--announced-depth", "--lazy"});
    const Values values = leave_when_served(world, *bridge, "rt/markers").values[0];
    INFO(bridge->output());
    CHECK_THAT(values, Catch::UnorderedEquals(all));
    world.stop_daemon();
}

TEST_CASE("a Fast DDS reader that requires DisablePositiveACKs is served like its writer's") {
    const Words no_acks{"--type", "keyed", "--positive-acks", "no"};
    World world;
    world.start_daemon();
    const Peer writer =
        publish(world,
                Vendor::fastdds,
                no_acks + Words{"--topic", "table", "--durability", "transient", "--ops", "w1 w2"});
    end_last_writer(world, *writer, "table");
    check_late_readers(world, "table", {"--type", "keyed"}, "1=1 2=2");

    const Peer reader = join(world, Vendor::fastdds, "table", no_acks);
    if (has_fastdds_3()) {
        check_output(world, {"explain", "table"}, {"unserved", "DisablePositiveACKs"});
    } else {
        CHECK(test::wait_until([&] { return taken_by(*reader).table == "1=1 2=2"; }, patience));
        CHECK(leave_when_served(world, *reader, "table").values ==
              decltype(Taken::values){{1, {1}}, {2, {2}}});
    }
    world.stop_daemon();
}

}  // namespace
}  // namespace durability::interop::state::matching_test
