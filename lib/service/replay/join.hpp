// One reader's join with one group (semantics.md, section 7). It begins at a contact, watches the
// windows of the live writers, and collects the doubts that the next round settles. This class
// alone changes doubts. No I/O.
#pragma once

#include "service/core/progress.hpp"
#include "service/replay/delivery_facts.hpp"
#include "service/replay/former_owners.hpp"
#include "service/replay/pair.hpp"
#include "service/replay/sent_frames.hpp"

namespace durability::service {

class Round;

// How a reader gets a value that the daemon sends. Both members are false in the reader's own
// round.
struct Reception {
    bool is_uncertain{false};  // the value is for a sibling, and the reader's GAP may overtake it
    bool is_buffered{false};   // see Reordering::has_overheard
};

class Join {
  public:
    // The last period in which the reader has existed out of the daemon's reach.
    struct Absence {
        MonoTime since{MonoTime::max()};
        MonoTime until{MonoTime::min()};
        bool is_by_age{false};  // only the timestamp of the reader's announcement shows it
    };

    // --- what begins a join
    // The daemon has matched the reader. An interrupted join begins again.
    void start(const ReaderScope& scope, const GuidPrefix& process);
    // The store has opened a competing group only after start().
    void on_group_opened(const ReaderScope& scope,
                         const ServedGroup& group,
                         const GuidPrefix& process);
    void on_absence(const Absence& absence);
    // The reader answers again after an outage.
    void on_contact(const ReaderScope& scope, const Outage& outage);
    // The reader or the writer has appeared or returned.
    void on_matched(const ReaderScope& scope, const SourceWriter& writer);
    // The writer may have to discover the reader again. False: that is no news.
    bool on_writer_cut_off(const ReaderScope& scope,
                           const SourceWriter& writer,
                           const WriterSilence& silence);
    void on_end(const ReaderScope& scope, const EndedWriter& ended);
    // The reader may lack the source's samples that have arrived after that one.
    void add_lack(const Guid& source, Arrival after, std::string_view reason) {
        doubts_.add(source, {after}, reason);
    }
    // Likewise for each source of the group.
    void add_lacks(const ReaderScope& scope, Arrival after, std::string_view reason);

    // --- other events
    void on_answer(const ReaderScope& scope, const Guid& writer, SequenceRange held);
    void on_reader_silent(MonoTime since) {
        silent_since_ = std::min(silent_since_, since - Timing::round_trip);
    }
    // False: the reader was not taken for silent.
    bool on_reader_heard() {
        return std::exchange(silent_since_, MonoTime::max()) != MonoTime::max();
    }
    // The reader had seemed out of the source's reach, so the daemon has sent without regard to it.
    void on_unconfined(const ReaderScope& scope) { check_again(scope); }
    // The daemon sends a value, in the round of `sender`: the same reader with any group.
    // `is_outdated`: only a sibling reader needs the value.
    void on_sent(const LateReader& sender,
                 const store::ListedSample& value,
                 bool is_outdated,
                 Reception reception);
    // Another daemon serves the reader, or none can. This daemon answers only for what it has sent.
    void on_not_served() {
        doubts_.lacks.clear();
        if (doubts_.order.sent.empty()) doubts_ = {};
    }
    // A receipt without samples only shows the match, as any earlier one does.
    void on_receipt(const Guid& source, const Receipt& receipt) {
        if (receipt.from <= receipt.until || !receipts_.contains(source))
            receipts_[source] = receipt;
    }
    // See may_have_overheard_history().
    void on_history_overheard() {
        assumption_ =
            "the reader was created while a reader of depth 1 in the same Cyclone DDS process was "
            "served";
    }
    // The reader may get any of the values that are sent to a sibling, and so end with any of them.
    void on_values_overheard() { doubts_.order.unknown_after = 0; }
    // See FormerOwners.
    void on_former_owner(MonoTime lease_end) { former_owners_.note_lease_end(lease_end); }
    void on_frame_sent(const std::string& frame, const Guid& source) {
        frames_.on_sent(frame, source);
    }
    void on_live_frames(const LiveSample& live) {
        if (!doubts_.order.sent.empty() || !round_doubts_.order.sent.empty())
            frames_.on_crossed(live.id.writer, live.transforms);
    }

    // --- rounds
    void ask(const ReaderScope& scope, const SourceWriter& writer);
    // The reader has acknowledged all samples. So the round takes over the possible reorderings.
    void begin_order_check(MonoTime now);
    // When the round has waited long enough for the answers, and with `catches_up` for the samples
    // that they name.
    [[nodiscard]] MonoTime answers_until(const ReaderScope& scope, bool catches_up) const;
    // Whether a writer that matches the reader answers, and has not written yet.
    [[nodiscard]] bool has_empty_writer(const ReaderScope& scope) const;
    // The wait is over, and the round takes over what the reader may lack.
    void begin_search(const ReaderScope& scope, std::uint64_t samples_taken);
    // The round leaves the samples from `first` on to the source's writer.
    void rely_on(const ReaderScope& scope, const Guid& source, Arrival first, bool is_large);
    void end_round() {
        round_doubts_ = {};
        if (doubts_.order.sent.empty()) frames_.on_order_checked();
    }

