#include "store/tables/arbiter.hpp"

#include "model/publisher.hpp"
#include "model/put_writer.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace durability::store {
namespace {

// The claims on so many instances without retained samples are always kept.
constexpr std::size_t spare_claims = 10'000;

// Null when the index retains nothing of the instance.
const SampleIndex::Instance* retained_instance(const SampleIndex& index, const InstanceKey* key) {
    const auto id = key == nullptr ? SampleIndex::unkeyed : index.find_instance(*key);
    return index.count_of(id) == 0 ? nullptr : &index.instance(id);
}

InstanceKey claimed_instance(const Arbiter::Candidate& sample) {
    return sample.key != nullptr ? *sample.key : InstanceKey{};
}

// A backlog is judged as a reader would have judged it that got each sample in time.
WallTime judged_at(const Group& group, const Arbiter::Candidate& sample) {
    const bool is_backlog = group.ownership.phase() != Ownership::Phase::live &&
                            sample.clock_error != infinite_duration;
    return is_backlog ? to_wall_time(sample.entry->source_timestamp) : sample.received;
}

// A standby may write as soon as its own reader reports the missed deadline, and that reader may
// have got the owner's last sample a little before the daemon.
WallTime claimed_at(const Group& group, const Arbiter::Candidate& sample) {
    const WallTime judged = judged_at(group, sample);
    const Duration deadline = to_duration(group.meta.qos.deadline);
    const Timestamp written = sample.entry->source_timestamp;
    if (deadline == infinite_duration || !written.valid()) return judged;
    const Duration latency = std::clamp<Duration>(deadline / 8, {}, std::chrono::milliseconds{100});
    return std::clamp<WallTime>(to_wall_time(written), judged - latency, judged);
}

// The arrival of a copy is no sign of its writer's life, so its claim dates from its timestamp.
WallTime written_by(const SampleIndex::Entry& copy, WallTime latest) {
    return copy.source_timestamp.valid() ? std::min(latest, to_wall_time(copy.source_timestamp))
                                         : latest;
}

// Whether a stored value of the writer `other` is newer than a sample that has arrived late.
bool outdates_late_sample(const Group& group,
                          const SourceWriter& other,
                          const SampleIndex::Entry& stored,
                          const Arbiter::Candidate& sample) {
    const Timestamp written = sample.entry->source_timestamp;
    // A weaker writer's later value would have lost to the sample's claim. A copy has no strength,
    // and has won at the other daemon.
    if (is_exclusive(group) && other.policies.qos() &&
        other.policies.strength(group.meta) <=
            group.writers[sample.writer].policies.strength(group.meta))
        return false;
    const auto includes_stored = [&](const SampleId& first) {
        return first.writer == other.guid && first.number <= stored.number;
    };
    if (std::ranges::any_of(sample.rivals, includes_stored))
        return stored.source_timestamp > written;
    // A timestamp in the future is from a clock that is ahead, or was set back since.
    const WallTime later = to_wall_time(stored.source_timestamp);
    return later <= std::max(sample.received, sample.moved) &&
           later - to_wall_time(written) > sample.clock_error;
}

// A put gives its samples new GUIDs, so only the timestamp shows what it has or has replaced.
bool is_covered_by_put(const Guid& stored_by,
                       Timestamp stored,
                       const Guid& copied_from,
                       Timestamp copy) {
    return stored_by.prefix != copied_from.prefix &&
           ((is_put_writer(stored_by) && stored >= copy) ||
            (is_put_writer(copied_from) && stored == copy));
}

}  // namespace

Ownership::StrengthOf Arbiter::strengths(const Candidate& sample) const {
    return [this, &sample](const Guid& guid) -> std::int64_t {
        constexpr auto weakest = std::int64_t{std::numeric_limits<std::int32_t>::min()} - 1;
        const auto index = find_index(group_, guid);
        if (!index) return weakest;
        const SourceWriter& writer = group_.writers[*index];
        if (const auto strength = writer.known_strength()) return *strength;
        // The other daemon's store lacks the writer's strength, so a live owner keeps its value.
        return sample.from_daemon && *index == sample.writer
                   ? weakest
                   : writer.policies.strength(group_.meta);
    };
}

bool Arbiter::keeps_last(const Candidate& sample) const {
    return group_.writers[sample.writer].policies.contract(group_.meta).history ==
           ContractHistory::keep_last;
}

// A moved sample keeps its place in a log, before the samples that were received later.
bool Arbiter::is_moved_to_log(const Candidate& sample) const {
    return sample.moved != WallTime{} && !keeps_last(sample);
}

