#include "service/ingest/writer_table.hpp"

#include "base/invariant.hpp"
#include "discovery/endpoint_location.hpp"
#include "discovery/meeting.hpp"
#include "discovery/peer_facts.hpp"
#include "service/core/writer_view.hpp"
#include "service/ros/buffer_channels.hpp"
#include "service/rules/contract_resolver.hpp"
#include "service/rules/crash_cover.hpp"
#include "service/rules/sample_limit.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace durability::service {
namespace {

// A writer has ended with samples that the daemon lacks, or before it has said whether it has any.
void note_missed(ServedGroup& group,
                 const SourceWriter& writer,
                 const std::optional<rtps::WriterStatus>& status,
                 Now heard) {
    if (group.is_outranked(writer) || group.policy.is_cover()) return;
    const rtps::WriterStatus known = status.value_or(rtps::WriterStatus{});
    const bool is_unheard = !known.heartbeat_seen && known.samples == 0 &&
                            !group.authors.contains(writer.source) &&
                            writer.data.qos.reliability == ReliabilityKind::reliable;
    if (known.announced_last > known.received || is_unheard)
        group.gaps.add({{writer.source, std::max(known.announced_last, next(known.received))},
                        heard,
                        writer.location});
}

EndedWriter describe_end(ServedGroup& group,
                         const SourceWriter& writer,
                         const std::optional<rtps::WriterStatus>& status,
                         MonoTime last_heard) {
    EndedWriter ended{&group, writer.data.guid, writer.source, last_heard};
    if (status) ended.first_held = first_held(writer, *status);
    ended.location = writer.location;
    ended.relies_on_service = discovery::relies_on_service(writer.data);
    ended.is_unheard = !has_all_samples(writer, status);
    return ended;
}

// Whether the sample may lose to another writer's, by ownership or because it is late, and the type
// that shows the instances of both is still being requested.
bool needs_key_to_rank(const ServedGroup& group,
                       const SourceWriter& writer,
                       const rtps::ReceivedSample& sample,
                       WallTime now) {
    const GroupKey& key = group.meta.key;
    if (!group.types.holds_up_keyless_writers() || !key.keyed || sample.irrelevant ||
        group.authors.size() == group.authors.count(writer.source))
        return false;
    return key.ownership == OwnershipKind::exclusive ||
           (sample.source_timestamp.valid() &&
            to_wall_time(sample.source_timestamp) <
                std::min(group.last_written, now - clock_tolerance));
}

// The store has no timestamp of a sample that has lost to another writer's, but the crashed run of
// the writer's program may still be matched.
store::WriterResumed with_earlier_runs(store::WriterResumed stored,
                                       const ServedGroup& group,
                                       const Guid& source) {
    for (const auto& [guid, run] : group.writers) {
        if (run.source != source || run.samples == 0 || stored.is_exact) continue;
        const WallTime written = run.first_samples.last_written();
        if (written > (stored.newest.valid() ? to_wall_time(stored.newest) : WallTime::min()))
            stored.newest = to_timestamp(written);
    }
    return stored;
}

// Whether the writer's program ends with it. Its crashed earlier runs may still have their leases.
bool is_last_run(const SourceTable& sources, const ServedGroup& group, const SourceWriter& writer) {
    return std::ranges::all_of(group.writers, [&](const auto& entry) {
        const SourceWriter& other = entry.second;
        return &other == &writer || other.source != writer.source ||
               (other.appeared < writer.appeared &&
                sources.of(writer.source).endpoint == writer.data.guid);
    });
}

// See store::WriterGone::earlier_runs. A restart that holds nothing has not shown its numbers yet.
std::map<Guid, Arrival> earlier_runs(const participant::Participant& ingest,
                                     const SourceTable& sources,
                                     const ServedGroup& group) {
    std::map<Guid, Arrival> runs;
    for (const auto& [guid, writer] : group.writers) {
        if (writer.source == guid) continue;
        const auto status = ingest.writer_status(guid);
        const bool is_empty = status && status->heartbeat_seen && status->announced_last.value == 0;
        const Publisher& publisher = sources.of(writer.source);
        const bool holds_nothing = is_empty || publisher.end == Publisher::End::exit;
        Arrival& last = runs[writer.source];
        last = std::max(last, holds_nothing ? store::max_arrival : publisher.restarted_after);
    }
    return runs;
}

}  // namespace

SourceWriter& WriterTable::add(ServedGroup& group, const discovery::EndpointData& writer, Now now) {
    // Echo readers may have acknowledged for the writer so far.
    participant_.unmatch_writer(writer.guid);
    if (const auto* owner = participant_.spdp().find(writer.guid.prefix);
        owner != nullptr && owner->knew_earlier_run)
        sources_.on_stayed(writer.persistence_guid.value_or(writer.guid));
    SourceWriter& added = sources_.add_writer(
        group, writer, sources_.location_of(writer, participant_.spdp()), now.mono);
    if (added.is_found_late(now.wall)) sources_.on_late_discovery(now.mono);
    sets_.add_writer(writer);
    // The writer may already be sending to the reader of another group, or of an earlier run.
    if (group.state == ServedGroup::State::opening &&
        writer.qos.reliability == ReliabilityKind::reliable)
        hold_data(added);
    return added;
}

