#include "service/replay/round/repeat_rule.hpp"

#include "service/replay/round/delivery_rule.hpp"

#include <algorithm>

namespace durability::service {
namespace {

// The questions about one stored sample.
class RepeatCheck {
  public:
    RepeatCheck(const store::ListedSample& sample, const Round& round)
        : sample_(sample),
          round_(round),
          rule_(round.input().rule),
          order_(round.input().reader.doubts.order),
          value_(round.value_of(sample)),
          series_(rule_.series_of(sample.instance, sample.id.writer)) {}

    // The reasons are in descending order of evidence. The weaker the evidence, the smaller
    // the risk that a repeat may take of overwriting a value that the store lacks.
    [[nodiscard]] bool needs_repeat() const {
        if (!is_exposed()) return false;
        const bool risks_missed = may_overwrite_missed(sample_, round_);
        // In a log, the missed value has made the instance alive.
        if (risks_missed && rule_.kind == OrderingRule::Kind::log && value_.is_dispose)
            return false;
        if (round_.follows_chosen(sample_)) return true;
        const bool risks_unheard = may_overwrite_unheard(sample_, round_);
        if (!risks_missed && !risks_unheard && follows_other_group()) return true;
        if (daemon_sent_older())
            return (sample_.arrival <= order_.sent_through && !was_replaced_in_outage() &&
                    !order_.unlikely.contains(series_)) ||
                   !(risks_missed || risks_unheard);
        const bool may_risk_missed = risks_missed || has_disputed_miss();
        if (daemon_may_have_sent_older()) {
            // After a recent value of the daemon's, the reader has no unstored one left to lose.
            // Behind a failed link, the daemon's value is more likely the earlier of the two.
            // A sibling's value is risked only if the store shows an older value to correct.
            const StoreGaps& gaps = round_.input().gaps;
            const bool spares_sibling =
                gaps.concerns_sibling &&
                !instance_has([this](const OrderedValue& one) { return must_follow(one); });
            const bool is_unlikely =
                gaps.is_behind_link || spares_sibling || !is_in_interrupted_check();
            return order_.replayed.contains(series_) ||
                   !(may_risk_missed || (risks_unheard && is_unlikely));
        }
        if (may_risk_missed || risks_unheard || has_disputed_order() ||
            round_.has_newer_silent_map(sample_))
            return false;
        return may_be_rejected() || writers_may_have_sent_older();
    }

    // For a sample that needs_repeat() has declined.
    [[nodiscard]] bool is_withheld() const {
        if (!is_exposed()) return false;
        return ((was_replaced_in_outage() || order_.unlikely.contains(series_)) &&
                daemon_sent_older()) ||
               ((is_in_interrupted_check() || order_.is_overtaken(sample_)) &&
                daemon_may_have_sent_older()) ||
               (may_overwrite_unheard(sample_, round_) && writers_may_have_sent_older());
    }

  private:
    // Whether an older value could replace the sample at the reader, and a repeat could restore it.
    [[nodiscard]] bool is_exposed() const {
        return is_newest_value() && may_be_sent() && !is_safe_from_older_values();
    }

    template <class Test>
    [[nodiscard]] bool instance_has(const Test& test) const {
        return round_.newest().has(sample_.instance, test);
    }

    [[nodiscard]] bool must_follow(const OrderedValue& older) const {
        return round_.newest().needs_repeat(rule_, sample_.instance, value_, older);
    }

    [[nodiscard]] bool is_newest_value() const {
        return round_.is_value(sample_) && !round_.input().gaps.has_unrecorded_writer &&
               !round_.is_replaced(sample_) && !round_.has_misread_dispose(sample_);
    }

    // A value that the daemon would not serve is restored only to a reader that may have had it.
    [[nodiscard]] bool may_be_sent() const {
        if (round_.is_second_copy(sample_)) return false;
        const WriterState& writer = round_.writer(sample_.id.writer);
        return writer.is_heard || !(writer.is_withheld || is_only_observed(sample_, round_));
    }

    // A live writer's value stays if it was written after the daemon's samples had arrived. While
    // its sender has the instance registered, the reader's own QoS may also reject older values.
    [[nodiscard]] bool is_safe_from_older_values() const {
        const WriterShare* const share = round_.input().share(sample_.id.writer);
        const bool has_sender =
            share != nullptr || round_.input().reader.acknowledged.contains(sample_.arrival);
        // The daemon's write-dispose has the timestamp of the value itself.
        const bool may_be_tied = order_.has_false_disposes && order_.is_overtaken(sample_);
        if (rule_.by_source_timestamp && has_sender && !sample_.is_left && !may_be_rejected() &&
            !may_be_tied)
            return true;
        if (share == nullptr) return false;
        const bool follows_replay =
            value_.id.number > share->fence && !round_.follows_chosen(sample_);
        return follows_replay || (share->outranks_daemon && round_.live_sender(sample_) != nullptr);
    }

    [[nodiscard]] bool may_be_rejected() const {
        return order_.may_be_rejected &&
               round_.input().reader.acknowledged.contains(sample_.arrival);
    }

    // Whether the first round of another group may send an older value. A later repeat would be a
    // resend, which reaches the reader's siblings and which an outage can prevent.
    [[nodiscard]] bool follows_other_group() const {
        const RoundInput& input = round_.input();
        if (!input.ends_with_repeats() || input.is_resend_only) return false;
        return instance_has([this](const OrderedValue& other) {
            const WriterState& writer = round_.writer(other.id.writer);
            return writer.group != round_.writer(value_.id.writer).group && !writer.is_observed &&
                   must_follow(other);
        });
    }