// Whether the sample was written before the first stored one of each writer that may outrank it.
// A retired writer owns nothing.
bool Arbiter::precedes_owners(const Candidate& sample) const {
    const auto strength_of = strengths(sample);
    const std::int64_t own = strength_of(group_.writers[sample.writer].guid);
    return std::ranges::all_of(group_.histories, [&](const auto& history) {
        const SampleIndex& index = history->index;
        const SampleIndex::Instance* const instance = retained_instance(index, sample.key);
        if (instance == nullptr) return true;
        for (auto at = instance->oldest; at != SampleIndex::none; at = index.at(at).next) {
            const WriterIndex writer = logs_[index.at(at).log]->writer;
            const SourceWriter& other = group_.writers[writer];
            if (writer != sample.writer && !other.retired && strength_of(other.guid) >= own)
                return sample.entry->source_timestamp < index.at(at).source_timestamp;
        }
        return true;
    });
}

// A later sample of the same writer and instance came first, by another path.
bool Arbiter::is_overtaken(const Candidate& sample) const {
    const SourceWriter& writer = group_.writers[sample.writer];
    if (sample.entry->number > writer.known.greatest()) return false;
    // A log takes each value that its writer sends.
    if (!sample.from_daemon && !keeps_last(sample) && holds_value(sample.entry->flags))
        return false;
    const SampleIndex& index = group_.histories[writer.history]->index;
    const SampleIndex::Instance* const instance = retained_instance(index, sample.key);
    if (instance == nullptr) return false;
    // A log takes a late value behind the others, unless that would revive its instance.
    const auto is_plain_value = [](const SampleIndex::Entry& entry) {
        return (entry.flags & sample_flag::lifecycle_mask) == 0;
    };
    if (!keeps_last(sample) && is_plain_value(*sample.entry) &&
        is_plain_value(index.at(instance->newest)))
        return false;
    for (auto at = instance->oldest; at != SampleIndex::none; at = index.at(at).next) {
        const SampleIndex::Entry& stored = index.at(at);
        if (logs_[stored.log]->writer == sample.writer && stored.number >= sample.entry->number &&
            stored.arrival > writer.restarted_after)
            return true;
    }
    return false;
}

bool Arbiter::outdates(const SampleIndex::Entry& stored, const Candidate& sample) const {
    const Timestamp written = sample.entry->source_timestamp;
    if (!stored.source_timestamp.valid() || !written.valid()) return false;
    if (!holds_value(stored.flags) && !disposes(stored.flags)) return false;
    const SourceWriter& writer = group_.writers[sample.writer];
    const SourceWriter& other = group_.writers[logs_[stored.log]->writer];
    // A copy can arrive before the writer's own samples show that it has restarted its numbers.
    if (is_by_source(group_) && &other == &writer && stored.number == sample.entry->number &&
        stored.source_timestamp == written)
        return true;
    // A reader of the writer gets its samples in their own order; see is_overtaken().
    if (&other == &writer && stored.number > sample.entry->number && !keeps_last(sample))
        return false;
    if (sample.from_daemon &&
        is_covered_by_put(other.guid, stored.source_timestamp, writer.guid, written))
        return true;
    if (sample.from_daemon || !is_by_source(group_)) {
        // Values compete only within one KEEP_LAST history. A dispose acts on all histories.
        const bool competes = (other.history == writer.history && keeps_last(sample)) ||
                              disposes(stored.flags) || disposes(sample.entry->flags);
        if (!competes || &other == &writer) return false;
    }
    if (!sample.from_daemon && !is_by_source(group_)) {
        // Once the stored value expires, the history would end with a still older value. But a
        // sample behind a later dispose would revive the instance.
        const bool may_expire =
            !disposes(stored.flags) && writer.policies.contract(group_.meta).depth > 1 &&
            other.policies.end_of_lifespan(group_.meta, stored.arrival, stored.source_timestamp) !=
                WallTime::max();
        return outdates_late_sample(group_, other, stored, sample) &&
               !(may_expire && has_older_value(sample));
    }
    if (stored.source_timestamp != written) return stored.source_timestamp > written;
    return is_by_source(group_) && other.guid < writer.guid;
}

// Whether the sample's history has a value of its instance with an earlier timestamp.
bool Arbiter::has_older_value(const Candidate& sample) const {
    const SampleIndex& index = group_.histories[group_.writers[sample.writer].history]->index;
    const SampleIndex::Instance* const instance = retained_instance(index, sample.key);
    if (instance == nullptr) return false;
    for (auto at = instance->oldest; at != SampleIndex::none; at = index.at(at).next) {
        const SampleIndex::Entry& stored = index.at(at);
        if (holds_value(stored.flags) && stored.source_timestamp < sample.entry->source_timestamp)
            return true;
    }
    return false;
}

