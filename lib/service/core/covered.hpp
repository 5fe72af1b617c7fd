// What a late reader need not be given: what it has had, and what it was there for when a living
// writer sent it. One set of arrivals (semantics.md, section 7). Plain values.
#pragma once

#include "model/sample.hpp"
#include "store/api/commands.hpp"

#include <map>
#include <optional>
#include <vector>

namespace durability::service {

struct Covered {
    // Everything that arrived up to here, but for `missing`. max_arrival: the reader is there, and
    // what comes is live for it. A reader that was never there has 0.
    Arrival until{0};
    std::vector<ArrivalRange> missing;  // ascending; at most most_missing of them
    static constexpr std::size_t most_missing = 64;
    // This daemon has decided on it, and goes on with it whoever else is there.
    bool is_begun{false};
    // Set while a sample that the daemon sent may have followed a newer one at the reader. Only
    // samples that arrived after this one can be the newer.
    std::optional<Arrival> unordered_after{};
    // By source: the live writer may not have delivered the samples that arrived after this one, as
    // during discovery or an outage, and its history may still follow newer values. An empty GUID
    // stands for every source. So does the reader's own, if the next run cannot reach the reader.
    using Unconfirmed = std::map<Guid, Arrival>;
    Unconfirmed unconfirmed{};
    static constexpr std::size_t most_unconfirmed = 16;
    // What the reader has from the daemon and has acknowledged, which it never lacks. Ascending. A
    // range may span the arrivals of other groups. Beyond most_acknowledged the oldest are
    // forgotten.
    std::vector<ArrivalRange> acknowledged{};
    static constexpr std::size_t most_acknowledged = 16'384;
    // What the daemon is sending. It is acknowledged once it leaves `missing`. Not stored.
    std::vector<ArrivalRange> in_flight{};
    // The writers whose end makes the reader dispose their instances. The reader may have their
    // samples after that arrival from the writers themselves.
    std::map<Guid, Arrival> autodisposing{};
    // The end of `missing` before the reader's departure added mere doubts to it. Not stored.
    std::optional<Arrival> lacked_through{};

    [[nodiscard]] bool is_there() const { return until == store::max_arrival; }
    [[nodiscard]] bool is_everything() const { return is_there() && missing.empty(); }
    // Of a reader that has left: it may have the later arrivals from their writers.
    [[nodiscard]] Arrival in_doubt_after() const;
    // Nothing: `unconfirmed` does not concern the source.
    [[nodiscard]] std::optional<Arrival> unconfirmed_after(const Guid& source) const;
    // The reader is there from now on. Unless it was already, it misses what arrived meanwhile.
    void come(Arrival last);
    // This daemon decides on the reader's history, whichever other daemon appears.
    void begin();
    // When it was last heard, that had arrived.
    void go(Arrival last);
    // With more ranges than most_missing the last one holds more than is missing: what lies there
    // is decided on anew.
    void miss_only(std::vector<ArrivalRange> ranges);
    // For a doubt, just before go(). Does nothing for an empty range, or if the reader has left.
    void add_missing(ArrivalRange range);
    // The ranges, which are ascending, are sent now. Their samples must be in `missing`.
    void send(const std::vector<ArrivalRange>& ranges);
    // More than most_unconfirmed sources become one entry for all.
    void add_unconfirmed(const Unconfirmed& more);
    // Adds to `unconfirmed` and `unordered_after`, or with `replaces` sets them. Returns whether
    // they have changed.
    bool note_doubts(const Unconfirmed& sources, Arrival unordered, bool replaces);

    friend bool operator==(const Covered&, const Covered&) = default;
};

// `ranges` is ascending.
[[nodiscard]] bool is_in(const std::vector<ArrivalRange>& ranges, Arrival arrival);
[[nodiscard]] ArrivalRange span_of(ArrivalRange one, ArrivalRange other);
// Both are ascending.
[[nodiscard]] std::vector<ArrivalRange> without(const std::vector<ArrivalRange>& ranges,
                                                const std::vector<ArrivalRange>& removed);

// Keeps the earliest arrival of each source.
void note_unconfirmed(Covered::Unconfirmed& sources, const Guid& source, Arrival after);

}  // namespace durability::service
