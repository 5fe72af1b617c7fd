// A reader beside one live writer: its join, and the input that a round gets from it.
#include "service/core/source_table.hpp"
#include "service/fake_facts.hpp"
#include "service/replay/circumstances.hpp"
#include "service/replay/input_builder.hpp"
#include "support/service_context.hpp"

#include <catch2/catch.hpp>

namespace join_test {

using namespace fake_facts;
using namespace std::chrono_literals;

// The writer has written five samples, and holds the last two.
constexpr SequenceRange held{SequenceNumber{4}, SequenceNumber{5}};

struct Bench : test::ServiceContext {
    Facts facts;
    ServedGroup group;
    ReaderProgress progress{context};
    LateReader reader;
    Join& join = reader.join;

    Bench() {
        SourceTable(context, false).add_author(group, source_id);
        SourceWriter& writer = group.writers[source_id];
        writer.data.guid = writer.source = source_id;
        facts.source.is_live = true;
        facts.discovery = {.since = now.mono, .if_responsive = 200ms, .timeout = 1s};
        facts.known = {.held = held, .received = held.last, .is_responsive = true};
    }
    [[nodiscard]] ReaderScope scope() const {
        return {reader, group, facts, progress, context.timing(), now.mono};
    }
    void match() {
        reader.waiting_since = now.mono;
        join.start(scope(), {});
        join.ask(scope(), group.writers.at(source_id));
    }
    // The writer answers each probe.
    void run(Duration time) {
        for (const MonoTime end = now.mono + time; now.mono < end; now.mono += 10ms) {
            join.on_answer(scope(), source_id, held);
            join.step(scope());
        }
    }
    void end_writer() { join.on_end(scope(), {&group, source_id, source_id, now.mono}); }
    RoundInput search() {
        join.begin_search(scope(), 0);
        return build_round_input(scope(), {}, 0, {});
    }
};

TEST_CASE_METHOD(Bench, "a round waits for the live writer's answer, and leaves it what it holds") {
    match();
    CHECK(must_wait(circumstances_of(scope(), 0), now.mono).reason == Wait::announcement);
    reader.knows_us = true;
    CHECK(must_wait(circumstances_of(scope(), 0), now.mono).reason == Wait::live_writers);
    run(10ms);
    CHECK(must_wait(circumstances_of(scope(), 0), now.mono).reason == Wait::nothing);
    CHECK(search().shares.at(source_id).history == held);
    CHECK_FALSE(search().shares.at(source_id).is_sent);
    run(300ms);
    CHECK(join.is_over());
    CHECK(search().shares.at(source_id).is_sent);
}

TEST_CASE_METHOD(Bench, "a clock that is set back does not turn an estimate into a known map") {
    reader.rule.is_one_map = true;
    group.opened = now.mono;
    group.last_written = WallTime{1h};  // the round's own time is 0
    match();
    CHECK(search().gaps.last_map == WallTime::min());
}

TEST_CASE_METHOD(Bench, "a writer's end leaves a doubt only within its window") {
    const Duration lifetime = GENERATE(100ms, 300ms);
    match();
    run(lifetime);
    end_writer();
    CHECK(join.doubts().lacks.contains(source_id) == (lifetime < 200ms));
    CHECK(join.summary(scope()).lacks.contains(source_id) == (lifetime < 200ms));
}

TEST_CASE_METHOD(Bench, "a doubt passes to a round, and ends with it") {
    facts.discovery.may_drop = true;
    match();
    run(300ms);
    REQUIRE(join.doubts().lacks.at(source_id).held == held);
    CHECK(search().reader.doubts.lacks.contains(source_id));
    CHECK(join.doubts().empty());
    join.end_round();
    CHECK(search().reader.doubts.empty());
}

TEST_CASE_METHOD(Bench, "the daemon serves in place of a silent writer") {
    match();
    now.mono += context.timing().writer_answer;
    join.step(scope());
    const RoundInput input = search();
    CHECK(input.shares.empty());
    CHECK_FALSE(input.writer(source_id).is_live);
}

TEST_CASE_METHOD(Bench, "a sample that the writer has announced is a gap of the store") {
    facts.known.received = held.first;
    match();
    run(10ms);
    CHECK(search().gaps.unstored == std::vector<SampleId>{{source_id, held.last}});
}

TEST_CASE_METHOD(Bench,
                 "a writer beside a remote reader is a gap after an outage, unless it answers") {
    reader.rule.kind = GENERATE(OrderingRule::Kind::newest_only, OrderingRule::Kind::log);
    const bool is_log = reader.rule.kind == OrderingRule::Kind::log;
    group.meta.contract.history = is_log ? ContractHistory::keep_all : ContractHistory::keep_last;
    group.meta.key.durability = DurabilityKind::transient;
    reader.data.qos.history.kind = HistoryKind::keep_all;
    reader.location.is_local = false;
    reader.location.host = "robot";
    group.writers.at(source_id).location = reader.location;
    match();
    run(2s);
    join.on_contact(scope(), Outage{now.mono - 1s});
    const bool answers = GENERATE(false, true);
    if (answers) run(10ms);
    now.mono += context.timing().writer_answer;
    join.step(scope());
    CHECK(search().gaps.values.empty() == (answers || is_log));
}

TEST_CASE_METHOD(Bench, "a writer's unheard end is a gap only for a reader that it can harm") {
    group.meta.contract.history = ContractHistory::keep_last;
    reader.created = now.mono - 2s;
    facts.ends = {{.source = source_id, .last_heard = now.mono - 1s, .is_unheard = true}};
    CHECK(search().gaps.values.size() == 1);
    SECTION("the reader is newer") {
        reader.created = now.mono;
    }
    SECTION("the reader has the client filter") {
        const std::string_view mark = "durabilityd=orders;";
        reader.data.qos.user_data.assign(mark.begin(), mark.end());
    }
    SECTION("the machine has rebooted since") {
        facts.ends.front().is_of_earlier_boot = true;
    }
    CHECK(search().gaps.values.empty());
}

TEST_CASE_METHOD(Bench, "a short outage is reported if a writer may have dropped samples in it") {
    reader.location.is_local = false;
    reader.location.host = "robot";
    progress.note_arrivals(3, now.mono);
    match();
    run(2s);
    const bool has_written = GENERATE(false, true);
    if (has_written) progress.note_arrivals(5, now.mono);
    join.on_contact(scope(), Outage{now.mono - 300ms, Reachability::Silence::short_outage});
    CHECK(join.assumption().empty() != has_written);
}

TEST_CASE_METHOD(Bench,
                 "a goodbye is a gap only if it has come with the end of the reader's outage") {
    group.meta.contract.history = ContractHistory::keep_last;
    reader.location.is_local = false;
    reader.location.host = "robot";
    const Duration ago = GENERATE(100ms, 3'000ms);
    facts.ends = {{.source = source_id,
                   .location = reader.location,
                   .last_heard = now.mono - ago,
                   .given_up = now.mono - ago,
                   .has_exited = true}};
    join.on_contact(scope(), Outage{now.mono - 4s});
    CHECK(search().gaps.values.empty() == (ago > 1s));
}

TEST_CASE_METHOD(Bench, "crash cover trusts a live writer without a window") {
    group.policy.outlives = ServePolicy::Outlives::crash;
    match();
    CHECK(join.is_over());
    const WriterShare share = search().shares.at(source_id);
    CHECK(share.history.contains(SequenceNumber{1}));
    CHECK(share.is_sent);
    end_writer();
    CHECK(join.doubts().empty());
}

TEST_CASE_METHOD(Bench, "another daemon has no window, and an unrecorded writer cannot harm it") {
    group.meta.contract.history = ContractHistory::keep_last;
    facts.has_unrecorded_writer = true;
    CHECK(search().gaps.has_unrecorded_writer);
    reader.daemon_run = 1;
    match();
    CHECK(join.is_over());
    CHECK_FALSE(search().gaps.has_unrecorded_writer);
}

TEST_CASE_METHOD(Bench, "each mode has its own threshold for an outage") {
    using enum Reachability::Silence;
    const auto counts = [this](Reachability::Silence silence) {
        return outage_of(group, reader, {{}, now.mono, silence}).has_value();
    };
    CHECK_FALSE(counts(none));
    CHECK_FALSE(counts(short_outage));
    reader.location.is_local = false;
    CHECK(counts(short_outage));
    reader.daemon_run = 1;
    CHECK(counts(none));
    reader.daemon_run.reset();
    group.policy.outlives = ServePolicy::Outlives::crash;
    CHECK_FALSE(counts(link_failure));
    CHECK(counts(unreachable));
}

}  // namespace join_test
