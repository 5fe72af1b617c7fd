// Programs that were written against the client headers of the last release.
#include "released.hpp"

#include "support/run_tool.hpp"

#include <catch2/catch.hpp>

namespace released_clients_test {

using namespace durability;
using namespace durability::interop;

namespace {

// Each program stores its samples, and reads them back after its writer has gone.
void check_client(const std::string& program, const std::string& topic, std::uint64_t samples) {
    World world(0, "", released_config("bcd11f60"));
    world.start_daemon();
    const test::Ran ran = test::run_program(program, {}, patience);
    CAPTURE(program, ran.output, world.daemon().output());
    CHECK(ran.status == 0);
    CHECK(kept_samples(world, topic) == samples);
    world.stop_daemon();
}

}  // namespace

TEST_CASE("the Cyclone DDS clients of the last release store and read their samples") {
    check_client("released_cyclonedds", "settings_c", 3);
    check_client("inherited_cyclonedds", "jobs_c", 3);
}

// The programs use the API of Fast DDS 2, so a build with Fast DDS 3 does not have them.
#if !__has_include(<fastdds/config.hpp>)
TEST_CASE("the Fast DDS clients of the last release store and read their samples") {
    check_client("released_fastdds", "setting_cpp", 1);
    check_client("inherited_fastdds", "jobs_cpp", 3);
}
#endif

}  // namespace released_clients_test
