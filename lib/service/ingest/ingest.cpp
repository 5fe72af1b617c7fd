#include "service/ingest/ingest.hpp"

#include "security/security.hpp"

#include "discovery/endpoint_location.hpp"
#include "model/map_topics.hpp"
#include "model/ros_names.hpp"
#include "service/peers/peer_services.hpp"
#include "service/ros/buffer_channels.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {

Ingest::Ingest(Context& context,
               participant::Participant& participant,
               RosGraph& graph,
               Publishers& publishers)
    : context_(context),
      participant_(participant),
      publishers_(publishers),
      relayed_(context),
      losses_(context, publishers.sources()),
      concerns_(context),
      gate_([this, &context](const Guid& writer) {
          if (readers_.marks().delays(writer)) return true;
          const ServedGroup* group = context.groups.of_writer(writer);
          return group != nullptr && group->types.holds_up_keyless_writers() &&
                 group->writers.at(writer).is_keyless;
      }),
      admission_(context, participant.spdp(), graph, publishers.sources()),
      readers_(context, participant),
      standby_(participant, readers_),
      streams_(context, participant, admission_, readers_),
      opener_(context, readers_, losses_),
      recorder_(context, participant, publishers, relayed_, losses_),
      moves_(context, publishers.sources()),
      writers_(
          context,
          participant,
          {graph, publishers, relayed_, readers_, recorder_, gate_, losses_, standby_, moves_}) {}

// --- writers

void Ingest::on_writer_found(const discovery::EndpointData& writer, Now now) {
    if (is_service(participant_, writer.guid.prefix, ServiceRole::replay))
        return read_daemon(writer, now);
    if (writers_.cancel_end(writer.guid)) {
        readers_.marks().review(writer, context_.groups.of_writer(writer.guid), now.mono);
        return on_writer_changed(writer, now);
    }
    Admission::Candidate candidate = admission_.judge(writer);
    ServedGroup* group = nullptr;
    if (candidate.verdict == ServeVerdict::serve) {
        ++changes_;
        const GroupKey key = admission_.key_for(writer);
        // The limit was reported when the writer went on standby.
        const bool is_refused = standby_.all().contains(writer.guid) && opener_.is_full();
        group = is_refused ? context_.groups.find(key) : opener_.open_for(writer, key, now);
        if (group == nullptr) candidate.verdict = ServeVerdict::no_room;
    }
    if (candidate.verdict == ServeVerdict::no_room && opener_.has_idle_group()) {
        admission_.refuse(candidate);
        readers_.marks().forget(writer.guid);
        return standby_.add(writer, opener_.unopened(writer, admission_.key_for(writer)), now.mono);
    }
    standby_.remove(writer.guid);
    if (group == nullptr) {
        admission_.refuse(candidate);
        if (candidate.verdict == ServeVerdict::access_denied)
            opener_.report_denial(announced_key(writer), now);
        // A writer that waits for its node's name is recorded soon, and must not be acknowledged.
        if (candidate.verdict == ServeVerdict::unnamed_node) return;
        readers_.marks().review(writer, nullptr, now.mono);
        readers_.attach_echoes(writer);
        return;
    }
    const bool was_refused = admission_.forget(writer.guid).has_value();
    readers_.marks().review(writer, group, now.mono);
    SourceWriter& source = writers_.add(*group, writer, now);
    source.was_refused = was_refused;
    if (group->state != ServedGroup::State::open) return;
    opener_.report_conflict(*group, source, now);
    concerns_.on_writer(*group, writer.qos);
    writers_.attach(*group, source, now);
}

void Ingest::on_writer_changed(const discovery::EndpointData& writer, Now now) {
    // A replay writer keeps its group, and its samples may be on their way.
    if (writers_.reads_daemon_writer(writer.guid)) return;
    ServedGroup* group = context_.groups.of_writer(writer.guid);
    if (group != nullptr && group->meta.key == admission_.key_for(writer)) {
        SourceWriter& source = group->writers.at(writer.guid);
        source.data = writer;
        return writers_.update_qos(*group, source, group->meta.contract);
    }
    standby_.remove(writer.guid);
    writers_.remove(writer.guid, Publisher::End::unknown, now.mono, now);
    on_writer_found(writer, now);
}

