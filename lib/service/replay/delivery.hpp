// One served group towards one remote process. The readers of a Cyclone DDS process share a
// position in the replay writer's numbers, so they are decided on, and begin, together.
//
// A join (join.hpp) takes one or more rounds; section 7 of semantics.md has the timelines.
//   1. Ask      begin_waiting() probes the live writers, and circumstances.hpp says what to await.
//   2. Decide   start_deciding() builds the RoundInput, and HistorySearch has each sample judged.
//   3. Send     give_numbers() saves the decision, and PayloadFetcher feeds the replay writer.
//   4. Again    reopen() starts another round while the join has doubts.
//
// Events change facts. step() moves the readers on, and returns what is to be done. No I/O.
#pragma once

#include "service/core/writer_news.hpp"
#include "service/replay/history_search.hpp"

#include <map>
#include <optional>
#include <string_view>
#include <vector>

namespace durability::service {

class Delivery {
  public:
    Delivery(const DeliveryKey& key,
             ServedGroup& group,
             Context& context,
             ReaderProgress& progress,
             const DeliveryFacts& facts)
        : key_(key), group_(group), context_(context), progress_(progress), facts_(facts) {}

    // --- readers
    void add_reader(LateReader added, Now now);
    // Whether the reader that was just added may have got a sibling's values before its discovery.
    [[nodiscard]] bool may_have_overheard_older(const Guid& guid, MonoTime now) const;
    void remove_reader(const Guid& reader);
    void update_reader(const LateReader& announced, MonoTime now);
    // The reader's participant has acknowledged the writer's announcement, or with `has_matched`
    // the reader has sent an ACKNACK. False: that is no news.
    bool on_known_by(const Guid& reader, bool has_matched, MonoTime now);
    void on_delivered(const Guid& reader, MonoTime now);
    // False: the request was known.
    bool on_request(const Guid& reader, const HistoryRequest& request);
    [[nodiscard]] HistoryAnswer answer_for(const Guid& reader) const;
    // For news that concerns the reader with all groups of its topic.
    [[nodiscard]] Join& join(const Guid& reader) { return readers_.at(reader).join; }
    // False: nothing was waiting for the answer.
    bool on_reader_answered(const Guid& reader, std::optional<Outage> outage, MonoTime now);
    // The writers of the reader's host are known.
    void on_host_answered(const Guid& reader, MonoTime now);
    // Brings the reader's progress up to the time when it was last heard.
    void on_lease_expired(const Guid& reader, MonoTime last_heard);
    // The lease of another daemon has expired.
    void on_daemon_lost(const GuidPrefix& daemon, MonoTime now);
    void on_withdrawn(MonoTime now);  // the group
    void on_stop(MonoTime now);       // of the daemon

    // --- writers, of any group of the topic
    void on_writer_found(const SourceWriter& writer, MonoTime now);
    void on_writer_answered(const SourceWriter& writer, SequenceRange held, MonoTime now);
    // The caller probes the readers, and on_reader_answered() follows.
    void on_writer_ended(const EndedWriter& ended, MonoTime now);
    // True: a window has opened.
    bool on_writer_silence(const SourceWriter& writer, const WriterSilence& silence, MonoTime now);
    // The store has opened another group of the topic, with samples from an earlier run.
    void on_group_opened(const ServedGroup& other, MonoTime now);
    // The source had seemed confined to this host, and its samples are now for other hosts too.
    void on_writer_unconfined(const Guid& source, MonoTime now);
    // `superseded` of the samples in the reader's window were dropped for the live one.
    void on_live(const Guid& reader, const LiveSample& live, std::size_t superseded);
    // No reader has the samples of these writers.
    void on_put(std::span<const Guid> sources, bool is_new);
    // A tf_static message of the source has left the reader's window, and is to be sent again.
    void on_recalled(const Guid& reader, const Guid& source);

    // --- the store
    // The group has new samples. True: a reader's answer waits for that.
    bool on_stored();
    void on_listed(const store::SamplesListed& page, Now now);
    void on_saved(std::uint64_t ticket, MonoTime now);
    // The gaps that have come since the round's search. They veto the rest of the round.
    [[nodiscard]] std::vector<OrderedValue> new_gaps(const LateReader& reader, MonoTime now) const;
    // The reader gets a GAP for these samples because of such a gap, or of a newer live value.
    void on_skipped(const Guid& reader, const ArrivalSet& arrivals, bool is_vetoed);
    // Crash cover may have ended since the search, or a loss in the launch may need a new answer.
    // True: the sample is withheld now, and another round sends it if the cover continues.
    [[nodiscard]] bool withhold_if_uncovered(const Guid& reader,
                                             const Guid& source,
                                             Arrival arrival);
    void on_read(const Guid& reader, std::size_t superseded, MonoTime now);
    void on_unreadable(const Guid& reader) { readers_.at(reader).lacks_unreadable = true; }

