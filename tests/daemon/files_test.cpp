// Files that are taken away from a running daemon, and files that are none.
#include "house.hpp"

#include "store/log/layout.hpp"
#include "support/prepared_store.hpp"
#include "support/wait_until.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <csignal>
#include <filesystem>

#include <sys/stat.h>

namespace files_test {

using namespace durability;
using namespace durability::test;
using Catch::Contains;
namespace fs = std::filesystem;

TEST_CASE("without the lease file the folder is still taken, and the file comes back") {
    const House house;
    prepare_store(house.path("state"), house.path("run"), 0, {"rt/a"}, 3);
    const auto first = house.serving();
    const fs::path lease = house.path("state/0/lease");
    REQUIRE(fs::remove(lease));
    const auto second = house.launch();
    CHECK(exit_of(*second) == 75);
    CHECK_THAT(second->output(), Contains("state/0/lease: held by"));
    // Nor may a command that changes the files begin.
    const auto purge = [&] {
        return run_tool({"purge", "rt/a", "--yes", "--state-dir", house.path("state")});
    };
    fs::remove(lease);
    const Ran refused = purge();
    CAPTURE(refused.output);
    CHECK(refused.status == 75);
    CHECK(wait_until([&] { return fs::exists(lease); }, patience));
    CHECK(exit_after_sigterm(*first) == 0);
    // The same command works once the folder is free, and finds all samples.
    const Ran done = purge();
    CHECK(done.status == 0);
    CHECK_THAT(done.output, Contains("3 samples"));
}

TEST_CASE("a daemon whose folder was replaced ends, and its next start begins with the new one") {
    const House house;
    prepare_store(house.path("state"), house.path("run"), 0, {"rt/a"}, 5);
    const auto first = house.serving();
    const std::string folder = house.path("state/0");
    SECTION("by another one") {
        fs::rename(folder, house.path("state/before"));
        fs::create_directory(folder);
        CHECK(exit_of(*first) == 74);
        CHECK(fs::is_empty(folder));
    }
    SECTION("by nothing") {
        fs::rename(folder, house.path("state/before"));
        CHECK(exit_of(*first) == 74);
        CHECK_FALSE(fs::exists(folder));
    }
    SECTION("by what is left when it was emptied") {
        std::error_code ignored;  // the daemon may make the lease anew meanwhile
        fs::remove_all(folder, ignored);
        CHECK(exit_of(*first) == 74);
    }
    CHECK_THAT(first->output(), Contains("event=StoreDegraded folder=" + folder + " reason="));
    const auto second = house.serving();
    CHECK(exit_after_sigterm(*second) == 0);
}

TEST_CASE("a pipe as configuration is refused at a reload, and at the start if it stays empty") {
    const House house;
    const std::string file = house.write("d.yaml", "domains: [0]\n");
    const auto running = house.serving({"--config", file});
    fs::remove(file);
    REQUIRE(::mkfifo(file.c_str(), 0600) == 0);
    CHECK(line_after_sighup(*running, "event=ConfigRejected"));
    CHECK_THAT(running->output(), Contains("is a pipe, not a file"));
    const auto other = house.launch({"--config", file});
    CHECK(exit_of(*other) == 78);
    CHECK_THAT(other->output(), Contains("d.yaml: error: is a pipe, and nothing comes from it"));
    CHECK(exit_after_sigterm(*running) == 0);
}

TEST_CASE("what is named like a file of the store and is none holds up nothing, and stays") {
    const House house;
    prepare_store(house.path("state"), house.path("run"), 0, {"rt/a"}, 5);
    fs::path log;
    for (const auto& entry : fs::recursive_directory_iterator(house.path("state/0"))) {
        if (store::parse_log_name(entry.path().filename().string())) log = entry.path();
    }
    REQUIRE(!log.empty());
    const fs::path sparse = log.parent_path() / "000102030405060708090a0b0c0d0e0f-00000001.log";
    std::ofstream(sparse).close();
    fs::resize_file(sparse, std::uintmax_t{1} << 40U);
    const fs::path meta = log.parent_path() / "meta";
    fs::remove(meta);
    REQUIRE(::mkfifo(meta.c_str(), 0600) == 0);
    const auto daemon = house.serving();
    CHECK_THAT(daemon->output(), Contains("event=ForeignFile file=" + sparse.string()));
    CHECK_THAT(daemon->output(), Contains("event=CorruptLog file=" + meta.string()));
    CHECK(fs::file_size(sparse) == std::uintmax_t{1} << 40U);
    CHECK(exit_after_sigterm(*daemon) == 0);
    CHECK(run_tool({"verify", "--state-dir", house.path("state")}).status == 0);
    CHECK_THAT(run_tool({"repair", "--state-dir", house.path("state")}).output,
               Contains("not a file of this store"));
    CHECK(fs::exists(sparse));
}

}  // namespace files_test
