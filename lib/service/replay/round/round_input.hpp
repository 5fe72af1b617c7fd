// The input of one round of a replay: what the reader has, what each writer sends by itself, and
// what the store lacks. build_round_input() makes it when the round's search begins, and nothing
// changes it afterwards. Plain values.
#pragma once

#include "model/source_numbers.hpp"
#include "service/core/arrival_set.hpp"
#include "service/replay/round/doubts.hpp"
#include "service/replay/round/held_samples.hpp"
#include "service/replay/round/ordering.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

namespace durability::service {

// What the reader has, as far as the daemon can know.
struct ReaderHistory {
    ArrivalSet missing{};       // arrived before the reader was matched, or while it was away
    ArrivalSet acknowledged{};  // to the daemon, so the reader never lacks these
    // By source: the samples after this arrival were withheld from the reader, and are served now.
    std::map<Guid, Arrival> released{};
    Doubts doubts{};  // which this round resolves
    // The reader may have samples from their writers, another group or an earlier round.
    bool has_other_input{false};
    WallTime created{WallTime::max()};  // the reader has no earlier sample, except in a history
    bool is_filtered_table{false};
    bool has_outlived_writer{false};     // see Join::has_outlived_writer()
    bool may_have_any{false};            // stored sample, from another daemon or through a sibling
    std::map<Guid, Receipt> receipts{};  // by source
    SourceNumbers held{};                // by its request or by Progress::left_to_writers
    // See ContestedValues: those of the last round, and up to which arrival to look for new ones.
    ArrivalSet contested{};
    Arrival contestable_through{0};

    // Whether the reader was absent for the sample. A doubt does not count.
    [[nodiscard]] bool misses(const store::ListedSample& sample) const;
};

// The writer of stored samples, as it concerns one reader.
struct WriterState {
    GroupHandle group{0};
    WallTime group_written{};          // see ServedGroup::last_written
    bool is_live{false};               // false also for a writer that does not answer probes
    bool is_copy{false};               // the samples came from a router or another daemon
    bool is_foreign{false};            // the reader could not have discovered the writer
    bool has_other_type{false};        // the type hashes differ, so the daemon sends no sample
    bool is_withheld{false};           // crash cover does not serve the writer's samples
    SequenceNumber copied_through{0};  // only the samples up to this one are copies
    WriterClock clock{WriterClock::unknown};
    bool is_observed{false};    // see rules/observed_groups.hpp
    bool has_successor{false};  // the writer's node has restarted, and has published again
    bool is_outlived{false};  // the reader has the map of a publisher that has outlived the writer
    bool is_heard{false};     // the reader may have samples from the writer itself
    // The daemon learned of the end only after the reader's start, so `is_heard` may be wrong.
    bool is_end_noticed_late{false};
    // The samples up to this arrival are from before the writer restarted its sequence numbers.
    Arrival restarted_after{0};
    // Without a key: the reader gets the value with this number as a write-dispose. 0: none.
    SequenceNumber autodisposed_at{0};
    // With a key: later numbers are the disposes that the store added at the writer's deletion.
    SequenceNumber autodisposes_after{0};
    // At the writer's end, the reader itself disposes the instances of the later arrivals.
    Arrival disposed_after{store::max_arrival};
    bool has_ended{false};                 // false for a writer that is only silent
    std::size_t host{0};                   // see HostClock
    MonoTime last_heard{MonoTime::min()};  // min(): not in this run
    Arrival live_through{0};               // the last arrival at that time
    Overtaken overtaken{};

