// What the daemon sends when nothing happens: that it is there, and nothing else (semantics.md,
// section 7: no traffic in steady state).
#include "sim/world.hpp"

#include "wire/message_reader.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <set>
#include <vector>

namespace idle_test {

using namespace durability;
using namespace durability::test;

namespace {

// Nothing but the announcement of a participant (RTPS 2.5, 8.5.3).
bool only_announces(const Buffer& datagram) {
    wire::MessageReader message(datagram);
    while (const auto next = message.next()) {
        if (!*next) return false;
        const auto* data = std::get_if<wire::Data>(&**next);
        if (data == nullptr || data->writer != entity::spdp_writer) return false;
    }
    return true;
}

bool announces_second_reader(const Buffer& datagram) {
    wire::MessageReader message(datagram);
    if (!message.header() || message.header()->vendor != vendor::eclipse) return false;
    for (auto next = message.next(); next && *next; next = message.next()) {
        const auto* data = std::get_if<wire::Data>(&**next);
        if (data != nullptr && data->writer == entity::subscriptions_writer &&
            data->number.value == 2)
            return true;
    }
    return false;
}

}  // namespace

TEST_CASE("a reader that waits for the announcement of a sibling is not polled") {
    World world;
    world.start_daemon();
    Application& talker = world.start_application(vendor::eclipse);
    world.write_history(talker, 5);
    world.end_application(talker, Ending::farewell);
    Application& listener = world.start_application(vendor::eclipse);
    world.run(5s);
    // The history first waits for the writers of this new participant.
    world.start_application(vendor::eclipse);
    world.run(10ms);
    const AppReader& reader = world.create_reader(listener, {.depth = 1});
    world.loses = announces_second_reader;
    for (const char* const topic : {"second", "third"}) {
        world.run(10ms);
        world.create_reader(listener, {.topic = topic});
    }

    std::set<MonoTime> deadlines;
    world.run_watching([&] { deadlines.insert(world.daemon().next_deadline()); }, 700ms);
    REQUIRE(reader.count() == 0);
    CHECK(deadlines.size() < 60);

    world.loses = {};
    const auto& endpoints = world.daemon().service().view().replay_side.sedp();
    REQUIRE(world.run_until([&] { return !endpoints.lacks_readers_of(listener.prefix()); }, 5s));
    CHECK(world.run_until([&] { return reader.count() == 5; }, 20ms));
}

TEST_CASE("with a hundred topics and twenty readers at rest only participants are announced") {
    World world;
    world.start_daemon();
    std::vector<ModelWriter*> writers;
    std::vector<const AppReader*> readers;
    for (int process = 0; process < 10; ++process) {
        Application& application =
            world.start_application(process % 2 == 0 ? vendor::eclipse : vendor::eprosima);
        for (int topic = 0; topic < 10; ++topic) {
            const std::string name = fmt::format("topic {}", process * 10 + topic);
            writers.push_back(&world.create_writer(application, {.topic = name}));
        }
    }
    world.run(3s);
    for (ModelWriter* writer : writers)
        world.write(*writer, 5);
    world.run(3s);
    for (int process = 0; process < 10; ++process) {
        Application& application =
            world.start_application(process % 2 == 0 ? vendor::eclipse : vendor::eprosima);
        for (int topic = 0; topic < 2; ++topic) {
            const std::string name = fmt::format("topic {}", process * 7 + topic);
            readers.push_back(&world.create_reader(application, {.topic = name}));
        }
    }
    world.run(30s);
    REQUIRE(world.daemon().service().groups().all().size() == 100);
    for (const AppReader* reader : readers)
        REQUIRE(reader->received.size() == 5);

    std::size_t others = 0;
    std::size_t sent = 0;
    world.watches = [&](const Buffer& datagram, std::size_t addresses) {
        sent += addresses;
        if (!only_announces(datagram)) ++others;
    };
    world.run(60s);
    CHECK(others == 0);
    // Two participants: to the group every tenth of the lease of 30 s, and to each of the twenty
    // processes every third.
    CHECK(sent >= 2 * 20);
    CHECK(sent <= 2 * (20 + 20 * 6) + 4);
}

}  // namespace idle_test
