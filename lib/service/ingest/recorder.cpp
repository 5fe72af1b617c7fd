#include "service/ingest/recorder.hpp"

#include "types/topic_keys.hpp"

#include "discovery/peer_facts.hpp"
#include "model/put_writer.hpp"
#include "service/peers/peer_services.hpp"
#include "service/rules/sample_limit.hpp"
#include "service/rules/topic_kind.hpp"
#include "wire/tf_message.hpp"

#include <algorithm>
#include <functional>
#include <tuple>

namespace durability::service {
namespace {

// An ACKNACK asks for so many numbers from the first one that is not acknowledged (RTPS 2.5,
// 8.3.5.5).
constexpr std::int64_t asked_at_most = 256;
// A set with so many samples is watched.
constexpr std::size_t wide = 128;
// A sample that does not come for so long, though it may be asked for, is beyond that window.
constexpr Duration stall_timeout = std::chrono::milliseconds{50};

void note_oversized(ServedGroup& group, const Guid& source, SequenceRange numbers) {
    if (!group.oversized.contains(source)) {
        std::erase_if(group.oversized, [&](const auto& entry) {
            return !group.authors.contains(entry.first) && !group.has_writer_of(entry.first);
        });
    }
    SequenceNumber& last = group.oversized[source];
    last = std::max(last, numbers.last);
}

// Whether the sample may be from before its source restarted the sequence numbers.
bool may_precede_restart(const ServedGroup& group,
                         const PublisherLife& life,
                         const SampleMeta& sample) {
    if (life.restarted_at.valid() && sample.source_timestamp.valid())
        return sample.source_timestamp < life.restarted_at;
    return life.publisher.restarted_after != 0 &&
           std::ranges::any_of(group.writers, [&](const auto& entry) {
               const Timestamp created = entry.second.data.created;
               return entry.second.source == sample.id.writer &&
                      !(created.valid() && sample.source_timestamp.valid() &&
                        created <= sample.source_timestamp);
           });
}

// For a copy from an earlier run of a live writer, whose first samples will show whether it has
// restarted its numbers. False: they have shown that already.
bool admit_earlier_run(ServedGroup& group, const SampleMeta& copy) {
    for (auto& [guid, writer] : group.writers) {
        if (writer.source != copy.id.writer || !writer.is_created_after(copy.source_timestamp))
            continue;
        const FirstSamples& own = writer.first_samples;
        if (!own.empty() && own.last_number() <= copy.id.number &&
            own.last_written() >= to_wall_time(writer.data.created))
            return false;
        writer.copied_from_earlier_run = std::max(writer.copied_from_earlier_run, copy.id.number);
    }
    return true;
}

// When a sample that arrives now was written at the earliest. Another host's clock may be wrong.
MonoTime earliest_time(const SourceWriter& source, Timestamp written, Now now) {
    if (!written.valid()) return now.mono - Timing::periodic_repair;
    const Duration age = now.wall - to_wall_time(written);
    if (source.location.is_local) return now.mono - age;
    if (std::chrono::abs(age) <= clock_tolerance) return now.mono - age - clock_tolerance;
    return now.mono - std::max(age, Timing::periodic_repair);
}

// See joins_transforms(). A payload without transforms is stored as it is.
void join_transforms(SourceWriter& writer, Payload& message) {
    if (wire::placed_frames(message.view()).empty()) return;
    writer.transforms = wire::with_frames_of(message.view(), writer.transforms);
    message = Payload::owned(writer.transforms);
}

// Whether the daemon has nothing as new as the copy from its writer, which a link may have cut off.
bool is_ahead_of_writer(const participant::Participant& ingest,
                        const ServedGroup& group,
                        const SampleId& copy) {
    return std::ranges::none_of(group.writers, [&](const auto& entry) {
        const auto& [guid, writer] = entry;
        if (writer.source != copy.writer) return false;
        const auto status = ingest.writer_status(guid);
        return copy.number <= writer.stored_through || (status && copy.number <= status->received);
    });
}

// A live writer's gap is no loss as far as copies have filled it. With depth 1, the numbers
// between them are replaced. Returns whether that writer has delivered the sample too.
bool note_copy_of_live(const participant::Participant& ingest,
                       ServedGroup& group,
                       const SampleId& copy) {
    bool is_sent = false;
    for (auto& [guid, writer] : group.writers) {
        if (writer.source != copy.writer) continue;
        const auto status = ingest.writer_status(guid);
        is_sent = is_sent ||
                  (status && writer.last_skipped < copy.number && copy.number <= status->received);
        if (copy.number == next(writer.stored_through) ||
            (group.meta.contract.history == ContractHistory::keep_last &&
             group.meta.contract.depth == 1))
            writer.stored_through = std::max(writer.stored_through, copy.number);
    }
    return is_sent;
}

// A writer also drops the samples of an instance that it unregisters, with no replacement.
void note_unregister(ServedGroup& group, SourceWriter& source, SequenceNumber number) {
    if (source.last_skipped > source.last_unregister && !group.is_outranked(source) &&
        discovery::peer_facts(source.data.vendor).drops_unregistered)
        group.gaps.add({{source.source, source.last_skipped}, source.skipped_at, source.location});
    source.last_unregister = number;
}

// A writer that the daemon has not heard for a while may have dropped the unregister too.
bool may_have_unregistered_unheard(const ServedGroup& group, const SourceWriter& source, Now now) {
    const bool was_hidden = source.appeared != MonoTime::min() &&
                            source.is_found_late(now.wall - (now.mono - source.appeared));
    return group.meta.key.keyed && discovery::peer_facts(source.data.vendor).drops_unregistered &&
           !source.has_written && (was_hidden || source.is_resumed);
}

}  // namespace

void Recorder::take(ServedGroup& group,
                    SourceWriter& source,
                    rtps::ReceivedSample& sample,
                    Now now) {
    if (sample.irrelevant && !sample.too_large &&
        (sample.number <= source.stored_through ||
         losses_.is_recorded_by_peer(group.meta.key, {source.source, sample.number})))
        return pass(group.handle, sample);
    if (sample.irrelevant) return skip(group, source, sample, now);
    const SampleVerdict verdict =
        judge_sample(sample, source.source, group.meta.key, participant_.prefix());
    if (verdict.kind == SampleVerdict::Kind::malformed ||
        verdict.kind == SampleVerdict::Kind::foreign_representation) {
        report_unusable(verdict, group, sample.writer, now);
        unstored_.insert(sample.writer);
        sets_.on_unusable(source.sets, sample.number);
        batch_.mark(group.handle, sample.writer, sample.number);
        return;
    }
    if (verdict.kind == SampleVerdict::Kind::store && verdict.meta.id.writer != source.source &&
        source.relayed.add(sample.number, verdict.meta.id)) {
        note_copy(group, verdict.meta.id.writer, sample.writer.prefix, now);
        // The original writer may be retired; the router stands in for it.
        context_.commands.emplace_back(
            store::ResumeWriter{0, group.handle, verdict.meta.id.writer});
    }
    CoherentSets::Step step = sets_.on_sample(source.sets, sample.number, verdict.set);
    if (step.ended) end_set(group, source, std::move(*step.ended), now);
    const bool is_held = step.fate == CoherentSets::Fate::held;
    if (verdict.kind == SampleVerdict::Kind::skip || step.fate == CoherentSets::Fate::dropped) {
        // Nothing of a set is acknowledged before all of it is stored.
        if (!is_held) batch_.mark(group.handle, sample.writer, sample.number);
        return;
    }
    SetMember member{sample.number, verdict.meta, now.wall, std::move(sample.payload)};
    if (is_held) return hold(source, group, std::move(member));
    add(group, source, std::move(member), now);
}

std::optional<Loss> Recorder::loss_of_gap(const ServedGroup& group,
                                          const SourceWriter& source,
                                          SkippedRange skipped,
                                          Now now) {
    const Guid& writer = source.data.guid;
    const auto* const owner = participant_.spdp().find(writer.prefix);
    skipped.may_be_new_match = is_new_match(source, now);
    skipped.first_sent = participant_.early_data().first_of(writer);
    SkippedRange if_new = skipped;
    if_new.may_be_new_match = true;
    // The reader of a stored group has stayed matched through a restart within the lease.
    if (owner != nullptr && owner->knew_earlier_run && !skipped.may_be_new_match &&
        group.origin == ServedGroup::Origin::store)
        skipped.first_sent = skipped.numbers.first;
    std::optional<Loss> loss = loss_of(group.meta, source, skipped);
    const std::optional<Loss> possible = loss_of(group.meta, source, if_new);
    if (possible && (!loss || loss->cause != possible->cause))
        assumed_matches_.add({writer, *possible, loss.has_value(), skipped.later_samples(), now});
    return loss;
}

void Recorder::skip(ServedGroup& group,
                    SourceWriter& source,
                    const rtps::ReceivedSample& range,
                    Now now) {
    const SequenceRange numbers{range.first, range.number};
    const auto status = participant_.writer_status(range.writer);
    const SequenceNumber last =
        std::max(range.number, status ? status->announced_last : range.number);
    const SkippedRange skipped{numbers, !range.lost, last};
    std::optional<Loss> loss;
    bool is_reported = false;
    if (range.too_large) {
        if (!group.is_outranked(source)) group.lacks_newest = true;
        note_oversized(group, source.source, numbers);
        const std::string limit(sample_limit(context_.config.limits, group).option);
        context_.report(make_event(EventKind::SampleRejected,
                                   {{"topic", group.meta.key.topic},
                                    {"writer", to_string(range.writer)},
                                    {"number", std::to_string(range.number.value)},
                                    {"limit", limit}}),
                        to_string(range.writer),
                        now);
        loss = Loss{Loss::Cause::rejected,
                    static_cast<std::uint64_t>(range.number.value - range.first.value + 1),
                    limit,
                    {},
                    range.number};
    } else {
        loss = loss_of_gap(group, source, skipped, now);
        // A table of depth 1 would not retain a replaced value, and neither would crash cover.
        const bool is_replaced = !loss && last > range.number && group.meta.contract.depth == 1 &&
                                 group.meta.contract.history == ContractHistory::keep_last;
        is_reported = range.lost && !is_replaced && !group.policy.is_cover();
    }
    Now noticed = now;
    if (const Loss* const known = losses_.find(group.meta.key, {source.source, range.number}))
        noticed.wall = std::min(now.wall, known->written_before);
    // Any other writer skips only what its later samples have replaced.
    if (discovery::forgets_acknowledged(source.data.vendor, source.data.qos.durability))
        losses_.on_abandoned(group, source.source, range.first);
    if (loss) losses_.add(group, source, *loss, skipped.later_samples(), now);
    if (is_reported) losses_.report_lost(group, source, numbers, now);
    // A writer drops a sample for its depth only when it has a later one of the instance.
    const bool is_request =
        skipped.is_gap && discovery::peer_facts(source.data.vendor).numbers_requests;
    const bool is_unreplaced = may_have_unregistered_unheard(group, source, now) ||
                               (loss && loss->cause == Loss::Cause::before_match) ||
                               (last == range.number && !is_request);
    if (is_unreplaced && !range.too_large && !group.is_outranked(source) &&
        !group.policy.is_cover())
        group.gaps.add({{source.source, range.number}, noticed, source.location});
    if (range.too_large || (loss && loss->cause == Loss::Cause::short_history &&
                            group.meta.contract.history == ContractHistory::keep_all))
        unstored_.insert(range.writer);
    // Before the mark: nothing of a set that is still to be stored may be acknowledged by it.
    sets_.on_missing(source.sets);
    batch_.mark(group.handle, range.writer, range.number);
}

// Whether the writer's participant has answered the daemon as a new one. If the earlier run has
// recorded a writer that is only seconds old, the answer is a repeat for that run.
bool Recorder::is_new_match(const SourceWriter& source, Now now) const {
    const auto* const owner = participant_.spdp().find(source.data.guid.prefix);
    if (owner == nullptr || owner->directed_at == MonoTime::min()) return false;
    if (!owner->knew_earlier_run || !source.is_resumed || !source.data.created.valid()) return true;
    const WallTime answered = now.wall - (now.mono - owner->directed_at);
    return std::chrono::abs(answered - to_wall_time(source.data.created)) >
           Timing::repeated_answers;
}

void Recorder::review_matches(Now now) {
    const auto is_new = [&](const Guid& writer) {
        const ServedGroup* const group = context_.groups.of_writer(writer);
        return group != nullptr && is_new_match(group->writers.at(writer), now);
    };
    for (const AssumedMatches::Gap& gap : assumed_matches_.take_disproved(is_new, now.mono)) {
        ServedGroup* const group = context_.groups.of_writer(gap.writer);
        if (group->policy.is_cover()) continue;
        const SourceWriter& source = group->writers.at(gap.writer);
        if (!gap.is_counted) losses_.add(*group, source, gap.loss, gap.later, gap.noticed);
        if (!group->is_outranked(source))
            group->gaps.add({{source.source, gap.loss.last}, gap.noticed, source.location});
    }
}

void Recorder::take_copy(ServedGroup& group, rtps::ReceivedSample& sample, Now now) {
    if (sample.irrelevant ||
        !context_.peer_sync->takes_copies(sample.writer.prefix, group.meta.key.topic))
        return batch_.mark(group.handle, sample.writer, sample.number);
    const SampleVerdict verdict =
        judge_sample(sample, sample.writer, group.meta.key, participant_.prefix());
    const Guid& source = verdict.meta.id.writer;
    // The sender may not know of the restart yet, and its old sample would take a new one's number.
    const bool has_restarted =
        may_precede_restart(group, publishers_.sources().life_of(source), verdict.meta);
    if (verdict.kind != SampleVerdict::Kind::store || source == sample.writer || has_restarted ||
        !copies_.admits(group.meta.key.topic, source) || !admit_earlier_run(group, verdict.meta))
        return batch_.mark(group.handle, sample.writer, sample.number);
    auto known = std::ranges::find_if(copied_, [&](const CopiedSource& one) {
        return one.group == group.handle && one.source == source;
    });
    if (known == copied_.end()) {
        known = copied_.insert(known, {group.handle, source, sample.writer.prefix, now.mono});
        note_copy(group, source, sample.writer.prefix, now);
    }
    const bool is_newest = is_ahead_of_writer(participant_, group, verdict.meta.id);
    if (!note_copy_of_live(participant_, group, verdict.meta.id))
        known->last_missed = std::max(known->last_missed, verdict.meta.id.number);
    order_.on_copy(verdict.meta, now);
    if (const Timestamp written = verdict.meta.source_timestamp;
        written.valid() && std::chrono::abs(now.wall - to_wall_time(written)) <= clock_tolerance)
        publishers_.sources().on_clock(source, WriterClock::synchronized);
    group.gaps.on_copy(verdict.meta.id);
    if (is_newest) publishers_.on_sample(group, verdict.meta, sample.payload.view(), true);
    batch_.add(group.handle,
               sample.writer,
               sample.number,
               verdict.meta,
               now.wall,
               std::move(sample.payload));
    batch_.keep_if_newest(verdict.strength);
    if (losses_.find(group.meta.key) != nullptr) batch_.report_storage();
}

void Recorder::note_copy(ServedGroup& group,
                         const Guid& source,
                         const GuidPrefix& sender,
                         Now now) {
    const discovery::Location location = participant_.spdp().location_of(sender);
    const bool is_daemon = is_service(participant_, sender, ServiceRole::replay);
    if (is_daemon && is_put_writer(source) && !group.authors.contains(source)) {
        submit();
        copies_.drop_replaced(group.meta.key.topic, source, location);
    }
    publishers_.sources().on_copy(group, source, location, is_daemon, now.mono);
    if (!group.has_writer_of(source)) relayed_.add(source);
}

void Recorder::on_fetched(ServedGroup& group, const std::map<Guid, SequenceNumber>& recorded) {
    if (!recorded.empty()) losses_.on_recorded_by_peer(group, recorded);
    for (auto& [guid, writer] : group.writers) {
        writer.stored_through =
            std::max(writer.stored_through, publishers_.sources().of(writer.source).copied_through);
        if (recorded.contains(guid)) order_.rank_as_copy(group, writer, recorded.at(guid));
    }
}

std::vector<CopiedSource> Recorder::take_copied() {
    if (!batch_.empty()) return {};
    for (const CopiedSource& copied : copied_)
        publishers_.sources().on_copied({copied.source, copied.last_missed});
    return std::exchange(copied_, {});
}

void Recorder::add(ServedGroup& group, SourceWriter& source, SetMember sample, Now now) {
    ++samples_taken_;
    ++group.samples_taken;
    const bool is_first = std::exchange(source.samples, source.samples + 1) == 0;
    if (is_first) {
        source.first_written = earliest_time(source, sample.meta.source_timestamp, now);
        group.gaps.forget(source.source, sample.number);
    }
    if (const Timestamp written = sample.meta.source_timestamp; written.valid())
        source.last_stamped = now.mono - (now.wall - to_wall_time(written));
    if (!group.meta.key.keyed && sample.meta.payload_kind == PayloadKind::data &&
        !group.is_outranked(source))
        group.last_value = {source.source,
                            earliest_time(source, sample.meta.source_timestamp, now)};
    auto [error, rivals] = order_.rank(group, source, sample, now);
    if (group.lacks_newest && !group.is_outranked(source)) group.lacks_newest = false;
    publishers_.on_sample(group, sample.meta, sample.payload.view(), false);
    if (group.policy.skips_streams && source.pace.is_stream_after_sample(now.mono) &&
        !group.meta.key.keyed && !has_frames(group))
        streams_.insert(source.data.guid);
    if (sample.meta.lifecycle == Lifecycle::unregister ||
        sample.meta.lifecycle == Lifecycle::dispose_unregister)
        note_unregister(group, source, sample.number);
    const bool is_keyless = group.meta.key.keyed && !sample.meta.key && !group.types.key_plan;
    source.is_keyless = source.is_keyless || is_keyless;
    if (is_keyless && !group.types.keyless_writer &&
        (keyless_.empty() || keyless_.back().first != &group)) {
        keyless_.emplace_back(&group, source.data.guid);
    }
    // An unregister replaces no value.
    const bool is_news = group.is_minded && sample.meta.lifecycle != Lifecycle::unregister;
    const bool is_contested = is_news && group.is_contested(source, sample.meta.id.writer);
    if (is_news && !is_contested)
        note_live(group, sample, error != infinite_duration || !rivals.empty());
    if (joins_transforms(group, source) && sample.meta.id.writer == source.source)
        join_transforms(source, sample.payload);
    batch_.add(group.handle,
               source.data.guid,
               sample.number,
               sample.meta,
               sample.received,
               std::move(sample.payload),
               source.data.qos.reliability == ReliabilityKind::best_effort);
    batch_.trust_timestamp(error);
    batch_.rank_with(std::move(rivals));
    if (losses_.on_received(group, {source.source, sample.number})) batch_.report_storage();
    if (is_contested) batch_.report_win();
}

void Recorder::note_live(ServedGroup& group, const SetMember& sample, bool is_late) {
    const auto& plan = group.types.key_plan;
    const auto key =
        plan ? types::find_key(*plan, sample.meta, sample.payload.view()) : sample.meta.key;
    live_.push_back({&group,
                     sample.meta.id,
                     store::instance_number(group.meta.key.keyed, key),
                     sample.meta.source_timestamp,
                     is_late ? 0 : store::max_arrival});
    const ByteView payload = sample.payload.view();
    if (has_frames(group)) live_.back().transforms.assign(payload.begin(), payload.end());
}

void Recorder::submit() {
    if (batch_.empty()) return;
    const std::uint64_t limit = context_.config.limits.uncommitted_bytes;
    const auto is_large = [limit](const auto& entry) { return entry.payload.size() > limit; };
    if (batch_.bytes() > limit && std::ranges::any_of(batch_.entries(), is_large))
        has_large_sample_ = true;
    context_.commands.emplace_back(store::Append{std::move(batch_)});
    batch_ = store::AppendBatch{};
}

void Recorder::forget(const ServedGroup& group) {
    std::erase_if(keyless_, [&](const auto& entry) { return entry.first == &group; });
    std::erase_if(live_, [&](const LiveSample& live) { return live.group == &group; });
}

// --- coherent sets

void Recorder::rewind_set(SourceWriter& source) {
    std::ignore = sets_.end(source.sets, "the sample is requested again");
    wide_sets_.erase(source.data.guid);
    const auto status = participant_.writer_status(source.data.guid);
    source.sets = WriterSets{status ? status->received : SequenceNumber{}};
}

void Recorder::hold(SourceWriter& source, ServedGroup& group, SetMember member) {
    const Limits& limits = context_.config.limits;
    const SequenceNumber number = member.number;
    const std::uint64_t share = limits.buffers / 4;
    const SetLimits set_limits{limits.coherent_sets, share / 8, share};
    if (!sets_.hold(source.sets, std::move(member), set_limits)) {
        // Told when the set ends.
        context_.limits.count_refusal(source.sets.reason());
        wide_sets_.erase(source.data.guid);
        batch_.mark(group.handle, source.data.guid, number);
    } else if (source.sets.held() == wide) {
        wide_sets_.try_emplace(source.data.guid);
    }
}

void Recorder::end_set(ServedGroup& group, SourceWriter& source, EndedSet ended, Now now) {
    const Guid& writer = source.data.guid;
    wide_sets_.erase(writer);
    if (!ended.is_whole()) {
        source.lost_in_sets += ended.samples;
        context_.report(make_event(EventKind::IncompleteSetDropped,
                                   {{"topic", group.meta.key.topic},
                                    {"writer", to_string(writer)},
                                    {"first", std::to_string(ended.first.value)},
                                    {"last", std::to_string(ended.last.value)},
                                    {"samples", std::to_string(ended.samples)},
                                    {"reason", std::string(ended.reason)}}),
                        to_string(writer),
                        now);
        losses_.add(group,
                    source,
                    {Loss::Cause::incomplete_set, ended.samples, {}, {}, ended.last},
                    0,
                    now);
        return;
    }
    // What others wrote first goes to other logs, and makes sets of its own.
    auto& members = ended.members;
    for (auto at = members.begin(); at != members.end();) {
        const SampleId first = at->meta.id;
        const auto end = std::find_if(at, members.end(), [&](const SetMember& member) {
            return member.meta.id.writer != first.writer;
        });
        const auto count = static_cast<std::size_t>(end - at);
        for (; at != end; ++at) {
            at->meta.coherent_set = first.number;
            add(group, source, std::move(*at), now);
        }
        batch_.join(count);
    }
    // Samples without anything to be stored may have come behind the last that has.
    batch_.mark(group.handle, writer, ended.last);
}

void Recorder::abandon_set(ServedGroup& group,
                           SourceWriter& source,
                           std::string_view reason,
                           Now now) {
    auto ended = sets_.end(source.sets, reason);
    if (ended) end_set(group, source, std::move(*ended), now);
}

// What an open set holds is not acknowledged, so that the writer keeps it. But with a sample
// missing beyond the numbers that can be asked for from there, the set would never end: then the
// older part is acknowledged all the same.
void Recorder::open_windows(Now now) {
    for (auto& [guid, stall] : wide_sets_) {
        const ServedGroup* group = context_.groups.of_writer(guid);
        const auto status = participant_.writer_status(guid);
        // What precedes the set is with the disk, and acknowledged only by it.
        const bool leads = group != nullptr && status &&
                           next(status->committed) >= group->writers.at(guid).sets.first();
        if (!leads || status->missing == 0 ||
            status->received.value - status->committed.value < asked_at_most) {
            stall = {};
            continue;
        }
        if (stall.received != status->received) {
            stall = {status->received, now.mono};
        } else if (now.mono - stall.since >= stall_timeout) {
            const SequenceNumber through{status->received.value - asked_at_most / 2};
            participant_.committed(guid, through, now.mono);
        }
    }
}

// --- events

void Recorder::report_unusable(const SampleVerdict& verdict,
                               ServedGroup& group,
                               const Guid& writer,
                               Now now) {
    const bool malformed = verdict.kind == SampleVerdict::Kind::malformed;
    context_.report(
        make_event(malformed ? EventKind::MalformedMessage : EventKind::SampleRejected,
                   {{"topic", group.meta.key.topic},
                    {"writer", to_string(writer)},
                    {"number", std::to_string(verdict.meta.id.number.value)},
                    {"reason",
                     malformed ? "inline QoS or encapsulation header cannot be read"
                               : "the payload is not in the representation announced"}}),
        to_string(writer),
        now);
}

}  // namespace durability::service