    // Returns when step() is due without an event. `is_postponed`: a resend could not be sent yet,
    // and so is not recorded as sent; see PayloadFetcher::postpones_resend().
    [[nodiscard]] MonoTime step(Now now, bool is_postponed = false);
    // To be carried out in order, after any of the calls above.
    [[nodiscard]] std::vector<DeliveryAction> take_actions();

    [[nodiscard]] const DeliveryKey& key() const { return key_; }
    [[nodiscard]] ServedGroup& group() const { return group_; }
    [[nodiscard]] const std::map<Guid, LateReader>& readers() const { return readers_; }
    [[nodiscard]] bool is_vetoed(const LateReader& reader) const {
        const Progress* const known = progress_.find(key_, reader.data.guid);
        return known != nullptr && known->is_vetoed;
    }
    [[nodiscard]] Wait waits_for(const LateReader& reader, MonoTime now) const;
    void check_invariants() const;

  private:
    using State = LateReader::State;
    void enter(LateReader& reader, State state, std::string_view reason);
    [[nodiscard]] std::vector<LateReader*> readers_in(State state);
    void serve_nothing(LateReader& reader, std::string reason);
    // The reader may lack any sample of the source.
    void resend(const Guid& reader, const Guid& source) {
        readers_.at(reader).withheld[source] = 0;
    }
    void count_resent(LateReader& reader, std::uint64_t samples) {
        reader.resent += samples;
        group_.resent += samples;
    }
    void note_progress(const LateReader& reader);
    void refuse(LateReader& reader, std::string_view reason, std::string_view cure, Now now);
    void report_unverified(const LateReader& reader, std::string_view effect, Now now);
    [[nodiscard]] ReaderScope scope(const LateReader& reader, MonoTime now) const {
        return {reader, group_, facts_, progress_, context_.timing(), now};
    }
    // Whether the reader's progress says where its history ends.
    [[nodiscard]] bool is_present(const LateReader& reader) const {
        const Progress* const known = progress_.find(key_, reader.data.guid);
        return known != nullptr && known->is_there();
    }
    // Applies the records of a reader that was served before, and opens its windows.
    void recognize(LateReader& reader, MonoTime now);
    void note_absence(LateReader& reader, MonoTime now) const;
    // A monitoring reader asks its writers again, and gets a new decision.
    void decide_again(LateReader& reader, std::string_view reason, MonoTime now);
    void await_link(LateReader& reader, MonoTime now) const;
    // For a reader that a dead daemon may have served before this one started; see FormerOwners.
    void await_predecessor(LateReader& reader, MonoTime now) const;
    // Keeps in the reader's record what the next run has to resolve. True: the record has changed.
    bool record_join(const LateReader& reader, MonoTime now);
    void save_progress();
    void match_writer(LateReader& reader, const SourceWriter& writer, MonoTime now);
    void begin_waiting(LateReader& reader, MonoTime now);

    // Whether the round that was just decided may leave the reader without some of its history.
    [[nodiscard]] bool is_unable(const LateReader& reader) const;

    // delivery_step.cpp: from waiting to done
    [[nodiscard]] MonoTime monitor(LateReader& reader, MonoTime now);
    void reopen(LateReader& reader, MonoTime now);
    [[nodiscard]] bool is_left_to_other(LateReader& reader, MonoTime now);
    [[nodiscard]] Circumstances circumstances(const LateReader& reader, MonoTime now) const;
    [[nodiscard]] Waiting wait_and_probe(LateReader& reader,
                                         const Circumstances& known,
                                         MonoTime now);
    [[nodiscard]] MonoTime start_ready(Now now);
    [[nodiscard]] bool must_follow(const LateReader& reader, const LateReader& sibling) const;
    void note_sibling_gaps(LateReader& reader, Now now) const;
    void start_deciding(LateReader& reader, Now now);
    void continue_search(Now now);
    void report_risks(const LateReader& reader, Now now);
    void end_deciding(LateReader& reader, Now now);
    void share_with_siblings(const LateReader& reader);
    void give_numbers();

    DeliveryKey key_;
    ServedGroup& group_;
    Context& context_;
    ReaderProgress& progress_;
    const DeliveryFacts& facts_;
    std::map<Guid, LateReader> readers_;
    std::optional<HistorySearch> search_;
    std::uint64_t ticket_{0};  // of the page or the record that is awaited; 0: none
    std::vector<DeliveryAction> actions_;
};

}  // namespace durability::service
