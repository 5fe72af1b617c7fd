// One reader's settling windows, and the doubts that they leave. This class alone changes doubts:
// events add them, a round takes them over, and the end of that round resolves them. No I/O.
#pragma once

#include "service/core/covered.hpp"
#include "service/replay/decider.hpp"
#include "service/replay/former_owners.hpp"
#include "service/replay/pair.hpp"
#include "service/replay/sent_frames.hpp"
#include "service/replay/short_outages.hpp"
#include "service/replay/unheard_writers.hpp"

namespace durability::service {

// How a reader gets a value that the daemon sends. Both are false for one of its own round.
struct Reception {
    bool is_uncertain{false};  // the value is for a sibling, and the reader's GAP may overtake it
    bool is_buffered{false};   // see Reordering::has_overheard
};

class Settling {
  public:
    // --- the record that a restart of the daemon keeps
    // Takes the doubts from the reader's records, and opens its windows.
    void start(const ReaderScope& scope, const GuidPrefix& process);
    // The store has opened a competing group only after start().
    void on_group_opened(const ReaderScope& scope,
                         const ServedGroup& group,
                         const GuidPrefix& process);
    [[nodiscard]] Covered::Unconfirmed unconfirmed(const ReaderScope& scope) const;
    // See Covered::unordered_through.
    [[nodiscard]] Arrival unordered_through() const;
    [[nodiscard]] SeriesFilter unordered_series() const;  // likewise
    // See Covered::cut_off_writers.
    [[nodiscard]] std::vector<Guid> cut_off_writers(const ReaderScope& scope) const;

    // --- events
    // The reader or the writer has appeared or returned.
    void on_matched(const ReaderScope& scope, const SourceWriter& writer);
    void on_answer(const ReaderScope& scope, const Guid& writer, SequenceRange held);
    void on_end(const ReaderScope& scope, const EndedWriter& ended);
    // The reader's silence is no outage yet, but the daemon may not live to see how it ends.
    void on_probes_missed(MonoTime since) {
        missing_since_ = std::min(missing_since_, since - Timing::round_trip);
    }
    void on_reader_silent(MonoTime since) {
        silent_since_ = std::min(silent_since_, since - Timing::round_trip);
    }
    // False: nothing was waiting for the answer.
    bool on_reader_answered(const ReaderScope& scope, std::optional<Outage> outage);
    // For an outage that the probes have not seen.
    void open_outage_windows(const ReaderScope& scope, const Outage& outage);
    // The writer may have to discover the reader again. False: that is no news.
    bool on_writer_cut_off(const ReaderScope& scope,
                           const SourceWriter& writer,
                           const WriterSilence& silence);
    // The reader may lack any sample that has arrived after that one.
    void on_absence(const ReaderScope& scope, Arrival after);
    // Another daemon has sent samples of the source, which have arrived after that one.
    void on_copied(const Guid& source, Arrival after);
    // A writer that was to send the samples after that arrival is silent, and may have sent them.
    void on_promise_broken(const Guid& source, Arrival after) {
        doubts_.add(source, {after}, resend_after_short_life);
    }
    // The reader had seemed confined to its host, so it may have the source's history after all.
    // `is_new_in_reach`: the source had seemed out of the reader's reach.
    void on_unconfined(const Guid& source, bool is_new_in_reach);
    // Likewise for the source, which had seemed confined and now reaches the reader.
    void on_writer_unconfined(const ReaderScope& scope, const Guid& source);
    // The daemon sends a value, in the round of `sender`: the same reader with any group.
    // `is_outdated`: only a sibling reader needs the value.
    void on_sent(const LateReader& sender,
                 const store::ListedSample& value,
                 bool is_outdated,
                 Reception reception);
    // See Reordering::sent_through.
    void on_late_acknowledgement(Arrival arrival) { doubts_.order.sent_through = arrival; }
    // See Reordering::unlikely.
    void on_withdrawn(std::uint64_t series) {
        if (doubts_.order.sent.contains(series)) doubts_.order.unlikely.insert(series);
    }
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
    void on_values_overheard() {
        doubts_.order.unknown_after = 0;
        doubts_.order.series = SeriesFilter::any();
    }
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
    void begin_order_check(const ReaderScope& scope);
    // When the round has waited long enough for the answers, and with `catches_up` for the samples
    // that they name.
    [[nodiscard]] MonoTime answers_until(const ReaderScope& scope, bool catches_up) const;
    // Whether a writer that matches the reader answers, and has not written yet.
    [[nodiscard]] bool has_empty_writer(const ReaderScope& scope) const;
    // The wait is over, and the round takes over what the reader may lack.
    void begin_search(const ReaderScope& scope, std::uint64_t samples_taken);
    // The round leaves the samples from `first` on to the source's writer.
    void rely_on(const ReaderScope& scope, const Guid& source, Arrival first, bool is_large);
    // The round sends none of these samples, because a writer may have replaced them unheard, or
    // theirs seems confined. They are in doubt again when a writer returns, or turns out not to be
    // confined.
    void keep_back(const Guid& source, const Lack& samples) {
        kept_back_.add(source, samples, resend_after_return);
    }
    void end_round() {
        round_doubts_ = {};
        if (doubts_.order.sent.empty()) frames_.on_order_checked();
    }