void WriterTable::hold_data(const SourceWriter& writer) {
    participant_.hold_data(writer.data.guid, writer.data.qos.history.kind);
    unmatched_.note(writer.data.guid, describe(writer));
}

void WriterTable::drop_held_of_failed_groups() {
    for (const auto& [key, group] : context_.groups.all()) {
        if (group->state != ServedGroup::State::failed) continue;
        for (const auto& [guid, writer] : group->writers)
            participant_.drop_held_data(guid);
    }
}

bool WriterTable::defer_end(const ResumingWriters::End& end, MonoTime now) {
    const ServedGroup* const group = context_.groups.of_writer(end.writer);
    if (group == nullptr) return false;
    const std::string& topic = group->meta.key.topic;
    // The autodisposes must follow all of the writer's values, under the same numbers in each
    // store.
    if (context_.peer_sync->has_peers() && end.how == Publisher::End::exit &&
        applies_autodispose(*group, group->writers.at(end.writer).data)) {
        context_.peer_sync->fetch(topic, now);
        delayed_.delay(topic, now);
    }
    if (!participant_.has_held_data(end.writer) && !delayed_.delays(topic)) return false;
    // The launch of a lost process without samples is forgotten, so its cover could never end.
    if (group->policy.is_cover() && end.how != Publisher::End::exit) return false;
    unmatched_.defer(end);
    if (end.how == Publisher::End::exit) owners_.stop_awaiting(*group, end.writer);
    return true;
}

std::vector<EndedWriter> WriterTable::finish_deferred_ends(Now now) {
    std::vector<EndedWriter> writers;
    const auto deferred = unmatched_.deferred();  // remove() erases there
    for (const auto& [writer, end] : deferred) {
        if (participant_.has_held_data(writer) ||
            delayed_.delays(context_.groups.of_writer(writer)->meta.key.topic))
            continue;
        const auto ended = remove(writer, end.how, end.last_heard, now);
        if (!ended) continue;
        writers.push_back(*ended);
        if (parts_.moves.is_waiting(ended->source))
            parts_.moves.review(ended->group->meta.key.topic);
    }
    return writers;
}

Publisher WriterTable::describe(const SourceWriter& writer) const {
    Publisher publisher{
        .location = writer.location,
        .node = parts_.graph.node_of(parent_writer(participant_.sedp(), writer.data))};
    if (const auto* owner = participant_.spdp().find(writer.data.guid.prefix))
        publisher.program = program_of(owner->data);
    if (!discovery::is_fastdds(writer.source.prefix) && writer.data.vendor == vendor::eprosima)
        publisher.vendor = writer.data.vendor;
    unmatched_.complete(writer.data.guid, publisher);
    return publisher;
}

// The first writer's DURABILITY_SERVICE holds for a TRANSIENT or PERSISTENT topic. A
// TRANSIENT_LOCAL writer keeps its own depth.
store::WriterQos WriterTable::qos_of(const ServedGroup& group,
                                     const SourceWriter& writer,
                                     const Contract& contract) const {
    const EndpointQos& offered = writer.data.qos;
    store::WriterQos qos{offered.lifespan, offered.ownership_strength};
    if (offered.durability != DurabilityKind::transient_local) return qos;
    const auto requested = discovery::requested_retention(writer.data.vendor, offered);
    const Contract own = resolve(group.rule, requested, context_.config.default_contract).contract;
    if (own.history == contract.history && own.depth == contract.depth) return qos;
    constexpr std::uint64_t deepest = std::numeric_limits<std::int32_t>::max();
    qos.history = History{
        own.history == ContractHistory::keep_all ? HistoryKind::keep_all : HistoryKind::keep_last,
        static_cast<std::int32_t>(std::min(own.depth, deepest))};
    return qos;
}

void WriterTable::update_qos(const ServedGroup& group,
                             const SourceWriter& writer,
                             const Contract& contract) {
    if (group.state != ServedGroup::State::open) return;
    review_first_delay(writer);
    parts_.recorder.submit();
    context_.commands.emplace_back(
        store::ResumeWriter{0, group.handle, writer.source, qos_of(group, writer, contract)});
}

// A writer that asks waits for its matched readers itself. Other daemons still need time to find
// it.
void WriterTable::review_first_delay(const SourceWriter& writer) {
    if (discovery::question_of(writer.data) && !context_.peer_sync->has_peers())
        parts_.gate.end_first_delay(writer.data.guid);
}

