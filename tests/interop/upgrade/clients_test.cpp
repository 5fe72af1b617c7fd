// Programs that were written against the client headers of a release, beside this build's daemon.
#include "released.hpp"

#include "support/run_tool.hpp"

#include <catch2/catch.hpp>

namespace released_clients_test {

using namespace durability;
using namespace durability::interop;

namespace {

// Each program stores three samples, and reads them back after its writer has gone.
void check_client(const std::string& program, const std::string& topic) {
    World world(0, "", released_config("8b536544"));
    world.start_daemon();
    const test::Ran ran = test::run_program(program, {}, patience);
    CAPTURE(ran.output, world.daemon().output());
    CHECK(ran.status == 0);
    CHECK(kept_samples(world, topic) == 3);
    world.stop_daemon();
}

}  // namespace

TEST_CASE("the Cyclone DDS client of release 0.9.0 stores and reads its samples") {
    check_client("client_cyclonedds_8b536544", "jobs_c");
}

// The program uses the API of Fast DDS 2, so a build with Fast DDS 3 does not have it.
#if !__has_include(<fastdds/config.hpp>)
TEST_CASE("the Fast DDS client of release 0.9.0 stores and reads its samples") {
    check_client("client_fastdds_8b536544", "jobs_cpp");
}
#endif

}  // namespace released_clients_test