    void step(const ReaderScope& scope);
    [[nodiscard]] MonoTime next_deadline(const Timing& timing) const;
    [[nodiscard]] std::vector<DeliveryAction> take_probes() { return std::exchange(probes_, {}); }

    // The doubts that wait for a round, and those that the current round resolves.
    [[nodiscard]] const Doubts& doubts() const { return doubts_; }
    [[nodiscard]] const Doubts& round_doubts() const { return round_doubts_; }
    [[nodiscard]] const std::map<Guid, Pair>& pairs() const { return pairs_; }
    [[nodiscard]] const std::map<Guid, Receipt>& receipts() const { return receipts_; }
    [[nodiscard]] const UnheardWriters& unheard() const { return unheard_; }
    [[nodiscard]] MonoTime served() const { return served_; }
    // Whether the writer appeared after the daemon's last values, and has shown no earlier sample.
    [[nodiscard]] bool is_after_replay(const SourceWriter& writer) const {
        return writer.appeared > served_ && !round_doubts_.order.overtaken.contains(writer.source);
    }
    // Whether any group of the topic had served the reader before this match.
    [[nodiscard]] bool has_record() const { return has_record_; }
    // False: the reader's record shows that no outage has hidden the end of the source from it.
    [[nodiscard]] bool may_be_unsettled(const Guid& source) const {
        return !has_record_ || unsettled_.contains(source);
    }
    [[nodiscard]] bool is_reader_silent() const { return silent_since_ != MonoTime::max(); }
    [[nodiscard]] bool has_open_window() const;
    // Whether the history of a live writer may still follow the values of those sources, or has.
    [[nodiscard]] bool awaits_older_values(const std::set<Guid>& sources) const;
    // Likewise for the disposes that the daemon has sent.
    [[nodiscard]] bool awaits_disposed_values() const {
        return !disposers_.empty() && awaits_older_values(disposers_);
    }
    // Whether no window is open and no doubt is left.
    [[nodiscard]] bool is_settled() const { return doubts_.empty() && !has_open_window(); }
    // For the status: what the reader may lack although no doubt was raised. Empty: nothing.
    [[nodiscard]] std::string_view assumption() const { return assumption_; }
    // The pair of a writer that sends the source's samples. Null: the daemon sends them.
    [[nodiscard]] const Pair* sender_of(const Guid& source) const;
    [[nodiscard]] const SentFrames& frames() const { return frames_; }
    [[nodiscard]] const std::map<Guid, Arrival>& autodisposing() const { return autodisposing_; }

