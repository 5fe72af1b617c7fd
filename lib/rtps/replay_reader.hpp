// What a replay writer knows about one late reader, and what to send it next.
//
// For this reader every number of its process is one of:
//   below acked_                       the reader has it, or was told that it is irrelevant
//   acked_ .. next_send_ - 1           sent or declared irrelevant, not acknowledged yet
//   next_send_ .. share_.high()        still to be sent, or to be declared irrelevant
//   share_.open()                      the highest of these: nothing is said about them before
//                                      close(); a reader of Cyclone DDS is shown that they exist,
//                                      so that it can still be addressed alone (fact sheet 12.2)
//   above share_.high()                nothing this reader was ever told about
// Payloads are in memory only for the unacknowledged window and what was read ahead of it
// (loaded_).
//
// Not thread-safe; belongs to its ReplayWriter.
#pragma once

#include "base/time.hpp"
#include "model/sample.hpp"
#include "rtps/answer_pace.hpp"
#include "rtps/datagram_probe.hpp"
#include "rtps/outbox.hpp"
#include "rtps/pacer.hpp"
#include "rtps/poll_history.hpp"
#include "rtps/reader_share.hpp"
#include "rtps/replay_channel.hpp"
#include "rtps/replay_numbers.hpp"
#include "rtps/replay_pace.hpp"
#include "wire/submessage.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace durability::rtps {

// How one vendor's reader behaves; from discovery/peer_facts.
struct ReplayReaderTraits {
    bool reliable{true};
    // The readers of its process share one position in our numbers (Cyclone DDS).
    bool shares_position{false};
    // These two matter only with a shared position. A volatile reader takes every sample that
    // reaches that position; a reader that catches up starts with a position of its own.
    bool is_volatile{false};
    bool catches_up{false};
    // The reader answers a HEARTBEAT only if it misses something (DisablePositiveACKs of Fast DDS).
    bool only_nacks{false};
    // The reader may begin behind numbers that an earlier process has had, so it is asked first.
    bool has_stored_position{false};
};

struct ReplayContext {
    std::int32_t& heartbeat_count;
    const ReplayNumbers& numbers;
    // An ACKNACK of this process has shown that it saw a HEARTBEAT of ours: until then every
    // contact begins with an empty one (fact sheet 4.4).
    bool process_confirmed;
    // Fresh numbers from here on must not be sent yet: other readers of the process have not
    // confirmed that these are irrelevant to them (semantics.md, section 7). max_sequence_number:
    // no barrier.
    SequenceNumber barrier;
    // Readers of the process that have different shares begin together: none may be brought in sync
    // by what another is shown, so the first HEARTBEAT says how far the numbers go.
    bool singly;
};

class ReplayReader {
  public:
    ReplayReader(const Guid& guid, ReplayChannel channel, ReplayReaderTraits traits)
        : guid_(guid), channel_(std::move(channel)), traits_(traits), pacer_(channel_.is_local()) {
        if (asks_position()) heartbeat_due_ = MonoTime::min();
    }

    [[nodiscard]] const Guid& guid() const { return guid_; }
    [[nodiscard]] const ReplayReaderTraits& traits() const { return traits_; }
    [[nodiscard]] bool begun() const { return begun_; }
    // Empty HEARTBEATs ask the reader for its position, and it has not answered yet.
    [[nodiscard]] bool asks_position() const {
        return traits_.has_stored_position && traits_.reliable && !traits_.only_nacks && !begun_;
    }
    // The answer: the reader ignores the numbers up to `high`.
    void set_position(SequenceNumber high);
    // Everything up to share_.high() is acknowledged (best-effort: sent).
    [[nodiscard]] bool complete() const { return settled() && share_.open().empty(); }
    // The same, up to what was left open.
    [[nodiscard]] bool settled() const { return begun_ && acked_ > share_.last_decided(); }
    // It is owed nothing, and not to be spoken to yet.
    [[nodiscard]] MonoTime quiet_until() const { return quiet_until_; }
    // It may still have to confirm what is irrelevant to it.
    [[nodiscard]] bool has_its_share() const {
        return begun_ && share_.open().empty() && !share_.next_owned(acked_);
    }
    [[nodiscard]] const ReaderShare& share() const { return share_; }
    [[nodiscard]] SequenceNumber acked() const { return acked_; }
    // When a sample, or a part of one, was last sent or repaired.
    [[nodiscard]] MonoTime last_sent() const { return last_sent_; }
    // Of its samples, sent at least once, and acknowledged.
    [[nodiscard]] std::uint64_t samples_sent() const { return share_.samples_below(next_send_); }
    [[nodiscard]] std::uint64_t samples_acknowledged() const {
        return share_.samples_below(acked_);
    }
    [[nodiscard]] bool has_unacknowledged() const {
        return traits_.reliable && acked_ < next_send_;
    }
    // Grows when the reader confirms something, or is sent something for the first time.
    [[nodiscard]] std::uint64_t progress() const { return progress_; }
    // Of its own numbers. A reader that goes by coherent sets has none of a set before it has all.
    [[nodiscard]] std::vector<SequenceRange> unacknowledged() const;

