#include "service/replay/delivery_rule.hpp"

#include <algorithm>

namespace durability::service {
namespace {

constexpr MonoTime over = MonoTime::min();
constexpr MonoTime open = MonoTime::max();

// All there is to wait for, in the order in which it is named.
std::array<Waiting, 9> reasons_to_wait(const Circumstances& reader) {
    const bool unknown = !reader.knows_us;
    return {{{Wait::type, reader.type_is_asked_for ? open : over},
             {Wait::agreement, unknown && reader.types_may_differ ? open : over},
             {Wait::announcement,
              unknown && !reader.types_may_differ ? reader.announcement_until : over},
             {Wait::other_service, reader.other_service_until},
             {Wait::publisher, reader.publisher_until},
             {Wait::company, reader.company_until},
             {Wait::returning_writers, reader.returning_until},
             {Wait::living_writers, reader.answers_until},
             {Wait::store, reader.history_ends ? over : open}}};
}

// The living writer that sends it; nullptr when none does.
const Guid* living_sender(const store::ListedSample& sample, const Claim& claim) {
    const auto found = claim.living.find(sample.id.writer);
    if (found == claim.living.end()) return nullptr;
    const LivingShare& share = found->second;
    const bool is_dropped = sample.is_left && share.drops_unregistered;
    if (share.history.contains(sample.id.number) && !is_dropped) return &found->first;
    const auto relayed = std::ranges::find_if(
        share.relayed, [&](const auto& part) { return part.numbers.contains(sample.id.number); });
    return relayed == share.relayed.end() ? nullptr : &relayed->by;
}

bool is_behind(const std::map<Guid, Arrival>& marks, const store::ListedSample& sample) {
    const auto mark = marks.find(sample.id.writer);
    return mark != marks.end() && sample.arrival > mark->second;
}

bool is_known_missing(const store::ListedSample& sample, const Claim& claim) {
    const auto range =
        std::ranges::lower_bound(claim.missing, sample.arrival, {}, &ArrivalRange::last);
    return (range != claim.missing.end() && range->first <= sample.arrival) ||
           is_behind(claim.released, sample);
}

WriteOrder order_of(const store::ListedSample& sample, const SourceStanding& source) {
    return {source.is_copy ? 0 : sample.arrival, sample.source_timestamp, source.has_local_clock};
}

}  // namespace

Waiting must_wait(const Circumstances& reader, MonoTime now) {
    for (const Waiting& waiting : reasons_to_wait(reader)) {
        if (now < waiting.until) return waiting;
    }
    return {};
}

std::string_view name(Wait wait) {
    switch (wait) {
        case Wait::nothing:
            return "";
        case Wait::type:
            return "the description of the topic's type is being asked for";
        case Wait::agreement:
            return "the process of the reader has yet to say whether its type fits";
        case Wait::announcement:
            return "the process of the reader has yet to answer the daemon";
        case Wait::publisher:
            return "the samples are from before a reboot or a crash, and a publisher may still "
                   "come";
        case Wait::company:
            return "other readers of the same process may come, for some milliseconds";
        case Wait::returning_writers:
            return "live writers may still be discovered";
        case Wait::living_writers:
            return "a living writer has yet to announce its samples";
        case Wait::other_service:
            return "another daemon may serve the reader";
        case Wait::promised:
            return "living writers send everything; the daemon looks on for a moment";
        case Wait::store:
            return "the store is looking for what is kept";
    }
    return "?";
}

MonoTime ready_at(const Circumstances& reader) {
    return std::ranges::max(reasons_to_wait(reader), {}, &Waiting::until).until;
}

Verdict judge(const store::ListedSample& sample, const Claim& claim) {
    if (!claim.is_missing(sample)) return Verdict::covered;
    if (sample.is_expired) return Verdict::expired;
    const SourceStanding source = claim.standing(sample.id.writer);
    if (source.is_foreign) return Verdict::foreign;
    if (living_sender(sample, claim) != nullptr) {
        const bool understood = sample.lifecycle == Lifecycle::data || claim.is_crash_cover ||
                                claim.living.at(sample.id.writer).operations_understood;
        return understood ? Verdict::living_writer : Verdict::deferred;
    }
    if (source.is_withheld) return Verdict::withheld;
    if (sample.is_held) return Verdict::held;
    if (claim.is_outdated(sample)) return Verdict::superseded;
    if (sample.source_timestamp.valid() &&
        claim.newer.replaces(sample.instance, sample.source_timestamp)) {
        return Verdict::superseded;
    }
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
            return "sent by its living writer";
        case Verdict::superseded:
            return "superseded by a living writer";
        case Verdict::deferred:
            return "sent when its living writer has sent the rest";
        case Verdict::held:
            return "its instance is held by another writer";
        case Verdict::foreign:
            return "the reader could not have discovered its writer";
        case Verdict::withheld:
            return "withheld by crash cover";
    }
    return "?";
}