void WriterTable::attach(ServedGroup& group, SourceWriter& writer, Now now) {
    const Guid& guid = writer.data.guid;
    parts_.gate.add_writer(guid, writer.appeared);
    review_first_delay(writer);
    const store::WriterQos qos = qos_of(group, writer, group.meta.contract);
    // A move copies only what the store has, and a new run is compared only with that.
    const auto has_its_samples = [&](const ServedGroup* other) {
        return (other != &group || writer.source != guid) && other->authors.contains(writer.source);
    };
    if (std::ranges::any_of(context_.groups.of_topic(group.meta.key.topic), has_its_samples))
        record_delayed(group.meta.key.topic);
    parts_.recorder.submit();
    const std::optional<GroupHandle> left = parts_.moves.bring_along(group, writer.source, qos);
    if (!sources_.is_listed_after_crash(writer.data, participant_.spdp()))
        parts_.publishers.on_alive(group, writer, describe(writer));
    // The reader is announced before the store answers, so that the writer sends to it early.
    parts_.readers.reader_for(group, writer.data);
    parts_.recorder.begin_again(group.handle, guid);
    parts_.recorder.submit();
    owners_.add_writer(group, writer, now);
    if (const Guid& last = sources_.of(writer.source).endpoint; last != Guid{} && last != guid)
        owners_.end_unseen_run(group, writer, now);
    const std::uint64_t ticket = context_.next_ticket();
    resuming_.emplace(ticket, guid);
    // Until the moved samples are committed, only the group that they leave vouches for them.
    context_.commands.emplace_back(
        store::ResumeWriter{ticket,
                            left.value_or(group.handle),
                            writer.source,
                            qos,
                            writer.source != guid,
                            sources_.of(writer.source).restarted_after,
                            sources_.of(writer.source).copied_through.value > 0,
                            joins_transforms(group, writer) && writer.source == guid});
    // A best-effort writer repeats nothing, so it cannot wait.
    if (writer.data.qos.reliability == ReliabilityKind::best_effort) {
        match(group, writer, {}, now);
    } else {
        hold_data(writer);
    }
}

const discovery::EndpointData* WriterTable::on_resumed(const store::WriterResumed& resumed,
                                                       Now now) {
    const auto asked = resuming_.extract(resumed.ticket);
    if (!asked) {
        // The writer has ended meanwhile, and may have restarted its numbers just before.
        const store::KnownWriter& stored = resumed.writer;
        if (stored.restarted_after > sources_.of(stored.source_writer).restarted_after)
            sources_.on_restarted(stored.source_writer, stored.restarted_after);
        return nullptr;
    }
    ServedGroup& group = *context_.groups.of_writer(asked.mapped());
    SourceWriter& writer = group.writers.at(asked.mapped());
    writer.last_unregister = std::max(writer.last_unregister, resumed.writer.last_unregister);
    if (std::exchange(writer.has_restarted, false))
        sources_.on_restarted(writer.source, resumed.last_arrival);
    if (writer.ingest_reader != entity::unknown) return nullptr;
    writer.transforms = resumed.value;
    // Any backpressure before this answer concerned samples that are received again.
    parts_.gate.set_exhausted_limit(writer.data.guid, {});
    const bool is_relayed = parts_.relayed.contains(writer.source);
    writer.is_resumed = resumed.writer.last_safe.value > 0;
    // If its last sample lost to another writer's, the check can only guess, and would take the
    // same writer for a restarted one.
    const bool is_same =
        !resumed.is_exact && sources_.of(writer.source).endpoint == writer.data.guid;
    // The store may have only copies, without the samples before them.
    const bool has_copies = !resumed.written.empty() && resumed.writer.restarted_after == 0;
    const bool is_checked = (writer.is_resumed || has_copies || resumed.last_unsafe.value > 0) &&
                            writer.source != writer.data.guid && !is_same;
    writer.stored_through =
        is_checked ? SequenceNumber{} : std::max(writer.stored_through, resumed.writer.last_safe);
    if (is_checked) {
        const bool is_exclusive = group.meta.key.ownership == OwnershipKind::exclusive;
        checks_.insert_or_assign(
            writer.data.guid,
            IncarnationCheck(with_earlier_runs(resumed, group, writer.source),
                             is_exclusive ? writer.data.created : invalid_timestamp));
    }
    match(group,
          writer,
          {.resume_after = is_relayed || is_checked ? SequenceNumber{} : resumed.writer.last_safe,
           .has_just_written = writer.has_just_written(resumed.writer.last_written, now.wall),
           .assumed_history = group.meta.key.keyed ? resumed.writer.retained : 0},
          now);
    if (sources_.is_listed_after_crash(writer.data, participant_.spdp()))
        participant_.probe_writer(writer.data.guid, now.mono);
    return &writer.data;
}

