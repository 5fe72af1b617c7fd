// The programs of lib/example/dds, beside a daemon without rules.
#include "interop/harness.hpp"

#include "support/places.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <csignal>

namespace durability::interop::client_examples {

test::Process run(const World& world, std::string_view program, const Words& arguments = {}) {
    return test::Process(
        {test::program_path(program),
         arguments,
         {fmt::format("CYCLONEDDS_URI=<CycloneDDS><Domain Id='{}'><General><Interfaces>"
                      "<NetworkInterface name='lo' multicast='true'/>"
                      "</Interfaces></General></Domain></CycloneDDS>",
                      world.domain())}});
}

int status_of(test::Process& process) {
    const int status = process.wait(patience).value().status;
    UNSCOPED_INFO(process.output());
    return status;
}

TEST_CASE("the order log has each order once across a restart", "[quick]") {
    World world;
    world.start_daemon();
    auto first = run(world, "order_log", {"1", "bolts"});
    REQUIRE(status_of(first) == 0);
    auto present = run(world, "order_log");
    REQUIRE(present.wait_line("order 1", patience));
    auto second = run(world, "order_log", {"2", "nuts"});
    REQUIRE(status_of(second) == 0);
    world.kill_daemon();
    auto third = run(world, "order_log", {"3", "washers"});
    CHECK_FALSE(third.wait(500ms));
    world.start_daemon();
    REQUIRE(status_of(third) == 0);
    auto late = run(world, "order_log");
    for (test::Process* reader : {&late, &present}) {
        REQUIRE(reader->wait_line("order 3", patience));
        REQUIRE(reader->wait_line("order 2", patience));
        REQUIRE(test::wait_until([&] { return has_settled(world, "Orders"); }, patience));
        reader->kill(SIGTERM);
        CHECK(status_of(*reader) == 0);
        Words orders = reader->lines();
        std::ranges::sort(orders);
        CHECK(orders == Words{"order 1: bolts", "order 2: nuts", "order 3: washers"});
    }
}

TEST_CASE("the hot standby's value outlives both controllers") {
    World world;
    world.start_daemon();
    auto present = run(world, "hot_standby");
    auto primary = run(world, "hot_standby", {"10", "21.5"});
    REQUIRE(present.wait_line("21.5 from strength 10", patience));
    REQUIRE(test::wait_until([&] { return kept_samples(world, "Setpoints") == 1; }, patience));
    auto standby = run(world, "hot_standby", {"5", "18"});
    primary.kill(SIGKILL);
    for (int sample = 0; sample < 3; ++sample)
        REQUIRE(present.wait_line("18 from strength 5", patience, present.line_count()));
    standby.kill(SIGTERM);
    REQUIRE(status_of(standby) == 0);
    auto late = run(world, "hot_standby");
    CHECK(late.wait_line("from strength", patience).value() == "18 from strength 5");
}

}  // namespace durability::interop::client_examples
