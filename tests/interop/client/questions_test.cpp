// The questions of the client headers, in applications of both vendors beside real daemons.
#include "interop/client/client.hpp"
#include "interop/topologies/server.hpp"

#include "support/keystore.hpp"

#include <csignal>

namespace durability::interop::client_wire {

TEST_CASE("a reader has all that is stored when its wait for the history ends") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    const bool is_secured = GENERATE(false, true);
    CAPTURE(name(vendor), is_secured);
    test::Keystore keystore;
    keystore.add("/durabilityd");
    keystore.add("/talker");
    const std::string enclave = is_secured ? keystore.folder("/talker") : "";
    World world(table_rule(),
                is_secured ? fmt::format("security: {{ keystore: {}, enclave: /durabilityd }}\n",
                                         keystore.path())
                           : "");
    Client first(world, vendor, "reader", enclave);
    CHECK(first.ask("history 100") == "timeout");
    world.start_daemon();
    CHECK(first.history() == 0);

    Client ended(world, vendor, "writer durable", enclave);
    REQUIRE(ended.store(1, 100'000) == "ok");
    CHECK(ended.ask("history 0") == "bad_reader");
    ended.end();
    Client live(world, vendor, "writer latched", enclave);
    REQUIRE(live.store(2) == "ok");
    CHECK(Client(world, vendor, "reader", enclave).history() == 2);
    CHECK(first.history() == 2);

    world.kill_daemon();
    CHECK(first.ask("history 100") == "timeout");
    world.start_daemon();
    CHECK(first.history() == 2);
    // This writer seems alive, but sends nothing.
    live.process.kill(SIGSTOP);
    CHECK(Client(world, vendor, "reader", enclave).history() == 2);
    live.process.kill(SIGKILL);
}

TEST_CASE("the clients of a discovery server get answers", "[server]") {
    if (!topologies::has_server_program()) return;
    topologies::Server server;
    server.start();
    World world(table_rule(), server.setting());
    world.start_daemon();
    const Words environment{"ROS_DISCOVERY_SERVER=" + server.address()};
    Client first(world, Vendor::fastdds, "reader", "", environment);
    CHECK(first.history() == 0);
    topologies::await_output(world, {"status", "--json"}, R"("connected":true,"participants":1)");
    Client writer(world, Vendor::fastdds, "writer durable", "", environment);
    writer.await_matches(2);
    first.process.kill(SIGKILL);
    CHECK(writer.store(1) == "ok");
    CHECK(writer.ask("matched") == "2");
    writer.end();

    Client late(world, Vendor::fastdds, "reader", "", environment);
    CHECK(late.history() == 1);
    world.kill_daemon();
    world.start_daemon();
    CHECK(late.history() == 1);
}

TEST_CASE("samples are stored while a crashed reader is still matched") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    CAPTURE(name(vendor));
    World world(table_rule());
    world.start_daemon();
    Client reader(world, vendor, "reader");
    Client writer(world, vendor, "writer durable");
    writer.await_matches(2);
    REQUIRE(writer.store(1) == "ok");
    reader.await("1:1:new");
    reader.process.kill(SIGKILL);
    CHECK(writer.store(2) == "ok");
    CHECK(writer.ask("matched") == "2");
    CHECK(kept_samples(world, "Table") == 2);
}

TEST_CASE("a writer chooses how many daemons must have its samples") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    CAPTURE(name(vendor));
    World first(table_rule());
    World second(first.domain(), table_rule(), "");
    make_members(first, second);
    first.start_daemon();
    Client writer(first, vendor, "writer durable");
    REQUIRE(writer.store(1) == "ok");
    CHECK(writer.ask("copies 200") == "timeout");
    second.start_daemon();
    CHECK(writer.ask("copies 60000") == "ok");
    CHECK(kept_samples(second, "Table") == 1);

    first.kill_daemon();
    CHECK(writer.store(2) == "ok");
    CHECK(writer.ask("copies 200") == "timeout");
    CHECK(writer.ask("matched") == "2");
    CHECK(Client(first, vendor, "reader").history() == 2);
}

