// Vendors and releases whose announcements and HEARTBEATs mean something else than those of Cyclone
// DDS 0.10 and Fast DDS 2.9 (rtps-interop.md, section 0).
#include "sim/days/ros_process.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace other_vendors_test {

using namespace durability;
using namespace durability::test;

namespace {

constexpr VendorId unlisted{0x0123};

// An endpoint of Fast DDS from 3.3 on: it announces HISTORY, and no DURABILITY_SERVICE.
EndpointChoice with_history(EndpointChoice choice, History history) {
    choice.depth = history.kind == HistoryKind::keep_all ? 400 : history.depth;
    choice.applies_depth = true;
    choice.adjust = [history](discovery::EndpointData& data) {
        data.qos.history = history;
        data.qos.durability_service.reset();
    };
    return choice;
}

void say(World& world, Application& talker, ModelWriter& writer, int first, int last) {
    for (int value = first; value <= last; ++value) {
        world.say(talker, writer, Buffer{0, 1, 0, 0, static_cast<std::uint8_t>(value), 0, 0, 0});
        world.run(10ms);
    }
}

// What the application gets. A reader of Connext drops a sample whose identity it has had.
std::vector<int> values_of(const AppReader& reader) {
    std::vector<int> values;
    std::set<SampleId> had;
    for (const Delivered& sample : reader.received) {
        if (had.insert(sample.id).second || reader.data.vendor != vendor::rti)
            values.push_back(sample.words.at(4));
    }
    return values;
}

void expect_history(const AppReader& reader, int last) {
    const std::vector<int> values = values_of(reader);
    CAPTURE(values);
    CHECK(std::ssize(std::set<int>(values.begin(), values.end())) == last);
    REQUIRE_FALSE(values.empty());
    CHECK(values.back() == last);
}

TEST_CASE("a latched Fast DDS writer that announces its depth keeps it after a crash") {
    const bool is_kept = GENERATE(false, true);
    const bool is_second = GENERATE(false, true);
    CAPTURE(is_kept, is_second);
    World world;
    world.use_hosts(1);
    world.config = covering_config();
    if (is_kept) world.config.topics = World().config.topics;
    world.start_daemon();
    world.run(5s);
    const EndpointChoice alarms{.topic = "rt/alarms"};
    Application& talker = world.start_application(vendor::eprosima, Placement{});
    if (is_second) world.create_writer(talker, with_history(alarms, {}));
    ModelWriter& writer =
        world.create_writer(talker, with_history(alarms, {HistoryKind::keep_last, 10}));
    world.run(1s);
    for (int value = 1; value <= 12; ++value) {
        say(world, talker, writer, value, value);
        world.run(300ms);
    }
    world.end_application(talker, Ending::killed);
    world.run(25s);
    const AppReader& reader =
        world.create_reader(world.start_application(vendor::eclipse, Placement{}), alarms);
    world.run(5s);
    CHECK(fmt::format("{}", fmt::join(values_of(reader), " ")) == numbers(3, 12));
}

TEST_CASE("a KEEP_ALL writer with unannounced limits is not trusted to hold its whole range") {
    World world;
    world.applications_describe_types = true;
    world.config.topics.front().contract.history = ContractHistory::keep_all;
    world.start_daemon();
    // Its resource limit is one sample for each instance.
    EndpointChoice table = with_history({.keyed = true}, {HistoryKind::keep_all, 1});
    table.depth = 1;
    Application& talker = world.start_application(vendor::eprosima);
    ModelWriter& writer = world.create_writer(talker, table);
    world.run(1s);
    for (const int key : {1, 2, 2, 2}) {
        world.change(talker, writer, {static_cast<std::uint8_t>(key)});
        world.run(100ms);
    }
    world.run(10s);
    const AppReader& reader = world.create_reader(world.start_application(vendor::eprosima),
                                                  {.depth = 10, .keyed = true});
    world.run(10s);
    std::set<std::int64_t> got;
    for (const Delivered& sample : reader.received)
        got.insert(sample.id.number.value);
    CHECK(got == std::set<std::int64_t>{1, 2, 3, 4});
    CHECK(reader.received.back().id.number.value == 4);
}

TEST_CASE("a latched KEEP_ALL writer asks for a log, also of what its own limit has dropped") {
    const VendorId readers = GENERATE(vendor::eprosima, vendor::eclipse);
    World world;
    world.applications_describe_types = true;
    world.config.topics.front().contract = {};
    world.start_daemon();
    EndpointChoice log = with_history({.keyed = true}, {HistoryKind::keep_all, 1});
    log.depth = 2;
    Application& talker = world.start_application(vendor::eprosima);
    ModelWriter& writer = world.create_writer(talker, log);
    world.run(1s);
    for (const int key : {1, 2, 2, 2, 2}) {
        world.change(talker, writer, {static_cast<std::uint8_t>(key)});
        world.run(100ms);
    }
    world.run(10s);
    const AppReader& reader =
        world.create_reader(world.start_application(readers), {.keyed = true});
    world.run(10s);
    std::set<std::int64_t> got;
    for (const Delivered& sample : reader.received)
        got.insert(sample.id.number.value);
    CHECK(got == std::set<std::int64_t>{1, 2, 3, 4, 5});
}

TEST_CASE("the number that OpenDDS takes to wait for acknowledgments is no gap") {
    const VendorId readers = GENERATE(vendor::opendds, vendor::eclipse);
    const Duration pause = GENERATE(0s, 5s);
    CAPTURE(readers.value, pause.count());
    World world;
    world.config.topics.front().contract.history = ContractHistory::keep_last;
    world.config.topics.front().contract.depth = 1;
    world.start_daemon();
    Application& talker = world.start_application(vendor::opendds);
    ModelWriter& writer = world.create_writer(talker, {});
    world.run(20s);
    say(world, talker, writer, 7, 7);
    writer.request_acknowledgments(world.now());
    REQUIRE(world.run_until([&] { return writer.all_acknowledged(); }, 5s));
    world.end_application(talker, Ending::killed);
    world.run(pause);
    const AppReader& reader = world.create_reader(world.start_application(readers), {.depth = 1});
    world.run(30s);
    CHECK(values_of(reader) == std::vector{7});
}

TEST_CASE(
    "a reader of another vendor gets the history beside a live writer, and ends with the newest") {
    const VendorId readers = GENERATE(vendor::rti, vendor::opendds, dust_dds, unlisted);
    const VendorId writers = GENERATE(vendor::eprosima, vendor::eclipse, vendor::opendds);
    CAPTURE(readers.value, writers.value);
    World world;
    world.config.topics.front().contract.depth = 10;
    world.start_daemon();
    Application& talker = world.start_application(writers);
    ModelWriter& writer = world.create_writer(talker, {.depth = 1, .applies_depth = true});
    world.run(1s);
    say(world, talker, writer, 1, 10);
    world.run(20s);
    // KEEP_LAST 1 is what a missing HISTORY is read as.
    const AppReader& reader = world.create_reader(world.start_application(readers), {.depth = 1});
    world.run(30s);
    expect_history(reader, 10);
}

TEST_CASE(
    "a reader that drops repeats ends with the newest value of a writer that dies beside it") {
    World world;
    world.reports_unreachable = true;
    world.config.topics.front().contract.depth = 10;
    world.start_daemon();
    Application& talker = world.start_application(vendor::eprosima);
    ModelWriter& writer = world.create_writer(talker, {.depth = 3, .applies_depth = true});
    world.run(1s);
    say(world, talker, writer, 1, 10);
    world.run(20s);
    const AppReader& reader = world.create_reader(world.start_application(vendor::rti), {});
    world.run(GENERATE(5ms, 20ms, 100ms, 1'000ms));
    world.end_application(talker, Ending::killed);
    world.run(30s);
    expect_history(reader, 10);
}

TEST_CASE("a late reader of an ended writer is told whose samples it gets") {
    World world;
    world.start_daemon();
    Application& talker = world.start_application(vendor::eprosima);
    const ModelWriter& writer = world.write_history(talker, 3);
    world.end_application(talker, Ending::farewell);
    world.run(20s);
    const AppReader& reader = world.create_reader(world.start_application(vendor::rti), {});
    world.run(5s);
    CHECK(reader.numbers_of(writer.guid()) == numbers(1, 3));
}

TEST_CASE("OpenDDS is recorded and served across hosts, unless its endpoints keep to loopback") {
    const std::size_t writers_host = GENERATE(0U, 1U);
    const bool is_on_loopback = GENERATE(false, true);
    CAPTURE(writers_host, is_on_loopback);
    World world;
    world.use_hosts(2);
    world.start_daemon();
    world.run(5s);
    Application& talker = world.start_application(vendor::opendds, Placement{writers_host});
    EndpointChoice choice;
    choice.adjust = [&](discovery::EndpointData& data) {
        if (is_on_loopback)
            data.unicast = {Locator::udp_v4(loopback_address, talker.locator().physical_port())};
    };
    ModelWriter& writer = world.create_writer(talker, choice);
    world.run(1s);
    world.write(writer, 3);
    world.run(1s);
    world.end_application(talker, Ending::farewell);
    world.run(20s);
    const AppReader& near =
        world.create_reader(world.start_application(vendor::opendds, Placement{0}), {});
    const AppReader& far =
        world.create_reader(world.start_application(vendor::opendds, Placement{1}), {});
    world.run(10s);
    CHECK(near.numbers_of(writer.guid()) == (is_on_loopback && writers_host == 1 ? "" : "1 2 3"));
    CHECK(far.numbers_of(writer.guid()) == (is_on_loopback ? "" : "1 2 3"));
}

}  // namespace
}  // namespace other_vendors_test