void WriterTable::match(ServedGroup& group,
                        SourceWriter& writer,
                        const rtps::MatchOptions& options,
                        Now now) {
    writer.ingest_reader = parts_.readers.reader_for(group, writer.data);
    unmatched_.on_matched(writer.data.guid);
    writer.sets = WriterSets{options.resume_after};
    sets_.add_writer(writer.data);
    participant_.match_writer(writer.ingest_reader, writer.data, options, now.mono);
    writer.largest_sample = sample_limit(context_.config.limits, group).bytes;
    participant_.limit_samples(writer.data.guid, writer.largest_sample);
    participant_.pause_writer(writer.data.guid,
                              parts_.gate.is_paused(group.handle, writer.data.guid));
    parts_.readers.attach_echoes(writer.data, writer.ingest_reader);
}

void WriterTable::follow_sample_limit(ServedGroup& group, Now now) {
    const std::uint64_t limit = sample_limit(context_.config.limits, group).bytes;
    for (auto& [guid, writer] : group.writers) {
        participant_.limit_samples(guid, limit);
        const bool has_grown = std::exchange(writer.largest_sample, limit) < limit;
        const auto status = participant_.writer_status(guid);
        const auto refused = group.oversized.find(writer.source);
        if (!has_grown || !group.lacks_newest || !status || refused == group.oversized.end() ||
            refused->second != status->received)
            continue;
        group.lacks_newest = false;
        participant_.unmatch_writer(guid, true);
        match(group, writer, {.resume_after = previous(status->received)}, now);
    }
}

EntityId WriterTable::add_daemon_writer(const ServedGroup& group,
                                        const discovery::EndpointData& writer,
                                        Now now) {
    const EntityId reader = parts_.readers.reader_for(group, writer);
    const auto [entry, is_new] = daemon_writers_.try_emplace(writer.guid);
    if (std::exchange(entry->second, group.handle) == group.handle && !is_new) return reader;
    participant_.unmatch_writer(writer.guid, true);
    participant_.match_writer(reader, writer, {}, now.mono);
    parts_.readers.attach_echoes(writer, reader);
    return reader;
}

std::vector<const discovery::EndpointData*> WriterTable::daemon_writers_of(
    const ServedGroup& group) const {
    std::vector<const discovery::EndpointData*> found;
    for (const Guid& guid : participant_.sedp().of_topic(group.meta.key.topic)) {
        const auto read = daemon_writers_.find(guid);
        if (read != daemon_writers_.end() && read->second == group.handle)
            found.push_back(participant_.sedp().find_writer(guid));
    }
    return found;
}

// The copies may be the first samples of a writer that is matched here.
void WriterTable::on_copied(const ServedGroup& group, const Guid& source, Now now) {
    for (const auto& [guid, writer] : group.writers) {
        if (writer.source == source && sources_.of(source).origin == Publisher::Origin::copied &&
            !sources_.has_crashed(source))
            parts_.publishers.on_alive(group, writer, describe(writer));
    }
    retire(group, source, now);
}

bool WriterTable::delay(ServedGroup& group,
                        SourceWriter& source,
                        rtps::ReceivedSample& sample,
                        Now now) {
    const bool is_gap =
        sample.irrelevant && !sample.too_large && sample.number > source.stored_through;
    if (is_gap) {
        source.last_skipped = sample.number;
        source.skipped_at = now;
    }
    PeerSync& peers = *context_.peer_sync;
    const std::string& topic = group.meta.key.topic;
    const bool is_new_here =
        is_gap && !source.has_written && group.origin != ServedGroup::Origin::store &&
        discovery::forgets_acknowledged(source.data.vendor, source.data.qos.durability);
    if ((peers.has_peers() || is_new_here) && group.policy.is_shared_with_daemons) {
        if (is_new_here) peers.expect_peers(topic);
        // A value's later gaps are only what the writer itself has replaced.
        const bool fetches = is_gap && (is_history(group) || !source.has_written);
        if (fetches) peers.fetch(topic, now.mono);
        const bool needs_order = is_history(group) ||
                                 group.meta.key.ownership == OwnershipKind::exclusive ||
                                 (!source.has_written && peers.is_fetching(topic, MonoTime::min()));
        if ((fetches || (needs_order && !delayed_.delays(topic))) &&
            peers.is_fetching(topic, now.mono))
            delayed_.delay(topic, now.mono);
    }
    if (needs_key_to_rank(group, source, sample, now.wall))
        delayed_.delay_for_type(topic, now.mono);
    if (!delayed_.delays(topic)) return false;
    // Replay keeps its doubts only about sources that have written.
    if (!sample.irrelevant && !group.authors.contains(source.source))
        parts_.publishers.on_first_write(group, source, describe(source), now.mono);
    if (!sample.irrelevant) source.first_delayed = std::min(source.first_delayed, sample.number);
    delayed_.add(topic, std::move(sample), now);
    return true;
}

