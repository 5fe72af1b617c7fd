// What the waits of the client headers say about a table is true.
#include "table_program.hpp"

#include "support/places.hpp"
#include "support/run_tool.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <csignal>

namespace durability::interop::tables {

using Catch::Contains;
using enum Vendor;

TEST_CASE("a table beyond 10,000 rows is kept whole", "[cpu:100]") {
    World world;
    world.start_daemon();
    REQUIRE(edit(world, cyclone, {}, {"write 0 12000 1"}) == "ok");
    CHECK(read(world, cyclone, {}) == "0-11999=1");
    world.kill_daemon();
    world.start_daemon();
    CHECK(read(world, fastdds, {}) == "0-11999=1");
    CHECK_THAT(run_tool(world, {"status", "--check", "--strict"}), Contains("Healthy"));
}

TEST_CASE("at a limit of the store a table loses no row, and the wait fails") {
    World world(keep_rule, "limits: { total_samples: 20 }\n");
    world.start_daemon();
    TableProgram writer(world, cyclone, "writer", {});
    REQUIRE(writer.edit({"write 0 20 1"}) == "ok");
    writer.ask("write 20 5 2");
    CHECK_THAT(run_tool_until(world, {"status", "--check"}, {"limits.total_samples"}),
               Contains("unhealthy"));
    CHECK(writer.ask("stored 500") == "timeout");
    writer.process.kill(SIGKILL);
    CHECK(read(world, cyclone, {}) == "0-19=1");
}

TEST_CASE("both vendors edit the rows of one table with a string key") {
    const Vendor first = GENERATE(from_range(both_vendors));
    const Vendor second = first == cyclone ? fastdds : cyclone;
    const std::string form = GENERATE("plain", "key_hashes", "latched");
    CAPTURE(name(first), form);
    const Words options{"string_key", form};
    World world(keep_rule);
    world.start_daemon();
    REQUIRE(edit(world, first, options, {"write 0 8 1"}) == "ok");
    REQUIRE(edit(world, second, options, {"write 0 2 2", "delete 2 2", "write 8 2 2"}) == "ok");
    REQUIRE(edit(world, first, options, {"write 1 1 3", "delete 8 1", "delete 7 1"}) == "ok");
    for (int run = 0; run < 2; ++run) {
        for (const Vendor reader : both_vendors)
            CHECK(read(world, reader, options) == "0=2 1=3 4-6=1 9=2");
        world.kill_daemon();
        world.start_daemon();
    }
}

// Release 1.0.0 has stored the edits of the test above, from Fast DDS first, and served other rows.
TEST_CASE("a store with split instances heals") {
    World world(keep_rule);
    const std::string folder = world.state_directory() / std::to_string(world.domain());
    std::filesystem::create_directories(folder);
    const std::string archive = test::source_path("tests/interop/tables/split_instances.tar.gz");
    test::Process tar({"/bin/tar", {"-xzf", archive, "--no-same-owner", "-C", folder}, {}});
    REQUIRE(tar.wait(patience));
    world.start_daemon();
    for (const Vendor reader : both_vendors)
        CHECK(read(world, reader, {"string_key"}) == "0=2 1=3 4-6=1 9=2");
    REQUIRE(edit(world, cyclone, {"string_key"}, {"delete 4 1"}) == "ok");
    REQUIRE(edit(world, fastdds, {"string_key"}, {"delete 9 1"}) == "ok");
    CHECK(read(world, cyclone, {"string_key"}) == "0=2 1=3 5-6=1");
}

TEST_CASE("a reader whose QoS does not match the stored samples is not told that there are none") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    CAPTURE(name(vendor));
    World world(keep_rule);
    world.start_daemon();
    CHECK(read(world, vendor, {"deadline"}) == "empty");
    REQUIRE(edit(world, cyclone, {"latched"}, {"write 0 3 1"}) == "ok");
    for (const char* change : {"deadline", "exclusive", "liveliness"}) {
        CAPTURE(change);
        CHECK(read(world, vendor, {change}) == "unavailable");
    }
    CHECK(read(world, vendor, {"renamed", "release_2"}) == "unavailable");
    CHECK(read(world, cyclone, {"by_source"}) == "unavailable");
    CHECK(read(world, cyclone, {"persistent"}) == "unavailable");
    CHECK(read(world, vendor, {"partition"}) == "empty");

    REQUIRE(edit(world, vendor, {"deadline"}, {"write 0 2 2"}) == "ok");
    CHECK(read(world, vendor, {"deadline"}) == "unavailable");
    REQUIRE(edit(world, vendor, {"deadline"}, {"delete 2 1"}) == "ok");
    CHECK(read(world, vendor, {"deadline"}) == "0-1=2");
    CHECK(read(world, vendor, {}) == "0-1=2");
}

