// The state machine of one reader and one writer, as a table: what happens, and which doubts
// follow.
#include "service/replay/pair.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace pair_test {

using namespace durability;
using namespace durability::service;
using namespace std::chrono_literals;

constexpr MonoTime start{100s};
constexpr Duration never = 1h;
constexpr Timing timing{2s};

// The writer has 10 samples at the start, writes one every 100 ms, and holds the last two.
struct Story {
    bool may_drop{false};
    bool serves_history{true};
    bool shows_end{false};  // of the window
    bool is_writer_new{false};
    bool is_trusted{false};
    bool is_between_hosts{false};
    bool is_responsive{true};
    Duration probe_lost{never};
    Duration answers_from{};       // before that, the writer is silent
    bool is_process_heard{false};  // while the writer is silent
    Duration received_from{};      // before that, the daemon lacks the new samples
    Duration ends{never};
    bool exits{false};
    bool relies_on_service{false};
};

std::string text_of(const Doubts& doubts, Duration time) {
    std::string text;
    for (const auto& [source, lack] : doubts.lacks) {
        const SequenceNumber last = lack.held.empty() ? lack.through : previous(lack.held.first);
        text += fmt::format("{} lacks {}; ",
                            time / 1ms,
                            last == max_sequence_number ? "all" : std::to_string(last.value));
    }
    return text;
}

// Steps the pair only when it asks for that, or at an event.
std::string play(const Story& story) {
    Pair pair;
    pair.traits.serves_history = story.serves_history;
    pair.open({.since = start,
               .if_responsive = 200ms,
               .timeout = 1'300ms,
               .written = SequenceNumber{10},
               .may_drop = story.may_drop,
               .is_writer_new = story.is_writer_new,
               .is_trusted = story.is_trusted,
               .is_between_hosts = story.is_between_hosts});
    std::string text;
    bool has_settled = false;
    for (Duration time{}; time < 20s && time <= story.ends; time += 10ms) {
        const MonoTime now = start + time;
        const SequenceNumber last{10 + time / 100ms};
        const SequenceRange held{previous(last), last};
        const bool answers = time >= story.answers_from;
        const bool has_lost = time >= story.probe_lost;
        const WriterEvidence known{
            .heard = answers || story.is_process_heard ? now : start,
            .held = held,
            .received = time >= story.received_from ? last : SequenceNumber{10},
            .is_responsive = story.is_responsive && !has_lost,
            .missed = has_lost ? start + story.probe_lost : MonoTime::min()};
        Doubts doubts;
        if (time == story.ends)
            pair.on_end({nullptr,
                         {},
                         {},
                         known.heard,
                         story.exits,
                         held.first,
                         {},
                         story.relies_on_service},
                        doubts);
        if (now >= pair.next_deadline(timing)) std::ignore = pair.step(known, timing, now, doubts);
        if (answers && !pair.has_ended() && pair.answer() != Pair::Answer::given) {
            pair.on_answer(held, now);
            std::ignore = pair.step(known, timing, now, doubts);
        }
        text += text_of(doubts, time);
        if (story.shows_end && !has_settled && pair.has_served())
            text += fmt::format("{} settled; ", time / 1ms);
        has_settled = pair.has_served();
    }
    CHECK_FALSE(pair.is_active());
    return text;
}

TEST_CASE("a pair settles, and leaves only the doubts that its window gives") {
    struct Row {
        const char* what;
        Story story;
        std::string doubts;  // each with its time in ms, and the last number that may be lacking
    };
    const std::vector<Row> rows{
        {"the writer keeps what the reader needs", {}, ""},
        {"it waits only for the service, and exits late in the window",
         {.is_writer_new = true,
          .is_responsive = false,
          .ends = 900ms,
          .exits = true,
          .relies_on_service = true},
         "900 lacks all; "},
        {"it keeps too little", {.may_drop = true}, "200 lacks 10; "},
        {"it sends no history, but holds unacknowledged samples",
         {.may_drop = true, .serves_history = false},
         "200 lacks 12; "},
        {"no evidence ends the window early",
         {.may_drop = true, .is_responsive = false},
         "200 lacks 10; 1000 lacks 18; 1300 lacks 21; "},
        {"the daemon is behind", {.may_drop = true, .received_from = 300ms}, "300 lacks 10; "},
        {"the window ends early", {.shows_end = true}, "200 settled; "},
        {"until the timeout", {.shows_end = true, .is_responsive = false}, "1300 settled; "},
        {"a lost probe restarts the timeout",
         {.shows_end = true, .probe_lost = 100ms},
         "1400 settled; "},
        {"not on one host once it has settled",
         {.shows_end = true, .probe_lost = 500ms},
         "200 settled; "},
        {"but between hosts",
         {.may_drop = true, .is_between_hosts = true, .probe_lost = 500ms},
         "200 lacks 10; 1300 lacks 21; 1800 lacks 26; "},
        {"a silent writer returns", {.shows_end = true, .answers_from = 5s}, "5200 settled; "},
        {"only its process answers",
         {.shows_end = true, .answers_from = never, .is_process_heard = true},
         "2200 settled; "},
        {"it ends in the window", {.ends = 100ms}, "100 lacks all; "},
        {"the two may have matched before the daemon started",
         {.is_trusted = true, .ends = 100ms},
         ""},
        {"it ends after the window", {.ends = 300ms}, ""},
        {"it is silent until its lease expires",
         {.answers_from = never, .ends = 10s},
         "10000 lacks all; "},
        {"its process outlives the window",
         {.answers_from = never, .is_process_heard = true, .ends = 1s},
         ""},
        {"a new writer exits at the daemon's acknowledgement",
         {.is_writer_new = true, .is_responsive = false, .ends = 310ms, .exits = true},
         "310 lacks all; "},
        {"it exits later",
         {.is_writer_new = true, .is_responsive = false, .ends = 600ms, .exits = true},
         ""},
        {"it crashes later",
         {.is_writer_new = true, .is_responsive = false, .ends = 600ms},
         "600 lacks all; "},
    };
    for (const Row& row : rows) {
        CAPTURE(row.what);
        CHECK(play(row.story) == row.doubts);
    }
}

TEST_CASE("a window allows for a slow discovery, within a limit") {
    const Window window{start, 200ms, 1'300ms};
    const auto length = [&](const WriterEvidence& known) {
        return (end_of(window, known) - start) / 1ms;
    };
    CHECK(length({.is_responsive = true, .discovered_by = start + 700ms}) == 700);
    CHECK(length({.discovered_by = start + 700ms}) == 2'000);
    CHECK(length({.missed = start + 60s}) == 15'000);
    CHECK((end_of(window, {.is_reader_unreachable = true}) == MonoTime::max()));
}

}  // namespace pair_test
