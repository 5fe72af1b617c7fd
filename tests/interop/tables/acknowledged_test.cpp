// What the daemon has acknowledged stays, or the status says that it has not.
#include "interop/faults.hpp"
#include "interop/state/steps.hpp"
#include "table_program.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <fstream>

namespace durability::interop::tables::acknowledged_test {

using Catch::Contains;
using enum Vendor;
namespace fs = std::filesystem;

namespace {

std::vector<fs::path> logs_of(const World& world) {
    std::vector<fs::path> logs;
    for (const auto& entry : fs::recursive_directory_iterator(world.state_directory())) {
        const fs::path& path = entry.path();
        if (path.extension() == ".log" && fs::exists(path.parent_path() / "meta"))
            logs.push_back(path);
    }
    return logs;
}

// Root may read any file, unless it lacks these capabilities.
void obey_file_modes(World& world) {
    world.start_daemon_with({"setpriv", "--bounding-set=-dac_override,-dac_read_search"});
}

void edit_and_await_exit(const World& world, const Words& changes) {
    REQUIRE(edit(world, cyclone, {}, changes) == "ok");
    run_tool_until(world, {"topics"}, {"no publisher"});
}

std::string strict_check(const World& world) {
    return run_tool(world, {"status", "--check", "--strict"});
}

}  // namespace

TEST_CASE("the value of a topic without a key outlasts its unregister") {
    World world;
    world.start_daemon();
    const auto writer = state::publish(
        world,
        cyclone,
        {"--topic", "Mode", "--durability", "persistent", "--autodispose", "no", "--ops", "w0 u0"});
    state::end_last_writer(world, *writer, "Mode");
    state::check_late_readers(world, "Mode", {}, "0=1");
    world.kill_daemon();
    world.start_daemon();
    state::check_late_readers(world, "Mode", {}, "0=1");
}

TEST_CASE("a state that is replaced while the disk refuses writes becomes a version") {
    if (!can_inject()) return;
    const std::string inject = GENERATE("pwrite64:error=EIO", "fdatasync:error=ENOSPC");
    const bool is_killed = GENERATE(false, true);
    CAPTURE(inject, is_killed);
    World world;
    world.start_daemon();
    edit_and_await_exit(world, {"write 0 3 1"});
    {
        TableProgram writer(world, cyclone, "writer", {});
        REQUIRE(writer.ask("service 40000") == "ok");
        Injection fault(world.daemon().pid(), inject);
        writer.ask("write 0 3 2");
        require_event(world, "StoreDegraded");
        CHECK(writer.ask("stored 1500") == "timeout");
        CHECK_THAT(strict_check(world), Contains("a version or an import waits for the disk"));
        fault.lift();
        CHECK(writer.ask("stored 40000") == "ok");
        if (is_killed) world.kill_daemon();
        if (is_killed) world.start_daemon();
    }
    run_tool_until(world, {"topics"}, {"no publisher"});
    CHECK_THAT(strict_check(world), Contains("Healthy"));
    INFO(run_tool(world, {"rollback", "Table"}));
    CHECK(read(world, cyclone, {}) == "0-2=1");
}

TEST_CASE("at a size limit an import is refused, and a lost version needs attention") {
    World world("  - { topic: Table }\n", "limits: { total_bytes_disk: 1MiB }\n");
    world.start_daemon();
    const std::string file = (world.directory() / "small.mcap").string();
    edit_and_await_exit(world, {"write 0 3 1"});
    INFO(run_tool(world, {"export", file}));
    REQUIRE(fs::exists(file));
    run_tool(world, {"purge", "Table"});
    edit_and_await_exit(world, {"write 0 9000 2"});
    CHECK_THAT(run_tool(world, {"import", file}), Contains("cannot be saved as a version"));
    CHECK(read(world, cyclone, {}) == "0-8999=2");

    edit_and_await_exit(world, {"write 0 1 3"});
    require_event(world, "VersionLost");
    world.stop_daemon();
    world.configure("", "");
    world.start_daemon();
    CHECK_THAT(strict_check(world), Contains("a version was lost") && Contains("dismiss Table"));
    run_tool(world, {"dismiss", "Table"});
    CHECK_THAT(strict_check(world), Contains("Healthy"));
}

TEST_CASE("an import whose folder cannot be synced fails or is whole, and the daemon runs on") {
    if (!can_inject()) return;
    World world("  - { topic: Table, versions: 0 }\n");
    world.start_daemon();
    const std::string file = (world.directory() / "table.mcap").string();
    edit_and_await_exit(world, {"write 0 3 1"});
    run_tool(world, {"export", file});
    int failures = 0;
    for (int first = 1; first <= 6; ++first) {
        CAPTURE(first);
        edit_and_await_exit(world, {"write 0 3 2"});
        Injection fault(world.daemon().pid(), fmt::format("fsync:error=EIO:when={}+", first));
        const std::string said = run_tool(world, {"import", file});
        CAPTURE(said);
        const bool has_failed = said.find("Input/output error") != std::string::npos;
        failures += has_failed ? 1 : 0;
        REQUIRE_FALSE(world.daemon().wait(0ms));
        REQUIRE(read(world, cyclone, {}) == (has_failed ? "0-2=2" : "0-2=1"));
        fault.lift();
        CHECK_THAT(run_tool_until(world, {"status", "--check", "--strict"}, {"Healthy"}),
                   Contains("Healthy"));
        world.kill_daemon();
        world.start_daemon();
        CHECK(read(world, cyclone, {}) == (has_failed ? "0-2=2" : "0-2=1"));
    }
    CHECK(failures > 0);
}

TEST_CASE("a log that was unreadable at one start has each sample once at the next") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    const std::string kind = GENERATE("transient_local", "transient");
    const std::string history = GENERATE("keep_all", "keep_last:5");
    CAPTURE(name(vendor), kind, history);
    World world(
        "  - { topic: Log, serve: transient_local, storage: disk,\n"
        "      contract: { history: keep_all } }\n");
    obey_file_modes(world);
    world.start_daemon();
    const auto writer = state::publish(world,
                                       vendor,
                                       {"--topic",
                                        "Log",
                                        "--durability",
                                        kind,
                                        "--durability-service",
                                        history,
                                        "--history",
                                        history,
                                        "--rate",
                                        "50",
                                        "--count",
                                        "20"});
    REQUIRE(test::wait_until([&] { return kept_samples(world, "Log") == 20; }, patience));
    run_tool(world, {"stop", "--goodbye"});
    world.daemon().wait(patience);
    const fs::path log = logs_of(world).at(0);
    fs::permissions(log, fs::perms::none);
    world.start_daemon();
    CHECK_THAT(strict_check(world), Contains("unreadable file"));
    // The writer has sent its samples again, or has said that it no longer has them.
    REQUIRE(test::wait_until(
        [&] {
            return ask_daemon(world, {"writers", "Log"}).find(R"("committed":20)") !=
                       std::string::npos ||
                   world.daemon().output().find("event=TopicIncomplete") != std::string::npos;
        },
        patience));
    state::end_last_writer(world, *writer, "Log", Fate::ended);
    world.stop_daemon();
    fs::permissions(log, fs::perms::owner_read | fs::perms::owner_write);
    for (int run = 0; run < 2; ++run) {
        world.start_daemon();
        CHECK(kept_samples(world, "Log") == 20);
        CHECK(late_flaws(world, "Log", 20) == "");
        CHECK_THAT(strict_check(world), Contains("Healthy"));
        world.stop_daemon();
    }
}

TEST_CASE("a table that cannot be read is not reported as empty") {
    World world;
    obey_file_modes(world);
    world.start_daemon();
    edit_and_await_exit(world, {"write 0 3 1"});
    const fs::path log = logs_of(world).at(0);
    SECTION("its log or its folder, at the start") {
        world.stop_daemon();
        const fs::path closed = GENERATE(true, false) ? log : log.parent_path();
        fs::permissions(closed, fs::perms::none);
        world.start_daemon();
        fs::permissions(closed, fs::perms::owner_all);
    }
    SECTION("a frame, later") {
        std::fstream file(log, std::ios::in | std::ios::out | std::ios::binary);
        const std::string content(std::istreambuf_iterator<char>(file), {});
        const std::string row{0, 1, 0, 0, 2, 0, 0, 0, 1, 0, 0, 0};
        REQUIRE(content.find(row) != std::string::npos);
        file.seekp(static_cast<std::streamoff>(content.find(row) + 8)).put(9).flush();
    }
    CHECK(read(world, cyclone, {}) == "unavailable");
    CHECK_THAT(strict_check(world), Contains("needs attention"));
}

}  // namespace durability::interop::tables::acknowledged_test