void WriterTable::record(ServedGroup& group,
                         SourceWriter& source,
                         rtps::ReceivedSample& sample,
                         Now now) {
    // The copies have arrived after the match, and so too late for an IncarnationCheck.
    if (!sample.irrelevant && sample.number <= source.copied_from_earlier_run &&
        !source.is_created_after(sample.source_timestamp))
        renumber(group, source);
    if (!sample.irrelevant && !std::exchange(source.has_written, true))
        parts_.publishers.on_first_write(group, source, describe(source), now.mono);
    sets_.take(group, source, sample, now);
}

bool WriterTable::delays(const std::string& topic, const SampleId& last) const {
    return delayed_.has(topic, [&](const rtps::ReceivedSample& sample) {
        const ServedGroup* const group = context_.groups.of_writer(sample.writer);
        return group != nullptr && group->writers.at(sample.writer).source == last.writer &&
               (last.number.value == 0 || sample.first <= last.number);
    });
}

void WriterTable::record_delayed(const std::string& topic) {
    std::vector<DelayedSamples::Entry> entries = delayed_.take(topic);
    if (entries.empty()) return;
    std::multimap<MonoTime, Guid> exits;
    for (const auto& [writer, end] : unmatched_.deferred()) {
        if (end.how == Publisher::End::exit && !participant_.has_held_data(writer) &&
            context_.groups.of_writer(writer)->meta.key.topic == topic)
            exits.emplace(end.last_heard, writer);
    }
    for (auto& [sample, received] : entries) {
        // An owner's end has waited for the fetch too, but its claims have ended with its exit.
        for (; !exits.empty() && exits.begin()->first <= received.mono &&
               exits.begin()->second != sample.writer;
             exits.erase(exits.begin()))
            owners_.end_claims(exits.begin()->second, received.wall);
        ServedGroup* const group = context_.groups.of_writer(sample.writer);
        if (!invariant(group != nullptr, "a writer leaves its group after its delayed samples"))
            continue;
        SourceWriter& source = group->writers.at(sample.writer);
        source.first_delayed = max_sequence_number;
        record(*group, source, sample, received);
    }
}

bool WriterTable::take_samples(Now now) {
    owners_.check_leases(now);
    report_late_data(now);
    bool is_graph_changed = false;
    ServedGroup* group = nullptr;
    SourceWriter* source = nullptr;
    std::set<Guid> restarted;
    for (rtps::ReceivedSample& sample : participant_.samples()) {
        if (source == nullptr || source->data.guid != sample.writer) {
            group = context_.groups.of_writer(sample.writer);
            source = group == nullptr ? nullptr : &group->writers.at(sample.writer);
        }
        if (source != nullptr) {
            group->has_data = true;
            if (!checks_.empty() && !is_unknown(*group, *source, sample, restarted)) continue;
            if (!delay(*group, *source, sample, now)) record(*group, *source, sample, now);
        } else if (const auto daemon = daemon_writers_.find(sample.writer);
                   daemon != daemon_writers_.end()) {
            parts_.recorder.take_copy(*context_.groups.find(daemon->second), sample, now);
        } else if (!parts_.standby.on_sample(sample.writer)) {
            parts_.graph.take(sample, now);
            is_graph_changed = true;
        }
    }
    participant_.samples().clear();
    for (const std::string& topic : delayed_.due(context_, now.mono))
        record_delayed(topic);
    sets_.release(now.mono);
    for (const Guid& writer : restarted) {
        group = context_.groups.of_writer(writer);
        restart(*group, group->writers.at(writer), now);
    }
    return is_graph_changed;
}

bool WriterTable::is_unknown(ServedGroup& group,
                             SourceWriter& source,
                             rtps::ReceivedSample& sample,
                             std::set<Guid>& restarted) {
    const auto found = checks_.find(sample.writer);
    if (found == checks_.end()) return true;
    if (restarted.contains(sample.writer)) return false;
    IncarnationCheck& check = found->second;
    const bool has_restarted = check.shows_restart(sample);
    if (!check.knows(sample.number) && !has_restarted) {
        sample.first = std::max(sample.first, next(check.last()));
        if (!check.is_unsafe(next(sample.number))) checks_.erase(found);
        return true;
    }
    // A writer that has dropped an instance with its unregister announces a lower last number too.
    const auto status = participant_.writer_status(sample.writer);
    const bool is_behind = !sample.irrelevant && status && status->heartbeat_seen &&
                           status->announced_last < check.last() &&
                           source.last_unregister < check.last();
    if (!has_restarted && !is_behind && !check.is_new(sample)) {
        // The writer has the database of its earlier run, and so the last samples of that run.
        if (!sample.irrelevant) sources_.on_stayed(source.source);
        parts_.recorder.pass(group.handle, sample);
        return false;
    }
    if (sample.number != SequenceNumber{1}) {
        restarted.insert(sample.writer);
        return false;
    }
    // Nothing was skipped, so the match stays. The writer may not hold the sample for another one.
    renumber(group, source);
    return true;
}

