// What a Round learns after its input was built.
#include "service/round_fixture.hpp"

#include <catch2/catch.hpp>

namespace round_test {

using namespace round_fixture;

TEST_CASE("a writer's end during a round changes its values, and not the input") {
    Round round = new_reader().with(1, {.is_live = true}).round();
    const Stored last(5, 1, 5);
    CHECK_FALSE(round.is_write_dispose(last));
    round.on_writer_ended(source(1), SequenceNumber{5});
    round.on_writer_silent(source(1));
    CHECK(round.is_write_dispose(last));
    CHECK_FALSE(round.value_of(last).is_live);
    CHECK(round.input().writer(source(1)).is_live);
}

TEST_CASE("a live sample outdates a value during a round, but not a history") {
    Reader reader = new_reader();
    reader.rule.kind = GENERATE(Kind::newest_only, Kind::log_to_newest);
    Round round = reader.round();
    round.on_live_sample({nullptr, {source(2), {}}, store::unkeyed_instance, Timestamp{200, 0}});
    CHECK(round.is_outdated(Stored(5, 1, 5)) == reader.rule.drops_older());
}

TEST_CASE("another live writer keeps alive what an ended writer has autodisposed") {
    const bool is_live = GENERATE(false, true);
    Reader reader = new_reader().with(1, {.disposed_after = 0, .has_ended = true});
    Round round = std::move(reader).with(2, {.is_live = is_live}).round();
    round.survey(Samples{Stored(4, 2, 1), Stored(5, 1, 1)});
    CHECK(round.is_write_dispose(Stored(5, 1, 1)) == !is_live);
}

TEST_CASE("a sample from before a restart of its writer's numbers is not the writer's to send") {
    const Decision decision = new_reader()
                                  .with(1, {.is_live = true, .restarted_after = 4})
                                  .writer_sends(1, 1, 1)
                                  .search({Stored(4, 1, 1), Stored(5, 1, 1)});
    CHECK(decision.owed == ArrivalSet{{4, 4}});
}

TEST_CASE("a round leaves a postponed source alone") {
    Round round = new_reader().round();
    round.postpone(source(2));
    Decision decision;
    decide(Samples{Stored(1, 1, 1), Stored(2, 2, 1)}, round, decision);
    CHECK(decision.owed == ArrivalSet{{1, 1}});
}

}  // namespace round_test
