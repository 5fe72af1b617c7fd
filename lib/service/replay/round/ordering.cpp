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
    return (kind != Kind::log || newest.is_dispose != last.is_dispose) && outdates(newest, last);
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
    // Clocks and arrivals together can rank three values in a circle, which would leave no newest.
    const auto is_replaced_on_its_host = [&](const OrderedValue& value) {
        return value.id.writer != sample.id.writer && !have_one_clock(value, sample) &&
               has(instance, [&](const OrderedValue& later) {
                   return have_one_clock(later, value) && rule.outdates(later, value) &&
                          rule.outdates(sample, later);
               });
    };
    return !values_.empty() && has(instance, [&](const OrderedValue& value) {
        const bool comes_first = value.replayed_as < arrival ||
                                 (value.may_be_heard && value.id.writer != sample.id.writer);
        return comes_first && rule.outdates(value, sample) && !is_replaced_on_its_host(value);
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
