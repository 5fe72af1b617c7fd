// For one reader: what live writers send it themselves, and what the daemon has to resend when a
// writer ends before it can have done so. Pure; tests/service/handover_test.cpp is its table.
#pragma once

#include "model/guid.hpp"
#include "model/sequence_number.hpp"
#include "service/core/timing.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace durability::service {

// What is known now about a writer, and about its path to the reader.
struct WriterEvidence {
    MonoTime heard{MonoTime::min()};  // when the writer's process was last heard
    // The history that the writer announced last. Nothing: the daemon has not matched it.
    std::optional<SequenceRange> held{};
    SequenceNumber received{};  // by the daemon
    // Writer and reader know each other's participant, and both have answered every probe.
    bool is_prompt{false};
    bool is_reader_unreachable{false};
    // When either last left a probe unanswered.
    MonoTime missed{MonoTime::min()};
    // When the two have met at the latest, judging by how long the daemon took to meet each.
    MonoTime discovered_by{MonoTime::min()};
};

class Handover {
  public:
    // The next look at a range that is being sent, or at a gap.
    enum class Check : std::uint8_t {
        prompt,   // whether prompt answers settle it early
        probe,    // its time is over, so a writer that answers now has delivered
        timeout,  // of that probe
    };
    // The history that a live writer sends to the reader by itself.
    struct LiveRange {
        enum class State : std::uint8_t {
            asked,  // the writer has not announced its history yet
            sending,
            delivered,
            orphaned  // the writer ended, or is silent: the daemon sends the range
        };
        Guid source;
        VendorId vendor{};
        bool serves_history{true};  // false: the range stays empty
        bool is_trusted{false};     // an answer counts as delivery, as under crash cover
        State state{State::asked};
        SequenceRange held{};
        MonoTime since{};
        Check check{Check::prompt};
    };
    // The time in which a writer's new samples may not reach the reader, because the two are
    // still discovering each other or repairing after an outage.
    struct Gap {
        Guid source;
        MonoTime since{};
        MonoTime until{};
        MonoTime until_if_prompt{MonoTime::max()};
        // A writer that exits cleanly after this has stayed as long as it would without the daemon.
        MonoTime until_if_exit{MonoTime::max()};
        bool resends_at_end{true};
        std::string_view reason{};  // for a resend
        // The reader is late, so the writer's history may reach it after other writers' newer
        // values.
        bool contends{false};
        // Between hosts, prompt answers to the daemon do not show that the two have met.
        bool is_between_hosts{false};
        // After the two have met, the history may still wait for the writer's periodic HEARTBEAT.
        bool may_await_heartbeat{false};
        Check check{Check::prompt};
        bool is_unanswered{false};  // the timeout is over, and only the writer's end is left
    };
    struct Resends {
        std::map<Guid, MonoTime> since;  // by source: everything that arrived since then
        std::string_view reason;         // of the latest
        [[nodiscard]] bool empty() const { return since.empty(); }
    };
    // The evidence about a writer since a time.
    using Evidence = std::function<WriterEvidence(const Guid& writer, MonoTime since)>;

    // The caller probes the writer.
    void ask(const Guid& writer, LiveRange range);
    void open_gap(const Guid& writer, const Gap& gap);
    void on_answer(const Guid& writer, SequenceRange held, const Timing& timing, MonoTime now);
    void on_end(const Guid& writer, MonoTime last_heard, bool has_exited, const Timing& timing);
    // A writer has ended while a probe of the reader is open. The answer decides on a resend.
    void await_reader(const Guid& source, MonoTime now);
    // The reader has answered no probe since then.
    void on_reader_silent(MonoTime since) {
        silent_since_ = std::min(silent_since_.value_or(since), since);
    }
    void on_reader_answered(std::optional<MonoTime> outage_since);
    void resend(const Guid& source, MonoTime since, std::string_view reason);
    // The source's history may reach the reader behind newer values: now, and until `until`.
    void add_contender(const Guid& source, MonoTime until);

    // Ends the wait for answers. A silent writer lives if its process was heard: Dust DDS and
    // RustDDS send no HEARTBEAT once everything is acknowledged.
    void settle_answers(const Evidence& evidence);
    // Returns the writers to probe. `is_small`: the live ranges fit into a few datagrams.
    [[nodiscard]] std::vector<Guid> step(const Evidence& evidence,
                                         bool is_small,
                                         const Timing& timing,
                                         MonoTime now);
    [[nodiscard]] MonoTime next_deadline(const Timing& timing) const;

    [[nodiscard]] const std::map<Guid, LiveRange>& ranges() const { return ranges_; }
    // The best state of any writer of the source.
    [[nodiscard]] LiveRange::State state_of(const Guid& source) const;
    void clear_ranges() { ranges_.clear(); }
    [[nodiscard]] const Resends& resends() const { return resends_; }
    Resends take_resends() { return std::exchange(resends_, {}); }
    // Of the writer's last answer to a probe.
    [[nodiscard]] SequenceRange last_answer(const Guid& writer) const;
    // The sources that a resend may follow for, and since when. MonoTime::max(): the source is only
    // a contender. An empty GUID stands for every source.
    [[nodiscard]] std::multimap<Guid, MonoTime> unconfirmed() const;
    // The sources of the gaps with `contends` that have ended.
    [[nodiscard]] std::set<Guid> take_contenders() { return std::exchange(contenders_, {}); }

  private:
    [[nodiscard]] static MonoTime due(const LiveRange& range, Check check, const Timing& timing);
    [[nodiscard]] static MonoTime due(const Gap& gap);
    void step_gaps(const Evidence& evidence, MonoTime now, std::vector<Guid>& probes);

    std::map<Guid, LiveRange> ranges_;     // by writer
    std::map<Guid, Gap> gaps_;             // by writer
    std::map<Guid, MonoTime> unverified_;  // by source: since when the reader may lack its samples
    std::optional<MonoTime> silent_since_;
    std::map<Guid, SequenceRange> answers_;  // by writer
    Resends resends_;
    std::set<Guid> contenders_;
    std::map<Guid, MonoTime> later_contenders_;  // the sources that contend once more, and when
};

inline constexpr std::string_view resend_after_outage =
    "the reader was unreachable, and the writer has ended";
inline constexpr std::string_view resend_after_drop_in_outage =
    "the reader was unreachable, and the writer keeps only its last samples";
inline constexpr std::string_view resend_after_restart =
    "the daemon restarted before live writers were certain to have reached the reader";
inline constexpr std::string_view resend_after_short_life =
    "the writer ended, possibly before it had served the reader";

}  // namespace durability::service