    // The reader's share is known, or what it is to have besides: `owned` of the numbers 1..high.
    // `open`, above all of these: whether they are its own is decided by close(). `end`, above
    // those: an empty DATA, which ends a coherent set; nothing when there is to be none.
    void begin(const std::vector<SequenceRange>& owned,
               std::vector<SequenceRange> open,
               SequenceNumber high,
               MonoTime now,
               std::optional<SequenceNumber> end = {});
    // It had everything up to `high` from an earlier run, and is told nothing unless it asks.
    void go_on(SequenceNumber high);
    // For each ACKNACK, also an unanswered one. A reader that has matched the writer anew, as after
    // an expired lease, is behind what it has acknowledged until a request gets it a GAP.
    void note_position(const wire::SequenceNumberSet& wanted) {
        has_lost_position_ = wanted.base < acked_ && wanted.num_bits == 0;
        if (wanted.base >= acked_) is_position_in_doubt_ = false;
    }
    [[nodiscard]] bool is_catching_up() const {
        return !complete() || has_lost_position_ || is_position_in_doubt_;
    }
    // Of the open numbers `owned` are the reader's; the others are irrelevant to it.
    void close(const std::vector<SequenceRange>& owned, MonoTime now);
    // Samples of the instance that `is_replaced` holds for, by their source timestamps, are not
    // sent any more, nor repeated. What was begun of a large one ends with a GAP. Returns how many.
    std::size_t supersede(std::uint64_t instance,
                          const std::function<bool(Timestamp)>& is_replaced,
                          MonoTime now);
    // Numbers up to `high` now exist for others of its process; they are irrelevant to this reader.
    void extend(SequenceNumber high, MonoTime now);
    // The same, and the reader counts as catching up until it has acknowledged its position again.
    void confirm_position(SequenceNumber high, MonoTime now);
    // Keeps this reader's samples from a volatile reader of its process; null if there is none.
    void bypass(const ReplayReader* sibling);
    [[nodiscard]] bool may_take_large_fragments() const {
        return channel_.prefers_large_fragments() && traits_.reliable && !traits_.only_nacks;
    }
    // The numbers must be fresh, and retired; see ReplayNumbers::retire().
    void allow_large_fragments(SequenceRange numbers) { single_use_ = numbers; }

    void on_acknack(const wire::AckNack& acknack,
                    const ReplayContext& context,
                    MonoTime now,
                    Outbox& out);
    void on_nack_frag(const wire::NackFrag& nack,
                      const ReplayContext& context,
                      MonoTime now,
                      Outbox& out);
    // Sends what the window allows, heartbeats that are due.
    void pump(const ReplayContext& context, MonoTime now, Outbox& out);
    // A HEARTBEAT that says once more what is known to the reader, an empty range before it has
    // begun, and that the writer is alive.
    void put_liveliness(const ReplayContext& context, Outbox& out) const;
    // When pump() wants to be called next without any input; MonoTime::max() for never.
    [[nodiscard]] MonoTime next_deadline() const { return std::min(heartbeat_due_, pace_due_); }

    // Whether next_read() has something to ask for.
    [[nodiscard]] bool wants_read() const;
    // The samples to read next, ascending; empty when nothing is wanted now. Up to
    // replay_pace::read_ahead octets of them are enough.
    [[nodiscard]] std::vector<Arrival> next_read(const ReplayContext& context);
    // What the last next_read() asked for, in the same order: all of it or the beginning.
    void provide(std::vector<ReplaySample> samples);

  private:
    struct Loaded {
        SequenceNumber number;
        ReplaySample sample;
        std::uint32_t fragments{0};        // it goes out in so many; 0: whole
        std::size_t charged{0};            // octets of it that count against the window
        std::uint32_t fragments_sent{0};   // of a fragmented sample: 1..fragments_sent went out
        std::uint32_t fragments_acked{0};  // of those, 1..fragments_acked are confirmed
        MonoTime repaired{MonoTime::min()};
        bool is_polled{false};  // a HEARTBEAT went out between its fragments
        bool is_held{false};    // its last DATA_FRAG waits for a NACK_FRAG
        // Large fragments that wait for the pacer to be sent again, in descending order.
        std::vector<std::uint32_t> requested{};
    };
    enum class Step : std::uint8_t {
        sent,
        paced,    // more can be sent when the pacer or the rate limit allows
        blocked,  // until the reader or the store answers
    };

    // A coherent set as far as it is loaded, and the number of its first sample here.
    struct LoadedSet {
        SequenceNumber first;
        SampleId id;
    };

    // HEARTBEATs name all numbers, also those that are not sent yet.
    [[nodiscard]] bool announces_all(const ReplayContext& context) const {
        return traits_.shares_position && (context.singly || !share_.open().empty());
    }
    [[nodiscard]] bool needs_empty_heartbeat(const ReplayContext& context) const;
    [[nodiscard]] Loaded* find_loaded(SequenceNumber number);

