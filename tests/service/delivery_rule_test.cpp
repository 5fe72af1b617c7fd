// The rules for late readers, a row for each: when a history is decided on, and the verdict on each
// stored sample.
#include "service/replay/round/delivery_rule.hpp"

#include "model/rtps_time.hpp"
#include "service/replay/replay_sample.hpp"
#include "service/replay/waiting.hpp"
#include "service/round_fixture.hpp"

#include <catch2/catch.hpp>

#include <array>
#include <random>
#include <vector>

namespace delivery_rule_test {

using namespace round_fixture;
using namespace std::chrono_literals;

namespace {

constexpr MonoTime now = MonoTime{100s};

}  // namespace

TEST_CASE("a history is decided on when nothing is left to wait for") {
    struct Row {
        const char* what;
        Circumstances reader;
        Wait waits_for;
        MonoTime ready;
    };
    constexpr MonoTime soon = now + 1s;
    constexpr MonoTime later = now + 2s;
    constexpr MonoTime unknown = MonoTime::max();
    const Row rows[] = {
        {"nothing is in the way", {}, Wait::nothing, MonoTime::min()},
        {"the type is asked for", {.type_is_asked_for = true}, Wait::type, unknown},
        {"its process does not know us", {.knows_us = false}, Wait::announcement, unknown},
        {"nor whether the types fit",
         {.knows_us = false, .types_may_differ = true},
         Wait::agreement,
         unknown},
        {"another daemon may serve it", {.other_service_until = soon}, Wait::other_service, soon},
        {"a publisher may come after the start of the machine",
         {.publisher_until = soon},
         Wait::publisher,
         soon},
        {"others of its process may come", {.company_until = soon}, Wait::company, soon},
        {"a writer may come back", {.returning_until = soon}, Wait::returning_writers, soon},
        {"a writer was asked what it sends", {.answers_until = soon}, Wait::live_writers, soon},
        {"the store has not said where its history ends",
         {.history_ends = false},
         Wait::store,
         unknown},
        {"its link was probed", {.probe_until = soon}, Wait::link, soon},
        {"the link is probed after the other waits",
         {.answers_until = soon, .probe_until = unknown},
         Wait::live_writers,
         unknown},
        {"the first reason is named, the last one counts",
         {.company_until = soon, .answers_until = later},
         Wait::company,
         later},
        {"the time is over", {.answers_until = now}, Wait::nothing, now},
    };
    for (const Row& row : rows) {
        CAPTURE(row.what);
        CHECK(name(must_wait(row.reader, now).reason) == name(row.waits_for));
        CHECK((ready_at(row.reader) == row.ready));
    }
}

TEST_CASE("a verdict that depends on other samples has its exceptions") {
    struct Row {
        const char* what;
        Verdict verdict;  // on the first sample
        void (*change)(Reader&, Samples&);
    };
    const std::vector<Row> rows{
        {"nothing is in the way", Verdict::owed, [](Reader&, Samples&) {}},
        {"another daemon would confuse it with the sample that has its number now",
         Verdict::superseded,
         [](Reader& r, Samples&) {
             r.rule.is_for_daemon = true;
             r.writers[source(1)].restarted_after = 5;
         }},
        {"it is in doubt, and its writer holds another sample under its number",
         Verdict::owed,
         [](Reader& r, Samples&) {
             r.reader.missing = {};
             r.reader.doubts.lacks[source(1)].held = numbers(1, 9);
             r.writers[source(1)].restarted_after = 5;
         }},
        {"a second encoding of a live dispose could overwrite a missed value",
         Verdict::live_writer,
         [](Reader& r, Samples& s) {
             s = {Stored(5, 1, 5).disposes()};
             r = std::move(r).writer_sends(1, 1, 9).that_it_does_not_understand().without(3, 1);
         }},
        {"a history goes on after a missed sample",
         Verdict::owed,
         [](Reader& r, Samples&) { r = std::move(r).without(3, 1); }},
        {"an observed unregister replaces no kept value",
         Verdict::observed,
         [](Reader& r, Samples& s) {
             r = std::move(r).had_newer(50);
             r.writers[source(1)].is_observed = true;
             s.front().lifecycle = Lifecycle::unregister;
         }},
        {"a writer that has ended unseen cannot have replaced another one's part",
         Verdict::owed,
         [](Reader& r, Samples&) {
             r = std::move(r).missed_end_of(1, 0);
             r.rule.is_per_writer = true;
             r = std::move(r).without(3, 1);
         }},
        {"a live writer may still send a newer value that it has unregistered",
         Verdict::superseded,
         [](Reader& r, Samples& s) {
             r = std::move(r).writer_sends(2, 1, 9).with(2, {.is_heard = true});
             r.rule.kind = Kind::newest_only;
             s.back().is_left = true;
         }},
        {"a map is not sent ahead of a newer one",
         Verdict::superseded,
         [](Reader& r, Samples&) { r.rule = {.kind = Kind::newest_only, .is_one_map = true}; }},
    };
    for (const Row& row : rows) {
        CAPTURE(row.what);
        Reader reader = new_reader();
        Samples stored{Stored(5, 1, 5).at(100), Stored(9, 2, 1).at(200)};
        row.change(reader, stored);
        Round round = reader.round();
        round.survey(stored);
        CHECK(name(judge(stored.front(), round)) == name(row.verdict));
    }
}

TEST_CASE("a sample that is moving between groups is served and repeated by its old group only") {
    Reader reader = new_reader();
    reader.moved = {source(1)};
    reader.reader.doubts.order.unknown_after = 0;
    reader.rule.kind = Kind::log_to_newest;
    const Samples copy{Stored(9, 1, 5)};
    CHECK_FALSE(reader.search(copy).owed.empty());

    Round round = reader.round();
    round.survey(Samples{Stored(5, 1, 5)}, false);
    round.survey(copy);
    Decision decision;
    decide(copy, round, decision);
    CHECK(decision.owed.empty());
}

TEST_CASE("each stored sample is owed to a late reader, or there is one reason why not") {
    struct Row {
        const char* what;
        Stored sample;
        Reader reader;
        Verdict verdict;
    };
    const Row rows[] = {
        // The daemon speaks for writers that are gone.
        {"the writer is gone", {5, 1, 5}, new_reader(), Verdict::owed},
        {"the last before the reader came", {10, 1, 5}, new_reader(), Verdict::owed},
        {"the very first", {1, 1, 1}, new_reader(), Verdict::owed},
        {"another writer lives", {5, 1, 5}, new_reader().writer_sends(2, 1, 9), Verdict::owed},

        // What the reader had, or was there for.
        {"it came right after the reader", {11, 1, 5}, new_reader(), Verdict::covered},
        {"nothing was stored when the reader came",
         {1, 1, 1},
         Reader(ArrivalSet{}),
         Verdict::covered},
        {"the last it has had", {5, 1, 5}, Reader(ArrivalSet{{6, 10}}), Verdict::covered},
        {"the first it has not had", {6, 1, 5}, Reader(ArrivalSet{{6, 10}}), Verdict::owed},
        {"missing in between",
         {4, 1, 5},
         Reader(ArrivalSet{{2, 2}, {4, 4}, {6, 10}}),
         Verdict::owed},
        {"had in between",
         {3, 1, 5},
         Reader(ArrivalSet{{2, 2}, {4, 4}, {6, 10}}),
         Verdict::covered},
        {"had, and its writer lives",
         {4, 1, 5},
         Reader(ArrivalSet{{6, 10}}).writer_sends(1, 1, 9),
         Verdict::covered},
        {"had, and expired",
         Stored(4, 1, 5).expired(),
         Reader(ArrivalSet{{6, 10}}),
         Verdict::covered},
        {"live, from a writer that ended too early",
         {12, 1, 5},
         new_reader().missed_end_of(1, 11),
         Verdict::owed},
        {"live, before that writer was there",
         {11, 1, 5},
         new_reader().missed_end_of(1, 11),
         Verdict::covered},
        {"live, from another writer",
         {12, 2, 5},
         new_reader().missed_end_of(1, 11),
         Verdict::covered},

        {"in doubt, but acknowledged to the daemon",
         {12, 1, 5},
         new_reader().missed_end_of(1, 11).that_acknowledged(12),
         Verdict::covered},

        // What the daemon has missed, at arrival 7.
        {"its writer's next sample", {5, 1, 5}, new_reader().without(1, 6), Verdict::vetoed},
        {"its writer's previous sample", {8, 1, 5}, new_reader().without(1, 4), Verdict::owed},
        {"another writer's later sample", {5, 1, 5}, new_reader().without(2, 1), Verdict::vetoed},
        {"another writer's earlier sample", {8, 1, 5}, new_reader().without(2, 1), Verdict::owed},

        // LIFESPAN.
        {"its time is over", Stored(5, 1, 5).expired(), new_reader(), Verdict::expired},
        {"expired, and its writer lives",
         Stored(5, 1, 5).expired(),
         new_reader().writer_sends(1, 1, 9),
         Verdict::expired},

        // Whose samples the reader may get.
        {"the writer is out of the reader's reach",
         {5, 1, 5},
         new_reader().with(1, {.is_foreign = true}),
         Verdict::foreign},
        {"crash cover withholds the writer",
         {5, 1, 5},
         new_reader().with(1, {.is_withheld = true}),
         Verdict::withheld},

        // What its live writer sends.
        {"the writer has it", {5, 1, 5}, new_reader().writer_sends(1, 1, 9), Verdict::live_writer},
        {"the first it has", {5, 1, 5}, new_reader().writer_sends(1, 5, 9), Verdict::live_writer},
        {"the last it has", {5, 1, 5}, new_reader().writer_sends(1, 1, 5), Verdict::live_writer},
        {"one more than it has", {5, 1, 6}, new_reader().writer_sends(1, 1, 5), Verdict::owed},
        {"it has dropped it", {5, 1, 5}, new_reader().writer_sends(1, 6, 9), Verdict::owed},
        {"it sends late readers nothing",
         {5, 1, 5},
         new_reader().writer_sends(1, 1, 0),
         Verdict::owed},
        {"it dropped what it has unregistered",
         Stored(5, 1, 5).left(),
         new_reader().writer_sends(1, 1, 9),
         Verdict::owed},
        {"the reader understands its dispose",
         Stored(5, 1, 5).disposes(),
         new_reader().writer_sends(1, 1, 9),
         Verdict::live_writer},
        {"the reader does not understand its dispose",
         Stored(5, 1, 5).disposes(),
         new_reader().writer_sends(1, 1, 9).that_it_does_not_understand(),
         Verdict::deferred},
        {"but its values",
         {5, 1, 5},
         new_reader().writer_sends(1, 1, 9).that_it_does_not_understand(),
         Verdict::live_writer},

        // An instance that another writer holds.
        {"another writer holds what this one unregisters",
         Stored(5, 1, 5).unregisters_what_another_holds(),
         new_reader(),
         Verdict::held},

        // No older value after a newer one (fact sheet 5.4).
        {"a live writer gave it a newer one",
         {5, 1, 5},
         new_reader().had_newer(200),
         Verdict::superseded},
        {"an older one", {5, 1, 5}, new_reader().had_newer(50), Verdict::owed},
        {"one of the same time", {5, 1, 5}, new_reader().had_newer(100), Verdict::owed},
        {"a newer one of another instance",
         Stored(5, 1, 5).of_instance(7),
         new_reader().had_newer(200, 8),
         Verdict::owed},
        {"a newer one of an instance that is not known",
         Stored(5, 1, 5).of_instance(7),
         new_reader().had_newer(200, 0),
         Verdict::owed},
        {"a newer one, and this one has no time",
         Stored(5, 1, 5).timeless(),
         new_reader().had_newer(200),
         Verdict::owed},
        {"a writer that is not recorded may have a newer one",
         {5, 1, 5},
         new_reader().beside_unrecorded_writer(),
         Verdict::unrecorded},
        {"its node has started again",
         {5, 1, 5},
         new_reader().with(1, {.has_successor = true}),
         Verdict::superseded},
        {"observed, and no kept value is older",
         {5, 1, 5},
         new_reader().with(1, {.is_observed = true}),
         Verdict::observed},
    };
    std::array<int, verdict_count> seen{};
    for (const Row& row : rows) {
        CAPTURE(row.what);
        CHECK(name(judge(row.sample, row.reader.round())) == name(row.verdict));
        ++seen[static_cast<std::size_t>(row.verdict)];
    }
    for (const int count : seen)
        CHECK(count > 0);
}

TEST_CASE("what is owed comes in order of arrival, and is decided on page by page") {
    Round reader = new_reader().writer_sends(1, 2, 3).round();
    Decision decision;
    decide(Samples{Stored(1, 1, 1), Stored(2, 1, 2)}, reader, decision);
    decide(Samples{Stored(3, 1, 3), Stored(4, 1, 4), Stored(5, 2, 1), Stored(11, 2, 2)},
           reader,
           decision);
    CHECK(decision.owed == ArrivalSet{{1, 1}, {4, 5}});
    CHECK(decision.promised.at(source(1)) == ArrivalSet{{2, 3}});
    CHECK(decision.counts[static_cast<std::size_t>(Verdict::owed)] == 3);
    CHECK(decision.counts[static_cast<std::size_t>(Verdict::live_writer)] == 2);
    CHECK(decision.counts[static_cast<std::size_t>(Verdict::covered)] == 1);
}

TEST_CASE("what a live writer has sent is promised no more") {
    Reader reader = new_reader().writer_sends(1, 1, 9);
    reader.shares.begin()->second.is_sent = true;
    const Decision decision = reader.search({Stored(1, 1, 1)});
    CHECK(decision.owed.empty());
    CHECK(decision.promised.empty());
}

TEST_CASE("the veto holds for a repeat too") {
    const bool has_gap = GENERATE(false, true);
    Reader reader = Reader(ArrivalSet{}).with(1, {});
    if (has_gap) reader = std::move(reader).without(2, 1);
    reader.rule.kind = Kind::newest_only;
    reader.reader.doubts.order.unknown_after = 0;
    const Decision decision = reader.search({Stored(5, 1, 5)});
    CHECK(decision.repeats.empty() == has_gap);
    CHECK(decision.has_veto == has_gap);
}

TEST_CASE("a value that is the newest only by its arrival is vetoed if the reader has its rival") {
    const bool was_present = GENERATE(false, true);
    Reader reader = new_reader().with(1, {}).with(2, {});
    reader.rule.kind = Kind::log_to_newest;
    reader.gaps.doubts_arrivals = true;
    reader.reader.created = WallTime{std::chrono::seconds{was_present ? 50 : 300}};
    const Decision decision = reader.search({Stored(4, 2, 1).at(200), Stored(5, 1, 1).at(100)});
    CHECK(decision.count(Verdict::vetoed) == (was_present ? 2 : 0));
}

TEST_CASE("the variants of a timestamp differ on the wire, and not in nanoseconds") {
    const auto nanosecond = [](std::uint64_t fraction) { return fraction * 1'000'000'000 >> 32U; };
    for (std::uint64_t fraction = 0; fraction < UINT32_MAX - 5; fraction += 4'294'961) {
        std::set<Timestamp> variants;
        for (unsigned variant = 0; variant < 4; ++variant) {
            const Timestamp varied =
                vary_timestamp({7, static_cast<std::uint32_t>(fraction)}, variant);
            REQUIRE(nanosecond(varied.fraction) == nanosecond(fraction));
            variants.insert(varied);
        }
        REQUIRE(variants.size() == 4);
    }
    CHECK_FALSE(vary_timestamp(invalid_timestamp, 1).valid());
}

TEST_CASE("a history is looked through first where later samples count") {
    Reader reader = new_reader().with(1, {});
    reader.rule.kind = Kind::newest_only;
    CHECK_FALSE(reader.needs_survey());
    reader.reader.has_other_input = true;
    CHECK(reader.needs_survey());
    reader.rule.kind = Kind::log_to_newest;
    CHECK_FALSE(reader.needs_survey());
}

TEST_CASE("a live writer's newest sample outdates its older ones, but not in a log") {
    const Kind kind = GENERATE(Kind::newest_only, Kind::log_to_newest);
    Reader reader = new_reader().with(1, {.is_live = true}).writer_sends(1, 3, 3);
    reader.rule.kind = kind;
    const Samples stored{Stored(1, 1, 1), Stored(2, 1, 2), Stored(3, 1, 3)};
    const Decision decision = reader.search(stored);
    CHECK(decision.count(Verdict::owed) == (kind == Kind::newest_only ? 0 : 2));
}

TEST_CASE("a log has no hole where a keyed writer has dropped samples inside its range") {
    Reader reader = new_reader().with(1, {.is_live = true}).writer_sends(1, 1, 4);
    reader.shares[source(1)].held = numbers(1, 4);
    reader.sparse_writers.emplace(source(1),
                                  HeldSamples({}, {SequenceNumber{1}, SequenceNumber{4}}));
    const Samples stored{Stored(1, 1, 1).of_instance(7),
                         Stored(2, 1, 2).of_instance(8),
                         Stored(3, 1, 3).of_instance(8),
                         Stored(4, 1, 4).of_instance(8)};
    const Decision decision = reader.search(stored);
    CHECK(decision.owed == ArrivalSet{{2, 3}});
    CHECK(decision.resent == 2);
}

TEST_CASE("a writer's depth follows from one HEARTBEAT, and unstored numbers count against it") {
    const auto range = [](std::int64_t first, std::int64_t last) {
        return SequenceRange{SequenceNumber{first}, SequenceNumber{last}};
    };
    HeldSamples held({}, range(1, 2));
    for (const auto& [instance, number] : std::vector<std::pair<std::uint64_t, std::int64_t>>{
             {7, 1}, {8, 2}, {7, 3}, {8, 4}, {9, 6}})
        held.note(instance, SequenceNumber{number});
    CHECK(held.holds(range(1, 3), 8, SequenceNumber{2}));
    CHECK_FALSE(held.holds(range(1, 4), 8, SequenceNumber{2}));
    CHECK(held.holds(range(1, 4), 8, SequenceNumber{4}));
    CHECK_FALSE(held.holds(range(1, 6), 8, SequenceNumber{4}));
}

TEST_CASE("a newer value supersedes an older one") {
    struct Row {
        const char* what;
        Stored other;  // beside the sample of the ended writer 1, arrival 5, second 100
        WriterState writer;
        bool is_crash_cover;
        Verdict verdict;
    };
    const WriterState live{.is_live = true, .is_heard = true};
    const Row rows[] = {
        {"a live writer's newer value", Stored(6, 2, 1).at(200), live, false, Verdict::superseded},
        {"with a clock that is behind", Stored(6, 2, 1).at(1), live, false, Verdict::superseded},
        {"received earlier", Stored(4, 2, 1).at(200), live, false, Verdict::superseded},
        {"an older value", Stored(4, 2, 1).at(50), live, false, Verdict::owed},
        {"an older value, crash cover", Stored(4, 2, 1).at(50), live, true, Verdict::superseded},
        {"of another instance", Stored(6, 2, 1).of_instance(7), live, false, Verdict::owed},
        {"expired", Stored(6, 2, 1).expired(), live, false, Verdict::owed},
        {"out of reach", {6, 2, 1}, {.is_live = true, .is_foreign = true}, false, Verdict::owed},
        {"an ended writer's, replayed behind", {6, 2, 1}, {}, false, Verdict::owed},
        {"an ended writer's, which the reader has", {11, 2, 1}, {}, false, Verdict::superseded},
        {"an ended writer's, withheld",
         {6, 2, 1},
         {.is_withheld = true},
         true,
         Verdict::superseded},
        {"a newer copy, replayed in front",
         Stored(4, 2, 1).at(200),
         {.is_copy = true},
         false,
         Verdict::superseded},
        {"the same writer's, which the reader has", {11, 1, 6}, {}, false, Verdict::superseded},
        {"the same writer's, replayed behind", {6, 1, 6}, {}, false, Verdict::owed},
    };
    for (const Row& row : rows) {
        CAPTURE(row.what);
        Reader reader = new_reader().with(1, {}).with(2, row.writer);
        reader.rule = {.kind = Kind::newest_only, .live_overrides = row.is_crash_cover};
        const Samples other{row.other};
        Decision decision;
        Round round = reader.round();
        round.survey(other);
        decide(other, round, decision);
        CHECK(name(judge(Stored(5, 1, 5), round)) == name(row.verdict));
    }
}

TEST_CASE("what a live router sends in the name of a writer is the router's share") {
    Reader reader = new_reader();
    reader.shares[source(1)].relayed = {{numbers(3, 4), source(9)}, {numbers(6, 6), source(8)}};
    Samples retained;
    for (std::uint8_t i = 1; i <= 6; ++i)
        retained.push_back(Stored(i, 1, i).at(100 + i));
    const Decision decision = reader.search(retained);
    CHECK(decision.owed == ArrivalSet{{1, 2}, {5, 5}});
    const std::map<Guid, ArrivalSet> promised{{source(9), {{3, 4}}}, {source(8), {{6, 6}}}};
    CHECK(decision.promised == promised);

    // A newer value from the router makes older ones late.
    reader.rule.kind = Kind::newest_only;
    CHECK(reader.search(retained).owed.empty());
}

TEST_CASE("a writer that lives itself and is relayed as well is asked first") {
    Reader reader = new_reader().writer_sends(1, 2, 3);
    reader.shares.begin()->second.relayed = {{numbers(1, 9), source(9)}};
    const Decision decision = reader.search({Stored(1, 1, 1), Stored(2, 1, 2)});
    CHECK(decision.owed.empty());
    CHECK(decision.promised.at(source(9)) == ArrivalSet{{1, 1}});
    CHECK(decision.promised.at(source(1)) == ArrivalSet{{2, 2}});
}

Reader random_reader(std::mt19937& random) {
    const auto one_in = [&](unsigned count) { return random() % count == 0; };
    Reader reader(ArrivalSet{{one_in(8) ? 3U : 1U, one_in(8) ? 7U : 10U}});
    if (one_in(8)) reader.reader.missing = {{1, 2}, {4, 10}};
    reader.writers[source(1)] = {.is_foreign = one_in(8), .is_withheld = one_in(4)};
    reader.writers[source(2)] = {.is_observed = one_in(8), .has_successor = one_in(4)};
    if (one_in(4)) reader.shares[source(1)].history = numbers(3, one_in(2) ? 2 : 4);
    if (one_in(8)) reader.reader.doubts.lacks[source(2)] = {7};
    if (one_in(8)) reader.reader.released[source(2)] = 7;
    if (one_in(8)) reader.reader.acknowledged = {{2, 3}};
    if (one_in(8)) reader = std::move(reader).had_newer(100);
    if (one_in(4)) reader.known.note(7, reader.round().value_of(Stored(0, 1, 0).at(50)));
    reader.gaps.has_unrecorded_writer = one_in(8);
    return reader;
}

TEST_CASE("a round that accepts runs decides on them as on their samples") {
    std::mt19937 random(1);
    int accepted = 0;
    for (int round = 0; round < 2'000; ++round) {
        const Reader reader = random_reader(random);
        if (!reader.judges_runs_alike({1, 10})) continue;
        ++accepted;

        Samples samples;
        for (int n = 1; n <= 10; ++n) {
            const auto nth = static_cast<Arrival>(n);
            samples.push_back(Stored(nth, n <= 5 ? 1 : 2, n).at(94 + n).of_instance(nth));
        }
        Samples runs{samples[0], samples[5]};
        runs[0].run = runs[1].run = 5;
        const Decision singly = reader.search(samples);
        const Decision in_runs = reader.search(runs);
        REQUIRE(in_runs.owed == singly.owed);
        REQUIRE(in_runs.spans == singly.spans);
        REQUIRE(in_runs.counts == singly.counts);
        REQUIRE(in_runs.withheld == singly.withheld);
        REQUIRE(in_runs.promised == singly.promised);
        REQUIRE(in_runs.resent == singly.resent);
        REQUIRE(in_runs.crossed_after == singly.crossed_after);
    }
    CHECK(accepted > 400);
}

}  // namespace delivery_rule_test
