// A system update that is rolled back: to release 0.8.3, and from a later release to this one.
#include "released.hpp"

#include "support/file_content.hpp"
#include "support/newer_format.hpp"
#include "support/run_tool.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <cstdlib>
#include <fstream>
#include <map>

namespace rollback_test {

using namespace durability;
using namespace durability::interop;
using Catch::Contains;
namespace fs = std::filesystem;

namespace {

constexpr std::string_view robot_rules =
    "  - { topic: /map, storage: disk, hold: 0s, flush: 5min }\n"
    "  - { topic: /zones, storage: disk, hold: 0s }\n"
    "  - { topic: /mode, storage: memory, after: crash }\n";

using Files = std::map<fs::path, Buffer>;

Files store_files(const World& world) {
    Files files;
    for (const auto& entry : fs::recursive_directory_iterator(world.directory())) {
        const std::string text = entry.is_regular_file() ? test::content_of(entry.path()) : "";
        const Buffer bytes(text.begin(), text.end());
        if (test::format_of(bytes) != 0) files[entry.path()] = bytes;
    }
    return files;
}

void overwrite(const fs::path& path, const Buffer& bytes) {
    std::ofstream(path, std::ios::binary) << std::string(bytes.begin(), bytes.end());
}

void latch(const World& world, const std::string& topic, int number, Fate fate = Fate::ended) {
    meet(*publish(
             world,
             Vendor::cyclone,
             fmt::format("--topic rt/{0} --type unkeyed --node /{0}_server --history keep_last:1 "
                         "--autodispose no --count 1 --start-seq {1}",
                         topic,
                         number)),
         fate);
}

void check_latched(const World& world, const std::string& topic, std::uint64_t number) {
    CAPTURE(topic);
    const auto reader =
        world.subscriber(Vendor::cyclone,
                         split_words("--type unkeyed --durability transient_local --history "
                                     "keep_last:1 --expect 1 --topic rt/" +
                                     topic));
    const Summary got = summaries(*reader).at(0);
    CHECK(got.lowest == number);
    CHECK(got.highest == number);
}

// Leaves map 2 as an import, pinned version 1, zones 1, and the crashed publisher of mode 1.
void use_store(World& world) {
    world.start_daemon();
    latch(world, "map", 1);
    CHECK_THAT(ask_daemon(world, {"pin", "/map"}), Contains("\"pinned\":true"));
    latch(world, "map", 2);
    latch(world, "map", 3);
    REQUIRE_THAT(run_tool_until(world, {"history", "/map", "--json"}, {"\"number\":2"}),
                 Contains("\"number\":2"));
    INFO(run_tool(world, {"rollback", "/map", "2"}));
    check_latched(world, "map", 2);
    latch(world, "zones", 1);
    latch(world, "mode", 1, Fate::killed);
    check_latched(world, "mode", 1);
}

}  // namespace

TEST_CASE("a store that this release has used has only files of format 8") {
    World world(robot_rules);
    use_store(world);
    world.kill_daemon();
    std::set<std::string> kinds;
    for (int starts = 0; starts < 2; ++starts) {
        for (const auto& [path, content] : store_files(world)) {
            CAPTURE(path);
            CHECK(test::format_of(content) == 8);
            kinds.insert(path.has_extension() ? path.extension() : path.filename());
        }
        world.start_daemon();
        world.stop_daemon();
    }
    CHECK(kinds.contains(".log"));
    CHECK(kinds.contains("checkpoint"));
    CHECK(kinds.contains(".pinned"));
}

// roll_back.sh runs this one.
TEST_CASE("release 0.8.3 serves a store that this release has used", "[.older_release]") {
    const char* const folder =
        std::getenv("DURABILITYD_OLDER_RELEASE");  // NOLINT(concurrency-mt-unsafe)
    REQUIRE(folder != nullptr);
    World world(robot_rules);
    use_store(world);
    GENERATE(false, true) ? world.kill_daemon() : world.stop_daemon();
    world.start_daemon_with({"sh", "-c", R"(shift; exec "$0/durabilityd" "$@")", folder});
    world.start_daemon();
    REQUIRE_THAT(ask_daemon(world, {"status"}), Contains("\"0.8.3\""));
    check_latched(world, "map", 2);
    check_latched(world, "zones", 1);
    check_latched(world, "mode", 1);
    CHECK_THAT(ask_daemon(world, {"history", "/map"}),
               Contains("\"pinned\":true") && !Contains("\"damaged\":true"));
    latch(world, "map", 4);
    world.stop_daemon();
    CHECK_THAT(world.daemon().output(), !Contains("CorruptLog") && !Contains("ForeignFile"));
    world.start_daemon_with({});
    world.start_daemon();
    check_latched(world, "map", 4);
    world.stop_daemon();
}

TEST_CASE("the daemon serves beside files of a newer format, which count again after an upgrade") {
    const bool is_all_newer = GENERATE(false, true);
    CAPTURE(is_all_newer);
    World world(robot_rules);
    use_store(world);
    world.stop_daemon();
    Files readable = store_files(world);
    std::erase_if(readable, [&](const auto& file) {
        return !is_all_newer && file.first.filename() != "records.log";
    });
    for (const auto& [path, content] : readable)
        overwrite(path, test::as_newer(content, true));

    world.start_daemon();
    const auto formats = Contains("store format 9, and this release reads up to format 8");
    const auto cure = Contains("upgrade durabilityd");
    CHECK_THAT(world.daemon().output(), Contains("event=NewerStoreFormat") && formats && cure);
    if (is_all_newer) {
        CHECK(kept_samples(world, "rt/map") == 0);
        CHECK_THAT(ask_daemon(world, {"topics"}), formats && cure);
    } else {
        check_latched(world, "map", 2);
    }
    latch(world, "map", 4);
    latch(world, "mode", 2, Fate::killed);
    check_latched(world, "map", 4);
    check_latched(world, "mode", 2);
    world.stop_daemon();

    for (const auto& [command, status] : std::map<std::string, int>{
             {"verify", 65}, {"repair", 65}, {"dump /zones", 65}, {"compact", 0}, {"topics", 0}}) {
        Words words = split_words(command);
        words.insert(words.end(), {"--state-dir", world.state_directory()});
        const test::Ran ran = test::run_tool(words);
        CAPTURE(words);
        CHECK(ran.status == status);
        CHECK_THAT(ran.output, formats && cure && !Contains("delete"));
    }
    const Files left = store_files(world);
    for (const auto& [path, content] : readable) {
        CAPTURE(path);
        REQUIRE(left.at(path) == test::as_newer(content, true));
        overwrite(path, content);
    }

    world.start_daemon();
    check_latched(world, "map", 4);
    check_latched(world, "zones", 1);
    check_latched(world, "mode", 2);
    CHECK_THAT(ask_daemon(world, {"writers", "/zones"}), Contains("/zones_server"));
    CHECK_THAT(ask_daemon(world, {"history", "/map"}),
               Contains("\"pinned\":true") && !Contains("\"damaged\":true"));
    world.stop_daemon();
    CHECK_THAT(world.daemon().output(),
               !Contains("NewerStoreFormat") && !Contains("CorruptLog") &&
                   !Contains("ForeignFile") && !Contains("InvariantBroken"));
}

TEST_CASE("a map that is purged beside files of a newer format stays purged") {
    World world(robot_rules);
    use_store(world);
    world.stop_daemon();
    const Files readable = store_files(world);
    for (const auto& [path, content] : readable)
        overwrite(path, test::as_newer(content, true));
    world.start_daemon();
    run_tool(world, {"purge", "/map", "--pinned", "--yes"});
    latch(world, "map", 4);
    run_tool(world, {"compact"});
    world.stop_daemon();
    for (const auto& [path, content] : readable) {
        if (fs::exists(path)) overwrite(path, content);
    }
    world.start_daemon();
    check_latched(world, "map", 4);
    CHECK_THAT(ask_daemon(world, {"history", "/map"}), Contains("\"versions\":[]"));
}

}  // namespace rollback_test
