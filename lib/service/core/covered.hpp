// One reader's progress with one replay writer (semantics.md, section 7): the arrivals that it has
// had from the daemon or was present for, and the doubts that a restart must keep. Plain values.
#pragma once

#include "base/time.hpp"
#include "model/source_numbers.hpp"
#include "service/core/arrival_set.hpp"
#include "service/core/series_filter.hpp"
#include "store/api/commands.hpp"

#include <map>
#include <optional>
#include <vector>

namespace durability::service {

struct Covered {
    // The reader has the arrivals up to this one, except `missing`. max_arrival: the reader is
    // present, and gets new samples from their writers. 0: the reader was never present.
    Arrival until{0};
    ArrivalSet missing;  // at most `most_missing` ranges
    static constexpr std::size_t most_missing = 64;
    // This daemon has begun to serve the reader, and continues whichever other daemon appears.
    bool is_begun{false};
    // Set while a sample that the daemon sent may have followed a newer one at the reader. Only
    // samples that arrived after this one can be the newer.
    std::optional<Arrival> unordered_after{};
    // With `unordered_after`: the reader had acknowledged all of the daemon's samples before the
    // later arrivals came.
    Arrival unordered_through{store::max_arrival};
    // With `unordered_after`: the series in which the daemon may have sent such a sample.
    SeriesFilter unordered_series{SeriesFilter::any()};
    // By source: the live writer may not have delivered the samples that arrived after this one, as
    // during discovery or an outage, and its history may still follow newer values. An empty GUID
    // stands for every source. So does the reader's own, if the next run cannot reach the reader.
    using Unconfirmed = std::map<Guid, Arrival>;
    Unconfirmed unconfirmed{};
    static constexpr std::size_t most_unconfirmed = 16;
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
    // The end of `missing` before the reader's departure added mere doubts to it. Not stored.
    std::optional<Arrival> lacked_through{};
    // Of a reader that has left: the writers on its host that were cut off with it. Not stored.
    std::vector<Guid> cut_off_writers{};
    // Of a reader that has left: when it last acknowledged values of the daemon. Not stored.
    MonoTime served{MonoTime::min()};
    // The reader has left in an earlier run, so only `unconfirmed` names those writers. Not stored.
    bool has_left_in_earlier_run{false};
    // Under crash cover: what live writers held for a reader that left before its first round. Not
    // stored.
    SourceNumbers left_to_writers{};

    [[nodiscard]] bool is_there() const { return until == store::max_arrival; }
    [[nodiscard]] bool is_everything() const { return is_there() && missing.empty(); }
    // A reader that has returned from an absence has a doubt about every source instead.
    [[nodiscard]] bool awaits_first_round() const {
        return is_there() && !is_begun && !unconfirmed.contains(Guid{});
    }
    // Of a reader that has left: it may have the later arrivals from their writers.
    [[nodiscard]] Arrival in_doubt_after() const;
    // Nothing: `unconfirmed` does not concern the source.
    [[nodiscard]] std::optional<Arrival> unconfirmed_after(const Guid& source) const;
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
    // For a doubt, just before go(). Does nothing for an empty range, or if the reader has left.
    void add_missing(ArrivalRange range);
    // The daemon sends these arrivals now. Their samples must be in `missing`.
    void send(const ArrivalSet& arrivals);
    // More than most_unconfirmed sources become one entry for all.
    void add_unconfirmed(const Unconfirmed& more);
    // Adds to `unordered_after` and `unordered_series`. Does nothing for max_arrival.
    void add_unordered(Arrival after, SeriesFilter series);
    // False: there was nothing to forget.
    bool forget_unordered();
    // As add_unconfirmed() and add_unordered(), or with `replaces` sets what they add to. Returns
    // whether the record has changed.
    bool note_doubts(const Unconfirmed& sources,
                     Arrival unordered = store::max_arrival,
                     SeriesFilter series = {},
                     bool replaces = false);

    friend bool operator==(const Covered&, const Covered&) = default;

  private:
    void miss_also(ArrivalRange range);
};

// Keeps the earliest arrival of each source.
void note_unconfirmed(Covered::Unconfirmed& sources, const Guid& source, Arrival after);

}  // namespace durability::service
