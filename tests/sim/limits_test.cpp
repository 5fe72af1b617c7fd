// What is refused at a limit, how that is told, and that nothing else is hurt.
#include "sim/world.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <string>
#include <vector>

namespace limits_test {

using namespace durability;
using namespace durability::test;
using Catch::Contains;

namespace {

const EndpointChoice transient{.durability = DurabilityKind::transient};
const EndpointChoice persistent{.durability = DurabilityKind::persistent};

// Events of the daemon whose line has `text`.
std::ptrdiff_t reported(World& world, const std::string& text) {
    const std::vector<Event> events = world.daemon().events();
    return std::ranges::count_if(
        events, [&](const Event& event) { return to_line(event).find(text) != std::string::npos; });
}

LimitStatus limit_of(World& world, std::string_view name) {
    const auto limits = world.daemon().status().limits;
    const auto found = std::ranges::find(limits, name, &LimitStatus::limit);
    REQUIRE(found != limits.end());
    return *found;
}

using Use = LimitStatus::Use;

std::string reason_of(const TopicExplanation& topic, const AppReader& reader) {
    const auto found = std::ranges::find(topic.readers, reader.data.guid, &ReaderExplanation::guid);
    return found == topic.readers.end() ? "it is not explained" : found->reason;
}

// The writer is not served, and matches one reader of the daemon all the same.
void check_not_held_up(World& world, ModelWriter& refused) {
    world.run(200ms);
    world.write(refused, 3);
    CHECK(world.run_until([&] { return refused.all_acknowledged(); }, 5s));
    CHECK(refused.matched() == 1);
}

}  // namespace

TEST_CASE("a writer beyond a limit of names is not known, and the limit is named") {
    World world;
    world.config.limits.partitions_per_endpoint = 2;
    world.start_daemon();
    EndpointChoice choice = transient;
    choice.partitions = {"a", "b", "c"};
    const ModelWriter& writer =
        world.create_writer(world.start_application(vendor::eclipse), choice);
    world.run(1s);
    const TopicExplanation topic = world.daemon().explain("chatter");
    CHECK(topic.writers.empty());
    REQUIRE(topic.remarks.size() == 1);
    CHECK_THAT(topic.remarks[0],
               Contains(to_string(writer.guid())) && Contains("limits.partitions_per_endpoint"));
    CHECK(reported(world, "event=ResourceLimit limit=\"limits.partitions_per_endpoint") == 1);
}

TEST_CASE("a reader beyond limits.matches is refused as a whole, until there is room") {
    World world;
    world.config.limits.matches = 3;
    world.start_daemon();
    Application& talker = world.start_application(vendor::eclipse);
    ModelWriter& first = world.create_writer(talker, transient);
    ModelWriter& second = world.create_writer(talker, persistent);
    world.run(200ms);
    world.write(first, 5);
    world.write(second, 5);
    REQUIRE(world.run_until_kept(first));
    REQUIRE(world.run_until_kept(second));
    // Each matches both groups: two pairs, and then four.
    Application& leaves = world.start_application(vendor::eprosima);
    const AppReader& served = world.create_reader(leaves, transient);
    world.run(5s);
    CHECK(served.count() == 10);
    const AppReader& refused =
        world.create_reader(world.start_application(vendor::eprosima), transient);
    world.run(5s);
    CHECK(refused.count() == 0);
    const TopicExplanation topic = world.daemon().explain("chatter");
    CHECK(reason_of(topic, refused) == "limits.matches is reached");
    CHECK(topic.groups[0].topic.readers + topic.groups[1].topic.readers == 2);
    CHECK(reported(world, "limit=limits.matches") == 1);
    CHECK(limit_of(world, "limits.matches") == LimitStatus{"limits.matches", 3, Use{2, 2}, 1});

    world.end_application(leaves, Ending::farewell);
    world.run(5s);
    CHECK(refused.count() == 10);
}

// What is not counted is never forgotten.
TEST_CASE("a lost process counts also where its readers asked for no history") {
    World world;
    world.start_daemon();
    world.write_history(world.start_application(vendor::eprosima), 1);
    Application& robot = world.start_application(vendor::eprosima);
    world.create_reader(robot, {.durability = DurabilityKind::volatile_});
    world.run(5s);
    world.end_application(robot, Ending::killed);
    world.run(15s);
    CHECK(limit_of(world, "limits.lost_processes").use == Use{1, 1});
}

TEST_CASE("a process whose port is closed is not remembered, unlike one that is cut off") {
    for (const VendorId readers : both_vendors) {
        World world;
        world.reports_unreachable = true;
        world.start_daemon();
        world.write_history(world.start_application(vendor::eprosima), 1);
        Application& killed = world.start_local_application(readers);
        Application& silent = world.start_local_application(readers);
        world.create_reader(killed, {});
        world.create_reader(silent, {});
        world.run(5s);
        world.end_application(killed, Ending::killed);
        world.cut(silent);
        world.run(60s);
        CHECK(limit_of(world, "limits.lost_processes").use.value().now == 1);
    }
}

TEST_CASE("a writer beyond limits.served_groups is not held up") {
    World world;
    world.config.limits.served_groups = 1;
    world.start_daemon();
    Application& talker = world.start_application(vendor::eprosima);
    EndpointChoice choice = transient;
    choice.partitions = {"a"};
    ModelWriter& served = world.create_writer(talker, choice);
    world.run(1s);
    world.write(served);
    REQUIRE(world.run_until_kept(served));
    // It matches the reader that the daemon has for the other one.
    choice.partitions = {"a", "b"};
    ModelWriter& refused = world.create_writer(talker, choice);
    check_not_held_up(world, refused);
    CHECK(served.matched() == 1);
    CHECK(world.daemon().status().topics.size() == 1);
}

TEST_CASE("at limits.served_groups a topic without samples gives way to one that has some") {
    World world;
    world.config.limits.served_groups = 2;
    world.start_daemon();
    Application& talker = world.start_application(GENERATE(vendor::eclipse, vendor::eprosima));
    EndpointChoice choice = transient;
    for (const char* topic : {"one", "two", "three"}) {
        choice.topic = topic;
        world.create_writer(talker, choice);
    }
    world.run(1s);
    ModelWriter& writer = world.create_writer(talker, transient);
    world.run(1s);
    world.write(writer, 3);
    REQUIRE(world.run_until_kept(writer));
    const Guid source = writer.guid();
    world.end_application(talker, Ending::killed);
    const AppReader& late =
        world.create_reader(world.start_application(vendor::eprosima), transient);
    world.run(10s);
    CHECK(late.numbers_of(source) == numbers(1, 3));
}

TEST_CASE("a writer that is not known for a limit is not held up") {
    World world;
    world.config.limits.remote_writers = 1;
    world.config.limits.partitions_per_endpoint = 2;
    world.start_daemon();
    Application& talker = world.start_application(vendor::eprosima);
    EndpointChoice choice = transient;
    choice.partitions = {"a"};
    world.create_writer(talker, choice);
    world.run(1s);
    SECTION("of all writers") {}
    SECTION("of its partitions") {
        choice.partitions = {"a", "b", "c"};
    }
    ModelWriter& refused = world.create_writer(talker, choice);
    check_not_held_up(world, refused);
    CHECK_THAT(world.daemon().explain("chatter").remarks.at(0),
               Contains(to_string(refused.guid())) && Contains("is beyond limits."));
}

TEST_CASE("a topic that could not be opened leaves its place to another one") {
    World world;
    world.config.limits.served_groups = 1;
    world.start_daemon();
    world.run(1s);
    world.files().fail_all(Call::list, EIO);
    Application& leaves = world.start_application(vendor::eprosima);
    world.create_writer(leaves, transient);
    world.run(1s);
    EndpointChoice choice = transient;
    choice.topic = "waits";
    ModelWriter& writer = world.create_writer(world.start_application(vendor::eprosima), choice);
    world.run(1s);
    CHECK(reported(world, "limit=limits.served_groups") == 1);
    const std::string full = "limits.served_groups is reached";
    CHECK(world.daemon().status().not_kept.at(0).reason == full);
    CHECK(world.daemon().explain("waits").writers.at(0).reason == full);
    world.end_application(leaves, Ending::farewell);
    world.files().fail_all(Call::list, std::nullopt);
    world.run(5s);
    world.write(writer, 3);
    CHECK(world.run_until_kept(writer));
}

TEST_CASE("each limit says how much of it is used, the most there was, and what it refused") {
    World world;
    world.config.limits.served_groups = 2;
    world.config.limits.remote_writers = 3;
    world.start_daemon();
    Application& talker = world.start_application(vendor::eclipse);
    std::vector<ModelWriter*> writers;
    for (const char* topic : {"one", "two", "three", "four"}) {
        EndpointChoice choice = transient;
        choice.topic = topic;
        writers.push_back(&world.create_writer(talker, choice));
    }
    world.run(1s);
    for (ModelWriter* writer : writers)
        world.write(*writer, 4);
    REQUIRE(world.run_until_kept(*writers[0]));
    REQUIRE(world.run_until_kept(*writers[1]));
    CHECK(limit_of(world, "limits.served_groups").use == Use{2, 2});
    CHECK(limit_of(world, "limits.served_groups").refused == 1);
    CHECK(limit_of(world, "limits.remote_writers").use == Use{3, 3});
    CHECK(limit_of(world, "limits.remote_writers").refused == 1);
    CHECK(limit_of(world, "limits.total_samples").use == Use{8, 8});
    CHECK(limit_of(world, "limits.total_samples").refused == 0);
    CHECK(limit_of(world, "limits.remote_participants").use == Use{1, 1});
    CHECK_FALSE(limit_of(world, "limits.sample_size").use);

    world.end_application(talker, Ending::farewell);
    world.run(5s);
    CHECK(limit_of(world, "limits.remote_participants").use == Use{0, 1});
    CHECK(limit_of(world, "limits.remote_writers").use == Use{0, 3});
}

TEST_CASE("a sample beyond limits.sample_size is rejected, and the next ones are kept") {
    World world;
    world.config.limits.sample_size = 10'000;
    world.start_daemon();
    ModelWriter& writer = world.create_writer(world.start_application(vendor::eprosima), transient);
    world.run(200ms);
    const auto state = [&] { return world.daemon().status().topics.at(0).state; };
    world.write(writer, 1, 20'000);
    world.run(200ms);
    CHECK(state() == TopicState::full);
    world.write(writer, 3);
    world.run(2s);
    CHECK(state() == TopicState::incomplete);
    const AppReader& late =
        world.create_reader(world.start_application(vendor::eprosima), transient);
    world.run(5s);
    CHECK(late.numbers_of(writer.guid()).ends_with("2 3 4"));
    CHECK(reported(world,
                   "event=SampleRejected topic=chatter writer=" + to_string(writer.guid()) +
                       " number=1 limit=limits.sample_size") == 1);
    CHECK(limit_of(world, "limits.sample_size").refused == 1);
    CHECK(reported(world, "event=SampleLost") == 0);
}

TEST_CASE("large samples of many topics get through little memory on a bad network") {
    World world(3, {0.1, 0.0, 50us, 4ms});
    world.config.limits.buffers = 60'000;
    world.start_daemon();
    std::vector<ModelWriter*> writers;
    for (int i = 0; i < 6; ++i) {
        EndpointChoice choice = transient;
        choice.topic = "topic " + std::to_string(i);
        writers.push_back(&world.create_writer(world.start_application(vendor::eprosima), choice));
    }
    world.run(1s);
    for (int round = 0; round < 3; ++round) {
        for (ModelWriter* writer : writers)
            world.write(*writer, 2, 10'000);
    }
    for (ModelWriter* writer : writers)
        CHECK(world.run_until_kept(*writer, 60s));
    CHECK(reported(world, "event=SampleLost") == 0);
}

}  // namespace limits_test
