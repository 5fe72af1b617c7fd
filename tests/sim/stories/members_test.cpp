// Only the members of a set copy from each other, and each knows whom it has not heard.
#include "sim/stories/table_world.hpp"

#include <catch2/catch.hpp>

namespace members_test {

using namespace durability;
using namespace durability::test;
using Catch::Contains;

struct Pair : TableWorld {
    Pair() : TableWorld(1, 2) {
        start_daemon(0);
        start_daemon(1);
        edit({1, 2, 3});
        REQUIRE(sync(0));
    }
    void check_answer() {
        const Reading reading = read();
        CHECK(reading.has_succeeded);
        CHECK(reading.rows == truth);
    }
};

TEST_CASE_METHOD(Pair, "members: a visitor copies nothing, and undoes no purge") {
    start_daemon(visitor());
    run(20s);
    CHECK(samples(visitor()) == 0);
    check_answer();
    // What it hears from a writer, it records.
    edit({4});
    run(5s);
    end_daemon(Ending::stopped, visitor());
    purge(0);
    run(200s);
    start_daemon(visitor());
    run(10s);
    CHECK(samples(0) + samples(1) == 0);
    check_answer();
    CHECK(concerns(0) + concerns(visitor()) == "");
}

TEST_CASE_METHOD(Pair, "members: a deletion lasts until every member has it") {
    end_daemon(GENERATE(Ending::stopped, Ending::farewell), 1);
    edit({}, {2});
    run(200s);
    if (GENERATE(false, true)) {
        end_daemon(Ending::killed, 0);
        start_daemon(0);
        run(100s);
    }
    CHECK(samples(0) > truth.size());
    start_daemon(1);
    REQUIRE(sync(1));
    CHECK(stored(1) == truth);
    check_answer();
    run(70s);
    CHECK(samples(0) == truth.size());
    CHECK(samples(1) == truth.size());
}

TEST_CASE("members: a deletion outlasts its writer's cleanup_delay too") {
    TableWorld world(1, 2);
    world.config.default_contract.cleanup = ContractCleanup::ended;
    world.config.default_contract.cleanup_delay = infinite_duration;
    world.start_daemon(1);
    world.config.default_contract.cleanup_delay = GENERATE(Duration{}, Duration{5s});
    world.start_daemon(0);
    world.edit({1});
    world.end_daemon(Ending::stopped, 1);
    world.edit({}, {1});
    world.run(100s);
    world.config.default_contract.cleanup_delay = infinite_duration;
    world.start_daemon(1);
    REQUIRE(world.sync(1));
    CHECK(world.stored(1).empty());
    world.run(70s);
    CHECK(world.samples(0) == 0);
}

TEST_CASE(
    "members: a value that a member never had does not return after its dispose has expired") {
    TableWorld world(1, 2);
    const bool is_log = GENERATE(false, true);
    using Members = std::vector<std::size_t>;
    const Members restarted = GENERATE(Members{0}, Members{1}, Members{0, 1});
    CAPTURE(is_log, restarted);
    if (is_log) world.config.default_contract.history = ContractHistory::keep_all;
    world.config.default_contract.cleanup_delay = 300s;
    world.start_daemon(0);
    world.edit({1, 2});
    world.end_daemon(Ending::stopped, 0);
    world.config.default_contract.cleanup_delay = 5s;
    world.start_daemon(1);
    world.edit({3}, {1});
    world.config.default_contract.cleanup_delay = 300s;
    world.start_daemon(0);
    REQUIRE(world.sync(0));
    world.run(70s);
    // After a restart, member 0 sends everything again, and member 1 forgets what has expired.
    for (const std::size_t member : restarted)
        world.end_daemon(Ending::stopped, member);
    for (const std::size_t member : restarted)
        world.start_daemon(member);
    REQUIRE(world.sync(1));
    CHECK(world.stored(1) == world.truth);
}

TEST_CASE_METHOD(Pair, "members: a replaced member that boots first gives no success") {
    end_daemon(Ending::farewell, 0);
    replace_machine(1);
    start_daemon(1);
    CHECK(!read(60s).has_succeeded);
    CHECK_THAT(concerns(1),
               Contains("The member d0 does not answer") && Contains("remove-member d0"));
    start_daemon(0);
    check_answer();
    CHECK(concerns(1) == "");
}

TEST_CASE_METHOD(Pair, "members: a restarted member serves its samples without a success") {
    end_daemon(Ending::farewell, 0);
    end_daemon(Ending::stopped, 1);
    start_daemon(1);
    const Reading reading = read(60s);
    CHECK(!reading.has_succeeded);
    CHECK(reading.rows == truth);
    config.redundancy.members = {"d1"};
    reload(1);
    check_answer();
    CHECK(concerns(1) == "");
}

TEST_CASE("members: just after a link has healed, an answer has what was written behind it") {
    TableWorld world(1, 2);
    world.start_daemon(0);
    world.start_daemon(1);
    if (GENERATE(false, true)) world.edit({1});
    REQUIRE(world.sync(0));
    world.cut(0, 1);
    world.run(40s);
    // The writer is on the side of daemon 1.
    world.host = 1;
    world.deaf = {0};
    world.edit({2});
    world.deaf.clear();
    world.run(GENERATE(100ms, 1100ms, 2100ms));
    world.restore(0, 1);
    world.host = 0;
    const TableWorld::Reading reading = world.read();
    CHECK(reading.has_succeeded);
    CHECK(reading.rows == world.truth);
}

TEST_CASE("members: only a member that has said goodbye lets the other one say empty") {
    const Ending ending = GENERATE(Ending::farewell, Ending::killed);
    TableWorld world(1, 2);
    world.start_daemon(0);
    world.start_daemon(1);
    REQUIRE(world.sync(0));
    world.end_daemon(ending, 1);
    CHECK(world.read(60s).has_succeeded == (ending == Ending::farewell));
}

TEST_CASE("members: an unrelated daemon gives no success for a topic that another one has kept") {
    TableWorld world(1, 1);
    world.start_daemon(0);
    world.edit({1, 2});
    world.run(5s);
    world.start_daemon(world.visitor());
    world.run(5s);
    if (GENERATE(false, true)) world.edit({3});
    CHECK(world.read().rows == world.truth);
    world.end_daemon(Ending::killed, 0);
    world.run(35s);
    if (GENERATE(false, true)) {
        world.end_daemon(Ending::stopped, world.visitor());
        world.start_daemon(world.visitor());
    }
    CHECK(!world.read(40s).has_succeeded);
    CHECK_THAT(world.concerns(world.visitor()),
               Contains("the daemon d0 has kept") && Contains("dismiss Jobs"));
    world.daemon(world.visitor()).dismiss(TableWorld::topic, world.now());
    CHECK(world.read().has_succeeded);
    CHECK(world.concerns(world.visitor()) == "");
}

TEST_CASE_METHOD(Pair,
                 "members: a purge reaches a member that is away, and spares its newer rows") {
    // Daemon 0 has never had row 4.
    end_daemon(Ending::stopped, 0);
    edit({4});
    end_daemon(Ending::stopped, 1);
    start_daemon(0);
    run(40s);
    purge(0);
    end_daemon(Ending::power_cut, 0);
    start_daemon(1);
    edit({2, 5});
    run(40s);
    start_daemon(0);
    REQUIRE(sync(0));
    REQUIRE(sync(1));
    CHECK(stored(0) == truth);
    CHECK(stored(1) == truth);
}

TEST_CASE("members: a purge travels on to a third member") {
    TableWorld world(1, 3);
    for (const std::size_t member : {0U, 1U, 2U})
        world.start_daemon(member);
    world.edit({1});
    world.end_daemon(Ending::farewell, 2);
    world.purge(0);
    world.run(200s);
    world.end_daemon(Ending::farewell, 0);
    world.start_daemon(2);
    world.run(20s);
    CHECK(world.samples(1) + world.samples(2) == 0);
}

TEST_CASE("members: a dismissal reaches a member that is away") {
    TableWorld world(1, 2);
    world.config.default_contract.max_instances = 1;
    world.start_daemon(0);
    world.start_daemon(1);
    world.edit({1, 2});
    world.run(10s);
    const auto state = [&](std::size_t which) {
        return world.daemon(which).status().topics.at(0).state;
    };
    REQUIRE(state(1) == TopicState::incomplete);
    world.end_daemon(Ending::stopped, 1);
    world.run(40s);
    world.daemon(0).dismiss(TableWorld::topic, world.now());
    world.run(1s);
    world.start_daemon(1);
    REQUIRE(world.sync(0));
    CHECK(state(0) != TopicState::incomplete);
    CHECK(state(1) != TopicState::incomplete);
}

TEST_CASE("members: a daemon that only one side names copies nothing") {
    TableWorld world(1, 1);
    world.start_daemon(0);
    world.edit({1});
    world.config.redundancy.members = {"d0", "d1"};
    world.start_daemon(1);
    world.run(20s);
    CHECK(world.samples(1) == 0);
    CHECK_THAT(world.concerns(1), Contains("The daemon d0 does not name this one"));
    CHECK(world.concerns(0) == "");
    world.reload(0);
    world.run(10s);
    CHECK(world.stored(1) == world.truth);
    CHECK(world.concerns(1) == "");
}

}  // namespace members_test
