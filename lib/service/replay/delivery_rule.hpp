// What a late reader gets from the daemon (semantics.md, section 7): the heart of
// exactly-once. Facts and time go in, an answer comes out; nothing here has a state or a side
// effect. Each rule has its row in tests/service/delivery_rule_test.cpp.
#pragma once

#include "base/time.hpp"
#include "model/sample.hpp"
#include "service/core/serve_policy.hpp"
#include "service/replay/doubts.hpp"
#include "service/replay/held_samples.hpp"
#include "store/api/commands.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace durability::service {

// The verdict on one stored sample. The first one that holds counts.
enum class Verdict : std::uint8_t {
    owed,           // none of the others
    covered,        // the reader has had it, or was there when it was written
    expired,        // LIFESPAN is over
    living_writer,  // its living writer sends it
    superseded,     // the reader may have a newer sample of the instance
    deferred,       // its living writer sends it in a form the reader does not understand: ours to
                    // send, once that writer has sent what comes before it
    held,        // unregistered by one writer, while another one that is there holds the instance
    foreign,     // the reader could not have discovered the writer
    withheld,    // crash cover does not stand in for the writer
    unrecorded,  // a writer that is not recorded may give the reader a newer one
    observed,    // of an observed group, and it outdates no kept value
    missed,      // the reader may have a newer sample that the daemon could not get
};
inline constexpr std::size_t verdict_count = 12;
[[nodiscard]] std::string_view name(Verdict verdict);

// What a source writer that lives and matches the reader does for it.
struct LivingShare {
    // What it sends the reader from its own history; empty for one that sends late readers nothing.
    SequenceRange history{};
    // Its later samples reach the reader after all that the daemon has sent in earlier rounds.
    SequenceNumber fence{max_sequence_number};
    SequenceRange held{};         // by its answer, whether or not the reader can count on that
    std::int64_t stored{0};       // samples of `held` that the store retains
    bool outranks_daemon{false};  // by EXCLUSIVE ownership, at a reader that has `history`
    bool is_sent{false};          // it has had the time to send `history`
    // The reader finds the right instance for its disposes and unregisters.
    bool operations_understood{true};
    // What others that live send of its samples, in its name.
    struct Relayed {
        SequenceRange numbers;  // its own
        Guid by;
    };
    std::vector<Relayed> relayed;

    [[nodiscard]] bool empty() const { return history.empty() && held.empty() && relayed.empty(); }
};

// The writer of stored samples, as it concerns one reader.
struct SourceStanding {
    GroupHandle group{0};
    WallTime group_written{};  // see ServedGroup::last_written
    bool is_live{false};
    bool is_copy{false};      // its samples came from a router or another daemon
    bool is_foreign{false};   // see Verdict
    bool is_withheld{false};  // likewise
    WriterClock clock{WriterClock::unknown};
    bool is_observed{false};                 // see rules/observed_groups.hpp
    bool has_successor{false};               // see ros/succession.hpp
    bool is_heard{false};                    // it was there at the same time as the reader
    std::optional<MonoTime> ended_unseen{};  // since then it may have written during an outage
    bool was_beside_reader{false};           // in that outage, both were behind the same link
    // The reader may have the samples that arrived after this one from the writer itself.
    Arrival heard_after{store::max_arrival};
    Arrival restarted_after{0};  // see Publisher
    // Without a key: the reader gets the value with this number as a write-dispose. 0: none.
    SequenceNumber autodisposed_at{0};
    // With a key: later numbers are the disposes that the store added at the writer's deletion.
    SequenceNumber autodisposes_after{0};
    Arrival disposed_after{store::max_arrival};  // see Covered::autodisposing
    bool has_ended{false};                       // false for a writer that is only silent

    [[nodiscard]] bool may_dispose() const {
        return autodisposed_at.value != 0 || (has_ended && disposed_after != store::max_arrival);
    }
};