bool Arbiter::may_be_late(const Candidate& sample) const {
    return (sample.clock_error != infinite_duration || !sample.rivals.empty()) &&
           keeps_last(sample);
}

// The first value of a stored backlog that is older than the instance's first entry.
std::optional<Arrival> Arbiter::backlog_behind(const SampleIndex& index,
                                               SampleIndex::Position oldest) const {
    const SampleIndex::Entry& first = index.at(oldest);
    const SourceWriter& author = group_.writers[logs_[first.log]->writer];
    if (first.next == SampleIndex::none || !holds_value(first.flags) ||
        !first.source_timestamp.valid() ||
        author.policies.end_of_lifespan(group_.meta, first.arrival, first.source_timestamp) ==
            WallTime::max())
        return std::nullopt;
    Arrival last = 0;
    for (const SourceWriter& writer : group_.writers)
        last = std::max(last, writer.last_backlog);
    for (auto at = first.next; at != SampleIndex::none && index.at(at).arrival <= last;
         at = index.at(at).next) {
        const SampleIndex::Entry& stored = index.at(at);
        const SourceWriter& other = group_.writers[logs_[stored.log]->writer];
        if (&other != &author && holds_value(stored.flags) &&
            stored.arrival <= other.last_backlog && stored.source_timestamp.valid() &&
            to_wall_time(first.source_timestamp) - to_wall_time(stored.source_timestamp) >
                clock_tolerance)
            return stored.arrival;
    }
    return std::nullopt;
}

// A backlog can stand behind a later value with a LIFESPAN; see outdates().
std::optional<Arrival> Arbiter::older_value_to_evict(const Candidate& sample) const {
    if (!keeps_last(sample) || !holds_value(sample.entry->flags) ||
        (group_.meta.key.keyed && sample.key == nullptr))
        return std::nullopt;
    const SourceWriter& writer = group_.writers[sample.writer];
    const SampleIndex& index = group_.histories[writer.history]->index;
    const SampleIndex::Instance* const instance = retained_instance(index, sample.key);
    if (instance == nullptr ||
        std::cmp_less(instance->values, writer.policies.contract(group_.meta).depth))
        return std::nullopt;
    if (const auto overtaken = backlog_behind(index, instance->oldest)) return overtaken;
    if (!may_be_late(sample)) return std::nullopt;
    bool follows_later = false;
    for (auto at = instance->oldest; at != SampleIndex::none; at = index.at(at).next) {
        const SampleIndex::Entry& stored = index.at(at);
        if (!holds_value(stored.flags)) continue;
        const WriterIndex author = logs_[stored.log]->writer;
        if (author == sample.writer || !stored.source_timestamp.valid() ||
            !outdates_late_sample(group_, group_.writers[author], stored, sample))
            return follows_later ? std::optional(stored.arrival) : std::nullopt;
        follows_later = true;
    }
    return std::nullopt;
}

// The newest value of the instance in some history, or a dispose after it, was written later.
bool Arbiter::is_outdated(const Candidate& sample) const {
    if (!sample.from_daemon && !is_by_source(group_) && !may_be_late(sample)) return false;
    if (is_moved_to_log(sample)) return false;
    for (const auto& history : group_.histories) {
        const SampleIndex& index = history->index;
        const SampleIndex::Instance* const instance = retained_instance(index, sample.key);
        if (instance == nullptr) continue;
        auto at = instance->values > 0 ? instance->newest_value : instance->oldest;
        // A KEEP_ALL writer's backlog is stored also behind a later value.
        const SourceWriter& last = group_.writers[logs_[index.at(at).log]->writer];
        if (may_be_late(sample) &&
            last.policies.contract(group_.meta).history != ContractHistory::keep_last)
            at = instance->oldest;
        for (; at != SampleIndex::none; at = index.at(at).next) {
            if (outdates(index.at(at), sample)) return true;
        }
    }
    return false;
}