  private:
    // Null: the writer does not match the reader.
    [[nodiscard]] Pair* pair_with(const ReaderScope& scope, const SourceWriter& writer);
    [[nodiscard]] std::vector<Guid> empty_writers(const ReaderScope& scope) const;
    void restore_group(const ReaderScope& scope,
                       const ServedGroup& group,
                       const GuidPrefix& process);
    void restore_unstored_groups(const ReaderScope& scope, const GuidPrefix& process);
    void restore_empty_writers(const ReaderScope& scope, const Covered& known);
    void restore_order(const ReaderScope& scope, const Covered& known);
    void restore(const ReaderScope& scope,
                 const ServedGroup& group,
                 const Guid& source,
                 const Covered& known);
    void gather_evidence(const ReaderScope& scope, const Guid& writer, MonoTime end = {});
    void open_discovery_window(const ReaderScope& scope, const SourceWriter& writer);
    void open_rediscovery_windows(const ReaderScope& scope, MonoTime since);
    bool open_rediscovery_window(const ReaderScope& scope,
                                 const SourceWriter& writer,
                                 MonoTime since,
                                 MonoTime until);
    void ask_cut_off_writers(const ReaderScope& scope, const Outage& outage);
    void note_autodispose(const ReaderScope& scope, const Pair& pair, MonoTime heard);
    void ask_survivors(const ReaderScope& scope);
    void suspect_after_outage(const ReaderScope& scope, const SourceWriter& writer);
    void release_kept_back();
    void add_histories_since(const ReaderScope& scope, MonoTime written);
    void step_pair(const ReaderScope& scope, const Guid& writer, Pair& pair);
    void monitor_link(const ReaderScope& scope);
    void check_backlogs(const ReaderScope& scope);
    void note_short_outage(const ReaderScope& scope, const Outage& outage);
    void take_ended_competitors(const ReaderScope& scope);
    void drop_obsolete(const ReaderScope& scope);
    void add_newer_frames(const ReaderScope& scope, Reordering& order) const;

    std::map<Guid, Pair> pairs_;  // by writer; an ended one stays until the end of the round
    Doubts doubts_;
    Doubts round_doubts_;
    Doubts kept_back_;
    std::map<Guid, Receipt> receipts_;  // by source
    std::string_view assumption_;
    std::vector<DeliveryAction> probes_;
    SentFrames frames_;
    std::map<Guid, Arrival> autodisposing_;  // see Covered
    std::set<Guid> disposed_;   // of these, the ones whose values were sent as write-disposes
    std::set<Guid> disposers_;  // the sources whose disposes were sent since all was settled
    // The writers that the last order check did not know, or of which it lacked samples.
    std::set<Guid> unchecked_;
    MonoTime served_{MonoTime::min()};     // when the reader last acknowledged values of the daemon
    std::set<std::uint64_t> replayed_;     // see Reordering
    bool has_replayed_dispose_{false};     // as the last sample of one of those
    SeriesFilter replayed_series_;         // `replayed_`, and the series of the daemon's last run
    MonoTime last_exit_{MonoTime::min()};  // of a writer that matched the reader
    MonoTime silent_since_{MonoTime::max()};
    MonoTime missing_since_{MonoTime::max()};  // see on_probes_missed()
    MonoTime outage_until_{MonoTime::max()};   // see Outage::until
    bool has_record_{false};
    bool was_served_earlier_{false};  // the reader has values from an earlier run of the daemon
    // The reader was reachable for the arrivals up to this one. It lags, to spare the disk.
    Arrival reached_{0};
    MonoTime reached_at_{MonoTime::min()};
    // The windows that the last run has left open, until their writers are found; see Covered.
    Covered::Unconfirmed unsettled_;
    ShortOutages short_outages_;
    UnheardWriters unheard_;
    FormerOwners former_owners_;
    // The sources that have ended since the reader's last answer, and when each was last heard.
    // max(): short outages do not concern it.
    std::map<Guid, MonoTime> ended_;
};

}  // namespace durability::service
