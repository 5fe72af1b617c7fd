// Two daemons go through an upgrade by the changelog's steps, beside a reader that keeps running.
#include "interop/tables/table_program.hpp"

#include <catch2/catch.hpp>

#include <cstdlib>

namespace durability::interop::tables::pair_test {

using Catch::Contains;
using enum Vendor;

TEST_CASE("a pair of daemons keeps its table through an upgrade", "[live]") {
    const char* const release =
        std::getenv("DURABILITYD_UPGRADE_FROM");  // NOLINT(concurrency-mt-unsafe)
    constexpr std::string_view short_lease = "network_lease: 3s\n";
    World first(keep_rule, short_lease);
    World second(first.domain(), keep_rule, short_lease);
    std::filesystem::path tool = program_under_test("durabilityctl");
    if (release == nullptr) {
        make_members(first, second);
    } else {
        tool = std::filesystem::path(release).replace_filename("durabilityctl");
        for (World* const world : {&first, &second})
            world->start_daemon_with({"sh", "-c", R"(shift; exec "$0" "$@")", release});
    }
    const auto sync = [&](const World& world) {
        test::Process process(
            {tool,
             {"sync", "--timeout", "60s", "--socket", world.directory() / "run/control.sock"},
             {}});
        const auto ended = process.wait(patience);
        INFO(process.output());
        REQUIRE((ended && ended->status == 0));
    };

    // Each daemon gets some rows only as the other's copies.
    first.start_daemon();
    REQUIRE(edit(first, cyclone, {}, {"write 0 3 1"}) == "ok");
    second.start_daemon();
    sync(second);
    first.stop_daemon();
    REQUIRE(edit(second, fastdds, {}, {"write 3 3 2"}) == "ok");
    REQUIRE(edit(second, cyclone, {}, {"delete 1 1"}) == "ok");
    first.start_daemon();
    TableProgram present(first, cyclone, "reader", {});
    REQUIRE(present.read() == "0=1 2=1 3-5=2");
    sync(first);

    const auto upgrade = [&](World& world, std::string_view name) {
        world.stop_daemon();
        world.start_daemon_with({});
        if (release != nullptr) world.join_set(name, "first, second");
        world.start_daemon();
    };
    upgrade(first, "first");
    REQUIRE(edit(first, cyclone, {}, {"write 6 1 3"}) == "ok");
    upgrade(second, "second");
    tool = program_under_test("durabilityctl");
    sync(first);

    const std::string table = "0=1 2=1 3-5=2 6=3";
    CHECK(present.await(table) == table);
    for (World* const world : {&first, &second}) {
        CHECK_THAT(run_tool_until(*world, {"status", "--check", "--strict"}, {"Healthy"}),
                   Contains("Healthy"));
    }
    for (const auto& [alone, away] : {std::pair{&first, &second}, std::pair{&second, &first}}) {
        away->stop_daemon();
        for (const Vendor vendor : both_vendors)
            CHECK(read(*alone, vendor, {}) == table);
        away->start_daemon();
        sync(*away);
    }
}

}  // namespace durability::interop::tables::pair_test
