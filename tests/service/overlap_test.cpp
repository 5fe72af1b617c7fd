// Which samples the daemon sends beside a live writer that is still discovering the reader.
#include "service/replay/overlap.hpp"

#include <catch2/catch.hpp>

#include <tuple>
#include <vector>

namespace overlap_test {

using namespace durability;
using namespace durability::service;
using namespace std::chrono_literals;

constexpr MonoTime start{100s};
constexpr Guid writer{{}, EntityId{0x103}};

// The number of the last sample that is resent of a writer that writes, and forgets, one each ms.
std::int64_t last_resent(const WriterEvidence& evidence, bool is_between_hosts) {
    Overlap overlap;
    overlap.open(writer,
                 {.source = writer,
                  .since = start,
                  .if_prompt = 60ms,
                  .otherwise = 1s,
                  .is_between_hosts = is_between_hosts});
    const auto known = [&](const Guid&, MonoTime) { return evidence; };
    for (MonoTime now = start; now != MonoTime::max(); now = overlap.next_deadline()) {
        const SequenceNumber last{(now - start) / 1ms};
        for (const Guid& probed : overlap.step(known, now))
            overlap.on_answer(probed, {next(last), last}, false);
    }
    const Dropped dropped = overlap.take_dropped().at(writer);
    CHECK(dropped.known_through.value == 0);
    CHECK_FALSE(overlap.is_open());
    return dropped.after.last.value;
}

TEST_CASE("the overlap lasts as long as the evidence about the discovery requires") {
    struct Row {
        const char* what;
        WriterEvidence evidence;
        bool is_between_hosts;
        std::int64_t milliseconds;
    };
    const std::vector<Row> rows{
        {"both are prompt", {.is_prompt = true}, false, 60},
        {"after a slow handshake", {.is_prompt = true, .discovered_by = start + 700ms}, false, 700},
        {"no evidence", {}, false, 1'000},
        {"no evidence, and a slow handshake", {.discovered_by = start + 700ms}, false, 1'700},
        {"a busy process", {.missed = start + 900ms}, false, 1'900},
        {"a good link", {.is_prompt = true}, true, 60},
        {"a link that loses probes", {.is_prompt = true, .missed = start + 900ms}, true, 15'000},
    };
    for (const Row& row : rows) {
        CAPTURE(row.what);
        CHECK(last_resent(row.evidence, row.is_between_hosts) == row.milliseconds);
    }
}

TEST_CASE("the overlap waits for the samples that its last answer names") {
    Overlap overlap;
    overlap.open(writer, {.source = writer, .since = start, .serves_history = false});
    WriterEvidence evidence{.is_prompt = true};
    const auto known = [&](const Guid&, MonoTime) { return evidence; };
    REQUIRE(overlap.step(known, start) == std::vector{writer});
    overlap.on_answer(writer, {SequenceNumber{1}, SequenceNumber{9}}, false, evidence.received);
    std::ignore = overlap.take_dropped();
    CHECK(overlap.step(known, start).empty());
    CHECK(overlap.is_open());
    evidence.received = SequenceNumber{9};
    CHECK(overlap.step(known, overlap.next_deadline()).empty());
    const Dropped dropped = overlap.take_dropped().at(writer);
    CHECK(dropped.known_through.value == 0);
    CHECK(dropped.after.last.value == 9);
    CHECK_FALSE(overlap.is_open());
}

TEST_CASE("a writer that keeps what it has promised causes no overlap") {
    Overlap overlap;
    overlap.open(writer, {.source = writer, .since = start, .known_through = SequenceNumber{9}});
    overlap.on_answer(writer, {SequenceNumber{5}, SequenceNumber{9}}, true);
    overlap.on_answer(writer, {SequenceNumber{5}, SequenceNumber{12}}, false);
    CHECK_FALSE(overlap.has_dropped());
    overlap.on_end(writer, SequenceNumber{7});
    const Dropped dropped = overlap.take_dropped().at(writer);
    CHECK(dropped.before.first.value == 5);
    CHECK(dropped.after.first.value == 7);
}

}  // namespace overlap_test
