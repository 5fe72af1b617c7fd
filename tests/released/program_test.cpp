// Programs that use the API of a release.
#include "config/deprecated.hpp"
#include "durability/load_config.hpp"
#include "support/run_tool.hpp"
#include "support/scratch_folder.hpp"

#include <catch2/catch.hpp>

namespace released_program_test {

using namespace durability;
using namespace std::chrono_literals;

TEST_CASE("the program of each release runs") {
    const std::string program = GENERATE("program_b994c7c",
                                         "program_abe10f1",
                                         "program_04dbdaa",
                                         "program_fe44bb8",
                                         "program_8b536544");
    const test::ScratchFolder folder;
    const test::Ran ran = test::run_program(program, {folder.path().string()}, test::patience);
    CAPTURE(program, ran.output);
    CHECK(ran.status == 0);
}

TEST_CASE("positional initializers keep the meaning that they had in abe10f1") {
    const Limits limits{1, 2, 3, 4, 5, 6, 7, 8};
    CHECK(limits.sample_size == 7);
    CHECK(limits.buffers == 8);
}

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
TEST_CASE("deprecated members are checked and translated") {
    Config old;
    old.store.sync = SyncPolicy::interval;
    old.store.sync_interval = 2s;
    old.limits = {.open_files = 64, .assembly_bytes = 1U << 30U, .frontiers = 7};
    old.topics.emplace_back().ros_topic = "/map";
    CHECK((old.store.sync == SyncPolicy::interval));
    CHECK(check_config(old).empty());
    const Config now = config::translated(old);
    CHECK(now.store.sync.interval == 2s);
    CHECK(now.limits.buffers == 2U << 30U);
    CHECK(now.limits.lost_processes == 7);
    CHECK(now.topics.at(0).topic == "rt/map");
    old.cleanup.interval = 0s;
    CHECK(check_config(old).at(0).path == "cleanup.interval");
}
#pragma GCC diagnostic pop

}  // namespace released_program_test
