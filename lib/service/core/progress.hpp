// One reader's progress with one replay writer (semantics.md, section 7): what it has acknowledged,
// what it lacks, and whether its join has ended. Plain values.
#pragma once

#include "base/time.hpp"
#include "model/source_numbers.hpp"
#include "service/core/arrival_set.hpp"
#include "store/api/commands.hpp"

#include <map>

namespace durability::service {

// Where a join that has not ended begins again after a restart.
struct OpenJoin {
    // By source: the reader may lack the samples after that arrival. Guid{} stands for all sources.
    std::map<Guid, Arrival> lacks{};
    static constexpr std::size_t most_sources = 14;
    // A sample of the daemon's may have reached the reader after one of the later arrivals.
    Arrival crossed_after{store::max_arrival};

    // More than `most_sources` become one entry for all.
    void add_lack(const Guid& source, Arrival after);
    // max_arrival: the reader lacks none of the source's samples.
    [[nodiscard]] Arrival lacks_after(const Guid& source) const;
    // Likewise for all sources.
    [[nodiscard]] Arrival lacks_after() const;
    // Whether the reader may have been unreachable, which leaves a lack of all sources. Merged
    // lacks look the same, and can only cause a veto.
    [[nodiscard]] bool was_silent() const { return lacks.contains(Guid{}); }

    friend bool operator==(const OpenJoin&, const OpenJoin&) = default;
};

struct Progress {
    // The reader has the arrivals up to this one, except `missing`. max_arrival: the reader is
    // present, and gets new samples from their writers. 0: the reader was never present.
    Arrival until{0};
    ArrivalSet missing;  // at most `most_missing` ranges
    static constexpr std::size_t most_missing = 64;
    // This daemon has begun to serve the reader, and continues whichever other daemon appears.
    bool is_begun{false};
    bool is_vetoed{false};  // the veto has kept a sample from the reader
    OpenJoin join{};
    // A reader on another host was reachable for the arrivals up to this one. It counts only if the
    // next run does not find the reader at once.
    Arrival reached{store::max_arrival};
    // What the reader has from the daemon and has acknowledged, which it never lacks. A
    // range may span the arrivals of other groups. Beyond most_acknowledged the oldest are
    // forgotten.
    ArrivalSet acknowledged{};
    static constexpr std::size_t most_acknowledged = 16'384;
    // What the daemon is sending. It is acknowledged once it leaves `missing`. Not stored.
    ArrivalSet in_flight{};
    // The writers whose end makes the reader dispose their instances. The reader may have their
    // samples after that arrival from the writers themselves.
    std::map<Guid, Arrival> autodisposing{};
    // When the daemon lost contact with a reader that has left. min(): in an earlier run. Not
    // stored.
    MonoTime left{MonoTime::min()};
    // Under crash cover: what live writers held for a reader that left before its first round. Not
    // stored.
    SourceNumbers left_to_writers{};

    [[nodiscard]] bool is_there() const { return until == store::max_arrival; }
    [[nodiscard]] bool is_everything() const { return is_there() && missing.empty(); }
    [[nodiscard]] bool awaits_first_round() const { return is_there() && !is_begun; }
    // The reader is there from now on. Unless it was already, it misses what arrived meanwhile.
    void come(Arrival last);
    // This daemon decides on the reader's history, whichever other daemon appears.
    void begin();
    // The reader's lease has expired. `last` was the last arrival when the reader was last heard.
    void go(Arrival last);
    // Sets `missing`. Beyond `most_missing` ranges the last one also holds arrivals that the reader
    // has, which are then judged again.
    void miss_only(ArrivalSet arrivals);
    // No writer has sent these samples, so the reader misses them although it was present.
    void add_undelivered(const ArrivalSet& arrivals);
    // The daemon sends these arrivals now. Their samples must be in `missing`.
    void send(const ArrivalSet& arrivals);

    friend bool operator==(const Progress&, const Progress&) = default;

  private:
    void miss_also(ArrivalRange range);
};

}  // namespace durability::service
