// A table on a set of two daemons, beside a visiting one, with stock programs and the commands.
#include "table_program.hpp"

#include <catch2/catch.hpp>

#include <fstream>
#include <thread>

namespace durability::interop::tables::members_test {

using Catch::Contains;
using enum Vendor;

constexpr std::string_view short_lease = "network_lease: 3s\n";

struct Set {
    explicit Set(std::string_view rules = "")
        : first(rules, short_lease), second(first.domain(), rules, short_lease) {
        make_members(first, second);
        first.start_daemon();
        second.start_daemon();
        REQUIRE(edit(first, cyclone, {}, {"write 0 3 1"}) == "ok");
        sync();
    }
    void sync() const {
        REQUIRE(run_tool(first, {"sync", "--timeout", "60s"}).find("durabilityctl") ==
                std::string::npos);
    }
    [[nodiscard]] std::string wait_briefly() const {
        return TableProgram(first, cyclone, "reader", {}).ask("history 6000");
    }
    static std::string remove_member(const World& world, const std::string& name) {
        return run_tool(
            world, {"remove-member", name, "--config", world.directory() / "durabilityd.yaml"});
    }

    World first;
    World second;
};

TEST_CASE_METHOD(Set, "a visiting daemon copies no table, and undoes no purge") {
    World laptop(first.domain(), "", "");
    laptop.start_daemon();
    CHECK_THAT(run_tool_until(first, {"status"}, {"is no member"}), Contains("is no member"));
    CHECK(read(first, fastdds, {}) == "0-2=1");
    CHECK(kept_samples(laptop, "Table") == 0);
    REQUIRE(edit(first, cyclone, {}, {"write 3 1 1"}) == "ok");
    laptop.stop_daemon();
    CHECK_THAT(run_tool(first, {"purge", "Table", "--yes"}), Contains("reaches the member second"));
    sync();
    CHECK(kept_samples(second, "Table") == 0);
    laptop.start_daemon();
    for (const Vendor vendor : both_vendors)
        CHECK(read(first, vendor, {}) == "empty");
}

// The daemon sweeps every 30 s.
TEST_CASE("a deleted row stays deleted when a member returns after the cleanup") {
    Set set("  - { topic: Table, contract: { cleanup: disposed, cleanup_delay: 0 } }\n");
    set.second.stop_daemon();
    REQUIRE(edit(set.first, cyclone, {}, {"delete 1 1"}) == "ok");
    for (int sweep = 0; sweep < 2; ++sweep) {
        std::this_thread::sleep_for(17s);
        CHECK(read(set.first, cyclone, {}) == "0=1 2=1");
    }
    set.second.start_daemon();
    set.sync();
    set.first.stop_daemon();
    CHECK(read(set.second, cyclone, {}) == "0=1 2=1");
}

TEST_CASE_METHOD(Set, "a replaced member gives no success until it has caught up") {
    first.stop_daemon();
    second.stop_daemon();
    World replacement(first.domain(), "", short_lease);
    replacement.join_set("second", "first, second");
    replacement.start_daemon();
    TableProgram reader(first, fastdds, "reader", {});
    CHECK(reader.ask("history 6000") == "timeout");
    CHECK_THAT(run_tool_until(replacement, {"status"}, {"remove-member first"}),
               Contains("The member first does not answer"));
    first.start_daemon();
    CHECK(reader.read() == "0-2=1");
}

TEST_CASE_METHOD(Set, "one command removes a member that is gone for good") {
    second.kill_daemon();
    first.stop_daemon();
    first.start_daemon();
    CHECK(wait_briefly() == "timeout");
    CHECK_THAT(remove_member(first, "third"), Contains("names no member third; it names second"));
    CHECK_THAT(remove_member(first, "first"), Contains("is this daemon"));
    CHECK_THAT(remove_member(first, "Second.example.org"),
               Contains("second is no longer a member"));
    CHECK(read(first, cyclone, {}) == "0-2=1");
    CHECK_THAT(run_tool(first, {"status", "--check", "--strict"}), Contains("Healthy"));
    CHECK_THAT(run_tool(first, {"sync"}), Contains("names no other member"));
}

TEST_CASE("a daemon that does not keep a table gives no success while its keeper is down") {
    World keeper(keep_rule, short_lease);
    World other(keeper.domain(), "", short_lease);
    keeper.start_daemon();
    other.start_daemon();
    REQUIRE(edit(keeper, fastdds, {}, {"write 0 3 1"}) == "ok");
    CHECK(read(keeper, cyclone, {}) == "0-2=1");
    keeper.kill_daemon();
    REQUIRE(other.daemon().wait_line("event=PeerServiceLost", patience));
    TableProgram reader(keeper, cyclone, "reader", {});
    CHECK(reader.ask("history 3000") == "timeout");
    CHECK_THAT(run_tool(other, {"status"}),
               Contains("wait_for_history does not succeed") && Contains("dismiss Table"));
    keeper.start_daemon();
    CHECK(reader.read() == "0-2=1");
}

TEST_CASE_METHOD(Set, "a purge reaches a member that is away") {
    second.stop_daemon();
    REQUIRE(first.daemon().wait_line("event=PeerServiceLost", patience));
    CHECK_THAT(run_tool(first, {"purge", "Table", "--yes"}), Contains("second, when it is back"));
    first.kill_daemon();
    second.start_daemon();
    REQUIRE(edit(second, cyclone, {}, {"write 2 2 2"}) == "ok");
    first.start_daemon();
    sync();
    CHECK(kept_samples(first, "Table") == 2);
    CHECK(kept_samples(second, "Table") == 2);
    CHECK(read(first, cyclone, {}) == "2-3=2");
}

TEST_CASE("dismiss reaches the other member") {
    Set set("  - { topic: Table, contract: { max_instances: 2 } }\n");
    REQUIRE(edit(set.first, cyclone, {}, {"write 3 3 1"}) == "ok");
    REQUIRE_THAT(run_tool_until(set.second, {"topics"}, {"incomplete"}), Contains("incomplete"));
    CHECK_THAT(run_tool(set.first, {"dismiss", "Table"}), Contains("no longer needs attention"));
    set.sync();
    CHECK_THAT(run_tool(set.second, {"topics"}), !Contains("incomplete"));
}

// A store of release 1.0.0 marks its copies in the same way.
TEST_CASE("a daemon with copies and no members prints the lines to add") {
    World first;
    World second(first.domain(), "", "");
    make_members(first, second);
    first.start_daemon();
    REQUIRE(edit(first, cyclone, {}, {"write 0 3 1"}) == "ok");
    second.start_daemon();
    REQUIRE(read(first, cyclone, {}) == "0-2=1");
    REQUIRE(test::wait_until([&] { return kept_samples(second, "Table") == 3; }, patience));
    second.stop_daemon();
    std::ofstream(second.directory() / "durabilityd.yaml") << "redundancy: { name: second }\n";
    second.start_daemon();
    const std::string lines = "redundancy: { members: [first, second] }";
    CHECK_THAT(run_tool_until(second, {"status"}, {lines}),
               Contains(lines) && Contains("attention"));
}

TEST_CASE("a topic without a rule cannot take the space of a kept one") {
    const std::string storage = GENERATE("disk", "memory");
    World world("  - { topic: Table, storage: " + storage + " }\n",
                "limits: { total_bytes_" + storage + ": 2MiB }\n");
    world.start_daemon();
    const auto log = world.publisher(cyclone,
                                     {"--topic",
                                      "Log",
                                      "--durability",
                                      storage == "disk" ? "persistent" : "transient",
                                      "--durability-service",
                                      "keep_all",
                                      "--count",
                                      "3000",
                                      "--size",
                                      "1000"});
    CHECK_THAT(run_tool_until(world, {"status"}, {"is reached"}),
               Contains("the quota of topics without a rule is reached") &&
                   Contains("durabilityctl keep Log"));
    CHECK(kept_samples(world, "Log") > 800);
    CHECK(kept_samples(world, "Log") < 1'100);
    REQUIRE(edit(world, cyclone, {}, {"write 0 5000 1"}) == "ok");
    CHECK(read(world, cyclone, {}) == "0-4999=1");

    world.configure("  - { topic: Log }\n", "");
    INFO(run_tool(world, {"reload"}));
    CHECK(test::wait_until([&] { return kept_samples(world, "Log") == 3'000; }, patience));
}

}  // namespace durability::interop::tables::members_test