std::map<Guid, Guid> Ingest::on_participant_changed(const GuidPrefix& participant, Now now) {
    std::map<Guid, Guid> unconfined;
    admission_.invalidate();
    const auto& writers = participant_.sedp().writers();
    for (auto at = writers.lower_bound({participant, {}});
         at != writers.end() && at->first.prefix == participant;
         ++at) {
        ServedGroup* const group = context_.groups.of_writer(at->first);
        if (group == nullptr) continue;
        SourceWriter& writer = group->writers.at(at->first);
        const discovery::Location location =
            publishers_.sources().location_of(at->second, participant_.spdp());
        if (writer.location.is_confined && !location.is_confined && !group->meta.key.stays_on_host)
            unconfined.emplace(at->first, writer.source);
        if (std::exchange(writer.location, location) == location) continue;
        const bool moves = group->meta.key.stays_on_host && !location.is_confined;
        if (moves) moves_.begin(group->meta.key.topic, writer.source);
        writers_.on_described(at->first);
        if (!moves) on_writer_changed(at->second, now);
    }
    return unconfined;
}

bool Ingest::on_copied(const ServedGroup& group, const Guid& source, Now now) {
    const std::string& topic = group.meta.key.topic;
    writers_.on_copied(group, source, now);
    SourceTable& sources = publishers_.sources();
    bool was_confined = sources.unconfine(topic, source);
    if (ServedGroup* const own = context_.groups.of_writer(source)) {
        Location& seen = own->writers.at(source).location;
        const Location corrected = sources.corrected(seen, topic, source);
        was_confined = std::exchange(seen, corrected) != corrected || was_confined;
    }
    const auto keeps_it_on_host = [&](const ServedGroup* other) {
        return other->meta.key.stays_on_host &&
               (other->authors.contains(source) || other->has_writer_of(source));
    };
    if (was_confined && std::ranges::any_of(context_.groups.of_topic(topic), keeps_it_on_host))
        moves_.begin(topic, source);
    return was_confined;
}

std::vector<discovery::EndpointData> Ingest::move_writers(Now now) {
    std::vector<discovery::EndpointData> moved;
    moves_.drop_originals(now);
    for (const std::string& topic : moves_.take_topics()) {
        const std::vector<ServedGroup*> groups = context_.groups.of_topic(topic);  // moves add some
        for (ServedGroup* group : groups) {
            if (group->meta.key.stays_on_host && group->state == ServedGroup::State::open)
                move_out_of(*group, moved, now);
        }
    }
    return moved;
}

void Ingest::move_out_of(ServedGroup& confined,
                         std::vector<discovery::EndpointData>& moved,
                         Now now) {
    std::vector<discovery::EndpointData> live;
    for (const auto& [guid, writer] : confined.writers) {
        if (moves_.is_waiting(writer.source) && !writers_.has_deferred_end(guid))
            live.push_back(writer.data);
    }
    for (const discovery::EndpointData& writer : live) {
        if (move_live(confined, writer, now)) moved.push_back(writer);
    }
    const std::set<Guid> sources = confined.authors;  // a move erases its source there
    for (const Guid& source : sources) {
        if (!confined.has_writer_of(source)) move_absent(confined, source, now);
    }
}

// The writer is recorded in its old group until the new one is open.
bool Ingest::move_live(ServedGroup& confined, const discovery::EndpointData& writer, Now now) {
    const GroupKey key = admission_.key_for(writer);
    if (key.stays_on_host || admission_.judge(writer).verdict != ServeVerdict::serve) return false;
    const ServedGroup* const group = opener_.open_for(writer, key, now);
    if (group == nullptr || group->state != ServedGroup::State::open) return false;
    const Guid source = confined.writers.at(writer.guid).source;
    const FirstSamples first_samples = confined.writers.at(writer.guid).first_samples;
    writers_.release(confined, writer.guid, now);
    if (!confined.authors.contains(source)) moves_.leave(confined, source, now);
    on_writer_found(writer, now);
    // The moved samples still compete with the backlogs of the writers that are found next.
    if (ServedGroup* const moved_to = context_.groups.of_writer(writer.guid))
        moved_to->writers.at(writer.guid).first_samples = first_samples;
    return true;
}