    void step(const ReaderScope& scope);
    [[nodiscard]] MonoTime next_deadline(const Timing& timing) const;
    [[nodiscard]] std::vector<DeliveryAction> take_probes() { return std::exchange(probes_, {}); }

    // --- questions
    // What the reader's record keeps for a restart of the daemon.
    [[nodiscard]] OpenJoin summary(const ReaderScope& scope) const;
    // The doubts that wait for a round, and those that the current round settles.
    [[nodiscard]] const Doubts& doubts() const { return doubts_; }
    [[nodiscard]] const Doubts& round_doubts() const { return round_doubts_; }
    [[nodiscard]] const std::map<Guid, Pair>& pairs() const { return pairs_; }
    [[nodiscard]] const std::map<Guid, Receipt>& receipts() const { return receipts_; }
    [[nodiscard]] const Absence& absence() const { return absence_; }
    // When the reader last acknowledged values of the daemon. min(): not in this run.
    [[nodiscard]] MonoTime served() const { return served_; }
    [[nodiscard]] bool is_reader_silent() const { return silent_since_ != MonoTime::max(); }
    // Whether a writer that may have sent the reader its history has ended.
    [[nodiscard]] bool has_outlived_writer() const { return has_outlived_writer_; }
    [[nodiscard]] bool has_open_window() const;
    // Whether the history of a live writer may still follow the values of those sources, or has.
    [[nodiscard]] bool awaits_older_values(const std::set<Guid>& sources) const;
    // Likewise for the disposes that the daemon has sent.
    [[nodiscard]] bool awaits_disposed_values() const {
        return !disposers_.empty() && awaits_older_values(disposers_);
    }
    // Whether no window is open and no doubt is left.
    [[nodiscard]] bool is_over() const { return doubts_.empty() && !has_open_window(); }
    // For the status: what the reader may lack although no doubt was raised. Empty: nothing.
    [[nodiscard]] std::string_view assumption() const { return assumption_; }
    // The pair of a writer that sends the source's samples. Null: the daemon sends them.
    [[nodiscard]] const Pair* sender_of(const Guid& source) const;
    [[nodiscard]] const SentFrames& frames() const { return frames_; }
    [[nodiscard]] const std::map<Guid, Arrival>& autodisposing() const { return autodisposing_; }

  private:
    // Null: the writer does not match the reader.
    [[nodiscard]] Pair* pair_with(const ReaderScope& scope, const SourceWriter& writer);
    void resume_lacks(const ReaderScope& scope, const Progress& known);
    void gather_evidence(const ReaderScope& scope, const Guid& writer, MonoTime end = {});
    void open_discovery_window(const ReaderScope& scope, const SourceWriter& writer);
    void open_outage_window(const ReaderScope& scope,
                            const SourceWriter& writer,
                            const Outage& outage);
    bool open_rediscovery_window(const ReaderScope& scope,
                                 const SourceWriter& writer,
                                 MonoTime since,
                                 MonoTime until);
    void note_autodispose(const ReaderScope& scope, const Pair& pair, MonoTime heard);
    void ask_survivors(const ReaderScope& scope);
    void step_pair(const ReaderScope& scope, const Guid& writer, Pair& pair);
    void note_last_sent(const Round& round, const store::ListedSample& value, Reception reception);
    void watch_crossings(const ReaderScope& scope);
    void watch_histories(const ReaderScope& scope);
    void check_again(const ReaderScope& scope);
    void drop_obsolete(const ReaderScope& scope);
    void add_newer_frames(const ReaderScope& scope, Reordering& order) const;

    std::map<Guid, Pair> pairs_;  // by writer; an ended one stays until the end of the round
    Doubts doubts_;
    Doubts round_doubts_;
    Absence absence_;
    MonoTime silent_since_{MonoTime::max()};
    MonoTime outage_until_{MonoTime::max()};  // see Outage::until
    bool is_interrupted_{false};              // so the writers of the last run get a window too
    std::map<Guid, Receipt> receipts_;        // by source
    std::string_view assumption_;
    std::vector<DeliveryAction> probes_;
    std::map<Guid, Arrival> autodisposing_;  // see Progress
    bool has_outlived_writer_{false};
    MonoTime last_exit_{MonoTime::min()};  // of a writer that matched the reader

    // What the daemon has sent.
    MonoTime served_{MonoTime::min()};
    decltype(Reordering::sent) checked_;  // the values of the order checks, for check_again()
    std::set<Guid> unchecked_;            // the writers that those checks have not heard out
    std::set<Guid> delivering_;           // the writers whose history may follow those values
    std::set<Guid> disposers_;            // the sources whose disposes were sent in this join
    SentFrames frames_;
    FormerOwners former_owners_;
};

}  // namespace durability::service
