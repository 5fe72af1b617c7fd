// When the newest value is sent again: a named row for each branch of repeat_rule.cpp.
#include "service/round_fixture.hpp"

#include <catch2/catch.hpp>

namespace repeat_rule_test {

using namespace round_fixture;

// The reader misses nothing. Writer 1 has ended with an older value, and the live writer 2 has the
// newest one.
struct Scene {
    Reader input = Reader(ArrivalSet{}).with(1, {}).with(2, {.is_live = true, .is_heard = true});
    Samples stored{Stored(5, 1, 1).at(100), Stored(12, 2, 2).at(200)};

    Scene() {
        input.rule.kind = Kind::newest_only;
        share().history = numbers(2, 2);
    }
    WriterShare& share() { return input.shares[source(2)]; }
    Reordering& order() { return input.reader.doubts.order; }
};

// The three reasons for a repeat, as letters: the daemon has Sent the older value, it is Unknown
// what the daemon has sent, and writer 1 has sent its History behind the daemon's value.
std::string reasons_that_repeat(void (*change)(Scene&)) {
    std::string reasons;
    for (const char reason : {'S', 'U', 'H'}) {
        Scene scene;
        if (reason == 'S') scene.order().sent = {{store::unkeyed_instance, scene.stored.front()}};
        if (reason == 'U') scene.order().unknown_after = 5;
        if (reason == 'H') {
            scene.order().histories = {source(1)};
            scene.input.reader.acknowledged = {{12, 12}};
        }
        change(scene);
        if (scene.input.search(scene.stored).repeats.contains(12)) reasons += reason;
    }
    return reasons;
}

TEST_CASE("each reason for a repeat has its exceptions") {
    struct Row {
        const char* what;
        std::string reasons;
        void (*change)(Scene&);
    };
    const std::vector<Row> rows{
        {"nothing is in the way", "SUH", [](Scene&) {}},
        {"the instance is unknown", "", [](Scene& s) { s.stored.back().instance = 0; }},
        {"the value has expired", "", [](Scene& s) { s.stored.back().is_expired = true; }},
        {"a newer value is stored", "", [](Scene& s) { s.stored.push_back(Stored(13, 2, 3)); }},
        {"a newer value is on its way",
         "",
         [](Scene& s) {
             s.input.gaps.unstored = {{source(2), SequenceNumber{3}}};
         }},
        {"a writer is not recorded",
         "",
         [](Scene& s) { s.input.gaps.has_unrecorded_writer = true; }},
        {"crash cover withholds a value that the reader may have had",
         "SUH",
         [](Scene& s) { s.input.writers[source(2)].is_withheld = true; }},
        {"crash cover withholds a value that the reader never had",
         "",
         [](Scene& s) { s.input.writers[source(2)] = {.is_withheld = true}; }},
        {"the value was written after the probe",
         "H",
         [](Scene& s) { s.share().fence = SequenceNumber{1}; }},
        {"its writer owns the instance", "", [](Scene& s) { s.share().outranks_daemon = true; }},
        {"the reader orders by timestamp",
         "",
         [](Scene& s) { s.input.rule.by_source_timestamp = true; }},
        {"the reader has forgotten the timestamp with the instance",
         "SUH",
         [](Scene& s) { s.input.rule.by_source_timestamp = s.stored.back().is_left = true; }},
        {"the store has a gap, which the daemon's older value has overwritten",
         "S",
         [](Scene& s) { s.input = std::move(s.input).without(2, 3); }},
        {"timestamps and arrivals disagree",
         "",
         [](Scene& s) {
             s.stored.back().source_timestamp = {50, 0};
             s.input.gaps.doubts_arrivals = true;
             s.input.reader.created = {};
         }},
        {"the history has followed another live writer's value",
         "SU",
         [](Scene& s) { s.input.reader.acknowledged = {}; }},
        {"one remote clock decides against the arrivals",
         "SUH",
         [](Scene& s) {
             s.stored = {Stored(12, 2, 2).at(200), Stored(13, 1, 1).at(100)};
             s.input.writers[source(1)].host = s.input.writers[source(2)].host = 1;
         }},
        {"each writer has a part of its own",
         "U",
         [](Scene& s) { s.input.rule.is_per_writer = true; }},
        {"the reader of a log keeps both values",
         "",
         [](Scene& s) { s.input.rule.kind = Kind::log; }},
        {"the reader of a log must end with the dispose",
         "SUH",
         [](Scene& s) {
             s.input.rule.kind = Kind::log;
             s.stored.back().lifecycle = Lifecycle::dispose;
         }},
        {"writer 1 has never written the instance",
         "SU",
         [](Scene& s) { s.stored.front().instance = 7; }},
        {"the store may have evicted its value",
         "SUH",
         [](Scene& s) {
             s.stored.front().instance = 7;
             s.input.gaps.evicts = true;
         }},
        {"the evicted value is of another group, and may be newer",
         "SU",
         [](Scene& s) {
             s.stored.front().instance = 7;
             s.input.gaps.evicts = true;
             s.input.writers[source(1)] = {.group = 1, .group_written = WallTime::max()};
         }},
    };
    for (const Row& row : rows) {
        CAPTURE(row.what);
        CHECK(reasons_that_repeat(row.change) == row.reasons);
    }
}

TEST_CASE("the newest value is sent again if an older one may have followed it") {
    struct Row {
        const char* what;
        Kind kind;
        std::int64_t fence;
        Stored newest;
        bool is_sent;
    };
    const std::vector<Row> rows{
        {"written before the acknowledgement", Kind::newest_only, 2, {12, 2, 2}, true},
        {"written after it", Kind::newest_only, 1, {12, 2, 2}, false},
        {"a KEEP_LAST reader of a log", Kind::log_to_newest, 2, {12, 2, 2}, true},
        {"a KEEP_ALL reader has every value", Kind::log, 2, {12, 2, 2}, false},
        {"but its instance must end disposed", Kind::log, 2, Stored(12, 2, 2).disposes(), true},
    };
    for (const Row& row : rows) {
        CAPTURE(row.what);
        Reader reader =
            Reader(ArrivalSet{}).with(1, {}).with(2, {.is_live = true, .is_heard = true});
        reader.rule.kind = row.kind;
        const Samples stored{Stored(5, 1, 5), Stored(11, 2, 1), row.newest};
        reader.reader.doubts.order.sent = {{store::unkeyed_instance, stored.front()}};
        reader.shares[source(2)].fence = SequenceNumber{row.fence};
        const Decision decision = reader.search(stored);
        CHECK(decision.owed == (row.is_sent ? ArrivalSet{{12, 12}} : ArrivalSet{}));
        CHECK(decision.resent == decision.owed.count());
    }
}

}  // namespace repeat_rule_test
