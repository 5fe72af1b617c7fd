// The replay writer of one served group: delivers stored history to late readers (semantics.md,
// section 7). It gives out numbers on demand and per remote process, sends nothing while nobody
// needs history, and holds no payloads but those of open windows: it asks for them with
// next_read().
//
// It decides nothing about who is owed what; that is service/delivery_rule. A machine: no sockets,
// no clock, no files. Not thread-safe.
#pragma once

#include "base/time.hpp"
#include "model/history_order.hpp"
#include "rtps/outbox.hpp"
#include "rtps/replay_numbers.hpp"
#include "rtps/replay_reader.hpp"
#include "wire/submessage.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <unordered_map>
#include <vector>

namespace durability::rtps {

// Payloads a reader's window wants; answered with provide().
struct ReplayRead {
    Guid reader;
    std::vector<Arrival> arrivals;  // ascending
    std::size_t max_octets{0};      // payloads beyond these are not wanted yet, but one at least is
};

// The reader has acknowledged everything it was owed, but for what was left open.
struct ReplayCompleted {
    Guid reader;
};

// What a reader is to have, or to have besides once it has its share.
struct ReplayShare {
    Guid reader;
    std::vector<ArrivalRange> owed;  // ascending
    // What may have to be sent after all; close() decides (semantics.md, section 7). Ascending.
    std::vector<ArrivalRange> open{};
    // Behind everything follows an empty DATA, which ends a coherent set (8.7.6).
    bool ends_sets{false};
    std::size_t largest_payload{0};
    // A superset of `owed` that is numbered with it, for a reader of the process that is not
    // discovered yet and needs more. Ascending; empty: only `owed`.
    std::vector<ArrivalRange> reserved{};
    // The reader may have had a sample of `owed` under its old number, and must take it again.
    bool needs_new_numbers{false};
    // Readers of the process that must not overhear this share. It is sent once they have caught
    // up.
    std::vector<Guid> follows{};
};

// Stands for all processes that were forgotten and may return; no process has this name.
inline constexpr GuidPrefix forgotten_processes = unknown_prefix;

class ReplayWriter {
  public:
    // Its counts go on above those of an earlier run (fact sheet 12.3).
    ReplayWriter(EntityId own, std::int32_t first_count);

    // A process that was known to an earlier run of the daemon: its numbers mean what they meant,
    // and it has seen HEARTBEATs of this writer.
    void resume_process(const GuidPrefix& process, ReplayNumbers numbers);
    // A remote reader that matched. Nothing is sent to it but empty ranges until begin().
    // `process`: readers that may share a position in the numbers have the same
    // (discovery::process_of()).
    void match(const Guid& reader,
               const GuidPrefix& process,
               DestinationPtr destination,
               ReplayReaderTraits traits);
    void unmatch(const Guid& reader);
    // Nothing was heard of the process for its lease. Should it come back, it may know this writer
    // no longer, or still be past the numbers that it has skipped. In that case it gets new ones.
    void lose_process(const GuidPrefix& process);
    // Its readers go, and what its numbers mean. Where it may return, the numbers are used up:
    // whoever comes from now on gets greater ones, because Fast DDS takes those that it has had of
    // a writer for old, however long that was lost.
    void forget_process(const GuidPrefix& process, bool may_return);
    [[nodiscard]] bool is_matched(const Guid& reader) const;
    // See ReplayReader::asks_position(). Numbers for such a reader should wait.
    [[nodiscard]] bool asks_position(const Guid& reader) const;
    [[nodiscard]] std::vector<Guid> readers() const;
    // A process of which any reader has been shown a HEARTBEAT: readers that do not ask for history
    // can no longer be given any (fact sheet 4.4).
    [[nodiscard]] bool process_contacted(const GuidPrefix& process) const;

    // Gives out numbers for readers of one process that begin together. Sends nothing yet: the
    // numbers must survive a restart first, see numbers(). What is left open comes after everything
    // that any of them is owed, and nothing is numbered twice: a reader of Cyclone DDS takes what
    // is sent to another one of its process, and would deliver a sample under each of its numbers
    // (fact sheet 12.2, Race).
    void prepare(std::vector<ReplayShare> shares, const HistoryOrder& order = {});
    // Delivers what was prepared. `singly`: readers of its process with different shares begin with
    // it.
    void begin(const Guid& reader, MonoTime now, bool singly = false);
    // The reader has had everything from an earlier run. A HEARTBEAT for it could tell others of
    // its process, which are not known yet, that their history has ended.
    void go_on(const Guid& reader);
    // A reader of the process will begin that asks for its history: what those are shown that have
    // begun, and have not answered, must not bring it in sync. Only where none of them needs an
    // empty HEARTBEAT.
    void expect_single_reader(const GuidPrefix& process);
    // Ends what was left open: `send` of it is delivered, the rest declared irrelevant.
    void close(const Guid& reader, std::span<const ArrivalRange> send, MonoTime now);
    // What was given out to a process; null when it is not known. To `forgotten_processes`: the
    // numbers that are used up.
    [[nodiscard]] const ReplayNumbers* numbers(const GuidPrefix& process) const;
    // Of what the reader is to have, what it has not acknowledged; ascending. What was left open
    // and is not closed is not in it.
    [[nodiscard]] std::vector<ArrivalRange> unacknowledged(const Guid& reader) const;
    // The first of those, in logarithmic time.
    [[nodiscard]] std::optional<Arrival> first_unacknowledged(const Guid& reader) const;

