// What becomes of a live writer's history and new samples when the writer ends.
#include "service/replay/handover.hpp"

#include <catch2/catch.hpp>

#include <vector>

namespace handover_test {

using namespace durability;
using namespace durability::service;
using namespace std::chrono_literals;
using State = Handover::LiveRange::State;

constexpr Timing timing(2s);
constexpr MonoTime start{100s};
constexpr Guid writer{{}, EntityId{0x103}};
constexpr SequenceRange held{SequenceNumber{5}, SequenceNumber{9}};

// A reader and a writer that appear at `start`. The writer answers every probe.
struct Pair {
    Handover handover;
    WriterEvidence evidence{.heard = start, .held = held};

    void run_for(Duration time, bool is_small = true) {
        const auto known = [this](const Guid&, MonoTime) { return evidence; };
        for (MonoTime now = start; now <= start + time; now = handover.next_deadline(timing)) {
            for (const Guid& probed : handover.step(known, is_small, timing, now)) {
                evidence.heard = now;
                handover.on_answer(probed, *evidence.held, timing, now);
            }
        }
    }
    void crash() { handover.on_end(writer, evidence.heard, false, timing); }
};

TEST_CASE("a live range is orphaned unless there is evidence of its delivery") {
    struct Row {
        const char* what;
        Duration lives;
        State state;
        bool is_prompt{false};
        bool is_small{true};
        bool is_trusted{false};
        bool is_reader_unreachable{false};
    };
    const std::vector<Row> rows{
        {"within the window", 1'999ms, State::orphaned},
        {"after the window", 2s, State::delivered},
        {"prompt answers", 200ms, State::delivered, true},
        {"prompt answers, but too soon", 199ms, State::orphaned, true},
        {"prompt answers, large history", 1s, State::orphaned, true, false},
        {"crash cover", 0s, State::delivered, false, true, true},
        {"unreachable reader", 8s, State::orphaned, false, true, false, true},
    };
    for (const Row& row : rows) {
        CAPTURE(row.what);
        Pair pair;
        pair.evidence.is_prompt = row.is_prompt;
        pair.evidence.is_reader_unreachable = row.is_reader_unreachable;
        pair.handover.ask(writer, {.source = writer, .is_trusted = row.is_trusted, .since = start});
        pair.handover.on_answer(writer, held, timing, start);
        pair.run_for(row.lives, row.is_small);
        pair.crash();
        CHECK(pair.handover.state_of(writer) == row.state);
    }
}

TEST_CASE("a writer that does not answer lives if its process was heard") {
    const bool was_heard = GENERATE(false, true);
    Handover handover;
    handover.ask(writer, {.source = writer, .since = start});
    handover.settle_answers([&](const Guid&, MonoTime) {
        return WriterEvidence{.heard = was_heard ? start + 1s : start, .held = held};
    });
    CHECK(handover.state_of(writer) == (was_heard ? State::sending : State::orphaned));
}

TEST_CASE("new samples are resent when their writer ends within the discovery gap") {
    struct Row {
        Duration lives;
        bool is_prompt;
        bool resends;
    };
    for (const Row& row : std::vector<Row>{
             {499ms, true, true}, {500ms, true, false}, {2s, false, true}, {3s, false, false}}) {
        CAPTURE(row.lives / 1ms, row.is_prompt);
        Pair pair;
        pair.evidence.is_prompt = row.is_prompt;
        pair.handover.open_gap(writer, {writer, start, start + 3s, start + 500ms});
        pair.run_for(row.lives);
        pair.crash();
        CHECK(pair.handover.resends().since.contains(writer) == row.resends);
    }
}

TEST_CASE("a clean exit causes a resend only if the daemon's acknowledgement may have caused it") {
    const Duration lives = GENERATE(310ms, 1'000ms);
    Handover handover;
    handover.open_gap(
        writer,
        {.source = writer, .since = start, .until = start + 3s, .until_if_exit = start + 500ms});
    handover.on_end(writer, start + lives, true, timing);
    CHECK(handover.resends().empty() == (lives == 1s));
}

TEST_CASE("a writer contends once, when its gap is over or it has ended") {
    const Duration lives = GENERATE(500ms, 1'500ms);
    Pair pair;
    pair.handover.open_gap(
        writer, {.source = writer, .since = start, .until = start + 1s, .contends = true});
    pair.run_for(lives);
    CHECK(pair.handover.take_contenders().contains(writer) == (lives > 1s));
    pair.crash();
    CHECK(pair.handover.take_contenders().contains(writer) == (lives < 1s));
}

TEST_CASE("an ended writer's samples are resent only after an outage of the reader") {
    Handover handover;
    handover.await_reader(writer, start);
    handover.on_reader_answered(std::nullopt);
    handover.on_reader_answered(start);
    CHECK(handover.resends().empty());
    handover.await_reader(writer, start);
    handover.on_reader_answered(start);
    CHECK((handover.resends().since.at(writer) == start));
}

}  // namespace handover_test
