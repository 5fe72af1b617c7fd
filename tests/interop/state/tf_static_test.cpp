// A topic that is named tf_static, but carries no transforms, is one value.
#include "steps.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <csignal>

namespace durability::interop::state::tf_static_test {
namespace {

void check_only_new_value(const World& world, Vendor vendor, const Words& type) {
    // The harder order: the live writer reaches the reader before the daemon does.
    world.daemon().kill(SIGSTOP);
    const Peer reader =
        join(world, vendor, "rt/tf_static", type + Words{"--history", "keep_last:100"});
    await_value(*reader, 0, 2);
    world.daemon().kill(SIGCONT);
    const Values values = leave_when_served(world, *reader, "rt/tf_static").values.at(0);
    CAPTURE(name(vendor), values);
    CHECK(std::ranges::count(values, 1) == 0);
}

TEST_CASE("tf_static without a TFMessage ends with the value of the restarted writer") {
    const auto row =
        GENERATE(table<Vendor, std::string>({{Vendor::cyclone, "tf2_msgs::msg::dds_::TFMessage_"},
                                             {Vendor::fastdds, "robot::msg::dds_::Mounts_"}}));
    const Words type{"--type-name", std::get<std::string>(row), "--type-information", "no"};
    // Under another node name, the old value stays in the store.
    const bool is_renamed = GENERATE(false, true);
    CAPTURE(type, is_renamed);
    World world("  - {topic: /tf_static}\n");
    world.start_daemon();
    const auto latch = [&](const std::string& value) {
        return publish(world,
                       std::get<Vendor>(row),
                       type + Words{"--topic", "rt/tf_static", "--durability", "transient_local"} +
                           Words{"--history", "keep_last:1", "--count", "1", "--start-seq", value} +
                           (is_renamed ? Words{"--node", "mount_" + value} : Words{}));
    };
    meet(*latch("1"), Fate::killed);
    const Peer restarted = latch("2");
    check_only_new_value(world, Vendor::cyclone, type);
    world.stop_daemon();
    world.start_daemon();
    check_only_new_value(world, Vendor::fastdds, type);
    world.stop_daemon();
}

}  // namespace
}  // namespace durability::interop::state::tf_static_test
