// The daemon with configurations that a release accepted.
#include "daemon/house.hpp"

#include <catch2/catch.hpp>

#include <filesystem>

namespace released_config_test {

using namespace durability::test;
using Catch::Contains;
namespace fs = std::filesystem;

TEST_CASE("the daemon starts with every configuration of each release") {
    std::size_t count = 0;
    for (const std::string release : {"b994c7c", "abe10f1", "04dbdaa", "fe44bb8", "8b536544"}) {
        for (const auto& entry : fs::recursive_directory_iterator(
                 source_path("tests/released/" + release + "/config"))) {
            if (!entry.is_regular_file()) continue;
            const std::string file = entry.path().string();
            CAPTURE(file);
            const Ran checked =
                run_program("durabilityd", {"--check-config", "--quiet", "-c", file}, patience);
            REQUIRE(checked.status == 0);
            if (release == "abe10f1") CHECK_THAT(checked.output, !Contains(release));
            const House house;
            CHECK(exit_after_sigterm(*house.serving({"-c", file, "--interface", "lo"})) == 0);
            ++count;
        }
    }
    CHECK(count == 39);
}

TEST_CASE("deprecated options take effect, and warn at the start, at a reload and in a check") {
    const House house;
    const std::string socket = GENERATE(true, false) ? house.path("moved.sock") : "moved.sock";
    const std::string path = (house.path() / "run" / socket).string();
    const std::string text =
        "store: {sync: interval, sync_interval: 250ms}\ncontrol: {socket: " + socket + "}\n";
    const std::string file = house.write("d.yaml", text);
    const auto warning = Contains("warning: control.socket: the option is deprecated");
    CHECK_THAT(run_program("durabilityd", {"--check-config", "-c", file}, patience).output,
               warning && Contains("\n  socket: \"" + socket));
    CHECK(exit_of(*house.launch({"-c", file, "--domain", "x"})) == 64);
    const auto daemon = house.serving({"-c", file});
    CHECK_THAT(daemon->output(), warning);
    CHECK_THAT(run_tool({"status", "--json", "--socket", path}).output,
               Contains("\"sync_interval_ns\":250000000"));
    house.write("d.yaml", text + "cleanup: {interval: 7s}\n");
    const Ran reloaded = run_tool({"reload", "--socket", path});
    CHECK(reloaded.status == 0);
    CHECK_THAT(reloaded.output, warning);
    CHECK_THAT(daemon->wait_line("event=ConfigReloaded", patience).value_or(""),
               Contains("options=1"));
}

TEST_CASE("metrics.interval sets how often the metrics file is written") {
    const House house;
    const std::string metrics = house.path("m.prom");
    const auto daemon = house.serving(
        {"-c", house.write("d.yaml", "metrics: {interval: 1s, file: " + metrics + "}")});
    // Four writes take 45 s at the default interval.
    int writes = 0;
    CHECK(
        wait_until([&] { return fs::remove(metrics) && ++writes == 4; }, std::chrono::seconds{40}));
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
