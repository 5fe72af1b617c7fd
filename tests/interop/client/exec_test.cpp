// Writers that end at once: `durabilityctl exec` saves their samples, and otherwise the daemon
// reports the loss.
#include "interop/client/client.hpp"

#include "support/places.hpp"
#include "support/run_tool.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <csignal>

namespace durability::interop::exec_test {
namespace {

using Catch::Contains;

std::unique_ptr<test::Process> start_exec(Words words) {
    words.insert(words.begin(), "exec");
    return std::make_unique<test::Process>(
        test::Launch{test::program_path("durabilityctl"),
                     words,
                     {"ASAN_OPTIONS=verify_asan_link_order=0:detect_leaks=0"}});
}

test::Ran run_exec(const Words& words) {
    const auto process = start_exec(words);
    return {process->wait(patience).value_or(test::Ended{}).status, process->output()};
}

test::Ran run_unmodified(const World& world,
                         const std::string& timeout,
                         const std::string& kind,
                         const std::string& deleted) {
    return run_exec({"--timeout",
                     timeout,
                     test::program_path("loader_client"),
                     test::program_path("libunmodified_client.so"),
                     std::to_string(world.domain()),
                     kind,
                     deleted});
}

}  // namespace

TEST_CASE("exec stores all that an unmodified Cyclone DDS program writes at once") {
    const std::string kind = GENERATE("writer", "topic");
    const std::string deleted = GENERATE("writer", "participant", "static", "none");
    CAPTURE(kind, deleted);
    World world;
    world.start_daemon();
    const test::Ran ran = run_unmodified(world, "60s", kind, deleted);
    CHECK(ran.status == 7);
    CHECK(ran.output.empty());
    world.kill_daemon();
    world.start_daemon();
    const auto reader = world.subscriber(Vendor::fastdds,
                                         {"--topic",
                                          "Table",
                                          "--type",
                                          "keyed",
                                          "--durability",
                                          "transient_local",
                                          "--expect",
                                          "3"});
    CHECK(summaries(*reader).at(0).valid == 3);
    CHECK_THAT(run_tool(world, {"status"}), !Contains("attention"));
}

TEST_CASE("exec bounds its waits, and says in one line what has failed") {
    World world;
    const auto lines_of = [&](const std::string& kind) {
        const test::Ran ran = run_unmodified(world, "0.2", kind, "participant");
        CHECK(ran.status == 7);
        return ran.output;
    };
    CHECK(lines_of("writer") ==
          "durabilityctl exec: Table: no durabilityd stores this topic; samples may be lost\n");
    CHECK(lines_of("best_effort") ==
          "durabilityctl exec: Table: only a RELIABLE writer can wait for durabilityd\n");
    CHECK(lines_of("latched").empty());

    world.start_daemon();
    const auto writer = start_exec({"--timeout",
                                    "5s",
                                    test::program_path("peer_cyclone"),
                                    "pub",
                                    "--domain",
                                    std::to_string(world.domain()),
                                    "--durability",
                                    "persistent",
                                    "--count",
                                    "1",
                                    "--wait-matched",
                                    "0"});
    REQUIRE(not_acknowledged(*writer).empty());
    world.daemon().kill(SIGSTOP);
    writer->write_line("write 1");
    writer->write_line("exit");
    CHECK(writer->wait_line("durabilityd has not confirmed all samples as stored", patience));
    world.daemon().kill(SIGCONT);
}

TEST_CASE("exec leaves other programs, their arguments and their status alone") {
    const test::Ran ran =
        run_exec({"sh", "-c", R"(echo "$@"; exit 3)", "sh", "--version", "--", "-x"});
    CHECK(ran.status == 3);
    CHECK(ran.output == "--version -- -x\n");
    CHECK(run_exec({"grep", "-c", "libstdc++", "/proc/self/maps"}).output == "0\n");
    CHECK(run_exec({"no-such-program"}).status == 127);
    CHECK(run_exec({}).status == 64);
}

TEST_CASE("a writer that exits before it has matched the daemon is reported") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    const std::string kind = GENERATE("durable", "latched");
    const bool has_earlier_value = GENERATE(false, true);
    CAPTURE(name(vendor), kind, has_earlier_value);
    World world(client_wire::table_rule("history: keep_last"));
    world.start_daemon();
    if (has_earlier_value) {
        client_wire::Client earlier(world, vendor, "writer " + kind);
        REQUIRE(earlier.store(1) == "ok");
        earlier.end();
    }
    client_wire::Client hasty(world, vendor, "reader");
    hasty.history();
    world.daemon().kill(SIGSTOP);
    hasty.ask("writer " + kind);
    hasty.ask("write 2 8");
    hasty.end();
    world.daemon().kill(SIGCONT);
    // The daemon's reader of an earlier writer may be known, and then gets the sample.
    std::string status;
    const auto is_accounted_for = [&] {
        status = run_tool(world, {"status"});
        return status.find("a writer ") != std::string::npos ||
               kept_samples(world, "Table") >= (has_earlier_value ? 2 : 1);
    };
    const bool is_true = test::wait_until(is_accounted_for, patience);
    CAPTURE(status, world.daemon().output());
    CHECK(is_true);
}

}  // namespace durability::interop::exec_test
