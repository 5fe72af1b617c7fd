// The acceptance run itself, short: what it finds, and what it says of a port that is taken.
#include "support/places.hpp"
#include "support/run_tool.hpp"
#include "support/scratch_folder.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include <filesystem>
#include <fstream>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

namespace acceptance_test {

using namespace durability;
using namespace durability::test;
using namespace std::chrono_literals;
using Catch::Contains;
namespace fs = std::filesystem;

namespace {

Ran run(const ScratchFolder& folder, std::vector<std::string> more) {
    std::vector<std::string> words{"--this-network",
                                   "--daemon",
                                   program_path("durabilityd"),
                                   "--ctl",
                                   program_path("durabilityctl"),
                                   "--report",
                                   folder.path("report")};
    words.insert(words.end(), more.begin(), more.end());
    return run_program("acceptance", std::move(words), 1h);
}

UniqueFd occupy(std::uint16_t port) {
    UniqueFd socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    sockaddr_in own{};
    own.sin_family = AF_INET;
    own.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    own.sin_port = htons(port);
    REQUIRE(::bind(socket.get(), reinterpret_cast<const sockaddr*>(&own), sizeof own) == 0);
    return socket;
}

}  // namespace

TEST_CASE("an acceptance run fills every limit, gives all back, and says so in its report",
          "[cpu:50]") {
    const ScratchFolder folder;
    const Ran made = run(
        folder, {"--cycles", "3", "--rounds", "3", "--topics", "300", "--served-groups", "100"});
    std::ifstream in(folder.path("report") + ".json");
    const auto report = nlohmann::json::parse(in, nullptr, false);
    if (report.is_discarded()) FAIL(made.output);
    CHECK(report["daemon_version"].get<std::string>().starts_with("durabilityd "));
    CHECK(report["limits"].size() > 13);
    for (const auto& limit : report["limits"]) {
        INFO(limit.dump(2));
        CHECK(limit["cycles"] == 3);
        CHECK(limit["refused"] >= 3);
        CHECK(limit["faults"].empty());
    }
    CHECK(report["pairs"].size() == 2);
    CHECK_THAT(report["pairs"].dump(), Contains("more than limits.served_groups"));
    CHECK(fs::file_size(folder.path("report") + ".txt") > 1'000);
    CHECK(made.status == 0);
}

TEST_CASE("an acceptance run names a port that is taken, or takes the next free base") {
    const ScratchFolder folder;
    const UniqueFd other = occupy(7'477);
    const std::vector<std::string> short_run{
        "--cycles", "1", "--rounds", "0", "--limit", "limits.remote_writers"};
    std::vector<std::string> explicit_run = short_run;
    explicit_run.insert(explicit_run.end(), {"--port-base", "7400"});
    const Ran refused = run(folder, explicit_run);
    CHECK(refused.status == 69);
    CHECK_THAT(refused.output, Contains("UDP 0.0.0.0:7477") && Contains("in use"));
    const Ran chosen = run(folder, short_run);
    INFO(chosen.output);
    CHECK(chosen.status == 0);
    CHECK_THAT(chosen.output, Contains("port base 7650"));
}

}  // namespace acceptance_test