    // Tells the sample, which is to go out under that number, of which set it is.
    void number_set(SequenceNumber number, ReplaySample& sample);
    void acknowledge(SequenceNumber base);
    void charge(Loaded& loaded, std::size_t octets);
    [[nodiscard]] Step send_next(const ReplayContext& context, MonoTime now, Outbox& out);
    [[nodiscard]] Step begin_next(const ReplayContext& context, MonoTime now, Outbox& out);
    // The first sample of which some fragments went out and others did not; null when there is
    // none.
    [[nodiscard]] Loaded* under_way();
    [[nodiscard]] bool is_in_requested_range() const;
    [[nodiscard]] bool polls_inside_samples(const ReplayContext& context);
    [[nodiscard]] bool must_hold_last_part(const Loaded& loaded,
                                           const ReplayContext& context) const;
    [[nodiscard]] bool is_polled_inside(const Loaded& loaded) const;
    void poll_after_burst(const ReplayContext& context, MonoTime now, Outbox& out);
    void send_loaded(Loaded& loaded, const ReplayContext& context, MonoTime now, Outbox& out);
    void send_requested(Loaded& loaded, const ReplayContext& context, MonoTime now, Outbox& out);
    void send_data(SequenceNumber number,
                   const ReplaySample& sample,
                   const ReplayContext& context,
                   Outbox& out);
    void send_end(const ReplayContext& context, Outbox& out);
    // Of the fragments `first` .. `last` as many as fit a DATA_FRAG. Returns how many.
    std::uint32_t send_fragments(SequenceNumber number,
                                 const ReplaySample& sample,
                                 std::uint32_t first,
                                 std::uint32_t last,
                                 const ReplayContext& context,
                                 Outbox& out);
    void put_heartbeat(SequenceNumber last,
                       bool final,
                       const ReplayContext& context,
                       Outbox& out,
                       bool liveliness = false) const;
    void send_heartbeat(const ReplayContext& context, MonoTime now, Outbox& out);
    void repeat_heartbeat(MonoTime now);
    void skip_shared_position(const ReplayContext& context, Outbox& out) const;
    void send_empty_heartbeat(const ReplayContext& context, Outbox& out) const;
    // Numbers from `in_flight` on are not lost, although they are requested.
    void repair(const wire::SequenceNumberSet& wanted,
                SequenceNumber in_flight,
                const ReplayContext& context,
                MonoTime now,
                Outbox& out);
    void repair_one(SequenceNumber number, const ReplayContext& context, MonoTime now, Outbox& out);
    void queue_repair(Loaded& loaded,
                      const wire::FragmentNumberSet& wanted,
                      std::uint32_t in_flight);
    void repair_fragments(Loaded& loaded,
                          const wire::FragmentNumberSet& wanted,
                          std::uint32_t in_flight,
                          const ReplayContext& context,
                          MonoTime now,
                          Outbox& out);
    // Something that was sent is asked for again.
    void note_loss(MonoTime now);
    // It has not acknowledged yet what was sent when it last asked for something again.
    [[nodiscard]] bool loses_packets() const { return acked_ < lost_below_; }

    Guid guid_;
    ReplayChannel channel_;
    ReplayReaderTraits traits_;
    std::optional<ReplayChannel> bypassed_;  // see bypass()
    bool has_lost_position_{false};
    bool is_position_in_doubt_{false};  // see confirm_position()
    bool begun_{false};
    ReaderShare share_;
    SequenceNumber acked_{1};
    SequenceNumber next_send_{1};
    SequenceNumber next_load_{1};          // the next number to ask the store for
    std::deque<Loaded> loaded_;            // ascending owned numbers in acked_ .. next_load_ - 1
    std::deque<LoadedSet> sets_;           // ascending, back to the one acked_ may be in
    std::size_t loaded_octets_{0};         // of those, not sent yet
    std::vector<SequenceNumber> reading_;  // what the store is asked for; empty: nothing
    bool may_be_under_way_{false};         // see under_way()
    SequenceNumber lost_below_{0};         // see loses_packets()
    std::size_t in_flight_{0};
    std::size_t since_heartbeat_{0};
    SequenceNumber requested_below_{0};  // see is_in_requested_range()
    std::uint64_t progress_{0};
    SequenceRange single_use_{};
    DatagramProbe probe_;
    Pacer pacer_;
    PollHistory polls_;
    MonoTime pace_due_{MonoTime::max()};
    MonoTime last_sent_{MonoTime::min()};
    MonoTime quiet_until_{MonoTime::min()};
    AnswerPace pace_;  // of HEARTBEATs that it asks for when it has everything
    MonoTime heartbeat_due_{MonoTime::max()};
    Duration heartbeat_delay_{};
};

}  // namespace durability::rtps
