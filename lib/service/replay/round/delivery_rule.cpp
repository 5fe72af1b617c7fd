#include "service/replay/round/delivery_rule.hpp"

#include "model/publisher.hpp"

#include <algorithm>
#include <array>

namespace durability::service {
namespace {

// The reader of a log keeps all values, so only a dispose can harm it.
bool may_overwrite_evicted(const store::ListedSample& sample, const Round& round) {
    const auto has_newest = [&](const Guid& source) {
        return round.is_evicted(source, sample.instance) && !round.outdates_evicted(sample, source);
    };
    return (round.input().rule.kind != OrderingRule::Kind::log ||
            sample.lifecycle != Lifecycle::data) &&
           std::ranges::any_of(round.input().gaps.evictable, has_newest);
}

// A history may have values from before the gap, if its instance ends with one from after it.
bool precedes_gap(const store::ListedSample& sample, const Round& round) {
    const OrderingRule& rule = round.input().rule;
    return std::ranges::any_of(round.input().gaps.values, [&](const OrderedValue& gap) {
        const auto is_newer = [&](const OrderedValue& one) {
            return rule.outdates(one, gap) && !round.writer(one.id.writer).has_other_type;
        };
        return rule.outdates(gap, round.value_of(sample)) &&
               (rule.drops_older() || !round.newest().has(sample.instance, is_newer));
    });
}

// The store purges a map that another one has replaced, and a present reader may still have it.
bool precedes_purged_map(const store::ListedSample& sample, const Round& round) {
    return round.writer(sample.id.writer).is_copy && !round.input().reader.misses(sample) &&
           sample.source_timestamp.valid() &&
           to_wall_time(sample.source_timestamp) + clock_tolerance < round.input().gaps.last_map;
}

}  // namespace

Verdict judge(const store::ListedSample& sample, const Round& round) {
    const RoundInput& input = round.input();
    const WriterState& writer = round.writer(sample.id.writer);

    // 1. Does the reader lack the sample?
    if (!input.reader.misses(sample) && !round.is_doubted(sample)) return Verdict::covered;
    if (round.is_second_copy(sample)) return Verdict::covered;

    // 2. Would the reader get the sample if its writer were live?
    if (sample.is_expired) return Verdict::expired;
    if (writer.is_foreign) return Verdict::foreign;
    // Another daemon would take the sample for the one that has its sequence number now.
    if (input.rule.is_for_daemon && sample.arrival <= writer.restarted_after)
        return Verdict::superseded;
    // A member takes no dispose twice, so an older value would revive an expired instance there.
    if (round.precedes_known_dispose(sample)) return Verdict::superseded;

    // 3. Does a live writer send it? The daemon encodes another vendor's operation again, unless a
    // later sample has replaced it.
    if (round.live_sender(sample) != nullptr) {
        if (round.is_understood(sample) || round.is_replaced(sample) ||
            round.has_misread_dispose(sample) || is_vetoed(sample, round))
            return Verdict::live_writer;
        if (!round.follows_dropped_value(sample)) return Verdict::deferred;
    }

    // 4. May the daemon serve in place of the writer?
    if (writer.is_withheld) return Verdict::withheld;
    // Another daemon stores an unregister as its writer's, so that ends no other writer's hold.
    if (sample.is_held && !input.rule.is_for_daemon) return Verdict::held;
    if (is_only_observed(sample, round)) return Verdict::observed;

    // 5. Could the sample overwrite a newer value (rule H2), stored or not?
    if (round.is_outdated(sample) || (writer.has_successor && !writer.is_live) ||
        writer.is_outlived)
        return Verdict::superseded;
    // The store adds no autodispose behind another writer's value, but sees only its own group.
    if (!input.rule.is_for_daemon && round.is_autodispose(sample) && round.is_replaced(sample))
        return Verdict::superseded;
    if (input.gaps.has_unrecorded_writer) return Verdict::unrecorded;
    return is_vetoed(sample, round) ? Verdict::vetoed : Verdict::owed;
}

bool is_only_observed(const store::ListedSample& sample, const Round& round) {
    if (!round.writer(sample.id.writer).is_observed) return false;
    const OrderedValue value = round.value_of(sample);
    return sample.lifecycle == Lifecycle::unregister ||
           !round.newest().has(sample.instance, [&](const OrderedValue& kept) {
               return !kept.is_observed && round.input().rule.outdates(value, kept);
           });
}

bool is_vetoed(const store::ListedSample& sample, const Round& round) {
    return precedes_gap(sample, round) || may_overwrite_evicted(sample, round) ||
           precedes_purged_map(sample, round) || round.is_disputed(sample);
}

std::string_view name(Verdict verdict) {
    constexpr std::array<std::string_view, verdict_count> names{
        "owed",
        "had before",
        "expired",
        "sent by its live writer",
        "superseded by a live writer",
        "sent after its live writer has sent the rest",
        "another writer owns its instance",
        "the reader could not have discovered its writer",
        "withheld by crash cover",
        "a writer that is not recorded may have a newer value",
        "its writer offers less durability than the rules keep",
        "the reader may have a newer value that the daemon has missed"};
    return names.at(static_cast<std::size_t>(verdict));
}

}  // namespace durability::service
