// The daemon with the configurations of a release.
#include "daemon/house.hpp"

#include <catch2/catch.hpp>

#include <filesystem>

namespace released_config_test {

using namespace durability::test;
using Catch::Contains;
namespace fs = std::filesystem;

TEST_CASE("the daemon starts with each configuration of the last release, and each rule of keep") {
    std::size_t count = 0;
    for (const auto& entry : fs::recursive_directory_iterator(source_path("tests/released"))) {
        const fs::path& path = entry.path();
        if (path.extension() != ".yaml" || path.filename() == "store.yaml" ||
            (path.filename() == "fleet.yaml" && path.parent_path().filename() != "examples"))
            continue;
        const std::string file = path.string();
        CAPTURE(file);
        REQUIRE(run_program("durabilityd", {"--check-config", "-c", file}, patience).status == 0);
        const House house;
        CHECK(exit_after_sigterm(*house.serving({"-c", file, "--interface", "lo"})) == 0);
        ++count;
    }
    CHECK(count == 22);
}

TEST_CASE("an option that was removed is an unknown one") {
    const auto [text, error] = GENERATE(table<std::string, std::string>(
        {{"topics: [{topic: a, ros_type: a/msg/B}]", "unknown option 'ros_type'"},
         {"topics: [{ros_topic: /map}]", "unknown option 'ros_topic'"},
         {"store: {sync_interval: 1s}", "unknown option 'sync_interval'"},
         {"store: {sync: interval}", "'interval' is not commit, none or a time"},
         {"cleanup: {interval: 7s}", "unknown option 'cleanup'"},
         {"control: {socket: s}", "unknown option 'control'"},
         {"metrics: {interval: 1s}", "unknown option 'interval'"},
         {"limits: {assembly_bytes: 1MiB}", "unknown option 'assembly_bytes'"}}));
    const House house;
    const auto daemon = house.launch({"-c", house.write("d.yaml", text)});
    CHECK(exit_of(*daemon) == 78);
    CHECK_THAT(daemon->output(), Contains(error));
}

TEST_CASE("the daemon starts with a configuration from a pipe") {
    const House house;
    const Launch launch{
        "bash",
        {"-c",
         R"(exec "$0" --state-dir "$1" --runtime-dir "$2" -c <(echo 'domains: [7]'))",
         program_path("durabilityd"),
         house.path("state"),
         house.path("run")},
        {}};
    CHECK_THAT(Process(launch).wait_line("event=Ready", patience).value_or(""),
               Contains("domains=7"));
}

}  // namespace released_config_test