TEST_CASE("the header's readers do not call the listener of a Cyclone DDS participant") {
    const std::string kind = GENERATE("data", "readers");
    CAPTURE(kind);
    World world(table_rule(), "limits: { sample_size: 4KiB }\n");
    world.start_daemon();
    Client writer(world, Vendor::cyclone, "listen " + kind);
    writer.ask("writer durable");
    CHECK(writer.store(1) == "ok");
    CHECK(writer.store(2, 8'000) == "interrupted");
    CHECK(writer.ask("heard") == "0");
    writer.ask("reader");
    CHECK(test::wait_until([&] { return writer.ask("heard") != "0"; }, patience));
}

TEST_CASE("a one-shot writer causes no duplicate at a reader that it has matched") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    const bool is_log = GENERATE(false, true);
    CAPTURE(name(vendor), is_log);
    World world(table_rule(is_log ? "history: keep_all" : "history: keep_last, depth: 1"));
    world.start_daemon();
    Client reader(world, vendor, "reader");
    constexpr int writers = 5;
    for (int id = 1; id <= writers; ++id) {
        Client writer(world, vendor, is_log ? "writer durable" : "writer shallow");
        writer.await_matches(2);
        REQUIRE(writer.store(id) == "ok");
        writer.end();
    }
    REQUIRE(test::wait_until([&] { return has_settled(world, "Table"); }, patience));
    reader.await(":new", writers);
    CAPTURE(reader.taken);
    // A reader that takes more than 250 ms to acknowledge is missing from its writer's report.
    CHECK(reader.count(":duplicate") <= 1);
}

TEST_CASE("a late reader never sees a disposed row of a table as alive") {
    const Vendor from = GENERATE(from_range(both_vendors));
    World world(
        "  - { topic: jobs, serve: transient_local, contract: { history: keep_last, depth: 1 } "
        "}\n");
    world.start_daemon();
    const auto options = [](Words words) {
        words.insert(words.end(),
                     {"--topic", "jobs", "--type", "keyed", "--durability", "transient_local"});
        return words;
    };
    std::string operations;
    for (int job = 1; job <= 35; ++job)
        operations += job <= 20 ? fmt::format("w{} ", job) : fmt::format("d{} ", job - 20);
    const auto writer = world.publisher(from,
                                        options({"--ops",
                                                 operations,
                                                 "--size",
                                                 "20000",
                                                 "--history",
                                                 "keep_all",
                                                 "--wait-matched",
                                                 "1",
                                                 "--autodispose",
                                                 "no"}));
    REQUIRE(not_acknowledged(*writer).empty());
    meet(*writer, Fate::ended);
    for (const Vendor to : both_vendors) {
        const auto worker = world.subscriber(to, options({"--stay"}));
        REQUIRE(worker->wait_line(" id=20 ", patience));
        CAPTURE(name(from), name(to), worker->output());
        const auto count = [&](std::string_view part) {
            return std::ranges::count_if(worker->lines(), [&](const std::string& line) {
                return line.find(part) != std::string::npos;
            });
        };
        CHECK(count(" state=alive") == 5);
        CHECK(count(" valid=1 state=") == (to == Vendor::cyclone ? 20 : 5));
    }
}

TEST_CASE("sync waits until the other daemon has caught up") {
    using Catch::Contains;
    World first(table_rule());
    World second(first.domain(), table_rule(), "");
    make_members(first, second);
    first.start_daemon();
    Client writer(first, Vendor::cyclone, "writer durable");
    REQUIRE(writer.store(1) == "ok");
    writer.end();
    CHECK_THAT(run_tool(first, {"sync", "--timeout", "1s"}), Contains("0 of 1 other daemon"));
    CHECK_THAT(run_tool(first, {"sync", "all"}), Contains("COUNT is a number"));
    second.start_daemon();
    CHECK(run_tool(first, {"sync", "--timeout", "60s"}).find("timeout") == std::string::npos);
    CHECK(kept_samples(second, "Table") == 1);
    CHECK_THAT(run_tool(first, {"status"}), Contains("has caught up"));
    CHECK_THAT(ask_daemon(second, {"status"}), Contains("\"caught_up\""));
    CHECK_THAT(run_tool(first, {"sync", "2", "--timeout", "1s"}), Contains("only 1 other member"));
    CHECK_THAT(run_tool(first, {"purge", "Table", "--dry-run"}),
               Contains("reaches the member second"));
    second.configure("  - { topic: Table, serve: never }\n", "");
    INFO(run_tool(second, {"reload"}));
    CHECK_THAT(run_tool(first, {"sync", "--timeout", "60s"}), Contains("does not keep Table"));
    second.kill_daemon();
    CHECK_THAT(run_tool(first, {"sync", "--timeout", "1s"}), Contains("0 of 1 other daemon"));
    CHECK_THAT(run_tool_until(first, {"status"}, {"does not answer"}), Contains("does not answer"));
}

}  // namespace durability::interop::client_wire