TEST_CASE("a reader's wait does not succeed with the value of a standby") {
    const std::string form = GENERATE("plain", "latched");
    CAPTURE(form);
    World world(keep_rule);
    world.start_daemon();
    TableProgram owner(world, cyclone, "writer", {"exclusive", "owner", form});
    TableProgram standby(world, cyclone, "writer", {"exclusive", form});
    REQUIRE(owner.edit({"write 0 1 1"}) == "ok");
    REQUIRE(standby.edit({"write 0 1 2"}) == "ok");
    for (int round = 0; round < 3; ++round) {
        TableProgram reader(world, cyclone, "reader", {"exclusive"});
        // Without a history, the owner has no instance at the reader until it writes again.
        if (form == "plain") {
            REQUIRE(test::wait_until(
                [&] { return standby.ask("write 0 1 2") == "ok" && reader.ask("table") == "0=2"; },
                patience));
            CHECK(reader.ask("history 1500") == "timeout");
            REQUIRE(owner.edit({"write 0 1 1"}) == "ok");
        }
        CHECK(reader.read() == "0=1");
    }
}

TEST_CASE("a reader that rejects a row has no history") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    CAPTURE(name(vendor));
    World world(keep_rule);
    world.start_daemon();
    REQUIRE(edit(world, vendor, {}, {"write 0 25 1"}) == "ok");
    CHECK(read(world, vendor, {}) == "0-24=1");
    TableProgram reader(world, vendor, "reader", {"ten_rows"});
    std::string result;
    std::ignore = test::wait_until(
        [&] { return (result = reader.ask("history 500")) != "timeout"; }, patience);
    CHECK(result == "rejected");
    CHECK(reader.ask("history 500") == "rejected");
    reader.process.kill(SIGKILL);
}

TEST_CASE("a reader of a changed type has a history once its release has written") {
    World world;
    world.start_daemon();
    REQUIRE(edit(world, cyclone, {}, {"write 0 3 1"}) == "ok");
    CHECK(read(world, cyclone, {"release_2"}) == "unavailable");
    CHECK_THAT(run_tool(world, {"purge", "Table", "--old-types"}),
               Contains("0 samples") && Contains("no stored type is followed"));
    REQUIRE(edit(world, cyclone, {"release_2"}, {"write 1 1 2"}) == "ok");
    CHECK(read(world, cyclone, {"release_2"}) == "1=2");
    CHECK(read(world, cyclone, {}) == "unavailable");

    const bool is_stopped = GENERATE(false, true);
    Words retire{"purge", "Table", "--old-types"};
    std::string said;
    if (is_stopped) {
        world.stop_daemon();
        retire.insert(retire.end(), {"--state-dir", world.state_directory()});
        said = test::run_tool(retire).output;
        world.start_daemon();
    } else {
        said = run_tool(world, retire);
    }
    CHECK_THAT(said, Contains("3 samples of Table removed"));
    CHECK(read(world, cyclone, {"release_2"}) == "1=2");
    CHECK(read(world, cyclone, {}) == "unavailable");
}

TEST_CASE("a reader of an appendable type gets the rows of the type's earlier version") {
    World world;
    world.start_daemon();
    REQUIRE(edit(world, cyclone, {"appendable"}, {"write 0 3 1"}) == "ok");
    REQUIRE(edit(world, cyclone, {"appendable", "release_2"}, {"write 1 1 2"}) == "ok");
    CHECK(read(world, cyclone, {"appendable", "release_2"}) == "0=1 1=2 2=1");
}

TEST_CASE("a Fast DDS reader with a database gets each value after its restart") {
    World world;
    world.start_daemon();
    for (const int value : {10, 20, 30}) {
        REQUIRE(edit(world, cyclone, {}, {fmt::format("write 1 1 {}", value)}) == "ok");
        CHECK(read(world, fastdds, {"database"}) == fmt::format("1={}", value));
        if (value != 20) continue;
        world.stop_daemon();
        world.start_daemon();
    }
}

