// Daemons fetch from each other what they have missed (semantics.md, section 7e), and answer
// readers that ask for their history.
#include "sim/schedules.hpp"
#include "sim/world.hpp"

#include "service/replication/sync_message.hpp"
#include "wire/parameter_value.hpp"

#include <catch2/catch.hpp>

#include <random>

namespace replication_test {

using namespace durability;
using namespace durability::test;

namespace {

const EndpointChoice transient{.durability = DurabilityKind::transient};
const EndpointChoice asking{.user_data = "durabilityd=orders;durabilityd.ask=1;"};

EndpointChoice exclusive(EndpointChoice choice, std::int32_t strength) {
    choice.adjust = [strength](discovery::EndpointData& data) {
        data.qos.ownership = OwnershipKind::exclusive;
        data.qos.ownership_strength = strength;
    };
    return choice;
}

struct Servers : World {
    using World::World;

    void sync() {
        daemon(0).start_sync(now());
        const auto has_caught_up = [this](std::size_t which) {
            return std::ranges::count(daemon(which).status().other_daemons,
                                      SyncState::caught_up,
                                      &OtherDaemonStatus::state) > 0;
        };
        for (int polls = 0; polls == 0 || !has_caught_up(0) || !has_caught_up(1); ++polls) {
            REQUIRE(polls < 300);
            run(200ms);
        }
    }
    ModelWriter& matched_writer(Application& talker, const EndpointChoice& choice = transient) {
        ModelWriter& writer = create_writer(talker, choice);
        run(5s);
        return writer;
    }
    bool is_answered(const Application& listener, std::size_t which = 0) {
        return has_daemon(which) &&
               listener.message_from(replay_prefix(which)).ends_with("=1,complete;");
    }
    // The samples that a new reader has when the first daemon answers it.
    std::set<SampleId> history(VendorId vendor) {
        Application& listener = start_application(vendor);
        const AppReader& reader = create_reader(listener, asking);
        REQUIRE(
            run_until([&] { return is_answered(listener, 0) || is_answered(listener, 1); }, 60s));
        std::set<SampleId> samples;
        for (const Delivered& sample : reader.received)
            samples.insert(sample.id);
        end_application(listener, Ending::farewell);
        return samples;
    }
    bool is_incomplete(std::size_t which) {
        return std::ranges::count(
                   daemon(which).status().topics, TopicState::incomplete, &TopicStatus::state) > 0;
    }
};

}  // namespace

TEST_CASE("replication: TRANSIENT data of many topics survives a rolling reboot and new servers") {
    const bool replaces = GENERATE(false, true);
    Servers world;
    world.start_daemon(0);
    Application& talker = world.start_application(vendor::eclipse);
    std::array<ModelWriter*, 40> writers{};
    for (std::size_t topic = 0; topic < writers.size(); ++topic)
        writers.at(topic) = &world.create_writer(
            talker, {.topic = std::to_string(topic), .durability = DurabilityKind::transient});
    world.run(1s);
    for (ModelWriter* writer : writers)
        world.write(*writer, 3);
    world.run(1s);
    world.end_application(talker, Ending::farewell);
    world.start_daemon(1);
    for (const std::size_t which : {0U, 1U, 0U}) {
        world.sync();
        replaces ? world.replace_machine(which) : world.restart_machine(which);
        world.run(2s);
        world.start_daemon(which);
    }
    world.run(35s);
    Application& listener = world.start_application(vendor::eprosima);
    for (const ModelWriter* writer : writers) {
        const AppReader& reader = world.create_reader(listener, {.topic = writer->data().topic});
        world.run(1s);
        CHECK(reader.numbers_of(writer->guid()) == "1 2 3");
    }
}

TEST_CASE("replication: a daemon that hears the live writer first fetches its earlier samples") {
    const bool is_parted = GENERATE(false, true);
    CAPTURE(is_parted);
    Servers world;
    world.start_daemon(1);
    Application& talker = world.start_application(vendor::eclipse);
    ModelWriter& writer = world.matched_writer(talker);
    world.write(writer, 3);
    world.run(1s);
    world.cut(0, 1);
    world.start_daemon(0);
    REQUIRE(world.run_until([&] { return writer.matched() == 2; }, 10s));
    world.write(writer, 3);
    world.run(50ms);
    if (!is_parted) world.restore(0, 1);
    world.run(3s);
    CHECK(world.is_incomplete(0) == is_parted);
    CHECK(world.daemon(0).events_of(EventKind::TopicIncomplete) == (is_parted ? 1 : 0));
    world.restore(0, 1);
    world.sync();
    CHECK_FALSE(world.is_incomplete(0));
    world.end_daemon(Ending::farewell, 1);
    const AppReader& reader = world.create_reader(world.start_application(vendor::eclipse), {});
    world.run(5s);
    CHECK(reader.count() == 6);
    if (!is_parted) CHECK(reader.numbers_of(writer.guid()) == numbers(1, 6));
}

TEST_CASE("replication: a reader of a new, preferred daemon gets its history at once") {
    const Duration delay = GENERATE(0ms, 100ms, 3000ms, 6000ms);
    CAPTURE(delay.count());
    Servers world;
    world.start_daemon(1);
    Application& talker = world.start_application(vendor::eclipse);
    ModelWriter& writer = world.matched_writer(talker);
    world.write(writer, 3);
    world.run(1s);
    world.end_application(talker, Ending::farewell);
    world.start_daemon(0);
    world.run(delay);
    const AppReader& reader = world.create_reader(world.start_application(vendor::eclipse), {});
    CHECK(world.run_until([&] { return reader.count() == 3; }, 3s));
    // Both daemons serve a reader that appears just before the yield (decision 006).
    if (delay != 3000ms) world.run(30s);
    CHECK(reader.numbers_of(writer.guid()) == "1 2 3");
}

TEST_CASE(
    "replication: a daemon gets nothing that is confined to another host or outside its rules") {
    const Confinement confinement =
        GENERATE(Confinement::none, Confinement::localhost_only, Confinement::discovery_range);
    const bool has_rule = GENERATE(false, true);
    Servers world;
    world.use_hosts(2);
    world.start_daemon(0);
    world.run(5s);
    Application& talker = world.start_application(vendor::eprosima, {.confinement = confinement});
    world.write_history(talker, 3);
    world.end_application(talker, Ending::farewell);
    if (!has_rule) world.config.topics.clear();
    world.start_daemon(1);
    world.sync();
    std::size_t copies = 0;
    for (const auto& group : world.daemon(1).retained())
        copies += group.size();
    CHECK(copies == (confinement == Confinement::none && has_rule ? 3 : 0));
    CHECK(world.daemon(0).status().other_daemons.at(0).declined_topics.size() ==
          (confinement == Confinement::none && !has_rule ? 1 : 0));
}

TEST_CASE("replication: a live writer's backlog does not replace the newer copy on a new server") {
    Servers world;
    world.config.default_contract.history = ContractHistory::keep_last;
    world.start_daemon(0);
    Application& live = world.start_application(vendor::eprosima);
    world.write_history(live, 1);
    world.run(1s);
    Application& tool = world.start_application(vendor::eprosima);
    const Guid newer = world.write_history(tool, 1).guid();
    world.end_application(tool, Ending::farewell);
    world.start_daemon(1);
    world.cut(live, 1);
    world.sync();
    world.restore(live, 1);
    world.run(10s);
    REQUIRE(world.daemon(1).status().topics.at(0).publishers == 1);
    CHECK(world.daemon(1).retained().at(0).back().id.writer == newer);
}

TEST_CASE("replication: neither a crashed writer nor a replaced daemon delays anything") {
    Servers world;
    world.use_hosts(2);
    world.start_daemon(0);
    world.start_daemon(1);
    world.run(5s);
    Application& talker = world.start_application(vendor::eprosima, Placement{});
    world.write_history(talker, 1);
    const MonoTime start = world.now().mono;
    world.end_application(talker, Ending::killed);
    world.sync();
    world.replace_machine(1);
    world.start_daemon(1);
    world.sync();
    world.end_daemon(Ending::stopped, 0);
    world.start_daemon(0);
    Application& listener = world.start_application(vendor::eprosima, Placement{});
    world.create_reader(listener, asking);
    CHECK(world.run_until(
        [&] { return listener.message_from(world.replay_prefix()).ends_with("complete;"); }, 60s));
    CHECK(world.now().mono - start < 8s);
}

TEST_CASE(
    "replication: a live writer's fetched value does not outdate a newer one of another group") {
    Servers world;
    world.config.default_contract.history = ContractHistory::keep_last;
    world.start_daemon(0);
    world.start_daemon(1);
    world.write(world.matched_writer(world.start_application(vendor::eclipse)));
    world.run(1s);
    Application& tool = world.start_application(vendor::eprosima);
    const Guid newer = world.write_history(tool, 1).guid();
    world.end_application(tool, Ending::farewell);
    world.sync();
    world.restart_machine(0);
    world.start_daemon(0);
    world.sync();
    world.end_daemon(Ending::farewell, 1);
    for (int run = 0; run < 2; ++run) {
        world.run(5s);
        const AppReader& reader = world.create_reader(world.start_application(vendor::eclipse), {});
        world.run(5s);
        REQUIRE(reader.count() > 0);
        CHECK(reader.received.back().id.writer == newer);
        world.end_daemon(Ending::killed);
        world.start_daemon();
    }
}

TEST_CASE("replication: a reader with a standby's older value is answered after the next write") {
    const Ending ending = GENERATE(Ending::killed, Ending::farewell);
    Servers world;
    world.start_daemon(0);
    world.start_daemon(1);
    ModelWriter& standby =
        world.matched_writer(world.start_application(vendor::eclipse), exclusive(transient, 10));
    ModelWriter& primary =
        world.matched_writer(world.start_application(vendor::eclipse), exclusive(transient, 20));
    world.write(primary);
    world.run(1s);
    // The standby keeps its sample for the dead daemon, and sends it to the new reader.
    world.end_daemon(ending, 1);
    world.write(standby);
    world.run(3s);
    Application& listener = world.start_application(vendor::eclipse);
    world.create_reader(listener, exclusive(asking, 0));
    world.run(40s);
    CHECK(world.is_answered(listener) == (ending == Ending::farewell));
    world.write(primary);
    CHECK(world.run_until([&] { return world.is_answered(listener); }, 1s));
}

TEST_CASE("replication: a primary's value counts at once for a reader that it reports as matched") {
    const bool is_reported = GENERATE(false, true);
    const bool is_reader_found_late = GENERATE(false, true);
    Servers world;
    world.start_daemon(0);
    world.start_daemon(1);
    ModelWriter& standby =
        world.matched_writer(world.start_application(vendor::eclipse), exclusive(transient, 10));
    world.end_daemon(Ending::killed, 1);
    Application& talker = world.start_application(vendor::eclipse);
    EndpointChoice choice = exclusive(transient, 20);
    ModelWriter& primary = world.matched_writer(talker, choice);
    world.write(primary);
    world.run(1s);
    world.write(standby);
    world.run(3s);
    Application& listener = world.start_application(vendor::eclipse);
    if (is_reader_found_late) world.cut(listener);
    std::string reader = to_string(world.create_reader(listener, exclusive(asking, 0)).data.guid);
    REQUIRE(world.run_until([&] { return primary.matched() == 2; }, 1s));
    std::erase(reader, ':');
    choice.user_data = "durabilityd.ask=1;durabilityd.delivered=" +
                       std::to_string(world.now().wall.time_since_epoch() / 1ns) + ",0," + reader +
                       ';';
    if (is_reported) talker.change_writer(primary, choice);
    world.run(1ms);
    world.write(primary);
    world.restore(listener);
    CHECK(world.run_until([&] { return world.is_answered(listener); }, 40s) == is_reported);
}

TEST_CASE("replication: an EXCLUSIVE reader gets its value again when a dead daemon's lease ends") {
    const bool is_exclusive = GENERATE(true, false);
    const bool knows_dead_daemon = GENERATE(true, false);
    const bool restarts = GENERATE(false, true);
    CAPTURE(is_exclusive, knows_dead_daemon, restarts);
    const auto qos = [&](const EndpointChoice& choice) {
        return is_exclusive ? exclusive(choice, 10) : choice;
    };
    Servers world;
    world.config.default_contract = {};
    world.start_daemon(0);
    if (knows_dead_daemon) world.start_daemon(1);
    world.run(5s);
    Application& listener = world.start_application(vendor::eclipse);
    const AppReader& reader = world.create_reader(listener, qos(asking));
    const auto run_tool = [&] {
        Application& tool = world.start_application(vendor::eclipse);
        world.part(tool, listener);
        ModelWriter& writer = world.create_writer(tool, qos({.user_data = "durabilityd=relies;"}));
        world.write(writer);
        world.run(100ms);
        const Guid guid = writer.guid();
        world.end_application(tool, Ending::farewell);
        world.run(6s);
        return guid;
    };
    run_tool();
    const GuidPrefix dead = world.replay_prefix(0);
    world.end_daemon(Ending::killed, 0);
    if (!knows_dead_daemon) world.start_daemon(1);
    world.run(2s);
    const Guid newest = run_tool();
    if (restarts) {
        world.end_daemon(Ending::killed, 1);
        world.start_daemon(1);
    }
    REQUIRE(world.run_until([&] { return !listener.knows(dead); }, 40s));
    const std::size_t rejected = reader.count();
    world.run(20s);
    REQUIRE(rejected > 0);
    CHECK(reader.received.back().id.writer == newest);
    CHECK((reader.count() > rejected) == is_exclusive);
    const std::size_t settled = reader.count();
    world.run(100s);
    CHECK(reader.count() == settled);
}

TEST_CASE("replication: after a failover, a reader is answered when the standby has written") {
    const VendorId vendor = GENERATE(from_range(both_vendors));
    const bool has_ended = GENERATE(false, true);
    Servers world;
    world.start_daemon();
    Application& primary = world.start_application(vendor::eprosima);
    ModelWriter& owner = world.matched_writer(primary, exclusive({}, 20));
    world.write(owner);
    ModelWriter& standby =
        world.matched_writer(world.start_application(vendor::eprosima), exclusive({}, 10));
    world.write(standby);
    world.write(owner);
    world.run(4s);
    if (has_ended) world.end_application(primary, Ending::farewell);
    Application& listener = world.start_application(vendor);
    world.create_reader(listener, exclusive(asking, 0));
    world.run(10s);
    CHECK(world.is_answered(listener) == !has_ended);
    world.write(standby);
    CHECK(world.run_until([&] { return world.is_answered(listener); }, 10s));
}

TEST_CASE("replication: a restarted daemon answers beside a standby that has only newer values") {
    const EndpointChoice table{.depth = 1, .keyed = true, .applies_depth = true};
    Servers world;
    world.config.default_contract = {};
    world.start_daemon();
    Application& primary = world.start_application(vendor::eprosima);
    world.change(primary, world.matched_writer(primary, exclusive(table, 20)), {1});
    world.run(4s);
    world.end_application(primary, Ending::farewell);
    Application& standby = world.start_application(vendor::eprosima);
    ModelWriter& writer = world.matched_writer(standby, exclusive(table, 10));
    for (const std::uint8_t key : GENERATE(Buffer{2, 2}, Buffer{3, 2, 2}))
        world.change(standby, writer, {key});
    world.run(4s);
    world.end_daemon(Ending::stopped);
    world.start_daemon();
    world.run(10s);
    Application& listener = world.start_application(vendor::eprosima);
    world.create_reader(listener, exclusive({.keyed = true, .user_data = asking.user_data}, 0));
    CHECK(world.run_until([&] { return world.is_answered(listener); }, 10s));
}

TEST_CASE("replication: a dispose with only a key hash is copied without a value") {
    Servers world;
    world.config.default_contract = {};
    world.applications_describe_types = false;
    world.start_daemon(0);
    Application& talker = world.start_application(vendor::eprosima);
    ModelWriter& writer =
        world.matched_writer(talker, {.depth = 1, .keyed = true, .applies_depth = true});
    world.change(talker, writer, {1});
    world.run(1s);
    world.change(talker, writer, {1, Lifecycle::dispose});
    world.run(1s);
    world.end_application(talker, Ending::farewell);
    world.start_daemon(1);
    world.sync();
    for (const std::size_t which : {0U, 1U}) {
        CAPTURE(which);
        const auto samples = world.daemon(which).retained().at(0);
        REQUIRE(samples.size() == 2);
        // The copy of a disposed value is never alive.
        CHECK(samples[0].lifecycle == (which == 0 ? Lifecycle::data : Lifecycle::dispose));
        CHECK(samples[0].payload_size > 0);
        CHECK(samples[1].lifecycle == Lifecycle::dispose);
        CHECK(samples[1].payload_size == 0);
    }
}

TEST_CASE("replication: a Fast DDS reader is answered after the last repeat of a dispose") {
    const EndpointChoice table{.depth = 1, .keyed = true, .applies_depth = true};
    EndpointChoice other = table;
    other.durability = GENERATE(DurabilityKind::transient_local, DurabilityKind::persistent);
    Servers world;
    world.config.default_contract = {};
    world.start_daemon();
    Application& live = world.start_application(vendor::eprosima);
    world.change(live, world.matched_writer(live, table), {1});
    Application& ended = world.start_application(vendor::eprosima);
    ModelWriter& disposer = world.matched_writer(ended, other);
    world.change(ended, disposer, {1});
    world.change(ended, disposer, {1, Lifecycle::dispose});
    world.run(4s);
    world.end_application(ended, Ending::farewell);
    Application& listener = world.start_application(vendor::eprosima);
    const AppReader& reader =
        world.create_reader(listener, {.keyed = true, .user_data = asking.user_data});
    REQUIRE(world.run_until([&] { return world.is_answered(listener); }, 10s));
    REQUIRE_FALSE(reader.received.empty());
    CHECK(reader.received.back().lifecycle == Lifecycle::dispose);
    const std::size_t at_answer = reader.received.size();
    world.run(20s);
    CHECK(reader.received.size() == at_answer);
}

TEST_CASE(
    "replication: a sample that waits for its publisher after a reboot is copied, and waits") {
    Servers world;
    world.config.topics.at(0).hold = 10s;
    world.config.topics.at(0).storage = StorageChoice::disk;
    world.start_daemon(0);
    Application& talker = world.start_application(vendor::eprosima);
    world.write_history(talker, 1);
    world.end_application(talker, Ending::farewell);
    world.restart_machine(0);
    world.start_daemon(0);
    world.start_daemon(1);
    world.sync();
    world.end_daemon(Ending::farewell, 0);
    world.run(30s);
    const AppReader& reader = world.create_reader(world.start_application(vendor::eclipse), {});
    world.run(9s);
    CHECK(reader.count() == 0);
    world.run(3s);
    CHECK(reader.count() == 1);
}

TEST_CASE("replication: a loss that no daemon can fill is reported, also by a new server") {
    const bool is_filled = GENERATE(false, true);
    CAPTURE(is_filled);
    Servers world;
    world.start_daemon(0);
    world.start_daemon(1);
    Application& talker = world.start_application(vendor::eprosima);
    ModelWriter& writer = world.matched_writer(talker, {.depth = 1, .applies_depth = true});
    world.write(writer);
    world.run(1s);
    world.cut(talker, 0);
    if (!is_filled) world.cut(talker, 1);
    for (int samples = 0; samples < 3; ++samples) {
        world.write(writer);
        world.run(100ms);
    }
    world.restore(talker, 0);
    world.restore(talker, 1);
    world.write(writer);  // its HEARTBEAT shows the loss; a GAP would raise no SampleLost
    world.run(20s);
    CHECK(world.daemon(0).events_of(EventKind::SampleLost) == (is_filled ? 0 : 1));
    world.end_application(talker, Ending::farewell);
    world.replace_machine(1);
    world.start_daemon(1);
    world.sync();
    CHECK(world.is_incomplete(0) == !is_filled);
    CHECK(world.is_incomplete(1) == !is_filled);
}

TEST_CASE("replication: one report covers what two runs of a program lose during a fetch") {
    const EndpointChoice program{
        .depth = 1, .applies_depth = true, .adjust = [](discovery::EndpointData& data) {
            data.persistence_guid = Guid{GuidPrefix{{7}}, data.guid.entity};
        }};
    Servers world;
    world.start_daemon(0);
    world.start_daemon(1);
    const auto deliver = [&](ModelWriter& writer, int samples) {
        for (int sample = 0; sample < samples; ++sample) {
            world.write(writer);
            world.run(20ms);
        }
    };
    const auto lose_two = [&](const Application& talker, ModelWriter& writer) {
        world.cut(talker, 0);
        world.cut(talker, 1);
        deliver(writer, 2);
        world.restore(talker, 0);
        deliver(writer, 1);
        world.run(200ms);
    };
    Application& first_run = world.start_application(vendor::eprosima);
    ModelWriter& first = world.matched_writer(first_run, program);
    deliver(first, 5);
    world.cut(std::size_t{0}, 1);  // so that the fetch outlasts the restart
    lose_two(first_run, first);
    world.end_application(first_run, Ending::farewell);
    Application& second_run = world.start_application(vendor::eprosima);
    ModelWriter& second = world.create_writer(second_run, program);
    world.run(300ms);
    deliver(second, 1);
    lose_two(second_run, second);
    world.run(20s);
    std::vector<Event> events = world.daemon(0).events();
    std::erase_if(events, [](const Event& event) { return event.kind != EventKind::SampleLost; });
    REQUIRE(events.size() == 1);
    CHECK_THAT(to_line(events.front()), Catch::EndsWith("first=2 last=7 count=4"));
}

TEST_CASE("replication: a writer that is heard only after a rolling reboot has lost nothing") {
    const bool writes_meanwhile = GENERATE(false, true);
    const EndpointChoice table{.durability = DurabilityKind::transient, .depth = 1, .keyed = true};
    Servers world;
    world.applications_describe_types = true;
    world.config.default_contract = {};
    world.start_daemon(0);
    Application& idle = world.start_application(vendor::eclipse);
    ModelWriter& replaced = world.matched_writer(idle, table);
    world.change(idle, replaced, {1});
    Application& other = world.start_application(vendor::eclipse);
    world.change(other, world.matched_writer(other, table), {1});
    world.run(1s);
    world.start_daemon(1);
    world.cut(idle, 1);
    world.run(2s);
    world.sync();
    if (writes_meanwhile) world.change(idle, replaced, {2});
    world.run(1s);
    world.restart_machine(0);
    world.start_daemon(0);
    world.run(2s);
    world.restore(idle, 1);
    world.run(30s);
    CHECK(world.is_incomplete(0) == writes_meanwhile);
    CHECK(world.is_incomplete(1) == writes_meanwhile);
}

TEST_CASE("replication: a daemon with less depth does not vouch for a writer's history") {
    const std::uint64_t depth = GENERATE(1U, 3U);
    const bool is_heard_late = GENERATE(false, true);
    CAPTURE(depth, is_heard_late);
    Servers world;
    world.applications_describe_types = true;
    world.config.default_contract = {.depth = depth};
    world.start_daemon(0);
    Application& talker = world.start_application(vendor::eclipse);
    ModelWriter& writer = world.matched_writer(
        talker, {.durability = DurabilityKind::transient, .depth = 1, .keyed = is_heard_late});
    world.config.default_contract = {.depth = 3};
    for (int sample = 0; sample < 4; ++sample) {
        world.change(talker, writer, {1});
        world.run(1s);
    }
    world.start_daemon(1);
    if (is_heard_late) world.cut(talker, 1);
    world.run(3s);
    world.restore(talker, 1);
    world.run(30s);
    CHECK(world.is_incomplete(1) == (depth == 1));
}

TEST_CASE(
    "replication: a backlog that the other daemon has replaced loses to a directly heard value") {
    Servers world;
    world.config.default_contract = {};
    world.start_daemon(0);
    Application& idle = world.start_application(vendor::eprosima);
    world.write_history(idle, 1);
    world.run(1s);
    Application& talker = world.start_application(vendor::eprosima);
    ModelWriter& newer = world.write_history(talker, 1);
    world.start_daemon(1);
    world.cut(idle, 1);
    world.run(20s);
    world.write(newer);
    world.restore(idle, 1);
    world.run(10s);
    REQUIRE(world.daemon(1).status().topics.at(0).publishers == 2);
    CHECK(world.daemon(1).retained().at(0).back().id.writer == newer.guid());
    CHECK(world.daemon(1).events_of(EventKind::OrderUnverified) == 0);
}

TEST_CASE("replication: a backlog that overtakes its copy does not outdate another group's value") {
    Servers world;
    world.config.default_contract = {};
    world.start_daemon(0);
    Application& idle = world.start_application(vendor::eprosima);
    world.write_history(idle, 1);
    world.run(1s);
    world.start_daemon(1);
    world.cut(idle, 1);
    world.cut(0, 1);
    Application& tool = world.start_application(vendor::eclipse);
    const Guid newer = world.write_history(tool, 1, transient).guid();
    world.end_application(tool, Ending::farewell);
    world.run(1s);
    world.restore(idle, 1);
    world.run(5s);
    world.restore(0, 1);
    world.sync();
    world.end_daemon(Ending::farewell, 0);
    const AppReader& reader = world.create_reader(world.start_application(vendor::eclipse), {});
    world.run(15s);
    REQUIRE(reader.count() > 0);
    CHECK(reader.received.back().id.writer == newer);
}

TEST_CASE("replication: a daemon has caught up only when it hears the other one's live writers") {
    const bool is_reachable = GENERATE(true, false);
    Servers world;
    world.start_daemon(0);
    Application& talker = world.start_application(vendor::eclipse);
    ModelWriter& writer = world.matched_writer(talker);
    world.write(writer, GENERATE(0, 1));
    world.start_daemon(1);
    world.cut(talker, 1);
    world.run(1s);
    CHECK(world.daemon(0).status().other_daemons.at(0).state == SyncState::behind);
    if (is_reachable) world.restore(talker, 1);
    world.sync();
    CHECK(writer.matched() == (is_reachable ? 2 : 1));
}

TEST_CASE("replication: a sample that has waited for a fetch loses to a newer copy") {
    Servers world;
    world.config.default_contract = {};
    world.start_daemon(0);
    Application& first = world.start_application(vendor::eprosima);
    Application& second = world.start_application(vendor::eprosima);
    ModelWriter& older = world.matched_writer(first, {});
    ModelWriter& newer = world.matched_writer(second, {});
    world.daemon(0).store_delay = 300ms;
    world.write(newer);
    world.start_daemon(1);
    world.cut(second, 1);
    REQUIRE(world.run_until([&] { return older.matched() == 2; }, 200ms));
    world.run(20ms);
    world.write(older);
    world.run(20ms);
    world.write(newer);
    world.run(10s);
    CHECK(world.daemon(1).retained().at(0).back().id.writer == newer.guid());
}

TEST_CASE("replication: a writer that only seems confined to a new server is passed on") {
    Servers world;
    world.use_hosts(2);
    world.start_daemon(1);
    Application& talker = world.start_application(vendor::eprosima, Placement{});
    world.write_history(talker, 3);
    world.run(GENERATE(5s, 6s, 7s));
    world.start_daemon(0);
    world.run(300ms);
    world.end_application(talker, Ending::farewell);
    world.sync();
    world.replace_machine(1);
    world.start_daemon(1);
    world.sync();
    for (const std::size_t which : {0U, 1U}) {
        std::size_t samples = 0;
        for (const auto& group : world.daemon(which).retained())
            samples += group.size();
        CHECK(samples == 3);
    }
}

TEST_CASE(
    "replication: a standby's backlog does not replace the copy of an unheard owner's value") {
    Servers world;
    world.config.default_contract = {};
    world.start_daemon(0);
    Application& standby = world.start_application(vendor::eprosima);
    world.write_history(standby, 1, exclusive({}, 10));
    Application& primary = world.start_application(vendor::eprosima);
    const Guid owner = world.write_history(primary, 1, exclusive({}, 20)).guid();
    world.start_daemon(1);
    world.cut(primary, 1);
    world.run(10s);
    CHECK(world.daemon(1).retained().at(0).back().id.writer == owner);
}

TEST_CASE("replication: a crashed writer whose last samples were fetched is not stalled") {
    Servers world;
    world.use_hosts(2);
    world.start_daemon(0);
    world.start_daemon(1);
    Application& talker = world.start_application(vendor::eprosima, Placement{1});
    ModelWriter& writer = world.write_history(talker, 1);
    world.cut(talker, 0);
    world.write(writer);
    world.run(10ms);
    world.restore(talker, 0);
    world.loses = has_user_request;
    world.run(500ms);
    world.end_application(talker, Ending::killed);
    world.loses = {};
    world.sync();
    world.run(30s);
    CHECK(world.daemon(0).events_of(EventKind::WriterStalled) == 0);
    CHECK_FALSE(world.is_incomplete(0));
}

TEST_CASE(
    "replication: copies are not disposed for a reader that starts after their writer's crash") {
    EndpointChoice choice = transient;
    choice.adjust = [](discovery::EndpointData& data) { data.autodispose = true; };
    Servers world;
    world.use_hosts(2);
    world.start_daemon(1);
    Application& talker = world.start_application(vendor::eclipse, Placement{});
    world.write_history(talker, 1, choice);
    world.daemon(1).store_delay = 300ms;
    world.start_daemon(0);
    world.run(100ms);
    world.end_application(talker, Ending::killed);
    world.run(100ms);
    const AppReader& reader =
        world.create_reader(world.start_application(vendor::eclipse, Placement{}), asking);
    world.run(30s);
    REQUIRE(reader.count() > 0);
    CHECK(std::ranges::count(reader.received, Lifecycle::dispose, &Delivered::lifecycle) == 0);
}

TEST_CASE("replication: a standby takes over during a fetch") {
    const bool has_exited = GENERATE(true, false);
    CAPTURE(has_exited);
    const auto qos = [&](std::int32_t strength) {
        EndpointChoice choice = exclusive(transient, strength);
        choice.adjust = [has_exited, earlier = choice.adjust](discovery::EndpointData& data) {
            earlier(data);
            if (!has_exited) data.qos.liveliness.lease_duration = {1, 0};
        };
        return choice;
    };
    Servers world;
    world.config.default_contract = {};
    world.start_daemon(0);
    world.start_daemon(1);
    Application& primary = world.start_application(vendor::eclipse);
    ModelWriter& owner = world.matched_writer(primary, qos(20));
    ModelWriter& standby = world.matched_writer(world.start_application(vendor::eclipse), qos(10));
    world.write(owner);
    world.run(100ms);
    world.daemon(1).store_delay = 3s;
    world.daemon(0).start_sync(world.now());
    world.run(10ms);
    world.write(owner);
    world.run(10ms);
    world.end_application(primary, has_exited ? Ending::farewell : Ending::killed);
    world.run(has_exited ? 10ms : 1500ms);
    world.write(standby);
    world.run(30s);
    CHECK(world.daemon(0).retained().at(0).back().id.writer == standby.guid());
}

TEST_CASE("replication: the copy of an undiscovered writer's value wins or loses by its strength") {
    const std::int32_t strength = GENERATE(5, 20);
    CAPTURE(strength);
    Servers world;
    world.config.default_contract = {};
    world.start_daemon(0);
    world.start_daemon(1);
    Application& known = world.start_application(vendor::eclipse);
    ModelWriter& owner = world.matched_writer(known, exclusive(transient, 10));
    world.write(owner);
    world.run(1s);
    // Otherwise the first daemon would reject the weaker value itself.
    world.cut(known, 0);
    world.run(30s);
    Application& hidden = world.start_application(vendor::eclipse);
    world.cut(hidden, 1);
    ModelWriter& rival = world.matched_writer(hidden, exclusive(transient, strength));
    world.write(rival);
    world.run(1s);
    world.sync();
    const Guid winner = strength > 10 ? rival.guid() : owner.guid();
    CHECK(world.daemon(1).retained().at(0).back().id.writer == winner);

    // Once its writer is discovered, the copy is a claim.
    world.restore(hidden, 1);
    world.run(15s);
    world.write(owner);
    world.run(5s);
    CHECK(world.daemon(1).retained().at(0).back().id.writer == winner);
}

TEST_CASE("replication: a daemon that has missed the owner's goodbye takes the standby's value") {
    Servers world;
    world.config.default_contract = {};
    world.start_daemon(0);
    world.start_daemon(1);
    Application& primary = world.start_application(vendor::eclipse);
    ModelWriter& owner = world.matched_writer(primary, exclusive(transient, 20));
    ModelWriter& standby =
        world.matched_writer(world.start_application(vendor::eclipse), exclusive(transient, 10));
    world.write(owner);
    world.run(1s);
    // The daemon finds the owner again, and meets the other daemon only after the lost goodbye.
    world.end_daemon(Ending::killed, 0);
    world.cut(0, 1);
    world.start_daemon(0);
    world.run(1s);
    world.cut(primary, 0);
    world.end_application(primary, Ending::farewell);
    world.run(100ms);
    world.restore(0, 1);
    world.sync();
    world.write(standby);
    world.run(500ms);
    CHECK(world.daemon(0).retained().at(0).back().id.writer == standby.guid());
}

TEST_CASE("replication: two daemons that fetch from each other at once end with the same log") {
    const int pause_ms = GENERATE(range(10, 200, 20));
    CAPTURE(pause_ms);
    LinkConditions conditions;
    conditions.min_delay = conditions.max_delay = 20ms;
    Servers world(1, conditions);
    world.start_daemon(0);
    world.start_daemon(1);
    Application& talker = world.start_application(vendor::eprosima);
    ModelWriter& writer = world.matched_writer(talker, {.depth = 1, .applies_depth = true});
    using Deaf = std::vector<std::size_t>;
    for (const Deaf& deaf : {Deaf{}, Deaf{0}, Deaf{1}, Deaf{0, 1}, Deaf{}}) {
        for (const std::size_t which : deaf)
            world.cut(talker, which);
        world.write(writer);
        world.run(20ms + pause_ms * 1ms);
        for (const std::size_t which : deaf)
            world.restore(talker, which);
    }
    world.run(20s);
    CHECK(world.daemon(0).retained().at(0).size() == 4);
    CHECK(world.daemon(1).retained().at(0).size() == 4);
}

TEST_CASE("replication: a writer's exit just after a new server's start does not stall the fetch") {
    const int exit_ms = GENERATE(range(20, 420, 40));
    CAPTURE(exit_ms);
    LinkConditions conditions;
    conditions.min_delay = conditions.max_delay = 20ms;
    Servers world(1, conditions);
    world.start_daemon(0);
    Application& talker = world.start_application(vendor::eclipse);
    world.write(world.matched_writer(talker), 3);
    world.run(1s);
    world.sweep_interval = 50ms;
    world.start_daemon(1);
    const MonoTime start = world.now().mono;
    world.run(exit_ms * 1ms);
    world.end_application(talker, Ending::farewell);
    world.sync();
    CHECK(world.now().mono - start < 3s);
    CHECK(world.daemon(1).events_of(EventKind::TopicIncomplete) == 0);
}

TEST_CASE("replication: a dead daemon is no stalled reader of a new group") {
    Servers world;
    world.start_daemon(0);
    world.start_daemon(1);
    Application& talker = world.start_application(vendor::eclipse);
    world.write(world.matched_writer(talker), 1);
    world.sync();
    world.end_daemon(Ending::killed, 1);
    world.write(world.matched_writer(talker, {.durability = DurabilityKind::persistent}), 1);
    world.run(20s);
    CHECK(world.daemon(0).events_of(EventKind::ReaderStalled) == 0);
}

TEST_CASE("replication: answers cost an uninvolved node no packet") {
    const auto datagrams = [](const EndpointChoice& choice) {
        Servers world;
        world.start_daemon();
        const Application& bystander = world.start_application(vendor::eclipse);
        Application& listener = world.start_application(vendor::eprosima);
        for (int readers = 0; readers < 5; ++readers) {
            world.create_reader(listener, choice);
            world.run(2s);
        }
        CHECK(listener.message_from(world.replay_prefix()).empty() == choice.user_data.empty());
        return world.sent_to(bystander.locator()).datagrams;
    };
    CHECK(datagrams(asking) == datagrams({}));
}

TEST_CASE("replication: no reader is answered without a sample, while daemons fail in turn",
          "[replication]") {
    for (const std::uint64_t seed : chosen_seeds(20)) {
        CAPTURE(seed);
        std::mt19937_64 random(seed);
        const auto any_vendor = [&] { return both_vendors.at(random() % 2); };
        LinkConditions conditions;
        conditions.max_delay = 20ms;
        conditions.loss = seed % 2 == 0 ? 0.05 : 0;
        Servers world(seed, conditions);
        world.start_daemon(0);
        world.start_daemon(1);
        std::set<SampleId> written;
        Application* talker = nullptr;
        ModelWriter* writer = nullptr;
        const auto write = [&] {
            if (talker == nullptr) {
                talker = &world.start_application(any_vendor());
                writer = &world.matched_writer(*talker);
                world.run(5s);
            }
            world.write(*writer);
            written.insert({writer->guid(), {writer->last()}});
            REQUIRE(world.run_until([&] { return writer->kept().contains(writer->last()); }, 60s));
            if (random() % 2 == 0)
                world.end_application(*std::exchange(talker, nullptr),
                                      random() % 2 == 0 ? Ending::killed : Ending::farewell);
        };
        for (std::size_t round = 0; round < 4; ++round) {
            CAPTURE(round);
            write();
            world.sync();
            const std::size_t which = round % 2;
            world.end_daemon(Ending::killed, which);
            if (random() % 2 == 0) world.restart_machine(which);
            if (random() % 3 == 0) world.replace_machine(which);
            world.run(random() % 3 == 0 ? 35s : 1s);
            write();
            CHECK(world.history(any_vendor()) == written);
            world.start_daemon(which);
            CHECK(world.history(any_vendor()) == written);
        }
        world.run(35s);
        CHECK_FALSE(world.is_incomplete(0));
        CHECK_FALSE(world.is_incomplete(1));
    }
}

TEST_CASE("replication: the largest message fits into USER_DATA") {
    using service::SyncMessage;
    using service::SyncReply;
    const service::SyncRequest::Gap gap{{}, max_sequence_number};
    SyncReply reply{.ticket = UINT64_MAX, .filled_gaps = UINT32_MAX, .live_writers = UINT32_MAX};
    reply.recorded.assign(SyncReply::most_recorded, gap);
    reply.losses.assign(SyncReply::most_losses,
                        {{UINT32_MAX}, {}, UINT64_MAX, std::string(32, 'x'), gap, INT64_MAX});
    SyncMessage message{UINT64_MAX, UINT64_MAX, max_sequence_number, UINT64_MAX};
    message.caught_up_with = INT64_MAX;
    message.replies.assign(SyncMessage::most_requests, reply);
    message.clock_ns = -1;
    message.orders = message.carried_out = UINT64_MAX;
    service::Order order{UINT64_MAX, true, std::string(1'024, 'x'), Guid{}, KeyHash{}};
    for (std::uint32_t i = 0; i < service::Order::most_sources; ++i) {
        order.sources[{{}, {i}}] = {max_sequence_number, {-1, UINT32_MAX}};
        if (i < service::Order::most_latched) order.latched[{{}, {i}}] = max_sequence_number;
        if (i < most_set_members) order.pending.insert(std::string(62, 'x') + std::to_string(i));
    }
    CHECK(service::encode(order).size() < SyncMessage::most_request_bytes);
    CHECK(service::encode(message).size() + SyncMessage::most_request_bytes +
              SyncMessage::most_change_bytes <
          wire::StringLimits{}.octets);
}

TEST_CASE("replication: a message is read whole or not at all, and may grow") {
    const Guid source{{{1, 2, 3}}, {0x102}};
    service::SyncMessage message{1, 2, {3}, 4, {"map", "jobs"}, 0};
    message.requests = {{5, "jobs", true, {{{0x203}, source}}, {}, {{source, {6}}}}};
    message.requests[0].held.ranges[source] = {{{1}, {4}}, {{7}, max_sequence_number}};
    message.replies = {{8, {{{0x303}, true}}, true, 0x8000'0001}};
    Buffer bytes = service::encode(message);
    for (std::size_t size = 0; size < bytes.size(); ++size)
        CHECK(service::decode_sync_message(ByteView(bytes).first(size)) == std::nullopt);
    message.replies[0].offers[0].depth = message.replies[0].live_writers = 7;
    message.replies[0].offers[0].is_held = true;
    message.replies[0].recorded = {{source, {11}}};
    message.replies[0].depth = 5;
    message.exits = {source};
    message.order = {1,
                     true,
                     "jobs",
                     source,
                     KeyHash{2},
                     true,
                     true,
                     {{source, {3}}},
                     {{source, {{4}, {5, 6}}}},
                     {"beta"},
                     -7};
    message.replies[0].losses = {
        {{0x303}, service::Loss::Cause::rejected, 2, "depth", {source, {9}}, 10}};
    bytes = service::encode(message);
    CHECK(service::decode_sync_message(bytes) == message);
    bytes.push_back(9);
    CHECK(service::decode_sync_message(bytes) == message);
}

}  // namespace replication_test
