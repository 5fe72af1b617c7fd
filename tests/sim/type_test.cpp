// Types that become known late: a writer without key hashes may be gone before its type is
// described, and what it disposed must be disposed for late readers all the same.
#include "sim/world.hpp"

#include <catch2/catch.hpp>

namespace type_test {

using namespace durability;
using namespace durability::test;

namespace {

// Disposed, to a reader of a vendor that wants the key hash, which only the type gives.
void check_disposed(World& world, const ModelWriter& writer) {
    Application& listener = world.start_application(vendor::eprosima);
    const AppReader& reader = world.create_reader(listener, {.keyed = true});
    world.run(8s);
    CHECK(reader.numbers_of(writer.guid()) == "1 2");
}

}  // namespace

TEST_CASE("a writer is not acknowledged before somebody knows what it disposed") {
    World world;
    world.start_daemon();
    Application& talker = world.start_application(vendor::eclipse);
    talker.describe_types(world.now());
    ModelWriter& writer = world.create_writer(talker, {.keyed = true});
    // A busy machine: the first answers get lost.
    const MonoTime answers_from = after(world.now().mono, 2s);
    world.loses = [&](const Buffer& datagram) {
        return world.now().mono < answers_from && has_type_reply(datagram);
    };
    REQUIRE(world.run_until([&] { return writer.matched() == 1; }, 5s));
    world.write(writer);
    world.dispose(writer, 1);
    REQUIRE(world.run_until_kept(writer));
    world.end_application(talker, Ending::farewell);
    check_disposed(world, writer);
}

TEST_CASE("a writer with key hashes does not wait for a type, a writer without them does") {
    World world;
    world.start_daemon();
    world.loses = has_type_reply;
    Application& silent = world.start_application(vendor::eclipse);
    silent.describe_types(world.now());
    ModelWriter& waiting = world.create_writer(silent, {.keyed = true});
    REQUIRE(world.run_until([&] { return waiting.matched() == 1; }, 5s));
    world.write(waiting);
    Application& other = world.start_application(vendor::eprosima);
    ModelWriter& hashed = world.create_writer(other, {.keyed = true});
    REQUIRE(world.run_until([&] { return hashed.matched() == 1; }, 1s));
    world.write(hashed);
    CHECK(world.run_until_kept(hashed, 500ms));
    CHECK_FALSE(waiting.all_acknowledged());
    CHECK(world.run_until_kept(waiting, 5s));
}

TEST_CASE("withdrawing a topic that failed to open leaves the type timeout of another running") {
    World world;
    world.start_daemon();
    world.loses = has_type_reply;
    Application& silent = world.start_application(vendor::eclipse);
    silent.describe_types(world.now());
    ModelWriter& waiting = world.create_writer(silent, {.keyed = true});
    REQUIRE(world.run_until([&] { return waiting.matched() == 1; }, 5s));
    world.write(waiting);
    world.run(200ms);
    world.files().fail_all(Call::list, EIO);
    world.create_writer(silent, {.topic = "failed"});
    REQUIRE(world.run_until(
        [&] { return world.daemon().events_of(EventKind::AutoServeFailed) == 1; }, 1s));
    TopicRule never;
    never.topic = "failed";
    never.serve = ServeKind::never;
    world.config.topics.insert(world.config.topics.begin(), never);
    REQUIRE(world.reload().size() == 1);
    CHECK_FALSE(waiting.all_acknowledged());
    CHECK(world.run_until_kept(waiting, 5s));
}

// Fast DDS 3 makes key hashes by another rule than Fast DDS 2, and keeps to those it is told.
TEST_CASE("a stored sample tells a key hash only where its living writer tells one") {
    for (const VendorId writers : both_vendors) {
        CAPTURE(writers.value);
        World world;
        world.start_daemon();
        Application& talker = world.start_application(writers);
        talker.describe_types(world.now());
        ModelWriter& writer = world.create_writer(talker, {.keyed = true});
        REQUIRE(world.run_until([&] { return writer.matched() == 1; }, 5s));
        world.write(writer);
        REQUIRE(world.run_until_kept(writer));
        world.end_application(talker, Ending::farewell);
        Application& listener = world.start_application(vendor::eprosima);
        const AppReader& reader = world.create_reader(listener, {.keyed = true});
        REQUIRE(world.run_until([&] { return reader.count() == 1; }, 8s));
        CHECK(reader.received[0].has_key_hash == (writers == vendor::eprosima));
    }
}

TEST_CASE("a reader that describes the type otherwise is served, also if it never answers") {
    for (const auto reliability : {ReliabilityKind::reliable, ReliabilityKind::best_effort}) {
        CAPTURE(static_cast<int>(reliability));
        World world;
        world.start_daemon();
        Application& talker = world.start_application(vendor::eclipse);
        talker.describe_types(world.now());
        ModelWriter& writer = world.create_writer(talker, {.keyed = true});
        REQUIRE(world.run_until([&] { return writer.matched() == 1; }, 5s));
        world.write(writer);
        REQUIRE(world.run_until_kept(writer));
        world.end_application(talker, Ending::farewell);
        Application& listener = world.start_application(vendor::eprosima);
        const AppReader& reader = world.create_reader(
            listener,
            {.reliability = reliability, .keyed = true, .describes_type_otherwise = true});
        world.run(8s);
        CHECK(reader.numbers_of(writer.guid()) == "1");
    }
}

TEST_CASE("a reader with another type id is served after only the daemon's view of it expired") {
    for (const VendorId readers : both_vendors) {
        CAPTURE(readers.value);
        World world;
        world.start_daemon();
        const auto publish_and_end = [&] {
            Application& talker = world.start_application(vendor::eclipse);
            talker.describe_types(world.now());
            const Guid writer = world.write_history(talker, 1, {.keyed = true}).guid();
            world.end_application(talker, Ending::farewell);
            return writer;
        };
        const Guid first = publish_and_end();
        Application& listener = world.start_application(readers);
        const AppReader& reader =
            world.create_reader(listener, {.keyed = true, .describes_type_otherwise = true});
        world.run(8s);
        world.isolate(listener);
        world.run(13s);
        const Guid second = publish_and_end();
        world.rejoin(listener);
        world.run(30s);
        CHECK(reader.numbers_of(first) == "1");
        CHECK(reader.numbers_of(second) == "1");
    }
}

TEST_CASE("a writer does not wait for a type that nobody describes") {
    World world;
    world.start_daemon();
    Application& untold = world.start_application(vendor::eclipse);
    ModelWriter& alone = world.create_writer(untold, {.keyed = true});
    REQUIRE(world.run_until([&] { return alone.matched() == 1; }, 5s));
    world.write(alone);
    CHECK(world.run_until_kept(alone, 500ms));
}

TEST_CASE("a daemon that is killed while a writer waits for it loses nothing") {
    World world;
    world.start_daemon();
    Application& talker = world.start_application(vendor::eclipse);
    talker.describe_types(world.now());
    ModelWriter& writer = world.create_writer(talker, {.keyed = true});
    world.loses = has_type_reply;
    REQUIRE(world.run_until([&] { return writer.matched() == 1; }, 5s));
    world.write(writer);
    world.dispose(writer, 1);
    world.run(1s);
    REQUIRE_FALSE(writer.all_acknowledged());
    world.end_daemon(Ending::killed);
    world.loses = nullptr;
    world.start_daemon();
    world.run(3s);
    CHECK(writer.all_acknowledged());
    world.end_application(talker, Ending::farewell);
    check_disposed(world, writer);
}

TEST_CASE("whoever has the type of a topic can describe it after its writer") {
    World world;
    world.start_daemon();
    Application& talker = world.start_application(vendor::eclipse);
    talker.describe_types(world.now());
    ModelWriter& writer = world.create_writer(talker, {.keyed = true});
    world.loses = has_type_reply;
    REQUIRE(world.run_until([&] { return writer.matched() == 1; }, 5s));
    world.write(writer);
    world.dispose(writer, 1);
    // It is not held up for ever.
    REQUIRE(world.run_until_kept(writer));
    world.end_application(talker, Ending::killed);
    world.run(15s);
    world.loses = nullptr;

    SECTION("a late reader") {
        Application& other = world.start_application(vendor::eclipse);
        other.describe_types(world.now());
        world.create_reader(other, {.keyed = true});
        world.run(1s);
    }
    SECTION("a late reader, after a restart of the daemon") {
        world.end_daemon(Ending::killed);
        world.start_daemon();
        Application& other = world.start_application(vendor::eclipse);
        other.describe_types(world.now());
        world.create_reader(other, {.keyed = true});
        world.run(1s);
    }
    check_disposed(world, writer);
}

}  // namespace type_test
