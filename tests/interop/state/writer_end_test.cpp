// What the end of a writer does to its instances: autodispose, and cleanup_delay.
#include "steps.hpp"

#include <catch2/catch.hpp>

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

    check_late_readers(world, "table", keyed(), disposed);
    check_output(
        world, {"explain", "table"}, {"autodispose_unregistered_instances", "autodispose: false"});
    world.kill_daemon();
    world.start_daemon();
    check_late_readers(world, "table", keyed(), disposed);
    world.stop_daemon();
}

TEST_CASE("a rule with autodispose: false keeps the instances of a deleted writer alive") {
    World world("  - {topic: table, autodispose: false}\n");
    world.start_daemon();
    end_last_writer(world, *write_table(world, "table"), "table");
    check_late_readers(world, "table", keyed(), "1=1 2=2");
    world.stop_daemon();
}

TEST_CASE("the expired lease of a writer with autodispose disposes nothing") {
    World world;
    world.start_daemon();
    end_last_writer(world, *write_table(world, "table"), "table", Fate::killed);
    check_late_readers(world, "table", keyed(), "1=1 2=2");
    world.stop_daemon();
}

TEST_CASE("cleanup_delay removes alive instances and says so, unless cleanup is disposed") {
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