// The strongest writer's value replaces whatever the others may still deliver, if only the last
// value is kept. A stronger writer that is not discovered yet replaces it in turn, unless a claim
// can lapse while its writer runs.
bool Arbiter::wins_in_any_order(const Candidate& sample) const {
    const SourceWriter& writer = group_.writers[sample.writer];
    const GroupMeta& meta = group_.meta;
    if (sample.from_daemon || !keeps_last(sample) || writer.policies.contract(meta).depth != 1 ||
        is_unregister(sample.entry->flags) || !meta.qos.deadline.infinite() ||
        meta.qos.liveliness.kind != LivelinessKind::automatic)
        return false;
    const std::int32_t strength = writer.policies.strength(meta);
    const auto is_weaker = [&](const SourceWriter& other) {
        return &other == &writer || !other.in_use || other.retired ||
               other.policies.strength(meta) < strength;
    };
    const auto is_weaker_live = [&](const auto& live) {
        const std::optional<WriterQos>& qos = live.second.qos;
        return live.first == writer.guid || (qos && qos->ownership_strength < strength);
    };
    return std::ranges::all_of(group_.writers, is_weaker) &&
           std::ranges::all_of(group_.live_writers, is_weaker_live);
}

Ruling Arbiter::rule(const Candidate& sample) const {
    const bool keyed = group_.meta.key.keyed;
    if (keyed && sample.key == nullptr) return Ruling::accept;
    if (group_.ownership.phase() == Ownership::Phase::waiting && !wins_in_any_order(sample))
        return Ruling::defer;
    if (is_overtaken(sample)) return Ruling::discard;
    const std::uint8_t flags = sample.entry->flags;
    const bool leaves = keyed && is_unregister(flags) && !holds_value(flags);
    const Ruling lost = leaves ? Ruling::unregister_only : Ruling::discard;
    if (is_outdated(sample)) return lost;
    if (!is_exclusive(group_)) return Ruling::accept;
    const auto standing =
        group_.ownership.standing(claimed_instance(sample),
                                  {group_.writers[sample.writer].guid, judged_at(group_, sample)},
                                  to_duration(group_.meta.qos.deadline),
                                  strengths(sample));
    if (standing == Ownership::Standing::undecided) return Ruling::defer;
    if (standing == Ownership::Standing::owner) return Ruling::accept;
    return is_moved_to_log(sample) && precedes_owners(sample) ? Ruling::accept : lost;
}

void Arbiter::record(const Candidate& sample, Ruling ruling) {
    if (!is_exclusive(group_) || (group_.meta.key.keyed && sample.key == nullptr)) return;
    const Guid& writer = group_.writers[sample.writer].guid;
    const InstanceKey instance = claimed_instance(sample);
    if (is_unregister(sample.entry->flags)) return group_.ownership.unregister(instance, writer);
    if (sample.from_daemon && !group_.live_writers.contains(writer)) return;
    const Ownership::Claim claim{writer, claimed_at(group_, sample)};
    if (sample.from_daemon) {
        group_.ownership.add_copy(instance, {writer, written_by(*sample.entry, claim.written)});
    } else {
        group_.ownership.add(instance, claim);
    }
    if (ruling != Ruling::accept) return;
    // Only a moved sample is accepted from before its owner's claim. Any other that seems earlier
    // shows that the clock was set back.
    const WallTime until = is_moved_to_log(sample) ? claim.written : WallTime::max();
    group_.ownership.drop_stronger(instance, {writer, until}, strengths(sample));
}

// Such a sample was accepted without a ruling, so it says nothing about stronger claims.
void Arbiter::record_found(const FoundKeys& found) {
    if (!is_exclusive(group_)) return;
    visit_retained(group_, [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
        const auto key = found.find(entry.arrival);
        const WriterIndex writer = logs_[entry.log]->writer;
        if (key != found.end() && !group_.writers[writer].retired)
            record({writer, &entry, &key->second.key, key->second.received}, Ruling::discard);
    });
}

void Arbiter::record_copies(WriterIndex writer, WallTime now) {
    if (!is_exclusive(group_)) return;
    visit_retained(group_, [&](const SampleIndex::Entry& entry, const SampleIndex& index) {
        if (logs_[entry.log]->writer != writer) return;
        const bool has_key = group_.meta.key.keyed && entry.instance != SampleIndex::none;
        record({writer,
                &entry,
                has_key ? &index.instance(entry.instance).key : nullptr,
                written_by(entry, now)},
               Ruling::discard);
    });
}

void Arbiter::finish_recovery() {
    if (!is_exclusive(group_)) return;
    group_.ownership.drop_writers(
        [this](const Guid& guid) { return group_.writers[group_.by_guid.at(guid)].retired; });
    for (const SourceWriter& writer : group_.writers) {
        if (!writer.retired) group_.ownership.set_unconfirmed(writer.guid);
    }
}

void Arbiter::prune() {
    std::size_t retained = 0;
    for (const auto& history : group_.histories)
        retained += history->index.instance_count();
    if (group_.ownership.instances() <= retained + spare_claims) return;
    group_.ownership.drop_instances(
        [this](const InstanceKey& key) { return !is_retained(group_, key); });
}

}  // namespace durability::store
