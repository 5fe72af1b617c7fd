#include "service/replay/delivery_rule.hpp"

#include "base/invariant.hpp"

#include <algorithm>
#include <limits>

namespace durability::service {
namespace {

// The sample's sequence number means another sample to the writer now.
bool precedes_restart(const store::ListedSample& sample, const Claim& claim) {
    return sample.arrival <= claim.standing(sample.id.writer).restarted_after;
}

// Values from before a restart rank below number 1, in the order of their arrival.
OrderedValue ranked(OrderedValue value, Arrival arrival, const Claim& claim) {
    if (arrival > claim.standing(value.id.writer).restarted_after) return value;
    value.id.number.value =
        std::numeric_limits<std::int64_t>::min() + static_cast<std::int64_t>(arrival);
    value.is_live = false;
    return value;
}

// See WriteOrder::received.
Arrival reception_of(const store::ListedSample& sample,
                     const SourceStanding& source,
                     const Claim& claim) {
    if (source.is_copy) return 0;
    if (source.autodisposes_after.value == 0 || sample.id.number <= source.autodisposes_after)
        return sample.arrival;
    const auto value = claim.autodisposed_values.find({sample.id.writer, sample.instance});
    return value == claim.autodisposed_values.end() ? sample.arrival : value->second;
}

bool is_held(const store::ListedSample& sample, const Claim& claim, SequenceRange history) {
    const auto keyed = claim.held.find(sample.id.writer);
    return keyed == claim.held.end()
               ? history.contains(sample.id.number)
               : keyed->second.holds(history, sample.instance, sample.id.number);
}

bool was_dropped(const store::ListedSample& sample, const Claim& claim) {
    const auto found = claim.dropped.find(sample.id.writer);
    if (found == claim.dropped.end() || precedes_restart(sample, claim)) return false;
    const Dropped& dropped = found->second;
    const SequenceNumber number = sample.id.number;
    return number <= dropped.after.last && !is_held(sample, claim, dropped.after) &&
           (number > dropped.known_through || is_held(sample, claim, dropped.before));
}

// The living writer that sends it; nullptr when none does.
const Guid* living_sender(const store::ListedSample& sample, const Claim& claim) {
    const auto found = claim.living.find(sample.id.writer);
    if (found == claim.living.end() || precedes_restart(sample, claim)) return nullptr;
    const LivingShare& share = found->second;
    const bool is_dropped =
        (sample.is_left && share.drops_unregistered) || was_dropped(sample, claim);
    if (!is_dropped && is_held(sample, claim, share.history)) return &found->first;
    const auto relayed = std::ranges::find_if(
        share.relayed, [&](const auto& part) { return part.numbers.contains(sample.id.number); });
    return relayed == share.relayed.end() ? nullptr : &relayed->by;
}

bool is_behind(const std::map<Guid, Arrival>& marks, const store::ListedSample& sample) {
    const auto mark = marks.find(sample.id.writer);
    return mark != marks.end() && sample.arrival > mark->second;
}

bool is_in(const std::vector<ArrivalRange>& ranges, Arrival arrival) {
    const auto range = std::ranges::lower_bound(ranges, arrival, {}, &ArrivalRange::last);
    return range != ranges.end() && range->first <= arrival;
}

bool is_known_missing(const store::ListedSample& sample, const Claim& claim) {
    return is_in(claim.missing, sample.arrival) || is_behind(claim.released, sample);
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
    return sample.arrival > source.heard_after;
}

bool replaces_kept(const store::ListedSample& sample, const Claim& claim) {
    const OrderedValue value = claim.value_of(sample);
    return sample.lifecycle != Lifecycle::unregister &&
           claim.last_word.has(sample.instance, [&](const OrderedValue& kept) {
               return !kept.is_observed && claim.rule.outdates(value, kept);
           });
}

// Whether the history of `contender` may hold an older value of the instance.
bool contends(const Guid& contender,
              std::uint64_t instance,
              const OrderedValue& newest,
              const Claim& claim) {
    if (contender == newest.id.writer || claim.rule.is_per_writer) return false;
    // The store does not say what it has evicted of an ended writer.
    if (claim.rule.drops_older() &&
        (claim.overwritten.contains(contender) || !claim.standing(contender).is_live))
        return true;
    return claim.last_word.has(instance, [&](const OrderedValue& value) {
        return value.id.writer == contender && claim.rule.needs_repeat(newest, value);
    });
}

bool concerns(const OrderRisks& risks, const store::ListedSample& sample, const Claim& claim) {
    const OrderedValue value = claim.value_of(sample);
    if (risks.is_behind_fence(value.id)) return false;
    if (sample.arrival > risks.unknown_after || risks.overtaken.contains(sample.id.writer))
        return claim.rule.kind != OrderingRule::Kind::log ||
               claim.last_word.has(sample.instance, [&](const OrderedValue& other) {
                   return value.is_dispose || other.is_dispose;
               });
    const auto last = risks.sent.find(claim.rule.series_of(sample.instance, sample.id.writer));
    if (last != risks.sent.end() &&
        claim.rule.needs_repeat(value, ranked(last->second, last->second.replayed_as, claim)))
        return true;
    return std::ranges::any_of(risks.contenders, [&](const Guid& contender) {
        return contends(contender, sample.instance, value, claim);
    });
}

void note_owed(const store::ListedSample& sample, Claim& claim, Decision& decision) {
    append(decision.owed, sample.arrival);
    decision.owed.back().last = sample.last_arrival();
    decision.has_history = true;
    if (claim.is_resent(sample)) ++decision.resent;
    // One writer's samples are stored in the order in which it wrote them.
    if (!claim.rule.drops_older() || claim.sources.size() < 2 ||
        sample.lifecycle == Lifecycle::unregister)
        return;
    OrderedValue value = claim.value_of(sample);
    value.replayed_as = sample.arrival;
    claim.last_word.note(sample.instance, value);
}

void note_living(const store::ListedSample& sample, const Claim& claim, Decision& decision) {
    decision.first_live = std::min(decision.first_live, sample.arrival);
    const Guid& sender = *living_sender(sample, claim);
    const auto share = claim.living.find(sender);
    if (share != claim.living.end() && share->second.is_sent) return;
    append(decision.promised[sender], sample.arrival);
    decision.promised_octets += sample.payload_size;
}

}  // namespace

Verdict judge(const store::ListedSample& sample, const Claim& claim) {
    if (!claim.is_missing(sample)) return Verdict::covered;
    if (sample.is_expired) return Verdict::expired;
    const SourceStanding source = claim.standing(sample.id.writer);
    if (source.is_foreign) return Verdict::foreign;
    if (living_sender(sample, claim) != nullptr)
        return is_understood(sample, claim) ? Verdict::living_writer : Verdict::deferred;
    if (source.is_withheld) return Verdict::withheld;
    if (sample.is_held) return Verdict::held;
    if (source.is_observed && !replaces_kept(sample, claim)) return Verdict::observed;
    if (claim.is_outdated(sample) || (source.has_successor && !source.is_live))
        return Verdict::superseded;
    if (claim.has_unrecorded_writer) return Verdict::unrecorded;
    return Verdict::owed;
}

std::string_view name(Verdict verdict) {
    switch (verdict) {
        case Verdict::owed:
            return "owed";
        case Verdict::covered:
            return "had before";
        case Verdict::expired:
            return "expired";
        case Verdict::living_writer:
            return "sent by its live writer";
        case Verdict::superseded:
            return "superseded by a live writer";
        case Verdict::deferred:
            return "sent after its live writer has sent the rest";
        case Verdict::held:
            return "another writer owns its instance";
        case Verdict::foreign:
            return "the reader could not have discovered its writer";
        case Verdict::withheld:
            return "withheld by crash cover";
        case Verdict::unrecorded:
            return "a writer that is not recorded may have a newer value";
        case Verdict::observed:
            return "its writer offers less durability than the rules keep";
    }
    return "?";
}

SourceStanding Claim::standing(const Guid& source) const {
    const auto found = sources.find(source);
    return found == sources.end() ? SourceStanding{.is_withheld = policy.is_cover()}
                                  : found->second;
}

bool Claim::is_missing(const store::ListedSample& sample) const {
    return is_known_missing(sample, *this) || is_resent(sample);
}

OrderedValue Claim::value_of(const store::ListedSample& sample) const {
    const SourceStanding source = standing(sample.id.writer);
    const OrderedValue value{
        .id = sample.id,
        .order = {reception_of(sample, source, *this), sample.source_timestamp, source.clock},
        .is_live = source.is_live,
        .is_dispose =
            sample.lifecycle != Lifecycle::data || sample.id.number == source.autodisposed_at,
        .is_observed = source.is_observed};
    return source.restarted_after == 0 ? value : ranked(value, sample.arrival, *this);
}

bool Claim::is_resent(const store::ListedSample& sample) const {
    return was_dropped(sample, *this) ||
           (is_behind(doubted, sample) && !is_known_missing(sample, *this));
}

bool Claim::is_outdated(const store::ListedSample& sample, bool comes_last) const {
    const Arrival place = comes_last ? store::max_arrival : sample.arrival;
    return rule.drops_older() && last_word.outdates(rule, sample.instance, value_of(sample), place);
}

bool Claim::is_follow_up(const store::ListedSample& sample) const {
    if (risks.empty() || sample.instance == 0) return false;
    const SourceStanding source = standing(sample.id.writer);
    return is_value(sample, source) && !has_unrecorded_writer &&
           (source.is_heard ||
            !(source.is_withheld || (source.is_observed && !replaces_kept(sample, *this)))) &&
           !last_word.outdates(rule, sample.instance, value_of(sample), store::max_arrival) &&
           std::ranges::any_of(risks,
                               [&](const auto& one) { return concerns(*one, sample, *this); });
}

bool Claim::depends_on_later() const {
    if (!risks.empty() || !held.empty()) return true;
    return rule.drops_older() && (sources.size() > 1 || has_rival_groups || has_other_input);
}

bool Claim::judges_runs_alike(ArrivalRange range) const {
    const bool misses_all = missing.size() == 1 && missing.front().first <= range.first &&
                            range.last <= missing.front().last;
    return misses_all && !rule.drops_older() && !depends_on_later() && doubted.empty() &&
           dropped.empty() && released.empty() &&
           std::ranges::all_of(living, [](const auto& one) { return one.second.empty(); }) &&
           std::ranges::none_of(sources, [](const auto& one) { return one.second.is_observed; });
}

bool Decision::is_follow_up(Arrival arrival) const {
    return is_in(follow_ups, arrival);
}

void note_newer(std::span<const store::ListedSample> retained, Claim& claim, bool is_own) {
    const bool notes_all = !claim.rule.drops_older();
    for (const store::ListedSample& sample : retained) {
        const auto held = claim.held.find(sample.id.writer);
        if (is_own && held != claim.held.end() && !precedes_restart(sample, claim))
            held->second.note(sample.instance, sample.id.number);
        if ((notes_all && claim.risks.empty()) || claim.postponed.contains(sample.id.writer))
            continue;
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
        } else if (verdict != Verdict::deferred && claim.is_follow_up(sample)) {
            verdict = Verdict::owed;
            append(decision.owed, sample.arrival);
            append(decision.follow_ups, sample.arrival);
            ++decision.resent;
        } else if (decision.has_history && !claim.rule.drops_older()) {
            decision.unordered_after = std::min(decision.unordered_after, sample.arrival - 1);
        }
        if (verdict == Verdict::owed || !claim.is_resend_only)
            decision.counts[static_cast<std::size_t>(verdict)] += sample.run;
        if (verdict == Verdict::withheld && !claim.living.contains(sample.id.writer))
            decision.withheld.try_emplace(sample.id.writer, sample.arrival - 1);
        if (verdict == Verdict::deferred) append(decision.deferred, sample.arrival);
        if (verdict == Verdict::living_writer) note_living(sample, claim, decision);
    }
}

}  // namespace durability::service