SourceStanding Claim::standing(const Guid& source) const {
    const auto found = sources.find(source);
    return found == sources.end() ? SourceStanding{.is_withheld = is_crash_cover} : found->second;
}

bool Claim::is_missing(const store::ListedSample& sample) const {
    return is_known_missing(sample, *this) || is_resent(sample);
}

bool Claim::is_resent(const store::ListedSample& sample) const {
    const auto dropped = evicted.find(sample.id.writer);
    const bool is_doubted =
        is_behind(doubted, sample) ||
        (dropped != evicted.end() && dropped->second.contains(sample.id.number));
    return is_doubted && !is_known_missing(sample, *this);
}

bool Claim::is_outdated(const store::ListedSample& sample) const {
    if (!newest_wins) return false;
    const SourceStanding source = standing(sample.id.writer);
    return !source.is_live &&
           last_word.outdates(
               sample.instance, sample.id.writer, sample.arrival, order_of(sample, source));
}

bool Claim::depends_on_later() const {
    if ((newest_wins || latest_arrival_wins) && (sources.size() > 1 || has_rival_groups))
        return true;
    return latest_arrival_wins &&
           (!evicted.empty() ||
            std::ranges::any_of(living, [](const auto& entry) { return !entry.second.empty(); }));
}

void note_newer(std::span<const store::ListedSample> retained, Claim& claim, bool is_own) {
    using Writer = LastWord::Value::Writer;
    for (const store::ListedSample& sample : retained) {
        const SourceStanding source = claim.standing(sample.id.writer);
        if (source.is_foreign || sample.is_expired || sample.lifecycle == Lifecycle::unregister)
            continue;
        const bool is_replayed =
            is_own && claim.is_missing(sample) && living_sender(sample, claim) == nullptr;
        if (claim.latest_arrival_wins && !is_replayed && sample.source_timestamp.valid())
            claim.newer.note(sample.instance, sample.source_timestamp);
        if (!claim.newest_wins) continue;
        LastWord::Value value{order_of(sample, source)};
        if (source.is_live) value.writer = claim.is_crash_cover ? Writer::overriding : Writer::live;
        if (is_replayed && !source.is_withheld) value.replayed_as = sample.arrival;
        // A writer that has moved to another group outdates its own samples in this one.
        Guid rival = sample.id.writer;
        if (!is_own) rival.entity.value = ~rival.entity.value;
        claim.last_word.note(sample.instance, rival, value);
    }
}

void decide(std::span<const store::ListedSample> retained, const Claim& claim, Decision& decision) {
    for (const store::ListedSample& sample : retained) {
        const Verdict verdict = judge(sample, claim);
        ++decision.counts[static_cast<std::size_t>(verdict)];
        if (verdict == Verdict::owed) append(decision.owed, sample.arrival);
        if (verdict == Verdict::owed && claim.is_resent(sample)) ++decision.resent;
        if (verdict == Verdict::withheld && !claim.living.contains(sample.id.writer))
            decision.withheld.try_emplace(sample.id.writer, sample.arrival - 1);
        if (verdict == Verdict::deferred) append(decision.deferred, sample.arrival);
        if (verdict != Verdict::living_writer) continue;
        const Guid& sender = *living_sender(sample, claim);
        const auto share = claim.living.find(sender);
        if (share != claim.living.end() && share->second.is_sent) continue;
        append(decision.promised[sender], sample.arrival);
        decision.promised_octets += sample.payload_size;
    }
}

}  // namespace durability::service
