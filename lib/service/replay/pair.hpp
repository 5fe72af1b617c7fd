// One reader and one writer that match. During their window the writer may not have discovered the
// reader yet. At the window's end a probe shows what the writer still holds, and the reader may
// lack the rest. Pure; tests/service/pair_test.cpp is its table.
//
//     either appears or returns
//                 |
//                 v     end_of(), or 800 ms     the last answer, and its samples are stored
//               open ---------------------> probed ---------------------> settled
//                 ^                           |                              |
//                 +--- the window goes on ----+                              |
//                 +--------- an outage, or a lost probe between hosts -------+
#pragma once

#include "service/core/timing.hpp"
#include "service/replay/round/doubts.hpp"

namespace durability::service {

// What is known now about a writer, and about its path to the reader.
struct WriterEvidence {
    MonoTime heard{MonoTime::min()};  // when the writer's process was last heard
    // The history that the writer announced last. Nothing: the daemon has not matched it.
    std::optional<SequenceRange> held{};
    SequenceNumber received{};  // by the daemon, and not delayed on the way to the store
    SequenceNumber last_unregister{};
    bool is_unheard{false};                   // see has_all_samples()
    MonoTime first_written{MonoTime::max()};  // see SourceWriter
    MonoTime last_stamped{MonoTime::min()};   // likewise
    // Writer and reader know each other's participant, and both have answered every probe.
    bool is_responsive{false};
    bool is_reader_unreachable{false};
    MonoTime missed{MonoTime::min()};  // when either last left a probe unanswered
    // When the two have discovered each other at the latest, by how long the daemon took for each.
    MonoTime discovered_by{MonoTime::min()};
};

// A period in which the daemon has not heard a writer on another host.
struct WriterSilence {
    MonoTime since{};
    MonoTime until{};
    Duration lease{};  // of the writer's participant

    // Whether the reader's lease may have expired at the writer. If the writer's own lease is no
    // longer, the daemon has seen that one expire. The threshold lies just above the ordinary gap
    // between Cyclone DDS announcements, which is four fifths of a lease.
    [[nodiscard]] bool may_have_outlasted(Duration reader_lease) const {
        return reader_lease < lease && until - since > reader_lease - reader_lease / 6;
    }
};

struct Window {
    MonoTime since{};
    Duration if_responsive{};
    Duration timeout{};
    Arrival after{0};          // the reader needs no earlier sample of the writer
    SequenceNumber written{};  // the writer had got this far before `since`
    // A writer whose first sample is later has matched the reader, whatever the probes show.
    MonoTime matched_by{MonoTime::max()};
    bool may_drop{false};          // the writer may drop samples that the reader needs
    bool is_outage{false};         // the two were matched, and the reader was unreachable
    bool is_brief{false};          // that outage may have been packet loss
    bool is_writer_new{false};     // the reader was there first
    bool is_trusted{false};        // the reader is taken to have what the writer holds
    bool is_between_hosts{false};  // packets can be lost, so the evidence can mislead
};

// max(): the window does not end before the reader answers again.
[[nodiscard]] MonoTime end_of(const Window& window, const WriterEvidence& known);

class Pair {
  public:
    enum class Phase : std::uint8_t {
        open,
        probed,  // the answer, or a sample that it names, is outstanding
        settled
    };
    enum class Answer : std::uint8_t {
        pending,
        given,
        none  // the writer is silent or has ended, so the daemon stands in for it
    };
    struct Traits {
        Guid source;
        VendorId vendor{};
        bool serves_history{true};  // it sends this reader what it holds
        bool answers_probes{true};
        bool autodisposes{false};  // the reader disposes its instances at any end of the writer
    };

    Traits traits;  // discovery may change them

    // Extends a window that is not settled.
    void open(const Window& window);
    // The writer has outlived `time`, when the last arrival was `last`, by the longest window.
    // Brief outages since then do not prolong the doubt about its earlier samples.
    void on_repaired(MonoTime time, Arrival last) {
        if (time > last_break_) window_.after = std::max(window_.after, last);
    }
    // The caller probes the writer. One that has been silent since its last probe is not awaited.
    void ask(const WriterEvidence& known, MonoTime now);
    void on_answer(SequenceRange held, MonoTime now);
    // The next answer replaces the one that was given.
    void ask_again() { is_asked_again_ = true; }
    void on_end(const EndedWriter& ended, Doubts& doubts);
    // Returns whether to probe the writer.
    [[nodiscard]] bool step(const WriterEvidence& known,
                            const Timing& timing,
                            MonoTime now,
                            Doubts& doubts);
    [[nodiscard]] MonoTime next_deadline(const Timing& timing) const;

    [[nodiscard]] const Window& window() const { return window_; }
    [[nodiscard]] Phase phase() const { return phase_; }
    [[nodiscard]] Answer answer() const { return answer_; }
    [[nodiscard]] SequenceRange held() const { return held_; }  // by the last answer
    [[nodiscard]] MonoTime asked() const { return asked_; }
    [[nodiscard]] bool has_ended() const { return has_ended_; }
    // The writer ended in its window, and is only assumed to have sent the reader its history.
    [[nodiscard]] bool is_assumed() const { return is_assumed_ && traits.serves_history; }
    // Whether a window has settled, so that the reader has the writer's own history.
    [[nodiscard]] bool has_served() const { return has_window_ && phase_ == Phase::settled; }
    [[nodiscard]] bool is_open() const { return phase_ != Phase::settled; }
    // Whether the writer's history may still be on its way to the reader.
    [[nodiscard]] bool is_delivering() const {
        return is_open() && answer_ != Answer::none && !held_.empty();
    }
    // Whether the pair can still add a doubt without a new window.
    [[nodiscard]] bool is_active() const {
        return phase_ != Phase::settled || due_ != MonoTime::max();
    }
    // Whether the writer has announced samples that the daemon has not received.
    [[nodiscard]] bool is_ahead(const WriterEvidence& known) const {
        return known.held && !held_.empty() && known.received < held_.last;
    }

  private:
    [[nodiscard]] bool has_outlived_probe(MonoTime heard) const;
    void conclude(const WriterEvidence& known, MonoTime now, Doubts& doubts);
    void add_dropped(SequenceRange held, Doubts& doubts);

    Window window_;
    Phase phase_{Phase::settled};
    MonoTime last_break_{MonoTime::min()};  // Window::since, except of a brief outage
    MonoTime due_{MonoTime::max()};
    MonoTime probed_{MonoTime::min()};  // for the window
    Answer answer_{Answer::given};
    MonoTime asked_{MonoTime::min()};  // for the window, or for a round
    SequenceRange held_{};
    SequenceNumber received_{};  // by the daemon at `asked_`
    bool is_last_probe_{false};  // the window had ended at `probed_`
    bool has_window_{false};
    bool has_ended_{false};
    bool is_asked_again_{false};
    bool is_assumed_{false};
};

}  // namespace durability::service