void WriterTable::renumber(ServedGroup& group, SourceWriter& source) {
    forget_numbers(group, source);
    const std::uint64_t ticket = context_.next_ticket();
    resuming_.emplace(ticket, source.data.guid);
    context_.commands.emplace_back(store::ResumeWriter{ticket, group.handle, source.source});
}

void WriterTable::on_answered(const Guid& writer, MonoTime now) {
    sets_.on_answered(writer, now);
    const ServedGroup* group = context_.groups.of_writer(writer);
    if (group == nullptr) return;
    const SourceWriter& source = group->writers.at(writer);
    if (sources_.is_silent(*group, source))
        parts_.publishers.on_alive(*group, source, describe(source));
    sources_.on_heard(source.source, now);
    parts_.publishers.on_answered(*group, source.source);
}

void WriterTable::on_described(const Guid& writer) {
    const ServedGroup* group = context_.groups.of_writer(writer);
    if (group == nullptr) return;
    for (auto at = group->writers.find(writer);
         at != group->writers.end() && at->first.prefix == writer.prefix;
         ++at) {
        const SourceWriter& source = at->second;
        const bool is_concerned =
            at->first == writer || parent_writer(participant_.sedp(), source.data) == writer;
        if (!is_concerned) continue;
        if (source.ingest_reader == entity::unknown) unmatched_.note(at->first, describe(source));
        if (!sources_.is_silent(*group, source))
            parts_.publishers.on_alive(*group, source, describe(source));
    }
}

std::optional<EndedWriter> WriterTable::on_port_closed(const Guid& writer) {
    ServedGroup* const group = context_.groups.of_writer(writer);
    const discovery::RemoteParticipant* owner = participant_.spdp().find(writer.prefix);
    if (group == nullptr || owner == nullptr) return std::nullopt;
    const Guid& source = group->writers.at(writer).source;
    // A writer with a persistence GUID may be back as another endpoint.
    const auto is_of_source = [&](const auto& entry) { return entry.second.source == source; };
    if (std::ranges::count_if(group->writers, is_of_source) == 1) {
        parts_.publishers.on_end(*group, source, Publisher::End::crash, owner->heard);
        sources_.on_port_closed(*group, source);
    }
    return describe_end(
        *group, group->writers.at(writer), participant_.writer_status(writer), owner->heard);
}

void WriterTable::detach(ServedGroup& group,
                         SourceWriter& writer,
                         std::string_view reason,
                         Now now) {
    const Guid& guid = writer.data.guid;
    record_delayed(group.meta.key.topic);
    sets_.remove_writer(guid, false);
    parts_.recorder.abandon_set(group, writer, reason, now);
    if (!parts_.gate.exhausted_limit(guid).empty()) parts_.recorder.begin_again(group.handle, guid);
    parts_.gate.remove_writer(guid);
    checks_.erase(guid);
    unmatched_.erase(guid);
    std::erase_if(resuming_, [&](const auto& entry) { return entry.second == guid; });
}

std::optional<EndedWriter> WriterTable::remove(const Guid& writer,
                                               Publisher::End end,
                                               MonoTime last_heard,
                                               Now now) {
    daemon_writers_.erase(writer);
    ServedGroup* group = context_.groups.of_writer(writer);
    if (group == nullptr) {
        participant_.unmatch_writer(writer);
        return std::nullopt;
    }
    record_delayed(group->meta.key.topic);
    SourceWriter& source = group->writers.at(writer);
    const auto status = participant_.writer_status(writer);
    EndedWriter ended = describe_end(*group, source, status, last_heard);
    ended.has_exited = end == Publisher::End::exit;
    report_unreceived(*group, source, status, ended, now);
    if (!checks_.contains(writer))
        note_missed(*group, source, status, {last_heard, now.wall - (now.mono - last_heard)});
    // A writer that was discovered again may end before its next HEARTBEAT.
    const SequenceNumber last =
        status ? std::max(status->announced_last, status->received) : SequenceNumber{};
    if (ended.has_exited && !ended.is_unheard && !group->policy.is_cover())
        exited_.add(group->handle, source, last, now.mono);
    if (ended.has_exited && (last.value > 0 || group->authors.contains(source.source)) &&
        applies_autodispose(*group, source.data))
        ended.disposes_after = last;
    if (WriterView(participant_).is_unheard(source) ||
        (!source.has_written && status && status->announced_last > status->received))
        parts_.publishers.cover_ends().on_unrecorded_writer(group->meta.key.topic, source.location);
    // A writer that returns is resumed behind its last stored sample, so no gap may precede that.
    const bool may_return = end != Publisher::End::exit || source.source != writer;
    participant_.unmatch_writer(writer, may_return);
    take_samples(now);
    sets_.remove_writer(writer, !ended.has_exited);
    detach(*group, source, "the writer is gone", now);
    owners_.remove_writer(*group, source, ended.has_exited, now);
    std::set<Guid> sources = source.relayed.origins();
    sources.insert(ended.source);
    const bool ends_program = is_last_run(sources_, *group, source);
    sources_.remove_writer(*group, writer, now.mono);
    parts_.recorder.submit();
    if (ends_program) {
        parts_.publishers.on_end(*group, ended.source, end, last_heard);
    } else {
        sources_.on_run_ended(ended.source, last_heard);
    }
    if (ended.disposes_after) sources_.on_autodisposed(ended.source, *ended.disposes_after);
    for (const Guid& one : sources)
        retire(*group, one, now, one == ended.source ? &ended : nullptr);
    return ended;
}