void Ingest::move_absent(ServedGroup& confined, const Guid& source, Now now) {
    if (!moves_.is_waiting(source)) return moves_.drop_if_outdated(confined, source, now);
    ServedGroup* const group = moves_.destination(confined, source);
    if (group == nullptr) {
        GroupMeta meta = confined.meta;
        meta.key.stays_on_host = false;
        return opener_.open(std::move(meta), ServedGroup::Origin::store, now);
    }
    if (group->state != ServedGroup::State::open) return;
    recorder_.submit();
    if (moves_.bring_along(*group, source, std::nullopt) && !group->returning.contains(source))
        writers_.retire(*group, source, now);
}

std::optional<EndedWriter> Ingest::on_writer_lost(const discovery::WriterLost& lost, Now now) {
    using discovery::LossReason;
    const bool has_exited =
        lost.reason == LossReason::disposed || lost.reason == LossReason::participant_disposed;
    const auto owner = lost_.find(lost.guid.prefix);
    const bool has_expired = lost.reason == LossReason::lease_expired && owner != lost_.end();
    const MonoTime last_heard = has_expired ? owner->second.heard : now.mono;
    auto end = has_exited ? Publisher::End::exit : Publisher::End::crash;
    if (has_expired && owner->second.may_have_exited) end = Publisher::End::unknown;
    take_samples(now);
    standby_.remove(lost.guid);
    readers_.marks().forget(lost.guid);
    const auto refused = admission_.forget(lost.guid);
    if (refused && refused->data.qos.durability != DurabilityKind::volatile_)
        publishers_.cover_ends().on_unrecorded_writer(group_key(refused->data).topic,
                                                      refused->location);
    if (writers_.defer_end({lost.guid, end, last_heard}, now.mono)) return std::nullopt;
    auto ended = writers_.remove(lost.guid, end, last_heard, now);
    if (ended) ++changes_;
    return ended;
}

std::vector<discovery::EndpointData> Ingest::follow_rules(Now now) {
    readers_.refresh_audiences();
    for (const auto& [key, group] : context_.groups.all()) {
        read_daemons(key.topic, now);
        writers_.follow_sample_limit(*group, now);
        for (const auto& [guid, writer] : group->writers)
            readers_.marks().review(writer.data, group.get(), now.mono);
    }
    admission_.invalidate_all();
    return admit_waiting(now);
}

std::vector<discovery::EndpointData> Ingest::admit_waiting(Now now) {
    streams_.tick(now.mono);
    std::vector<discovery::EndpointData> writers = admission_.review();
    for (const discovery::EndpointData& writer : writers)
        on_writer_found(writer, now);
    std::erase_if(writers,
                  [this](const auto& one) { return admission_.refused().contains(one.guid); });
    return writers;
}

// Other daemons send what they recorded while this one was away. Crash cover has no use for that.
void Ingest::read_daemon(const discovery::EndpointData& replay_writer, Now now) {
    if (writers_.reads_daemon_writer(replay_writer.guid)) return;
    const ServedGroup* const group = context_.groups.find(admission_.key_for(replay_writer));
    if (group == nullptr || group->state != ServedGroup::State::open ||
        !group->policy.is_shared_with_daemons)
        return readers_.attach_echoes(replay_writer);
    writers_.add_daemon_writer(*group, replay_writer, now);
}

void Ingest::read_daemons(const std::string& topic, Now now) {
    for (const Guid& guid : participant_.sedp().of_topic(topic)) {
        const discovery::EndpointData* writer = participant_.sedp().find_writer(guid);
        if (writer != nullptr && is_service(participant_, guid.prefix, ServiceRole::replay))
            read_daemon(*writer, now);
    }
}

