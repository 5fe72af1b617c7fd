// For one reader: whether a value may have reached it after a newer one. The daemon cannot see the
// order in which a reader gets the samples of different writers. So once the reader has
// acknowledged what the daemon sent, each live writer is asked for its last number: the *fence*.
// Later samples are certain to come last. A newest value at or below the fence is sent again. Pure.
#pragma once

#include "service/replay/handover.hpp"
#include "service/replay/last_word.hpp"
#include "store/api/commands.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>

namespace durability::service {

// The reasons to doubt that the reader got the newest value of an instance last.
struct OrderRisks {
    // Further instances are covered by `unknown_after`, which costs duplicates instead of memory.
    static constexpr std::size_t most_sent = 4'096;
    // The last value that the daemon sent, by OrderingRule::series_of().
    std::unordered_map<std::uint64_t, OrderedValue> sent{};
    std::map<std::string, Guid> frames{};  // of tf_static that it sent, and their sources
    // Sources whose own history may have arrived after the newer values of others.
    std::set<Guid> contenders{};
    // Sources of which any value may have been followed by an older one. So may any later arrival.
    std::set<Guid> overtaken{};
    Arrival unknown_after{store::max_arrival};
    Arrival from{store::max_arrival};  // no earlier arrival is in doubt
    // The topic's ServedGroup::samples_taken before the first value was chosen. Unless that has
    // changed, only `is_likely` risks need a look into the store.
    std::optional<std::uint64_t> samples_seen{};
    bool is_likely{false};
    std::map<Guid, SequenceNumber> fences{};  // by source; an ended one has none

    [[nodiscard]] bool empty() const { return from == store::max_arrival; }
    [[nodiscard]] bool is_behind_fence(const SampleId& id) const;
    // All risks as one `unknown_after`, for the reader's record.
    [[nodiscard]] Arrival unordered_after() const;
};

class FollowUp {
  public:
    struct Fence {
        Guid source;
        std::optional<SequenceNumber> last{};  // the writer's answer
    };
    using Fences = std::map<Guid, Fence>;  // by writer

    // `unknown_after`: see Decision::unordered_after.
    void on_sent(const OrderingRule& rule,
                 std::uint64_t instance,
                 const OrderedValue& value,
                 Arrival unknown_after);
    // The risks for the next check.
    [[nodiscard]] OrderRisks& pending() { return pending_; }
    [[nodiscard]] bool is_checking() const { return checked_.has_value(); }
    [[nodiscard]] bool is_idle() const { return pending_.empty() && !is_checking(); }

    // The reader has acknowledged everything. The caller probes the writers.
    void begin_check(Fences writers, Now now);
    void on_answer(const Guid& writer, SequenceNumber last);
    void on_end(const Guid& writer);
    // When to look again. Nothing: the daemon has the samples up to each fence, or has waited for
    // `timeout`.
    [[nodiscard]] std::optional<MonoTime> waits_until(const Handover::Evidence& evidence,
                                                      Duration timeout,
                                                      MonoTime now) const;
    // Whether a writer has written behind its fence.
    [[nodiscard]] bool has_later_sample(const Handover::Evidence& evidence) const;
    [[nodiscard]] OrderRisks end_check(const Handover::Evidence& evidence);

    // Whether the last check of the writer timed out; true once.
    [[nodiscard]] bool take_silent(const Guid& writer) { return silent_.erase(writer) != 0; }
    [[nodiscard]] const std::set<Guid>& silent() const { return silent_; }
    // Every frame of tf_static that the reader has had from this run of the daemon.
    [[nodiscard]] std::set<std::string>& replayed_frames() { return replayed_frames_; }
    // When the reader last acknowledged values of the daemon.
    [[nodiscard]] const std::optional<Now>& served() const { return served_; }

  private:
    OrderRisks pending_;
    std::optional<OrderRisks> checked_;
    Fences fences_;
    MonoTime probed_{};
    std::set<Guid> silent_;
    std::set<std::string> replayed_frames_;
    std::optional<Now> served_;
};

inline constexpr std::string_view resend_after_reordering =
    "an older value may have reached the reader after the newest one";

}  // namespace durability::service