void WriterTable::release(ServedGroup& group, const Guid& writer, Now now) {
    record_delayed(group.meta.key.topic);
    participant_.unmatch_writer(writer, true);
    take_samples(now);
    SourceWriter& source = group.writers.at(writer);
    detach(group, source, "the writer moves to another group", now);
    owners_.remove_writer(group, source, true, now);
    sources_.release_writer(group, writer);
    parts_.recorder.submit();
}

void WriterTable::report_late_data(Now now) {
    const auto report = [&](const ExitedWriters::Entry& exited, SequenceRange numbers) {
        ServedGroup* const group = context_.groups.find(exited.group);
        const SourceWriter& writer = exited.writer;
        if (group == nullptr || group->is_outranked(writer)) return;
        group->gaps.add({{writer.source, numbers.last}, now, writer.location});
        Loss loss{
            .cause = Loss::Cause::writer_ended,
            .samples = static_cast<std::uint64_t>(numbers.last.value - numbers.first.value + 1),
            .last = numbers.last,
            .may_return = writer.source != writer.data.guid,
            .lifetime = delay_after_writer(group->meta.contract)};
        parts_.losses.add(*group, writer, std::move(loss), 0, now);
    };
    exited_.check(participant_.early_data(), now.mono, report);
}

void WriterTable::report_unreceived(const ServedGroup& group,
                                    const SourceWriter& source,
                                    const std::optional<rtps::WriterStatus>& status,
                                    const EndedWriter& ended,
                                    Now now) {
    Loss loss{.cause = Loss::Cause::never_matched,
              .may_return = !ended.has_exited || ended.source != source.data.guid,
              .written_before = now.wall - (now.mono - ended.last_heard),
              .lifetime = delay_after_writer(group.meta.contract)};
    // A successor may have written while the lease of a crashed writer was running out.
    const auto& [author, written] = group.last_value;
    const std::uint64_t later =
        has_one_series(group) && author != source.source && written > ended.last_heard ? 1 : 0;
    const discovery::EndpointData& data = source.data;
    const bool forgets = discovery::forgets_acknowledged(data.vendor, data.qos.durability);
    if (!status || (!status->heartbeat_seen && status->samples == 0)) {
        const bool is_heard_at_match = discovery::peer_facts(data.vendor).is_heard_at_match;
        if ((forgets || (ended.has_exited && is_heard_at_match)) && !source.is_resumed &&
            !group.authors.contains(source.source) &&
            !parts_.losses.is_recorded_by_peer(group.meta.key, {source.source, {}}) &&
            data.qos.reliability == ReliabilityKind::reliable)
            parts_.losses.add(group, source, loss, later, now);
        return;
    }
    if (status->announced_last <= status->received || checks_.contains(data.guid)) return;
    const bool is_before_match =
        forgets && !source.has_written && status->announced_first > status->announced_last;
    loss.cause = is_before_match ? Loss::Cause::before_match : Loss::Cause::writer_ended;
    loss.samples =
        static_cast<std::uint64_t>(status->announced_last.value - status->received.value);
    loss.last = status->announced_last;
    parts_.losses.add(group, source, loss, later, now);
    // A writer that ends under backpressure takes its unreceived samples with it.
    if (!parts_.gate.exhausted_limit(data.guid).empty())
        parts_.losses.report_lost(group, source, {next(status->received), loss.last}, now);
}

void WriterTable::withdraw(ServedGroup& group, Now now) {
    for (auto& [guid, source] : group.writers) {
        detach(group, source, "its topic is not served any more", now);
        participant_.unmatch_writer(guid, true);
    }
    sources_.release_writers(group);
    parts_.recorder.submit();
    parts_.recorder.forget(group);
    if (group.state != ServedGroup::State::open) return;
    owners_.remove_group(group);
    parts_.gate.set_backlog_full(group.handle, false);
    std::erase_if(daemon_writers_, [&](const auto& entry) {
        if (entry.second != group.handle) return false;
        participant_.unmatch_writer(entry.first, true);
        return true;
    });
}

// A writer that drops an instance with its unregister announces a lower last number from then on.
bool WriterTable::has_dropped_its_last(const SourceWriter& source) const {
    if (!discovery::peer_facts(source.data.vendor).drops_unregistered) return false;
    const auto status = participant_.writer_status(source.data.guid);
    return source.last_unregister > SequenceNumber{0} &&
           (!status || source.last_unregister >= status->received);
}