std::vector<Guid> Ingest::covered_writers() const {
    std::vector<Guid> writers;
    for (const auto& [key, group] : context_.groups.all()) {
        if (!group->policy.is_cover() && !is_map(key)) continue;
        for (const auto& [guid, writer] : group->writers) {
            if (writer.location.is_on_this_machine()) writers.push_back(guid);
        }
    }
    return writers;
}

void Ingest::probe_covered(Now now) {
    for (const Guid& writer : covered_writers())
        participant_.probe_writer(writer, now.mono);
}

bool Ingest::look_for_crashes(MonoTime now) {
    if (crash_check_due_ == MonoTime::max() && !covered_writers().empty()) {
        // Well within the 500 ms for which the ros2 command looks at the graph.
        constexpr Duration shortest_period = std::chrono::milliseconds{200};
        crash_check_due_ = std::max(now, earliest_crash_check_);
        earliest_crash_check_ = after(crash_check_due_, shortest_period);
    }
    return crash_check_due_ <= now;
}

// What is read in the next moments has waited in the socket, and may precede a dropped goodbye.
void Ingest::on_deaf(Now now) {
    probe_due_ = after(now.mono, Timing::probe_answer);
    publishers_.sources().on_deaf(probe_due_);
}

void Ingest::begin_turn(Now now) {
    lost_.clear();
    const security::Security* const security = participant_.security();
    if (now.mono > after(std::exchange(last_turn_, now.mono), Timing::longest_turn) ||
        (security != nullptr && security->unavailable()))
        on_deaf(now);
    if (now.mono < std::min(probe_due_, crash_check_due_)) return;
    if (now.mono >= probe_due_) probe_due_ = MonoTime::max();
    crash_check_due_ = MonoTime::max();
    probe_covered(now);
}

std::vector<discovery::EndpointData> Ingest::take_streams(MonoTime now) {
    std::vector<discovery::EndpointData> streams;
    for (const Guid& writer : recorder_.take_streams()) {
        if (const ServedGroup* group = context_.groups.of_writer(writer))
            streams_.add(streams.emplace_back(group->writers.at(writer).data), now);
    }
    return streams;
}

// --- groups

ServedGroup* Ingest::on_group_opened(const store::GroupOpened& opened, Now now) {
    ++changes_;
    ServedGroup* const group = opener_.on_group_opened(opened, now);
    if (!opened.result) writers_.drop_held_of_failed_groups();
    if (group == nullptr) return nullptr;
    publishers_.on_group_opened(*group, *opened.result);
    losses_.on_found(*opened.result);
    losses_.restore_missed(*group, *opened.result, now);
    writers_.owners().add_group(*group, now);
    if (!group->authors.empty()) group->last_written = now.wall;
    for (auto& [guid, writer] : group->writers) {
        opener_.report_conflict(*group, writer, now);
        concerns_.on_writer(*group, writer.data.qos);
        writers_.attach(*group, writer, now);
    }
    read_daemons(group->meta.key.topic, now);
    admission_.invalidate(participant_.sedp().of_topic(group->meta.key.topic));
    if (const auto channel = buffer_channel_of(group->meta.key.topic))
        admission_.invalidate(participant_.sedp().of_topic(*channel));
    moves_.review(group->meta.key.topic);
    return group;
}

void Ingest::withdraw(ServedGroup& group, ServeVerdict verdict, Now now) {
    take_samples(now);
    ++changes_;
    const TopicRule* rule = find_rule(context_.config.topics, group.meta.key);
    for (const auto& [guid, source] : group.writers) {
        if (writers_.has_deferred_end(guid)) continue;
        admission_.refuse({source.data, verdict, rule, source.location});
        readers_.marks().review(source.data, nullptr, now.mono);
    }
    writers_.withdraw(group, now);
}

// --- samples, acknowledgements and backpressure

void Ingest::take_samples(Now now) {
    streams_.take_samples(now.mono);
    if (writers_.take_samples(now)) admission_.invalidate();
}

