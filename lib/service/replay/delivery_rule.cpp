#include "service/replay/delivery_rule.hpp"

#include "base/invariant.hpp"
#include "service/core/covered.hpp"

#include <algorithm>
#include <limits>

namespace durability::service {
namespace {

// The sample's sequence number means another sample to the writer now.
bool precedes_restart(const store::ListedSample& sample, const Claim& claim) {
    return sample.arrival <= claim.standing(sample.id.writer).restarted_after;
}

// See WriteOrder::received.
Arrival reception_of(const store::ListedSample& sample,
                     const SourceStanding& source,
                     const Claim& claim) {
    if (source.is_copy) return 0;
    const auto value = claim.autodisposed_values.find({sample.id.writer, sample.instance});
    const bool is_autodispose =
        value != claim.autodisposed_values.end() && sample.id.number > source.autodisposes_after;
    const Arrival arrival = is_autodispose ? value->second : sample.arrival;
    return arrival >= claim.backlog.first ? std::max(arrival, claim.backlog.last) : arrival;
}

bool is_held(const store::ListedSample& sample, const Claim& claim, SequenceRange history) {
    const auto keyed = claim.held.find(sample.id.writer);
    return keyed == claim.held.end()
               ? history.contains(sample.id.number)
               : keyed->second.holds(history, sample.instance, sample.id.number);
}

// The living writer that sends it; nullptr when none does.
const Guid* living_sender(const store::ListedSample& sample, const Claim& claim) {
    const auto found = claim.living.find(sample.id.writer);
    if (found == claim.living.end() || precedes_restart(sample, claim)) return nullptr;
    const LivingShare& share = found->second;
    // A writer may have dropped an instance that it has unregistered.
    if (!sample.is_left && is_held(sample, claim, share.history)) return &found->first;
    const auto relayed = std::ranges::find_if(
        share.relayed, [&](const auto& part) { return part.numbers.contains(sample.id.number); });
    return relayed == share.relayed.end() ? nullptr : &relayed->by;
}

bool is_known_missing(const store::ListedSample& sample, const Claim& claim) {
    const auto released = claim.released.find(sample.id.writer);
    return (is_in(claim.missing, sample.arrival) && !is_in(claim.acknowledged, sample.arrival)) ||
           (released != claim.released.end() && sample.arrival > released->second);
}

bool is_doubted(const store::ListedSample& sample, const Claim& claim) {
    const auto found = claim.doubts.lacks.find(sample.id.writer);
    if (found == claim.doubts.lacks.end() || is_in(claim.acknowledged, sample.arrival))
        return false;
    const Lack& lack = found->second;
    return sample.arrival > lack.after &&
           (precedes_restart(sample, claim) ||
            (sample.id.number <= lack.through && !is_held(sample, claim, lack.held)));
}

// Whether the newest value of the sample's instance may be one that the daemon could not get.
bool may_overwrite_missed(const store::ListedSample& sample, const Claim& claim) {
    return std::ranges::any_of(claim.missed, [&](const OrderedValue& missed) {
        const auto is_newer = [&](const OrderedValue& value) {
            return claim.rule.outdates(value, missed);
        };
        return claim.rule.outdates(missed, claim.value_of(sample)) &&
               (claim.rule.drops_older() || !claim.last_word.has(sample.instance, is_newer));
    });
}

// A mere doubt is no reason to send a value that a writer may have replaced unseen.
bool may_overwrite_unheard(const store::ListedSample& sample, const Claim& claim) {
    return sample.arrival <= claim.unheard_after &&
           !claim.last_word.has(sample.instance, [&](const OrderedValue& value) {
               return value.order.received > claim.unheard_after;
           });
}

bool is_second_copy(const store::ListedSample& sample, const Claim& claim) {
    const auto source = claim.moved.find(sample.id.writer);
    if (source == claim.moved.end()) return false;
    const auto first = source->second.find({sample.id.number, sample.source_timestamp});
    return first != source->second.end() && first->second < sample.arrival;
}

bool is_understood(const store::ListedSample& sample, const Claim& claim) {
    return sample.lifecycle == Lifecycle::data || claim.policy.defers_to_live_writers ||
           claim.living.at(sample.id.writer).operations_understood;
}

// An unregister replaces no value.
bool is_value(const store::ListedSample& sample, const SourceStanding& source) {
    return !source.is_foreign && !sample.is_expired && sample.lifecycle != Lifecycle::unregister;
}

// Whether the sample outdates older ones wherever they are in the order of the replay.
bool may_come_first(const store::ListedSample& sample,
                    const SourceStanding& source,
                    const Claim& claim) {
    if (!is_known_missing(sample, claim) || source.is_withheld) return true;
    if (living_sender(sample, claim) != nullptr) return is_understood(sample, claim);
    // A writer drops an unregistered instance only when all its readers have acknowledged that.
    const auto share = claim.living.find(sample.id.writer);
    if (share != claim.living.end() && share->second.history.contains(sample.id.number) &&
        sample.lifecycle == Lifecycle::data)
        return true;
    return claim.rule.is_one_map || sample.arrival > source.heard_after;
}

bool replaces_kept(const store::ListedSample& sample, const Claim& claim) {
    const OrderedValue value = claim.value_of(sample);
    return sample.lifecycle != Lifecycle::unregister &&
           claim.last_word.has(sample.instance, [&](const OrderedValue& kept) {
               return !kept.is_observed && claim.rule.outdates(value, kept);
           });
}

// Whether another writer's value may have replaced one that `competitor` sends the reader. The
// store does not say what it has evicted, and forgets an ended writer with its last sample.
bool may_be_replaced(const Guid& competitor, const Claim& claim) {
    const bool is_overwritten = claim.overwritten.contains(competitor);
    const auto share = claim.living.find(competitor);
    if (share == claim.living.end())
        return is_overwritten || !claim.early_with_samples.contains(competitor);
    const SequenceRange held = share->second.held;
    return is_overwritten && share->second.stored <= held.last.value - held.first.value;
}

// Whether the history of `competitor` may hold an older value of the instance.
bool competes(const Guid& competitor,
              std::uint64_t instance,
              const OrderedValue& newest,
              const Claim& claim) {
    if (competitor == newest.id.writer || claim.rule.is_per_writer) return false;
    const bool may_be_evicted = claim.evicts && claim.rule.kind != OrderingRule::Kind::log &&
                                may_be_replaced(competitor, claim);
    // An evicted value can be the newest if its replacement has expired.
    const SourceStanding source = claim.standing(competitor);
    const auto may_follow = [&](const OrderedValue& value) {
        return (may_be_evicted && (claim.standing(value.id.writer).group == source.group ||
                                   to_wall_time(value.order.written) > source.group_written)) ||
               (value.id.writer == competitor && claim.rule.needs_repeat(newest, value));
    };
    return may_follow(newest) || claim.last_word.has(instance, may_follow);
}

bool may_be_reordered(const store::ListedSample& sample, const Claim& claim) {
    const OrderedValue value = claim.value_of(sample);
    const Reordering& order = claim.doubts.order;
    const auto share = claim.living.find(sample.id.writer);
    if (share != claim.living.end()) {
        // While a writer has the instance registered, the reader itself may reject older values.
        const bool is_owned =
            share->second.outranks_daemon && living_sender(sample, claim) != nullptr;
        if (value.id.number > share->second.fence || is_owned ||
            (claim.rule.by_source_timestamp && !sample.is_left))
            return false;
    }
    if (const auto last = order.sent.find(claim.rule.series_of(sample.instance, sample.id.writer));
        last != order.sent.end() && claim.rule.needs_repeat(value, claim.value_of(last->second)))
        return true;
    if (may_overwrite_missed(sample, claim)) return false;
    const auto disposes = [](const OrderedValue& one) { return one.is_dispose; };
    if ((sample.arrival > order.unknown_after || order.overtaken.contains(sample.id.writer)) &&
        (claim.rule.kind != OrderingRule::Kind::log || value.is_dispose ||
         order.has_false_disposes || claim.last_word.has(sample.instance, disposes)))
        return true;
    // Where timestamps and arrivals disagree, the order among writers is left to the reader.
    const auto is_later = [&](const OrderedValue& other) {
        return other.id.writer != value.id.writer && other.order.may_be_newer_than(value.order);
    };
    if (may_overwrite_unheard(sample, claim) || claim.last_word.has(sample.instance, is_later))
        return false;
    return std::ranges::any_of(order.competing, [&](const Guid& competitor) {
        return competes(competitor, sample.instance, value, claim);
    });
}

// Whether the sample is the newest of its instance, and an older one may have followed it.
bool needs_repeat(const store::ListedSample& sample, const Claim& claim) {
    if (claim.doubts.order.empty() || sample.instance == 0) return false;
    const SourceStanding source = claim.standing(sample.id.writer);
    return is_value(sample, source) && !claim.has_unrecorded_writer &&
           !is_second_copy(sample, claim) &&
           (source.is_heard ||
            !(source.is_withheld || (source.is_observed && !replaces_kept(sample, claim)))) &&
           !claim.last_word.outdates(
               claim.rule, sample.instance, claim.value_of(sample), store::max_arrival) &&
           may_be_reordered(sample, claim);
}

void add_to_round(const store::ListedSample& sample, Decision& decision) {
    append(decision.owed, sample.arrival);
    if (decision.spans.empty() || decision.spans.back().last != decision.last_judged)
        decision.spans.push_back({sample.arrival});
    decision.owed.back().last = decision.spans.back().last = sample.last_arrival();
}

void note_owed(const store::ListedSample& sample, Claim& claim, Decision& decision) {
    add_to_round(sample, decision);
    decision.has_history = true;
    const auto share = claim.living.find(sample.id.writer);
    if (!is_known_missing(sample, claim) ||
        (share != claim.living.end() && share->second.history.empty() &&
         share->second.held.contains(sample.id.number)))
        ++decision.resent;
    if (claim.standing(sample.id.writer).ended_unseen) decision.unverified = sample.id.writer;
    // One writer's samples are stored in the order in which it wrote them.
    if (!claim.rule.drops_older() || claim.sources.size() < 2 ||
        sample.lifecycle == Lifecycle::unregister)
        return;
    OrderedValue value = claim.value_of(sample);
    value.replayed_as = sample.arrival;
    claim.last_word.note(sample.instance, value);
}

void note_living(const store::ListedSample& sample, const Claim& claim, Decision& decision) {
    const Guid& sender = *living_sender(sample, claim);
    if (claim.living.contains(sender) && claim.living.at(sender).is_sent) return;
    append(decision.promised[sender], sample.arrival);
    decision.promised_octets += sample.payload_size;
}

}  // namespace

Verdict judge(const store::ListedSample& sample, const Claim& claim) {
    const bool is_missing = is_known_missing(sample, claim);
    if ((!is_missing && !is_doubted(sample, claim)) || is_second_copy(sample, claim))
        return Verdict::covered;
    if (sample.is_expired) return Verdict::expired;
    const SourceStanding source = claim.standing(sample.id.writer);
    if (source.is_foreign) return Verdict::foreign;
    if (living_sender(sample, claim) != nullptr)
        return is_understood(sample, claim) || may_overwrite_missed(sample, claim)
                   ? Verdict::living_writer
                   : Verdict::deferred;
    if (source.is_withheld) return Verdict::withheld;
    if (sample.is_held) return Verdict::held;
    if (source.is_observed && !replaces_kept(sample, claim)) return Verdict::observed;
    if (claim.is_outdated(sample) || (source.has_successor && !source.is_live))
        return Verdict::superseded;
    if (claim.has_unrecorded_writer) return Verdict::unrecorded;
    const bool may_have_it =
        !is_missing || (source.was_beside_reader && sample.arrival > claim.left_at);
    if (may_have_it && may_overwrite_unheard(sample, claim)) return Verdict::missed;
    return may_overwrite_missed(sample, claim) ? Verdict::missed : Verdict::owed;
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

SourceStanding Claim::standing(const Guid& source) const {
    const auto found = sources.find(source);
    return found == sources.end() ? SourceStanding{.is_withheld = policy.is_cover()}
                                  : found->second;
}

OrderedValue Claim::value_of(const store::ListedSample& sample) const {
    const SourceStanding source = standing(sample.id.writer);
    OrderedValue value{
        .id = sample.id,
        .order = {reception_of(sample, source, *this), sample.source_timestamp, source.clock},
        .is_live = source.is_live,
        .is_dispose = sample.lifecycle != Lifecycle::data || is_write_dispose(sample),
        .is_observed = source.is_observed};
    if (sample.arrival > source.restarted_after) return value;
    // Values from before a restart rank below number 1, in the order of their arrival.
    value.id.number.value =
        std::numeric_limits<std::int64_t>::min() + static_cast<std::int64_t>(sample.arrival);
    value.is_live = false;
    return value;
}

// Another writer keeps the instance alive if it lives, or if it has written later.
bool Claim::is_write_dispose(const store::ListedSample& sample) const {
    const SourceStanding source = standing(sample.id.writer);
    if (sample.id.number == source.autodisposed_at) return true;
    return source.has_ended && sample.arrival > source.disposed_after &&
           !last_word.has(sample.instance, [&](const OrderedValue& other) {
               return other.id.writer != sample.id.writer && !other.is_dispose &&
                      (other.is_live || other.order.received > reception_of(sample, source, *this));
           });
}

bool Claim::is_outdated(const store::ListedSample& sample, bool comes_last) const {
    const Arrival place = comes_last ? store::max_arrival : sample.arrival;
    return rule.drops_older() && last_word.outdates(rule, sample.instance, value_of(sample), place);
}

bool Claim::depends_on_later() const {
    if (!doubts.order.empty() || !held.empty() || !missed.empty() || !moved.empty() ||
        unheard_after != 0 || needs_holders)
        return true;
    return rule.drops_older() && (sources.size() > 1 || has_other_input || rule.is_one_map);
}

bool Claim::judges_runs_alike(ArrivalRange range) const {
    const bool misses_all = missing.size() == 1 && missing.front().first <= range.first &&
                            range.last <= missing.front().last;
    return misses_all && !rule.drops_older() && !depends_on_later() && doubts.lacks.empty() &&
           acknowledged.empty() && released.empty() &&
           std::ranges::all_of(living, [](const auto& one) { return one.second.empty(); }) &&
           std::ranges::none_of(sources, [](const auto& one) { return one.second.is_observed; });
}

bool Decision::is_repeat(Arrival arrival) const {
    return is_in(repeats, arrival);
}

void note_newer(std::span<const store::ListedSample> retained, Claim& claim, bool is_own) {
    const bool notes_all = !claim.rule.drops_older();
    const bool compares =
        !notes_all || !claim.doubts.empty() || !claim.missed.empty() || claim.needs_holders;
    for (const store::ListedSample& sample : retained) {
        const auto held = claim.held.find(sample.id.writer);
        if (is_own && held != claim.held.end() && !precedes_restart(sample, claim))
            held->second.note(sample.instance, sample.id.number);
        if (const auto share = claim.living.find(sample.id.writer);
            share != claim.living.end() && share->second.held.contains(sample.id.number) &&
            !precedes_restart(sample, claim) && !claim.moved.contains(sample.id.writer))
            ++share->second.stored;
        if (claim.doubts.order.early_writers.contains(sample.id.writer))
            claim.early_with_samples.insert(sample.id.writer);
        if (!is_own && claim.moved.contains(sample.id.writer))
            claim.moved.at(sample.id.writer)[{sample.id.number, sample.source_timestamp}] =
                sample.arrival;
        if (!compares || claim.postponed.contains(sample.id.writer)) continue;
        const SourceStanding source = claim.standing(sample.id.writer);
        if (source.autodisposes_after.value != 0 && sample.lifecycle == Lifecycle::data)
            claim.autodisposed_values[{sample.id.writer, sample.instance}] = sample.arrival;
        if (is_value(sample, source) &&
            (notes_all || !is_own || may_come_first(sample, source, claim)))
            claim.last_word.note(sample.instance, claim.value_of(sample));
    }
}

void decide(std::span<const store::ListedSample> retained, Claim& claim, Decision& decision) {
    for (const store::ListedSample& sample : retained) {
        invariant(
            sample.run == 1 || claim.judges_runs_alike({sample.arrival, sample.last_arrival()}),
            "all samples of a run get the same verdict");
        if (!claim.postponed.empty() && claim.postponed.contains(sample.id.writer)) continue;
        Verdict verdict = judge(sample, claim);
        if (verdict == Verdict::owed) {
            note_owed(sample, claim, decision);
        } else if (verdict != Verdict::deferred && needs_repeat(sample, claim)) {
            verdict = Verdict::owed;
            add_to_round(sample, decision);
            append(decision.repeats, sample.arrival);
            ++decision.resent;
        } else if (decision.has_history && !claim.rule.drops_older()) {
            decision.unordered_after = std::min(decision.unordered_after, sample.arrival - 1);
        }
        decision.last_judged = sample.last_arrival();
        if (verdict == Verdict::owed || verdict == Verdict::missed || !claim.is_resend_only)
            decision.counts[static_cast<std::size_t>(verdict)] += sample.run;
        if (verdict == Verdict::withheld && !claim.living.contains(sample.id.writer))
            decision.withheld.try_emplace(sample.id.writer, sample.arrival - 1);
        if (verdict == Verdict::deferred) append(decision.deferred, sample.arrival);
        if (verdict == Verdict::living_writer) note_living(sample, claim, decision);
    }
}

}  // namespace durability::service
