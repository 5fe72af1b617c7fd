#include "service/replay/round/repeat_rule.hpp"

#include "service/replay/round/delivery_rule.hpp"

#include <algorithm>

namespace durability::service {
namespace {

using Sample = store::ListedSample;

bool is_newest_value(const Sample& sample, const Round& round) {
    return round.is_value(sample) && !round.is_replaced(sample) &&
           !round.has_misread_dispose(sample) && !round.is_second_copy(sample);
}

// A value that the daemon would not serve is restored only to a reader that may have had it.
bool may_be_sent(const Sample& sample, const Round& round) {
    const WriterState& writer = round.writer(sample.id.writer);
    return writer.is_heard || !(writer.is_withheld || is_only_observed(sample, round));
}

bool must_follow(const Sample& newest, const OrderedValue& older, const Round& round) {
    return round.newest().needs_repeat(
        round.input().rule, newest.instance, round.value_of(newest), older);
}

// While the value's sender has the instance registered, the reader's QoS may reject older values.
bool is_kept_by_reader(const Sample& sample, const Round& round) {
    const RoundInput& input = round.input();
    const WriterShare* const share = input.share(sample.id.writer);
    const bool has_sender = share != nullptr || input.reader.acknowledged.contains(sample.arrival);
    return (input.rule.by_source_timestamp && has_sender && !sample.is_left) ||
           (share != nullptr && share->outranks_daemon && round.live_sender(sample) != nullptr);
}

// Whether the first round of another group may send an older value. A later repeat would be a
// resend, which reaches the reader's siblings and which an outage can prevent.
bool follows_other_group(const Sample& sample, const Round& round) {
    const RoundInput& input = round.input();
    return input.ends_with_newest && !input.is_resend_only &&
           round.newest().has(sample.instance, [&](const OrderedValue& other) {
               const WriterState& writer = round.writer(other.id.writer);
               return writer.group != round.writer(sample.id.writer).group && !writer.is_observed &&
                      must_follow(sample, other, round);
           });
}

// Whether the last value of the instance that an earlier round has sent is older than the sample.
bool follows_sent(const Sample& sample, const Round& round) {
    const RoundInput& input = round.input();
    const auto& all = input.reader.doubts.order.sent;
    const auto last = all.find(input.rule.series_of(sample.instance, sample.id.writer));
    if (last == all.end()) return false;
    OrderedValue sent = round.value_of(last->second);
    sent.is_live = sent.is_live || round.is_map_of_silent(last->second);
    // A value that counts as a write-dispose now may have been sent before its writer's end.
    OrderedValue as_written = sent;
    as_written.is_dispose = last->second.lifecycle != Lifecycle::data;
    return must_follow(sample, sent, round) || must_follow(sample, as_written, round);
}

// Whether the daemon may have sent an older value after the sample, in an earlier round.
bool is_crossed_by_daemon(const Sample& sample, const Round& round) {
    const RoundInput& input = round.input();
    const Reordering& order = input.reader.doubts.order;
    const WriterShare* const share = input.share(sample.id.writer);
    if (share != nullptr && round.value_of(sample).id.number > share->fence) return false;
    if (follows_sent(sample, round)) return true;
    // The reader of a log keeps all values, so only its dispose state can be wrong.
    return (sample.arrival > order.unknown_after || order.overtaken.contains(sample.id.writer)) &&
           (input.rule.kind != OrderingRule::Kind::log || round.has_dispose(sample.instance));
}

// Whether the history that `source` has sent the reader may hold an older value of the instance:
// one that the store has, or one that it has evicted.
bool is_crossed_by_history(const Sample& sample, const Guid& source, const Round& round) {
    const OrderingRule& rule = round.input().rule;
    if (source == sample.id.writer || rule.is_per_writer) return false;
    const auto is_older = [&](const OrderedValue& one) {
        return one.id.writer == source && must_follow(sample, one, round);
    };
    // In a log only an evicted dispose could matter, so the store must have named the instance.
    const bool is_evicted = rule.kind == OrderingRule::Kind::log
                                ? sample.instance != store::unkeyed_instance &&
                                      round.is_evicted(source, sample.instance)
                                : round.may_be_evicted(source, sample.instance);
    return round.newest().has(sample.instance, is_older) ||
           (is_evicted && round.outdates_evicted(sample, source));
}

}  // namespace

bool corrects_daemon(const store::ListedSample& sample, const Round& round) {
    return (round.follows_chosen(sample) || follows_sent(sample, round)) &&
           !round.is_disputed(sample);
}

bool needs_repeat(const store::ListedSample& sample, const Round& round) {
    const RoundInput& input = round.input();
    const Reordering& order = input.reader.doubts.order;
    if (sample.instance == 0 || (!input.ends_with_newest && order.empty()) ||
        !is_newest_value(sample, round) || !may_be_sent(sample, round))
        return false;
    const bool is_replayed = input.reader.acknowledged.contains(sample.arrival);
    if (is_replayed && order.may_be_rejected) return true;
    if (is_kept_by_reader(sample, round)) return false;
    const bool restores_state =
        input.reader.is_filtered_table && round.has_dispose(sample.instance);
    const auto has_crossed = [&](const Guid& source) {
        return is_crossed_by_history(sample, source, round);
    };
    return round.follows_chosen(sample) || follows_other_group(sample, round) ||
           is_crossed_by_daemon(sample, round) ||
           ((is_replayed || restores_state) && std::ranges::any_of(order.histories, has_crossed));
}

}  // namespace durability::service