void Ingest::flush(Now now) {
    recorder_.open_windows(now);
    recorder_.review_matches(now);
    if (!context_.store_blocked) {
        recorder_.submit();
        if (gate_.set_queue_full(false)) participant_.pause_ingest(false);
        return;
    }
    if (recorder_.batch_bytes() < context_.config.limits.uncommitted_bytes ||
        !gate_.set_queue_full(true))
        return;
    participant_.pause_ingest(true);
    context_.report(
        context_.domain_event(EventKind::IngestStalled,
                              {{"waiting_bytes", std::to_string(recorder_.batch_bytes())},
                               {"limit", "limits.uncommitted_bytes"}}),
        "ingest",
        now);
}

void Ingest::on_committed(const store::Committed& committed, Now now) {
    for (const Guid& writer : recorder_.take_unstored())
        readers_.marks().on_discarded(writer, now.mono);
    for (const store::Committed::Mark& mark : committed.marks) {
        if (gate_.may_acknowledge(mark.transport_writer, mark.through, now.mono))
            participant_.committed(mark.transport_writer, mark.through, now.mono);
    }
    moves_.on_committed(committed, now);
}

void Ingest::send_delayed_acknowledgements(Now now) {
    readers_.refresh_marks(now.mono);
    for (const auto& [writer, through] : gate_.release(now.mono))
        participant_.committed(writer, through, now.mono);
}

void Ingest::on_backlog(const store::GroupBacklog& backlog, Now now) {
    ServedGroup* group = context_.groups.find(backlog.group);
    if (group == nullptr || !gate_.set_backlog_full(backlog.group, backlog.full)) return;
    for (const auto& [guid, writer] : group->writers)
        participant_.pause_writer(guid, gate_.is_paused(backlog.group, guid));
    if (!backlog.full) return recorder_.on_backlog_ended();
    // The backpressure behind a large map says nothing about the disk.
    if (recorder_.has_large_sample()) return;
    context_.report(context_.domain_event(
                        EventKind::IngestStalled,
                        {{"topic", group->meta.key.topic}, {"limit", "limits.uncommitted_bytes"}}),
                    group->meta.key.topic,
                    now);
}

void Ingest::on_room(const store::WriterRoom& room, Now now) {
    ServedGroup* group = context_.groups.find(room.group);
    if (group == nullptr || !group->writers.contains(room.writer)) {
        // The writer has left, so the store need not wait for it.
        if (!room.is_there) recorder_.begin_again(room.group, room.writer);
        return;
    }
    writers_.record_delayed(group->meta.key.topic);
    if (room.is_there) {
        if (!gate_.set_exhausted_limit(room.writer, {})) return;
        recorder_.begin_again(room.group, room.writer);
        participant_.receive_again(room.writer, {}, now.mono);
    } else {
        gate_.set_exhausted_limit(room.writer, room.limit);
        participant_.receive_again(room.writer, previous(room.from), now.mono);
    }
    recorder_.rewind_set(group->writers.at(room.writer));
    writers_.sets().add_writer(group->writers.at(room.writer).data);
    participant_.pause_writer(room.writer, gate_.is_paused(room.group, room.writer));
}

void Ingest::on_dropped(const store::SamplesDropped& dropped, Now now) {
    const ServedGroup* const group = context_.groups.find(dropped.group);
    if (group == nullptr) return;
    for (const auto& [guid, writer] : group->writers) {
        if (dropped.rejected_sources.contains(writer.source))
            readers_.marks().on_discarded(guid, now.mono);
    }
    losses_.add(*group, dropped, now);
}

void Ingest::report_full_buffers(Now now) {
    const rtps::ReceiveMemory& memory = participant_.receive_memory();
    const std::uint64_t refused = memory.fragments.refused() + memory.held.refused;
    if (refused == refused_by_buffers_) return;
    context_.report(
        context_.domain_event(EventKind::ResourceLimit,
                              {{"limit", "limits.buffers"},
                               {"count", std::to_string(refused - refused_by_buffers_)},
                               {"effect", "samples that do not fit are requested again"}}),
        "buffers",
        now);
    refused_by_buffers_ = refused;
}

MonoTime Ingest::next_deadline() const {
    return std::min({opener_.next_deadline(),
                     gate_.next_deadline(),
                     streams_.next_deadline(),
                     readers_.marks().next_deadline(),
                     probe_due_,
                     crash_check_due_});
}

}  // namespace durability::service