TEST_CASE("a running reader with the filter takes the values of a rollback") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    CAPTURE(name(vendor));
    World world;
    world.start_daemon();
    REQUIRE(edit(world, cyclone, {}, {"write 0 2 1"}) == "ok");
    TableProgram reader(world, vendor, "reader", {});
    REQUIRE(reader.read() == "0-1=1");
    REQUIRE(edit(world, cyclone, {}, {"write 0 2 2"}) == "ok");
    REQUIRE(reader.await("0-1=2") == "0-1=2");
    run_tool_until(world, {"topics"}, {"no publisher"});
    INFO(run_tool(world, {"rollback", "Table"}));
    CHECK(reader.await("0-1=1") == "0-1=1");
    REQUIRE(edit(world, cyclone, {}, {"write 1 1 3"}) == "ok");
    CHECK(reader.await("0=1 1=3") == "0=1 1=3");
}

TEST_CASE("a running reader with the filter takes a value after the clock was set back") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    CAPTURE(name(vendor));
    World world(keep_rule);
    world.start_daemon();
    TableProgram reader(world, vendor, "reader", {});
    REQUIRE(reader.read() == "empty");
    // To all programs, the values from before a step are in the future.
    REQUIRE(edit(world, vendor, {}, {"step_back -3600", "write 0 1 1"}) == "ok");
    REQUIRE(reader.await("0=1") == "0=1");
    TableProgram writer(world, vendor, "writer", {});
    REQUIRE(writer.edit({"write 0 1 2"}) == "ok");
    CHECK(reader.await("0=2") == "0=2");
    // Then only the writer's clock steps.
    REQUIRE(test::wait_until([&] { return has_settled(world, "Table"); }, patience));
    REQUIRE(writer.edit({"write 0 1 3"}) == "ok");
    REQUIRE(reader.await("0=3") == "0=3");
    REQUIRE(writer.edit({"step_back 3600", "write 0 1 4"}) == "ok");
    CHECK(reader.await("0=4") == "0=4");
    CHECK(read(world, vendor, {}) == "0=4");
}

TEST_CASE("a writer that asks for more than its topic keeps needs attention") {
    World world;
    world.start_daemon();
    const Words check{"status", "--check", "--strict"};
    REQUIRE(edit(world, cyclone, {}, {"write 0 1 1"}) == "ok");
    REQUIRE_THAT(run_tool(world, check), Contains("Healthy"));
    REQUIRE(edit(world, cyclone, {"depth_5"}, {"write 0 1 2"}) == "ok");
    world.stop_daemon();
    world.start_daemon();
    const std::string rule = R"({ topic: "Table", contract: { depth: 5 } })";
    CHECK_THAT(run_tool(world, check), Contains("needs attention") && Contains(rule));
    CHECK_THAT(run_tool(world, {"status", "--check"}), !Contains("Healthy"));
    SECTION("the rule ends that") {
        world.configure("  - " + rule + "\n", "");
        run_tool(world, {"reload"});
    }
    SECTION("so does dismiss") {
        run_tool(world, {"dismiss", "Table"});
        world.kill_daemon();
        world.start_daemon();
    }
    CHECK_THAT(run_tool_until(world, check, {"Healthy"}), Contains("Healthy"));
}

TEST_CASE("the daemon does not block a Fast DDS writer that has 50,000 rows", "[cpu:200]") {
    World world(keep_rule);
    world.start_daemon();
    TableProgram writer(world, fastdds, "writer", {});
    REQUIRE(writer.ask("service 40000") == "ok");
    // Processor time does not depend on the machine's load. One rewind takes over 10 s of it.
    const auto store = [&](const std::string& change) {
        REQUIRE(writer.ask(change) == "ok");
        const double before = std::stod(writer.ask("processor"));
        CHECK(test::wait_until([&] { return writer.ask("stored 500") == "ok"; }, patience));
        return std::stod(writer.ask("processor")) - before;
    };
    REQUIRE(store("write 0 50000 1") < 5);
    REQUIRE(store("write 0 1 2") < 5);
    CHECK(kept_samples(world, "Table") == 50'000);

    world.stop_daemon();
    world.start_daemon();
    REQUIRE(writer.ask("service 40000") == "ok");
    CHECK(store("write 0 1 3") < 5);
}

TEST_CASE("a reader has its history beside a Fast DDS writer that is too large to be probed") {
    World world(keep_rule);
    world.start_daemon();
    REQUIRE(edit(world, cyclone, {}, {"write 2500 1 1"}) == "ok");
    TableProgram writer(world, fastdds, "writer", {});
    REQUIRE(writer.edit({"write 0 2500 2"}) == "ok");
    for (const Vendor reader : both_vendors) {
        CHECK(read(world, reader, {}) == "0-2499=2 2500=1");
        world.stop_daemon();
        world.start_daemon();
    }
    writer.process.kill(SIGKILL);
    CHECK(read(world, cyclone, {}) == "0-2499=2 2500=1");
}

}  // namespace durability::interop::tables
