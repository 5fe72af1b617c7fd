// Programs that use the API of the last release.
#include "durability/config.hpp"
#include "support/run_tool.hpp"
#include "support/scratch_folder.hpp"

#include <catch2/catch.hpp>

namespace released_program_test {

using namespace durability;

TEST_CASE("the programs of the last release run") {
    const std::string program = GENERATE("released_program", "inherited_program");
    const test::ScratchFolder folder;
    const test::Ran ran = test::run_program(program, {folder.path().string()}, test::patience);
    CAPTURE(program, ran.output);
    CHECK(ran.status == 0);
}

TEST_CASE("positional initializers keep their meaning") {
    const Limits limits{1, 2, 3, 4, 5, 6, 7, 8};
    CHECK(limits.sample_size == 7);
    CHECK(limits.buffers == 8);
}

}  // namespace released_program_test