void WriterTable::on_numbering_restarted(const Guid& writer, Now now) {
    if (const auto daemon = daemon_writers_.extract(writer)) {
        add_daemon_writer(
            *context_.groups.find(daemon.mapped()), participant_.sedp().writers().at(writer), now);
        return;
    }
    ServedGroup* group = context_.groups.of_writer(writer);
    if (group == nullptr || group->state != ServedGroup::State::open) return;
    SourceWriter& source = group->writers.at(writer);
    if (has_dropped_its_last(source)) return participant_.deny_restart(writer, now.mono);
    restart(*group, source, now);
}

void WriterTable::forget_numbers(ServedGroup& group, SourceWriter& source) {
    const Guid& writer = source.data.guid;
    record_delayed(group.meta.key.topic);
    parts_.recorder.submit();
    checks_.erase(writer);
    source.last_unregister = source.stored_through = source.last_skipped = {};
    source.copied_from_earlier_run = {};
    group.gaps.forget(source.source);
    parts_.losses.on_abandoned(group, source.source);
    source.has_restarted = true;
    sources_.on_restarting(source);
    context_.commands.emplace_back(store::WriterRestarted{group.handle, source.source, writer});
}

void WriterTable::restart(ServedGroup& group, SourceWriter& source, Now now) {
    record_delayed(group.meta.key.topic);
    parts_.recorder.abandon_set(group, source, "the writer restarted its sequence numbers", now);
    participant_.unmatch_writer(source.data.guid, true);
    source.ingest_reader = entity::unknown;
    forget_numbers(group, source);
    attach(group, source, now);
}

void WriterTable::retire(const ServedGroup& group,
                         const Guid& source,
                         Now now,
                         const EndedWriter* ended) {
    if (group.has_writer_of(source)) return;
    SourceTable::Ending ending = sources_.take_ending(source);
    if (group.state != ServedGroup::State::open || group.is_relayed(source)) return;
    store::WriterGone gone{group.handle, source, now.wall, {}, std::move(ending.name), ending.how};
    if (ended != nullptr) {
        gone.disposes_after = ended->disposes_after;
        if (gone.disposes_after) gone.earlier_runs = earlier_runs(participant_, sources_, group);
        gone.is_final = ended->writer == source && (ended->has_exited || ending.has_closed_port);
    }
    context_.commands.emplace_back(std::move(gone));
}

void WriterTable::discard(ServedGroup& group, Now now) {
    invariant(group.writers.empty(), "a group that is discarded is not recorded");
    context_.commands.emplace_back(store::PurgeSamples{0, group.handle, {}, {}});
    while (!group.authors.empty()) {
        const Guid source = *group.authors.begin();
        parts_.publishers.cover_ends().give_up(group, source);
        retire(group, source, now);
    }
}

void WriterTable::retire_returning(ServedGroup& group, const Guid& source, Now now) {
    if (!sources_.stop_awaiting(group, source)) return;
    parts_.publishers.on_end(group, source, Publisher::End::unknown, MonoTime::min());
    retire(group, source, now);
}

void WriterTable::retire_absent(ServedGroup& group, Now now) {
    const SourceSet absent = group.returning;
    for (const Guid& source : absent)
        retire_returning(group, source, now);
}

// Until then its value would outrank that of a crashed successor, as a live publisher's does.
void WriterTable::retire_covered(const GuidPrefix& absent, Now now) {
    for (const Guid& source : sources_.sources_of(absent)) {
        const std::string topic = sources_.life_of(source).topic;
        for (ServedGroup* group : context_.groups.of_topic(topic)) {
            if (group->policy.is_cover()) retire_returning(*group, source, now);
        }
    }
}

// Otherwise the next run would take these writers for ones that have ended during its downtime.
void WriterTable::retire_expired(const GuidPrefix& lost, Now now) {
    for (const Guid& source : sources_.sources_of(lost)) {
        // Crash cover learns of a local publisher's end from its launch; see retire_covered().
        const bool is_remote = !sources_.of(source).location.is_on_this_machine();
        const std::string topic = sources_.life_of(source).topic;
        for (ServedGroup* group : context_.groups.of_topic(topic)) {
            if (!group->policy.is_cover() || is_remote) retire_returning(*group, source, now);
        }
    }
}

void WriterTable::on_forgotten(const store::WriterForgotten& forgotten) {
    if (!sources_.on_forgotten(forgotten)) return;
    parts_.relayed.forget(forgotten.source_writer);
    owners_.forget(forgotten.source_writer);
    parts_.moves.forget_unknown();
}

void WriterTable::forget_unknown() {
    std::set<Guid> known;
    for (const auto& [key, group] : context_.groups.all())
        known.insert(group->authors.begin(), group->authors.end());
    sources_.forget_all_but(known);
    parts_.relayed.forget_all_but(known);
    owners_.forget_all_but(known);
    parts_.moves.forget_unknown();
}

}  // namespace durability::service