    [[nodiscard]] bool daemon_sent_older() const {
        const auto last = order_.sent.find(series_);
        if (last == order_.sent.end()) return false;
        OrderedValue sent = round_.value_of(last->second);
        sent.is_live = sent.is_live || round_.is_map_of_silent(last->second);
        // A value that counts as a write-dispose now may have been sent before its writer's end.
        OrderedValue as_written = sent;
        as_written.is_dispose = last->second.lifecycle != Lifecycle::data;
        return must_follow(sent) || must_follow(as_written);
    }

    // The daemon's value has arrived before an outage, and a writer beside the reader has written
    // a missed one. Only without a key is that value known to be of the same instance.
    [[nodiscard]] bool was_replaced_in_outage() const {
        return order_.sent_through != store::max_arrival &&
               round_.input().gaps.is_missed_beside_reader &&
               sample_.instance == store::unkeyed_instance;
    }

    // The daemon no longer knows which values it has sent. The reader of a log keeps them all, so
    // only its dispose state can be wrong.
    [[nodiscard]] bool daemon_may_have_sent_older() const {
        if (sample_.arrival <= order_.unknown_after &&
            (!order_.is_overtaken(sample_) || is_replay_replaced()))
            return false;
        return rule_.kind != OrderingRule::Kind::log || value_.is_dispose ||
               order_.has_false_disposes || round_.has_dispose(sample_.instance);
    }

    // For a late backlog: whether the daemon's older values are already replaced at the reader.
    [[nodiscard]] bool is_replay_replaced() const {
        const Arrival checked = order_.overtaken.at(sample_.id.writer);
        if (checked == 0) return false;
        // The daemon has sent the sample itself, and whatever followed has had its own order check.
        if (round_.input().reader.acknowledged.contains(sample_.arrival) &&
            !order_.has_false_disposes)
            return true;
        // Another writer's value has arrived in time since the daemon's own. The backlog outranks
        // that value only by arrival, not by timestamp.
        return instance_has([&](const OrderedValue& other) {
            return other.is_live && other.order.received > checked &&
                   other.order.written > value_.order.written &&
                   !order_.overtaken.contains(other.id.writer) && !have_one_clock(other, value_);
        });
    }

    // Whether a restart has prevented the sample's order check: it arrived before the reader had
    // acknowledged all of the daemon's samples, and is not the last of those in its instance.
    [[nodiscard]] bool is_in_interrupted_check() const {
        const auto has_arrived_later = [this](const OrderedValue& one) {
            return one.order.received > value_.order.received;
        };
        // An autodispose takes the place of its value.
        const Arrival arrival =
            round_.is_autodispose(sample_) ? value_.order.received : sample_.arrival;
        return order_.unknown_after < arrival && arrival <= order_.unknown_through &&
               order_.series.may_contain(series_) &&
               (!round_.input().reader.acknowledged.contains(sample_.arrival) ||
                instance_has(has_arrived_later));
    }

    // Where timestamps and arrivals disagree, the order among writers is left to the reader.
    [[nodiscard]] bool has_disputed_order() const {
        return instance_has([this](const OrderedValue& other) {
            return other.id.writer != value_.id.writer && !have_one_clock(other, value_) &&
                   other.order.may_be_newer_than(value_.order);
        });
    }

    // The sample has arrived after a missed one, but its unverified timestamp is the earlier.
    [[nodiscard]] bool has_disputed_miss() const {
        const WriterClock clock = value_.order.clock;
        return clock != WriterClock::local && clock != WriterClock::synchronized &&
               !rule_.is_per_writer &&
               std::ranges::any_of(round_.input().gaps.missed, [this](const OrderedValue& missed) {
                   return missed.id.writer != value_.id.writer &&
                          missed.order.may_be_newer_than(value_.order);
               });
    }

    [[nodiscard]] bool writers_may_have_sent_older() const {
        return std::ranges::any_of(order_.competing, [this](const Guid& source) {
            return writer_may_have_sent_older(source);
        });
    }

    // Whether the history that `source` has sent the reader may hold an older value of the
    // instance: one that the store has, or one that it has evicted.
    [[nodiscard]] bool writer_may_have_sent_older(const Guid& source) const {
        if (source == value_.id.writer || rule_.is_per_writer ||
            round_.has_rejected_newer(sample_, source))
            return false;
        const auto is_older = [&](const OrderedValue& one) {
            return one.id.writer == source && must_follow(one);
        };
        if (instance_has(is_older)) return true;
        // In a log only an evicted dispose could do harm, so the store must have named the
        // instance.
        const bool is_evicted = rule_.kind == OrderingRule::Kind::log
                                    ? sample_.instance != store::unkeyed_instance &&
                                          round_.is_evicted(source, sample_.instance)
                                    : round_.may_be_evicted(source, sample_.instance);
        return is_evicted && round_.outdates_evicted(sample_, source);
    }

    const store::ListedSample& sample_;
    const Round& round_;
    const OrderingRule& rule_;
    const Reordering& order_;
    OrderedValue value_;
    std::uint64_t series_;
};

}  // namespace

bool needs_repeat(const store::ListedSample& sample, const Round& round) {
    const bool has_instance = sample.instance != 0;
    const RoundInput& input = round.input();
    return has_instance && (input.repeats_at_once || !input.reader.doubts.order.empty()) &&
           RepeatCheck(sample, round).needs_repeat();
}

bool is_repeat_withheld(const store::ListedSample& sample, const Round& round) {
    const Reordering& order = round.input().reader.doubts.order;
    return sample.instance != 0 &&
           (order.unknown_after < sample.arrival || !order.competing.empty() ||
            !order.unlikely.empty()) &&
           RepeatCheck(sample, round).is_withheld();
}

}  // namespace durability::service
