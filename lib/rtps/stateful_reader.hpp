// One local reliable reader (RTPS 2.5, 8.4.10): receives from any number of matched writers,
// orders, asks again for what is missing, and acknowledges what was committed - not what was merely
// received, because an acknowledgement allows the writer to forget (semantics.md, section 4).
//
// No sockets, no clock, no threads: time is an argument, messages go to an Outbox, samples to a
// vector that the caller empties. Not thread-safe; belongs to its participant. Memory is bounded by
// ReaderLimits.
//
// Of every function: a call for a writer that is not matched changes nothing. The caller takes the
// prefix of `writer` from the message header, so that a peer can speak for its own endpoints only.
#pragma once

#include "base/time.hpp"
#include "model/guid.hpp"
#include "rtps/outbox.hpp"
#include "rtps/receive_memory.hpp"
#include "rtps/received_sample.hpp"
#include "rtps/writer_proxy.hpp"
#include "wire/submessage.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

namespace durability::rtps {

struct ReaderLimits {
    // Of all readers that share a ReceiveMemory.
    FragmentLimits fragments;
    std::size_t reorder_bytes{128U << 20U};  // what samples held out of order take
    std::size_t reorder_samples_per_writer{4'096};
    // Ranges of irrelevant numbers remembered ahead of what was received, per writer.
    std::size_t absent_ranges_per_writer{1'024};
    // Requests in a row without any answer; a new sample or HEARTBEAT starts the count again.
    std::uint32_t repair_retries{20};
};

enum class AckPolicy : std::uint8_t {
    on_commit,   // committed() says what may be acknowledged
    on_receipt,  // what was delivered is acknowledged
};

struct ReaderOptions {
    AckPolicy ack{AckPolicy::on_commit};
    ReaderLimits limits{};
    // Count of the first ACKNACK and NACK_FRAG; after a restart above all old ones (fact
    // sheet 12.3).
    std::int32_t first_count{1};
    // The same numbers are not asked for again sooner. Doubles while nothing comes.
    Duration repair_interval{std::chrono::milliseconds{10}};
    Duration max_repair_interval{std::chrono::seconds{1}};
    // Equal answers to a writer that sends many HEARTBEATs at once are merged.
    Duration answer_interval{std::chrono::milliseconds{1}};
    // Between the first and the second pre-emptive ACKNACK; doubles up to the second value for so
    // many of them, and from then on up to the third.
    Duration preemptive_interval{std::chrono::milliseconds{10}};
    Duration eager_preemptive_interval{std::chrono::milliseconds{300}};
    std::uint32_t eager_preemptive{0};
    Duration max_preemptive_interval{std::chrono::seconds{2}};
    std::uint32_t preemptive_retries{30};
};

struct MatchOptions {
    // Everything up to here is stored: never delivered, acknowledged from the start.
    SequenceNumber resume_after{0};
    // The reader existed before a restart, and the writer may know it (fact sheet 12.3).
    bool expects_resume{false};
    // The writer has just written `resume_after`, so an earlier HEARTBEAT may still be on its way.
    bool has_just_written{false};
    // So many samples the writer is assumed to hold, until its first HEARTBEAT.
    std::uint64_t assumed_history{0};
};

struct WriterStatus {
    SequenceNumber received{0};         // everything up to here was delivered or passed over
    SequenceNumber committed{0};        // and up to here it is acknowledged
    SequenceNumber announced_first{0};  // the first number the writer says it still holds
    SequenceNumber announced_last{0};   // the last number the writer says it wrote
    std::uint64_t missing{0};           // known to exist, not here
    std::uint64_t held{0};              // here, waiting for their predecessors
    std::uint64_t samples{0};           // samples delivered
    std::uint64_t lost{0};              // numbers that could not be had
    std::uint64_t fragments{0};         // DATA_FRAGs that added to an incomplete sample
    std::uint64_t unreadable{0};        // datagrams with samples in a form that cannot be read
    std::uint64_t duplicates{0};
    std::uint64_t dropped{0};   // refused by a limit; asked for again
    std::uint64_t requests{0};  // ACKNACK and NACK_FRAG that asked for something
    bool heartbeat_seen{false};
    // probe() would block the writer's process (fact sheet 6.2).
    bool is_stalled_by_probe{false};
    // The writer numbers its samples from the start again: match it anew with
    // resume_after 0.
    bool numbering_restarted{false};
};

class StatefulReader {
  public:
    // Without `memory` it has some of its own.
    explicit StatefulReader(EntityId own,
                            ReaderOptions options = {},
                            std::shared_ptr<ReceiveMemory> memory = nullptr);
    StatefulReader(const StatefulReader&) = delete;
    StatefulReader& operator=(const StatefulReader&) = delete;
    ~StatefulReader() { memory_->fragments.erase(own_); }

    [[nodiscard]] EntityId id() const { return own_; }

    // Begins with a pre-emptive ACKNACK at the next tick(), repeated with back-off until the
    // writer's first HEARTBEAT. A second match of the same writer starts over with the new options;
    // only the counts of its messages go on, since the writer may not have noticed.
    void match(const Guid& writer,
               DestinationPtr destination,
               const MatchOptions& options,
               MonoTime now);
    // Forgets the writer and what it sent that was not delivered.
    void unmatch(const Guid& writer);
    // The writer is gone for good: first appends what was held out of order, holes reported as
    // lost.
    void unmatch(const Guid& writer, std::vector<ReceivedSample>& out);
    [[nodiscard]] bool matched(const Guid& writer) const { return writers_.count(writer) != 0; }

    // DATA, DATA_FRAG (8.3.8.2, 8.3.8.3). Appends what has become deliverable. `timestamp` is the
    // one in force in the message, invalid if none.
    void on_data(const Guid& writer,
                 const wire::Data& data,
                 Timestamp timestamp,
                 MonoTime now,
                 std::vector<ReceivedSample>& out);
    void on_data_frag(const Guid& writer,
                      const wire::DataFrag& data_frag,
                      Timestamp timestamp,
                      MonoTime now,
                      std::vector<ReceivedSample>& out);
    // GAP (8.3.8.4). Work does not depend on the numbers it spans.
    void on_gap(const Guid& writer,
                const wire::Gap& gap,
                MonoTime now,
                std::vector<ReceivedSample>& out);
    // HEARTBEAT (8.3.8.6): answered at once unless it is final and nothing is missing. Numbers the
    // writer no longer has are counted as lost and skipped once a second message confirms that.
    void on_heartbeat(const Guid& writer,
                      const wire::Heartbeat& heartbeat,
                      MonoTime now,
                      Outbox& outbox,
                      std::vector<ReceivedSample>& out);
    // HEARTBEAT_FRAG (8.3.8.7): asks for the missing fragments up to the one it names.
    void on_heartbeat_frag(const Guid& writer,
                           const wire::HeartbeatFrag& heartbeat_frag,
                           MonoTime now,
                           Outbox& outbox);

    // Everything of `writer` up to `through` is safe and is acknowledged if that is news. More than
    // was delivered cannot be.
    void committed(const Guid& writer, SequenceNumber through, MonoTime now, Outbox& outbox);

    // What committed() has made of it: everything up to here is acknowledged. 0 when `writer` is
    // not matched.
    [[nodiscard]] SequenceNumber acknowledged(const Guid& writer) const;
    // While paused, the caller drops what the writer sends, and nothing is asked of it: it is only
    // told what is acknowledged.
    void pause(const Guid& writer, bool paused, MonoTime now);
    // Samples behind `after` are delivered once more, or those behind what is committed.
    void receive_again(const Guid& writer, std::optional<SequenceNumber> after, MonoTime now);
    // Refuses larger fragmented samples of the writer, as if they were above FragmentLimits.
    void limit_samples(const Guid& writer, std::uint64_t size);

    // Asks the writer to show that it lives and what it holds: an ACKNACK without final flag, which
    // is answered with a HEARTBEAT. Fast DDS answers an empty ACKNACK at once only if its base
    // is 0, so it is probed with that base (fact sheet 6.2).
    void probe(const Guid& writer, MonoTime now, Outbox& outbox);

    // The writer is reachable again: unanswered requests no longer count towards their limits.
    void resume(const Guid& writer, MonoTime now);

    // Sends what is due: pre-emptive ACKNACKs, repeated requests. Gives up what was asked for too
    // often, which may make others deliverable.
    void tick(MonoTime now, Outbox& outbox, std::vector<ReceivedSample>& out);
    // When to call tick() next; MonoTime::max() for never. Constant time.
    [[nodiscard]] MonoTime next_deadline() const { return earliest_; }

    // WriterStatus::numbering_restarted alone, at no cost: asked after every HEARTBEAT.
    [[nodiscard]] bool numbering_restarted(const Guid& writer) const;
    // See WriterProxy::deny_restart(); the writer is answered again.
    void deny_restart(const Guid& writer, MonoTime now, Outbox& outbox);
    // Nothing when `writer` is not matched. Counts what is missing, which takes time with what is
    // held.
    [[nodiscard]] std::optional<WriterStatus> status(const Guid& writer) const;
    // Shared with others or not.
    [[nodiscard]] const ReceiveMemory& memory() const { return *memory_; }

  private:
    // What a message said that would keep a sample out for good.
    struct Objection {
        AbsentRanges::Reason reason{};
        std::uint32_t sample_size{0};
        std::uint32_t first_fragment{0};
        std::uint32_t fragments{0};
        MonoTime since{};
    };
    struct Writer {
        Writer(const Guid& guid,
               DestinationPtr to,
               const MatchOptions& options,
               HeldBytes& held,
               const ReaderLimits& limits);

        WriterProxy proxy;
        DestinationPtr destination;
        MatchOptions options;
        std::uint32_t count{0};

        // Pre-emptive ACKNACKs, until the first HEARTBEAT.
        std::uint32_t preemptive_sent{0};
        Duration preemptive_delay{};

        // The round of requests under way: numbers up to asked_through were asked for at asked_at.
        SequenceNumber asked_through{0};
        std::optional<MonoTime> asked_at;
        Duration repair_delay{};
        std::uint32_t unanswered{0};
        // The first missing number, and how often a HEARTBEAT came instead of it.
        SequenceNumber stuck_at{0};
        std::uint32_t stuck_rounds{0};
        // Each waits for a second message that agrees: the first may be forged.
        std::map<SequenceNumber, Objection> objections;
        std::uint64_t largest_sample{UINT64_MAX};

        SequenceNumber acked_base{0};  // base of the last ACKNACK
        std::optional<MonoTime> answered_at;
        bool answer_owed{false};
        bool paused{false};
        MonoTime due{MonoTime::max()};
        WriterStatus counters;
    };
    enum class Reply : std::uint8_t {
        if_missing,
        always
    };
    // What the next ACKNACK asks for.
    struct Plan {
        wire::SequenceNumberSet numbers;  // its base is the first number not acknowledged
        std::vector<std::pair<SequenceNumber, wire::FragmentNumberSet>> fragments;
        bool complete{true};           // nothing that the writer announced is missing
        bool repeats{false};           // a new round: also what was asked for before
        bool awaits_fragments{false};  // that were asked for and may be on their way
        [[nodiscard]] bool asks_nothing() const {
            return numbers.num_bits == 0 && fragments.empty();
        }
    };

    [[nodiscard]] Writer* find(const Guid& writer);
    [[nodiscard]] FragmentSource source(const Guid& writer) const { return {own_, writer}; }
    void hold(Writer& writer,
              ReceivedSample sample,
              MonoTime now,
              std::vector<ReceivedSample>& out);
    void after_delivery(Writer& writer,
                        SequenceNumber number,
                        MonoTime now,
                        std::vector<ReceivedSample>& out);
    void advance(Writer& writer, MonoTime now, std::vector<ReceivedSample>& out);
    void settle(Writer& writer, MonoTime now);
    static void forget_requests(Writer& writer);
    void note_progress(Writer& writer) const;
    [[nodiscard]] static bool is_confirmed(Writer& writer,
                                           SequenceNumber number,
                                           const Objection& objection);
    void refuse_for_good(Writer& writer,
                         SequenceNumber number,
                         AbsentRanges::Reason reason,
                         MonoTime now,
                         std::vector<ReceivedSample>& out);
    void count_stuck_round(Writer& writer, MonoTime now);
    [[nodiscard]] static bool must_begin_anew(const Writer& writer);

    [[nodiscard]] Plan plan(Writer& writer, MonoTime now);
    [[nodiscard]] Duration repeat_after(const Writer& writer) const;
    void answer(Writer& writer, Reply reply, MonoTime now, Outbox& outbox);
    void send_acknack(Writer& writer, const Plan& plan, MonoTime now, Outbox& outbox);
    void note_request(Writer& writer, const Plan& plan, MonoTime now);
    void send_nack_frag(Writer& writer,
                        SequenceNumber number,
                        const wire::FragmentNumberSet& missing,
                        Outbox& outbox);
    void send_preemptive(Writer& writer, Outbox& outbox);
    [[nodiscard]] static bool is_stalled_by_probe(const Writer& writer);
    void tick_writer(Writer& writer,
                     MonoTime now,
                     Outbox& outbox,
                     std::vector<ReceivedSample>& out);
    void schedule(Writer& writer, MonoTime at);
    [[nodiscard]] static std::int32_t next_count(Writer& writer);

    EntityId own_;
    ReaderOptions options_;
    // Of the next match: above those of all writers that were unmatched.
    std::uint32_t first_count_;
    std::shared_ptr<ReceiveMemory> memory_;
    std::unordered_map<Guid, Writer> writers_;  // these refer to memory_
    // Datagrams come in runs of one writer; spares the look-up.
    Writer* last_found_{nullptr};
    // No deadline is earlier; may be earlier than all of them.
    MonoTime earliest_{MonoTime::max()};
};

}  // namespace durability::rtps