// What the verdicts on one reader's history rest on.
struct Claim {
    // Of what has arrived, what it has not had (Covered); ascending.
    std::vector<ArrivalRange> missing;
    std::vector<ArrivalRange> acknowledged;  // see Covered
    Doubts doubts;
    std::vector<OrderedValue> missed;  // of any instance; see MissedSamples
    // A writer that ended unseen may have replaced the values up to this arrival at the reader.
    Arrival unheard_after{0};
    ArrivalRange backlog{};               // see ArrivalClock
    Arrival left_at{store::max_arrival};  // see Covered::in_doubt_after()
    // Of sources that have moved between groups, the first arrival of each sample that both have.
    std::map<Guid, std::map<std::pair<SequenceNumber, Timestamp>, Arrival>> moved;
    // Writers whose samples behind that arrival were withheld, and are served now.
    std::map<Guid, Arrival> released;
    std::map<Guid, SourceStanding> sources;  // of the whole topic
    // Living source writers that match the reader. A writer that is not in here is gone, or does
    // not match: the daemon speaks for it.
    std::unordered_map<Guid, LivingShare> living;
    std::map<Guid, HeldSamples> held;   // of keyed writers that keep less than a log does
    std::set<Guid> overwritten;         // see store::SamplesListed
    std::set<Guid> early_with_samples;  // of Reordering::early_writers, those still in the store
    // Of writers with `autodisposes_after`, the arrival of the last value of each instance. Its
    // dispose has the same rank among the values of other writers.
    std::map<std::pair<Guid, std::uint64_t>, Arrival> autodisposed_values;
    OrderingRule rule;
    LastWord last_word;
    ServePolicy policy;
    std::set<Guid> postponed;  // sources that this search leaves to the next one
    bool evicts{false};        // a contract of the topic is KEEP_LAST
    bool has_unrecorded_writer{false};
    bool needs_holders{false};  // is_write_dispose() depends on the values of other writers
    // The reader may have samples from their writers, another group or an earlier decision.
    bool has_other_input{false};
    // Only `doubts` add to an earlier decision, whose counts stay.
    bool is_resend_only{false};
    std::uint64_t samples_taken{0};  // see Reordering

    [[nodiscard]] SourceStanding standing(const Guid& source) const;
    [[nodiscard]] OrderedValue value_of(const store::ListedSample& sample) const;
    // Whether the end of its writer has disposed the value's instance, which must stay so.
    [[nodiscard]] bool is_write_dispose(const store::ListedSample& sample) const;
    // By `last_word`. `comes_last`: the sample is sent behind those that arrived later.
    [[nodiscard]] bool is_outdated(const store::ListedSample& sample,
                                   bool comes_last = false) const;
    // A verdict can depend on samples that arrived later. The history is looked through then, with
    // note_newer(), before any of it is decided on; both page by page.
    [[nodiscard]] bool depends_on_later() const;
    // Whether all samples of a run (store::ListedSample::run) within `range` get the same verdict.
    [[nodiscard]] bool judges_runs_alike(ArrivalRange range) const;
};
// Without regard to a possible reordering.
[[nodiscard]] Verdict judge(const store::ListedSample& sample, const Claim& claim);

struct Decision {
    std::vector<ArrivalRange> owed;  // ascending
    // What living writers send, by the one that sends: ours to send should one be lost before it
    // has.
    std::map<Guid, std::vector<ArrivalRange>> promised;
    std::vector<ArrivalRange> deferred;
    std::vector<ArrivalRange> repeats;  // of `owed`, the newest values that are sent again
    // `owed`, joined across the arrivals that are not in the group.
    std::vector<ArrivalRange> spans;
    Arrival last_judged{0};
    std::array<std::uint64_t, verdict_count> counts{};  // by Verdict, for `explain`
    std::uint64_t resent{0};           // of `owed`, samples that the reader may have
    std::uint64_t promised_octets{0};  // payloads of `promised`
    // The arrival before the first withheld sample of each writer that does not serve the reader.
    std::map<Guid, Arrival> withheld;
    // Only later arrivals can be newer than an owed sample and reach the reader before it.
    Arrival unordered_after{store::max_arrival};
    bool has_history{false};         // more than repeats is owed
    std::optional<Guid> unverified;  // a source of `owed` with SourceStanding::ended_unseen

    [[nodiscard]] std::uint64_t count(Verdict verdict) const {
        return counts.at(static_cast<std::size_t>(verdict));
    }
    [[nodiscard]] bool is_repeat(Arrival arrival) const;
};
// Adds the verdicts on these to what was decided on earlier pages. Ascending arrivals.
void decide(std::span<const store::ListedSample> retained, Claim& claim, Decision& decision);
// `is_own`: false for the samples of another group of the topic.
void note_newer(std::span<const store::ListedSample> retained, Claim& claim, bool is_own = true);

}  // namespace durability::service
