// One reader's pairs with the writers of its topic, and the doubts that they leave. No I/O.
#pragma once

#include "service/core/covered.hpp"
#include "service/replay/delivery_facts.hpp"
#include "service/replay/pair.hpp"
#include "service/replay/reachability.hpp"
#include "service/replay/short_outages.hpp"

namespace durability::service {

// A time in which a reader has not answered the daemon's probes.
struct Outage {
    MonoTime since;
    Reachability::Silence silence{Reachability::Silence::unreachable};

    [[nodiscard]] bool is_long() const { return silence == Reachability::Silence::unreachable; }
};

class Settling {
  public:
    // The reader and its delivery, for the duration of one call.
    struct Scope {
        const LateReader& reader;
        const ServedGroup& group;
        const DeliveryFacts& facts;
        const ReaderProgress& progress;
        Timing timing;
        MonoTime now;
    };

    // --- the record that a restart of the daemon keeps
    // Takes the doubts from the reader's records, and opens its windows.
    void start(const Scope& scope, const GuidPrefix& process);
    [[nodiscard]] Covered::Unconfirmed unconfirmed(const Scope& scope) const;

    // --- events
    // The reader or the writer has appeared or returned.
    void on_matched(const Scope& scope, const SourceWriter& writer);
    void on_answer(const Guid& writer, SequenceRange held, MonoTime now);
    void on_end(const Scope& scope, const EndedWriter& ended);
    void on_reader_silent(MonoTime since) { silent_since_ = std::min(silent_since_, since); }
    // False: nothing was waiting for the answer.
    bool on_reader_answered(const Scope& scope, std::optional<Outage> outage);
    // The reader may lack any sample that has arrived after that one.
    void on_absence(const Scope& scope, Arrival after);
    // The daemon sends a value, in the round of `sender`: the same reader with any group.
    void on_sent(const LateReader& sender, const store::ListedSample& value);
    void on_frame_sent(const std::string& frame, const Guid& source) { frames_[frame] = source; }

    // --- rounds
    void ask(const Scope& scope, const SourceWriter& writer);
    // The reader has acknowledged all samples. Returns the possible reorderings to check.
    [[nodiscard]] Reordering begin_round(MonoTime now);
    // When the round has waited long enough for the answers, and with `catches_up` for the samples
    // that they name.
    [[nodiscard]] MonoTime answers_until(const Scope& scope, bool catches_up) const;
    // Whether a writer that matches the reader is live, and has not written yet.
    [[nodiscard]] bool has_empty_writer(const Scope& scope) const;
    // Adds what the reader may lack, and what the writers have answered.
    void complete(const Scope& scope, Claim& claim);
    // The round leaves the samples from `first` on to the source's writer.
    void rely_on(const Scope& scope, const Guid& source, Arrival first, bool is_large);

    void step(const Scope& scope);
    [[nodiscard]] MonoTime next_deadline(const Timing& timing) const;
    [[nodiscard]] std::vector<DeliveryAction> take_probes() { return std::exchange(probes_, {}); }

    [[nodiscard]] Doubts& doubts() { return doubts_; }
    [[nodiscard]] const Doubts& doubts() const { return doubts_; }
    // Whether no window is open and no doubt is left.
    [[nodiscard]] bool is_settled() const;
    [[nodiscard]] bool has_assumed() const { return has_assumed_; }  // see Pair::is_assumed()
    // The pair of a writer that sends the source's samples. Null: the daemon stands in for it.
    [[nodiscard]] const Pair* sender_of(const Guid& source) const;
    // The frames of tf_static that this run of the daemon has sent, and their sources.
    [[nodiscard]] const std::map<std::string, Guid>& frames() const { return frames_; }
    [[nodiscard]] const std::map<Guid, Arrival>& autodisposing() const { return autodisposing_; }

  private:
    // Null: the writer does not match the reader.
    [[nodiscard]] Pair* pair_with(const Scope& scope, const SourceWriter& writer);
    void gather_evidence(const Scope& scope, const Guid& writer, MonoTime end = {});
    void open_windows(const Scope& scope, const Outage& outage);
    void check_backlogs(const Scope& scope);
    void add_share(const Scope& scope, const Guid& writer, Claim& claim) const;
    void add_newer_frames(const Scope& scope, Reordering& order) const;

    std::map<Guid, Pair> pairs_;  // by writer; an ended one stays until the end of the round
    Doubts doubts_;
    bool has_assumed_{false};
    std::vector<DeliveryAction> probes_;
    std::map<std::string, Guid> frames_;
    std::map<Guid, Arrival> autodisposing_;  // see Covered
    std::set<Guid> disposed_;  // of these, the ones whose values were sent as write-disposes
    // The writers that the last order check did not know, or of which it lacked samples.
    std::set<Guid> unchecked_;
    MonoTime served_{MonoTime::min()};  // when the reader last acknowledged values of the daemon
    MonoTime silent_since_{MonoTime::max()};
    ShortOutages short_outages_;
    // The sources that have ended since the reader's last answer, and when each was last heard.
    // max(): short outages do not concern it.
    std::map<Guid, MonoTime> ended_;
};

}  // namespace durability::service