    [[nodiscard]] bool is_disposed_by_reader() const {
        return has_ended && disposed_after != store::max_arrival;
    }
    // Whether any value of the writer may have to be sent as a write-dispose.
    [[nodiscard]] bool may_dispose() const {
        return autodisposed_at.value != 0 || is_disposed_by_reader();
    }
};

// What a live writer sends the reader by itself.
struct WriterShare {
    SequenceRange history{};  // empty if the writer sends this reader no history
    // Later numbers reach the reader after all that the daemon has sent in earlier rounds.
    SequenceNumber fence{max_sequence_number};
    SequenceRange held{};         // by the writer's HEARTBEAT, whether or not the reader gets them
    bool outranks_daemon{false};  // by EXCLUSIVE ownership, at a reader that has its samples
    bool is_sent{false};          // the writer has had the time to send `history`
    // The reader finds the right instance for the writer's disposes and unregisters.
    bool operations_understood{true};
    // Samples of this writer that a live router sends.
    struct Relayed {
        SequenceRange numbers;  // the original writer's
        Guid by;
    };
    std::vector<Relayed> relayed{};

    [[nodiscard]] bool empty() const { return history.empty() && held.empty() && relayed.empty(); }
};

// The values that the reader may have and the store lacks. A stored value must not overwrite them.
struct StoreGaps {
    // The last samples of live writers that are still on their way, too large, or purged.
    std::vector<SampleId> unstored{};
    // One for each gap. Their instances are unknown; see veto.hpp.
    std::vector<OrderedValue> values{};
    // Where timestamps and arrivals disagree, the order is unknown; see Round::is_disputed().
    bool doubts_arrivals{false};
    bool has_unrecorded_writer{false};  // which matches the reader
    bool evicts{false};                 // a contract of the topic is KEEP_LAST
    // The writers of other groups that may have sent the reader values which the store has evicted.
    std::vector<Guid> evictable{};
    // On a kept map: the latest timestamp from a live writer in this run, whose map may be purged.
    WallTime last_map{WallTime::min()};

    [[nodiscard]] bool has_lost_values() const { return !values.empty() || !evictable.empty(); }
};

struct RoundInput {
    OrderingRule rule{};
    ReaderHistory reader{};
    std::map<Guid, WriterState> writers{};  // by source, of all competing groups
    // By source. The daemon serves in place of a writer without a share.
    std::unordered_map<Guid, WriterShare> shares{};
    // The keyed KEEP_LAST writers, whose range of sequence numbers may have holes.
    std::map<Guid, HeldSamples> sparse_writers{};
    std::set<Guid> moved{};  // the sources with samples both in this group and in another
    StoreGaps gaps{};
    ArrivalRange backlog{};          // these arrivals rank by timestamp; see ArrivalClock
    std::uint64_t samples_taken{0};  // see Reordering
    bool is_cover{false};            // so a source that is not in `writers` is withheld
    // The round only resolves doubts, so the verdicts of the reader's earlier round still count.
    bool is_resend_only{false};
    // The round sends a history, and then repeats the newest values that the reader has already.
    bool ends_with_newest{false};
    bool has_other_groups{false};  // which compete with the round's own
    bool is_requested{false};      // see HistoryRequest
    // The reader is a member that has had samples of this keyed topic.
    bool may_know_disposes{false};

    [[nodiscard]] const WriterState& writer(const Guid& source) const;
    // Null: no live writer sends samples of the source.
    [[nodiscard]] const WriterShare* share(const Guid& source) const;
    // The arrivals that the round may send. Empty if `first` exceeds `last`.
    [[nodiscard]] ArrivalRange range() const;
    // Whether the reader gets a history in which two writers' values may have crossed on their way
    // to the daemon, and needs the newest value last.
    [[nodiscard]] bool may_have_crossed_values() const;
    // Whether another writer's value can keep alive an instance that a writer's end disposes.
    [[nodiscard]] bool has_contested_disposes() const;
    // Whether the reader misreads the operations of a live writer.
    [[nodiscard]] bool has_misread_writer() const;
    // Whether a verdict can depend on other samples, which Round::survey() must then see first.
    [[nodiscard]] bool needs_survey() const;
    // Whether all samples of a run (store::ListedSample::run) within `span` get the same verdict.
    [[nodiscard]] bool judges_runs_alike(ArrivalRange span) const;
};

}  // namespace durability::service
