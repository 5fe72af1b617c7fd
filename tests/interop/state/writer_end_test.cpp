// What the end of a writer does to its instances: autodispose, and cleanup_delay.
#include "interop/sample_line.hpp"
#include "steps.hpp"

#include <catch2/catch.hpp>

#include <csignal>
#include <thread>

namespace durability::interop::state::writer_end_test {
namespace {

Words keyed() {
    return {"--type", "keyed"};
}

// A Cyclone DDS writer with autodispose, which is the default.
Peer write_table(const World& world, const std::string& topic, const std::string& ops = "w1 w2") {
    return publish(world,
                   Vendor::cyclone,
                   keyed() + Words{"--topic", topic, "--durability", "persistent", "--ops", ops});
}

TEST_CASE("deleting a writer with autodispose disposes for late readers as for present ones") {
    World world;
    world.start_daemon();
    const Peer writer = write_table(world, "table");
    const Peer present = join(world, Vendor::cyclone, "table", keyed());
    const auto present_has = [&](const std::string& table) {
        return test::wait_until([&] { return taken_by(*present).table == table; }, patience);
    };
    REQUIRE(writer->wait_line("MATCHED 2", patience));
    operate(*writer, "w1 w2");
    REQUIRE(present_has("1=3 2=4"));
    end_last_writer(world, *writer, "table");
    const std::string disposed = "1=3,disposed 2=4,disposed";
    CHECK(present_has(disposed));
    CHECK(leave_when_served(world, *present, "table").table == disposed);

    // Fast DDS cannot take a value together with its dispose, and must never see the row alive.
    const auto check_late = [&] {
        for (const Vendor vendor : both_vendors) {
            const Peer reader = join(world, vendor, "table", keyed());
            CHECK(leave_when_served(world, *reader, "table").table ==
                  (vendor == Vendor::cyclone ? disposed : "1=disposed 2=disposed"));
        }
    };
    check_late();
    check_output(
        world, {"explain", "table"}, {"autodispose_unregistered_instances", "autodispose: false"});
    world.kill_daemon();
    world.start_daemon();
    check_late();
    world.stop_daemon();
}

TEST_CASE("a rule with autodispose: false keeps the instances of a deleted writer alive") {
    World world("  - {topic: table, autodispose: false}\n");
    world.start_daemon();
    end_last_writer(world, *write_table(world, "table"), "table");
    check_late_readers(world, "table", keyed(), "1=1 2=2");
    world.stop_daemon();
}

TEST_CASE("the expired lease of a writer with autodispose disposes nothing", "[cpu:50]") {
    World world;
    world.start_daemon();
    end_last_writer(world, *write_table(world, "table"), "table", Fate::killed);
    check_late_readers(world, "table", keyed(), "1=1 2=2");
    world.stop_daemon();
}

TEST_CASE("the daemon revives no instance that a reader has disposed at its writer's end") {
    const bool is_history = GENERATE(false, true);
    const bool restarts = GENERATE(false, true);
    CAPTURE(is_history, restarts);
    World world(is_history ? "  - {topic: table, contract: {history: keep_all}}\n" : "");
    world.start_daemon();
    const Peer other = write_table(world, "table", "w9");
    const Peer present = join(world, Vendor::cyclone, "table", keyed());
    await_value(*present, 9, 1);
    const Peer writer =
        world.publisher(Vendor::cyclone,
                        keyed() + Words{"--topic", "table", "--durability", "persistent"} +
                            Words{"--ops", "w1 w2", "--start-seq", "2", "--wait-matched", "2"});
    await_value(*present, 2, 3);
    REQUIRE(not_acknowledged(*writer).empty());
    REQUIRE(test::wait_until([&] { return has_settled(world, "table"); }, patience));
    // The reader is unreachable while the next values are written, and takes them afterwards.
    present->kill(SIGSTOP);
    writer->write_line("ops w3 w4");
    REQUIRE(test::wait_until([&] { return kept_samples(world, "table") == 5; }, patience));
    std::this_thread::sleep_for(2s);
    if (restarts) {
        world.stop_daemon();
        present->kill(SIGCONT);
        await_value(*present, 4, 5);
        meet(*writer, Fate::ended);
    } else {
        meet(*writer, Fate::killed);
        present->kill(SIGCONT);
    }
    const std::string disposed = "3=4,disposed 4=5,disposed 9=1";
    CHECK(test::wait_until([&] { return taken_by(*present).table.ends_with(disposed); }, patience));
    if (restarts) world.start_daemon();
    const auto is_resent = [&] { return taken_by(*present).values[4].size() > 1; };
    // A value is not resent after an outage, in which its writer may have replaced it.
    if (is_history || !restarts) CHECK(test::wait_until(is_resent, patience));
    CHECK_THAT(leave_when_served(world, *present, "table").table, Catch::EndsWith(disposed));
    for (const SampleLine& sample : sample_lines(*present)) {
        if (sample.is_from_daemon() && (sample.key == 3 || sample.key == 4))
            CHECK(sample.state == "disposed");
    }
    check_late_readers(world, "table", keyed(), "1=2 2=3 3=4 4=5 9=1");
    world.stop_daemon();
}

TEST_CASE("cleanup_delay removes alive instances and says so, unless cleanup is disposed",
          "[cpu:5]") {
    World world(
        "  - {topic: ended, autodispose: false, contract: {cleanup_delay: 1s}}\n"
        "  - {topic: disposed, autodispose: false, contract: {cleanup_delay: 1s, cleanup: "
        "disposed}}\n");
    world.start_daemon();
    // The writer of `ended` is the later one, so its expiry shows that both delays have passed.
    for (const std::string topic : {"disposed", "ended"})
        end_last_writer(world, *write_table(world, topic, "w1 w2 d2"), topic);
    check_event(
        world, "WriterExpired", {"topic=ended", "alive instances", "contract.cleanup: disposed"});
    const auto is_cleaned = [&] {
        return kept_samples(world, "ended") == 0 && kept_samples(world, "disposed") == 1;
    };
    CHECK(test::wait_until(is_cleaned, patience));
    check_late_readers(world, "disposed", keyed(), "1=1");
    world.stop_daemon();
}

}  // namespace
}  // namespace durability::interop::state::writer_end_test
