// Readers that keep running through an upgrade get nothing again.
#include "released.hpp"

#include <catch2/catch.hpp>

#include <cstdlib>

namespace progress_test {

using namespace durability;
using namespace durability::interop;

TEST_CASE("readers that run through an upgrade get nothing again", "[live]") {
    const char* const release =
        std::getenv("DURABILITYD_UPGRADE_FROM");  // NOLINT(concurrency-mt-unsafe)
    const bool is_killed = GENERATE(false, true);
    CAPTURE(is_killed);
    World world(serve_latched);
    if (release != nullptr)
        world.start_daemon_with({"sh", "-c", R"(shift; exec "$0" "$@")", release});
    world.start_daemon();
    const std::string five = "--topic latched_a --durability-service keep_all --count 5";
    meet(*publish(world, Vendor::cyclone, five), Fate::ended);
    const std::string ten = "--topic latched_a --durability transient_local --expect 10";
    const auto cyclone = world.subscriber(Vendor::cyclone, split_words(ten + " --stay"));
    const auto fastdds = world.subscriber(Vendor::fastdds, split_words(ten + " --stay"));
    // The daemon of release 1.0.0 refuses a request for the readers of one topic.
    REQUIRE(await_served(world, "", 2));
    // These five reach the readers directly.
    const auto live = publish(world, Vendor::cyclone, five + " --start-seq 6", 3);
    REQUIRE(test::wait_until([&] { return has_settled(world, ""); }, patience));
    is_killed ? world.kill_daemon() : world.stop_daemon();

    world.start_daemon_with({});
    for (int start = 0; start < 2; ++start) {
        world.start_daemon();
        REQUIRE(await_served(world, "latched_a", 2));
        CHECK(kept_samples(world, "latched_a") == 10);
        world.stop_daemon();
    }
    cyclone->write_line("exit");
    fastdds->write_line("exit");
    CHECK(flaws(*cyclone, 10) == "");
    CHECK(flaws(*fastdds, 10) == "");
}

}  // namespace progress_test
