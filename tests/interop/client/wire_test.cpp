// The waits and the filter in applications of both vendors, beside the real daemon.
#include "interop/client/client.hpp"

#include "support/keystore.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::client_wire {

TEST_CASE("an application's reader is not taken for the service") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    CAPTURE(name(vendor));
    World world(table_rule());
    const Client reader(world, vendor, "reader");
    Client writer(world, vendor, "writer durable");
    writer.await_matches(1);
    CHECK(writer.ask("service 100") == "timeout");
    CHECK(writer.stored() == "interrupted");

    world.start_daemon();
    CHECK(writer.store(1) == "ok");
    world.kill_daemon();
    writer.ask("write 2 8");
    CHECK(writer.ask("stored 300") == "timeout");
    world.start_daemon();
    CHECK(writer.stored() == "ok");
    CHECK(kept_samples(world, "Table") == 2);

    Client unreliable(world, vendor, "writer best_effort");
    CHECK(unreliable.service() == "bad_writer");
    CHECK(unreliable.stored() == "bad_writer");
}

TEST_CASE("a daemon that goes away between the waits makes the second one fail") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    CAPTURE(name(vendor));
    World world(table_rule(), "network_lease: 3s\n");
    world.start_daemon();
    Client writer(world, vendor, "writer durable");
    Client waiting(world, vendor, "writer durable");
    REQUIRE(writer.store(1) == "ok");
    REQUIRE(waiting.service() == "ok");
    world.kill_daemon();
    writer.ask("write 2 8");
    waiting.ask("write 3 8");
    CHECK(waiting.stored() == "interrupted");

    // The same reader is back before this writer looks.
    writer.await_matches(0);
    world.start_daemon();
    writer.await_matches(1);
    CHECK(writer.stored() == "interrupted");
    CHECK(writer.store(2) == "ok");
}

TEST_CASE("a second daemon counts only if it was there before the write") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    CAPTURE(name(vendor));
    World first(table_rule(), "shutdown: goodbye\n");
    World second(first.domain(), table_rule(), "");
    make_members(first, second);
    first.start_daemon();
    Client early(first, vendor, "writer durable");
    Client late(first, vendor, "writer durable");
    REQUIRE(early.service() == "ok");
    second.start_daemon();
    early.await_matches(2);
    late.await_matches(2);
    REQUIRE(late.store(1) == "ok");
    REQUIRE(late.service() == "ok");
    first.stop_daemon();
    late.ask("write 2 8");
    CHECK(late.stored() == "ok");
    CHECK(kept_samples(second, "Table") == 2);
    early.await_matches(1);
    CHECK(early.stored() == "interrupted");
}

TEST_CASE("a rejected sample is not reported as stored") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    const bool is_secured = GENERATE(false, true);
    CAPTURE(name(vendor), is_secured);
    test::Keystore keystore;
    keystore.add("/durabilityd");
    keystore.add("/talker");
    const std::string enclave = is_secured ? keystore.folder("/talker") : "";
    std::string options = "limits: { sample_size: 4KiB }\n";
    if (is_secured)
        options +=
            fmt::format("security: {{ keystore: {}, enclave: /durabilityd }}\n", keystore.path());
    World world(table_rule("history: keep_all, max_samples: 2"), options);
    world.start_daemon();
    Client large(world, vendor, "writer durable", enclave);
    Client writer(world, vendor, "writer durable", enclave);
    CHECK(writer.store(1) == "ok");
    CHECK(large.store(2, 8'000) == "interrupted");
    // The mark has changed, but for another writer.
    writer.ask("write 3 8");
    CHECK(writer.stored() == "ok");
    CHECK(writer.store(4) == "interrupted");
    CHECK(kept_samples(world, "Table") == 2);
}

TEST_CASE("a writer can store again after a rejection") {
    World world(table_rule("history: keep_all, max_samples_per_instance: 1"));
    world.start_daemon();
    Client cyclone(world, Vendor::cyclone, "writer durable");
    Client fast(world, Vendor::fastdds, "writer durable");
    REQUIRE(cyclone.store(1) == "ok");
    REQUIRE(fast.store(2) == "ok");
    CHECK(cyclone.store(1) == "interrupted");
    CHECK(fast.store(2) == "interrupted");
    CHECK(cyclone.store(3) == "ok");
    CHECK(fast.store(4) == "ok");
    CHECK(kept_samples(world, "Table") == 4);
}

TEST_CASE("a log entry that its writer has overwritten is not reported as stored") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    CAPTURE(name(vendor));
    World world(table_rule());
    world.start_daemon();
    Client writer(world, vendor, "writer shallow");
    REQUIRE(writer.store(1) == "ok");
    world.kill_daemon();
    writer.ask("write 1 8");
    writer.ask("write 1 8");
    world.start_daemon();
    CHECK(writer.stored() == "interrupted");
}

TEST_CASE("a writer that the daemon matches but does not keep finds no service") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    const bool is_refused = GENERATE(false, true);
    CAPTURE(name(vendor), is_refused);
    World world(is_refused ? table_rule() : "", is_refused ? "limits: { served_groups: 1 }\n" : "");
    world.start_daemon();
    Client kept(world, Vendor::cyclone, "writer durable");
    REQUIRE(kept.store(1) == "ok");
    Client writer(world, vendor, "writer latched");
    writer.await_matches(1);
    // The writer can match an existing reader before the daemon has judged it.
    writer.ask("service 0");
    writer.ask("write 2 8");
    CHECK(writer.stored() == "interrupted");
    CHECK(writer.ask("service 100") == "timeout");
    CHECK(kept.store(3) == "ok");
    if (is_refused) return;
    world.configure(table_rule(), "");
    run_tool(world, {"reload"});
    CHECK(writer.store(2) == "ok");
}

TEST_CASE("the filter knows a replayed sample after its writer has gone") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    CAPTURE(name(vendor));
    World world(table_rule());
    world.start_daemon();
    Client earlier(world, vendor, "writer latched");
    REQUIRE(earlier.store(1) == "ok");
    REQUIRE(earlier.store(1) == "ok");
    REQUIRE(earlier.store(1) == "ok");
    earlier.end();
    Client writer(world, vendor, "writer latched");
    REQUIRE(writer.store(1) == "ok");
    REQUIRE(writer.store(2) == "ok");
    world.stop_daemon();
    Client reader(world, vendor, "reader");
    reader.await("1:1:new");
    reader.await("2:2:new");
    writer.end();
    // Cyclone DDS now frees the instances, and gives them other handles when they return.
    if (vendor == Vendor::cyclone) reader.await("gone", 2);
    // Fast DDS 2.9 does not announce KEEP_ALL, so only the mark exempts its reader from the veto.
    if (vendor == Vendor::fastdds) REQUIRE(reader.ask("history 1") != "ok");
    world.start_daemon();
    reader.await("2:2:duplicate");
    reader.await("1:1:restore");
    CAPTURE(reader.taken);
    CHECK(reader.count(":new") == 2);
    CHECK(reader.count(":older") == 3);
}

}  // namespace durability::interop::client_wire