    // From the reader `reader` only; anything from an unknown one is ignored.
    void on_acknack(const Guid& reader, const wire::AckNack& acknack, MonoTime now, Outbox& out);
    void on_nack_frag(const Guid& reader, const wire::NackFrag& nack, MonoTime now, Outbox& out);
    void tick(MonoTime now, Outbox& out);
    // When tick() is due without further input; MonoTime::max() for never.
    [[nodiscard]] MonoTime next_deadline() const;

    // Readers take turns: none with a long history keeps the others waiting.
    [[nodiscard]] std::optional<ReplayRead> next_read();
    void provide(const Guid& reader, std::vector<ReplaySample> samples, MonoTime now, Outbox& out);
    // See ReplayReader::supersede().
    std::size_t supersede(const Guid& reader,
                          std::uint64_t instance,
                          const std::function<bool(Timestamp)>& is_replaced,
                          MonoTime now);
    [[nodiscard]] std::optional<ReplayCompleted> next_completed();

    // For a writer of liveliness MANUAL_BY_TOPIC (8.7.2.2.3): tells every remote process that it is
    // alive, each time `period` has passed; infinite_duration: never. The daemon speaks for writers
    // that are gone, so it is alive as long as the daemon is.
    void assert_liveliness_every(Duration period) { assertion_period_ = period; }

    struct ReaderStatus {
        bool begun{false};
        bool complete{false};
        std::uint64_t owed{0};  // samples it is to have in all
        std::uint64_t samples_sent{0};
        std::uint64_t samples_acknowledged{0};
        SequenceNumber acknowledged{0};
        SequenceNumber high{0};
        bool has_unacknowledged{false};
        std::uint64_t progress{0};            // see ReplayReader::progress()
        MonoTime last_sent{MonoTime::min()};  // a repair by GAP does not count
        bool awaits_siblings{false};          // to acknowledge the GAP of a barrier
        bool is_catching_up{false};           // so the reader takes any DATA that precedes its GAP
    };
    [[nodiscard]] std::optional<ReaderStatus> status(const Guid& reader) const;
    [[nodiscard]] std::size_t reader_count() const { return index_.size(); }

  private:
    struct Process {
        ReplayNumbers numbers;
        bool has_skipped_tail{false};  // a reader has got a GAP for numbers that stand for samples
        bool contacted{false};         // a HEARTBEAT went out to one of its readers
        bool confirmed{false};         // an ACKNACK showed that one arrived
        bool singly{false};            // see ReplayContext
        std::vector<std::unique_ptr<ReplayReader>> readers;
        // Numbers that are not sent until the readers they do not belong to know that.
        struct Barrier {
            SequenceNumber from;
            SequenceNumber to;
            MonoTime give_up;
        };
        std::vector<Barrier> barriers;
        // See ReplayShare::follows.
        struct Turn {
            std::vector<Guid> after;
            MonoTime give_up;
        };
        std::map<Guid, Turn> follows;  // by reader
        struct Prepared {
            std::vector<SequenceRange> owned;
            std::vector<SequenceRange> open;
            std::optional<SequenceNumber> end;  // see ReplayReader::begin
            std::vector<Guid> follows;
        };
        std::unordered_map<Guid, Prepared> prepared;

        [[nodiscard]] bool has_barrier() const { return !barriers.empty() || !follows.empty(); }
    };
    // Both null when the reader is not matched.
    struct Place {
        Process* process{nullptr};
        ReplayReader* reader{nullptr};
    };
    [[nodiscard]] Place find(const Guid& reader) const;
    [[nodiscard]] Process& process_of(const GuidPrefix& name);
    // Numbers the open tail, and a single-use share. The share gets no number up to `used`.
    void prepare_rest(const Place& place,
                      const ReplayShare& share,
                      const HistoryOrder& order,
                      SequenceNumber used);
    [[nodiscard]] ReplayContext context(Process& process, const ReplayReader& reader);
    // The first number that the reader must not get yet. max_sequence_number: none.
    [[nodiscard]] static SequenceNumber barrier_of(const Process& process,
                                                   const ReplayReader& reader);
    [[nodiscard]] bool others_confirmed(const Process& process,
                                        const Process::Barrier& barrier) const;
    // Others of the process must know that numbers are not theirs before these are used.
    static void guard(Process& process, ReplayReader& target, MonoTime now);
    static void bypass_volatile(Process& process, ReplayReader& target);
    void follow(Process& process, const Guid& reader, std::vector<Guid> siblings, MonoTime now);
    [[nodiscard]] bool have_caught_up(const std::vector<Guid>& readers) const;
    // False: all barriers still hold.
    bool lift_barriers(Process& process, MonoTime now);
    // Not to be spoken to now: it is owed nothing, and a HEARTBEAT for it would tell another reader
    // of the process, whose share is still being worked out, that its history ends there (fact
    // sheet 12.1).
    [[nodiscard]] static bool held(const Process& process,
                                   const ReplayReader& reader,
                                   MonoTime now);
    void pump(Process& process, ReplayReader& reader, MonoTime now, Outbox& out);
    [[nodiscard]] ReplayReader* next_to_read() const;
    void note_completion(const ReplayReader& reader, bool was_settled);
    void assert_liveliness(MonoTime now, Outbox& out);
    // Whom of the process it may be said to; null when everything that can be said would mislead.
    [[nodiscard]] static ReplayReader* hearer(const Process& process);

    EntityId own_;
    std::int32_t heartbeat_count_;
    std::unordered_map<GuidPrefix, Process> processes_;
    std::unordered_map<Guid, Place> index_;
    std::deque<ReplayCompleted> completed_;
    Guid read_last_;  // the reader that next_read() was last for
    Duration assertion_period_{infinite_duration};
    MonoTime asserted_{MonoTime::min()};
};

}  // namespace durability::rtps
