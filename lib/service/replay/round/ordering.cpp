#include "service/replay/round/ordering.hpp"

namespace durability::service {

bool have_one_clock(const OrderedValue& one, const OrderedValue& other) {
    const bool is_first = one.order.received < other.order.received;
    const OrderedValue& first = is_first ? one : other;
    const OrderedValue& second = is_first ? other : one;
    return one.host_clock.host != 0 && one.host_clock.host == other.host_clock.host &&
           second.order.received <= first.host_clock.valid_through;
}

OrderedValue value_of(const LiveSample& live) {
    return {.id = live.id, .order = {live.received, live.source_timestamp}, .is_live = true};
}

bool OrderingRule::outdates(const OrderedValue& one, const OrderedValue& other) const {
    if (one.id.writer == other.id.writer) return !is_for_daemon && one.id.number > other.id.number;
    if (is_per_writer || (is_for_daemon && other.is_live)) return false;
    if (one.is_unstored || other.is_unstored) return !other.is_unstored;
    const bool overrides = live_overrides && one.is_live != other.is_live;
    const Timestamp written = one.order.written;
    const Timestamp other_written = other.order.written;
    if ((by_source_timestamp || have_one_clock(one, other)) && !overrides && written.valid() &&
        other_written.valid() && written != other_written)
        return other_written < written;
    if (one.is_live == other.is_live) return one.order.is_newer_than(other.order);
    // Where clocks and reception disagree, the live writer wins: the reader gets its value anyway.
    const OrderedValue& live = one.is_live ? one : other;
    const OrderedValue& ended = one.is_live ? other : one;
    return one.is_live == (overrides || live.order.may_be_newer_than(ended.order));
}

bool OrderingRule::needs_repeat(const OrderedValue& newest, const OrderedValue& last) const {
    return tells_apart(newest, last) && outdates(newest, last);
}

std::uint64_t OrderingRule::series_of(std::uint64_t instance, const Guid& writer) const {
    if (instance == 0 || !is_per_writer) return instance;
    return (instance ^ std::hash<Guid>{}(writer)) | 1ULL << 63U;
}

void NewestValues::note(std::uint64_t instance, const OrderedValue& value) {
    if (instance == 0) return;
    OrderedValue& known =
        values_.try_emplace({instance, value.id.writer, value.replayed_as != 0}, value)
            .first->second;
    if (value.id.number >= known.id.number) known = value;
}

// Live values have no arrival number yet, so each would rank as the last against any stored one.
void NewestValues::note_live(std::uint64_t instance, const OrderedValue& value) {
    auto at = values_.lower_bound({instance, Guid{}, false});
    while (at != values_.end() && std::get<0>(at->first) == instance) {
        const OrderedValue& known = at->second;
        const bool is_replaced = known.id.writer != value.id.writer &&
                                 known.order.received == store::max_arrival &&
                                 value.order.is_newer_than(known.order);
        at = is_replaced ? values_.erase(at) : std::next(at);
    }
    note(instance, value);
}

void NewestValues::note_unstored(const SampleId& id) {
    note(store::unkeyed_instance, {.id = id, .is_live = true, .is_unstored = true});
}

void NewestValues::forget(const Guid& writer) {
    std::erase_if(values_, [&](const auto& entry) { return entry.second.id.writer == writer; });
}

bool NewestValues::outdates(const OrderingRule& rule,
                            std::uint64_t instance,
                            const OrderedValue& sample,
                            Arrival arrival) const {
    return !values_.empty() && has(instance, [&](const OrderedValue& value) {
        const bool comes_first = value.replayed_as < arrival ||
                                 (value.may_be_heard && value.id.writer != sample.id.writer);
        return comes_first && rule.outdates(value, sample) &&
               !outdates_successor(rule, instance, sample, value);
    });
}

bool NewestValues::needs_repeat(const OrderingRule& rule,
                                std::uint64_t instance,
                                const OrderedValue& newest,
                                const OrderedValue& last) const {
    return rule.needs_repeat(newest, last) ||
           (rule.tells_apart(newest, last) && outdates_successor(rule, instance, newest, last));
}

// Clocks and arrivals together can rank three values in a circle, which would leave no newest. The
// circle is broken in favour of `one` if it outdates a value that has replaced `other` on its host.
bool NewestValues::outdates_successor(const OrderingRule& rule,
                                      std::uint64_t instance,
                                      const OrderedValue& one,
                                      const OrderedValue& other) const {
    return other.id.writer != one.id.writer && !have_one_clock(other, one) &&
           has(instance, [&](const OrderedValue& later) {
               return have_one_clock(later, other) && rule.outdates(later, other) &&
                      rule.outdates(one, later);
           });
}

bool NewestValues::has(std::uint64_t instance,
                       const std::function<bool(const OrderedValue&)>& test) const {
    for (auto at = values_.lower_bound({instance, Guid{}, false});
         at != values_.end() && std::get<0>(at->first) == instance;
         ++at) {
        if (test(at->second)) return true;
    }
    return false;
}

}  // namespace durability::service
