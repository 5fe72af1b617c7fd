// The part of DomainService that routes datagrams, participant events, store completions and time.
#include "service/clients/client_questions.hpp"
#include "service/domain_service.hpp"
#include "service/ingest/ingest.hpp"
#include "service/peers/deaf_peers.hpp"
#include "service/peers/unusable_input.hpp"
#include "service/replay/replay.hpp"
#include "service/replication/replication.hpp"
#include "service/report/diagnose.hpp"
#include "service/rules/missed_names.hpp"
#include "service/topics/match_healer.hpp"
#include "service/topics/space_reclaimer.hpp"
#include "service/topics/stall_monitor.hpp"
#include "service/topics/topic_manager.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace durability::service {

void DomainService::receive(
    Side side, ByteView datagram, const Locator& from, Now now, IpAddress at) {
    if (phase_ == Phase::ended || !gate_.admits(from, now)) return;
    participants_[side]->receive(datagram, from, now.mono, at);
    if (side == Side::ingest) servers_->receive(datagram, now.mono);
    // Samples borrow from the datagram, so they are taken before it goes; events first, because a
    // writer is known before its samples.
    drain_events(side, now);
    if (side == Side::ingest) take_samples(now);
}

void DomainService::unreachable(Side side, const Locator& locator, Now now) {
    if (side == Side::ingest) servers_->on_refused(locator);
    participants_[side]->unreachable(locator);
    drain_events(side, now);
    launches_->on_port_closed(locator, now.mono);
    ended_processes_.on_port_closed(participants_[Side::replay]->spdp(), locator, now.mono);
}

void DomainService::on_process_ended(std::uint32_t id, ProcessEnd end, bool is_final, Now now) {
    if (announced() && launches_->on_process_ended(id, end, is_final, now.mono))
        ingest_->look_for_crashes(now.mono);
}

std::optional<rtps::Transmit> DomainService::next_transmit(Side side) {
    auto transmit = participants_[side]->next_transmit();
    return transmit || side != Side::ingest ? std::move(transmit) : servers_->next_transmit();
}

void DomainService::take_samples(Now now) {
    ingest_->take_samples(now);
    for (const LiveSample& live : ingest_->recorder().take_live())
        replay_->on_live(live, now);
}

void DomainService::settle_publishers(Now now) {
    for (const Guid& endpoint : graph_->take_news()) {
        ingest_->writers().on_described(endpoint);
        departed_.on_described(view(), endpoint);
    }
    if (graph_->take_has_new_tool()) replay_->writers().on_tool_found();
    // While the store takes no more, a successor's samples have not been submitted.
    if (context_.store_blocked) return;
    const SourceTable::Changes changes = publishers_->settle();
    for (const Guid& writer : changes.probes)
        probe_writer(writer, now.mono);
    for (const auto& [topic, publisher] : publishers_->strangers().take_found())
        ingest_->concerns().on_refused_map(topic, publisher);
    for (const std::string& topic : changes.topics) {
        launches_->on_publishers_changed(topic, now.mono);
        replay_->on_publishers_changed(topic, now);
    }
}

void DomainService::set_fleet_topics(const FleetTopics& topics) {
    ingest_->recorder().copies().set_fleet_topics(topics);
}

void DomainService::send_probes(Now now) {
    for (const Guid& writer : replay_->take_probes())
        probe_writer(writer, now.mono);
}

void DomainService::probe_writer(const Guid& writer, MonoTime now) {
    participants_[Side::ingest]->probe_writer(writer, now);
    if (const ServedGroup* const group = context_.groups.of_writer(writer))
        publishers_->sources().on_probed(group->writers.at(writer).source, now);
}

void DomainService::complete(store::Completion completion, Now now) {
    // Of what the store still has to say only events concern more than these participants.
    if (phase_ == Phase::ended && !std::holds_alternative<store::StoreEvent>(completion)) return;
    complete_for_others(completion);
    if (auto* committed = std::get_if<store::Committed>(&completion)) {
        replay_->on_committed(*committed, now);
        ingest_->on_committed(*committed, now);
    } else if (const auto* resumed = std::get_if<store::WriterResumed>(&completion)) {
        if (const auto* writer = ingest_->writers().on_resumed(*resumed, now)) {
            // Late readers may wait for its answer.
            replay_->on_writer_found(writer->guid, now);
            // The samples borrow from these copies.
            const auto copies = participants_[Side::ingest]->release_data(writer->guid, now.mono);
            if (!copies.empty()) take_samples(now);
        }
    } else if (auto* listed = std::get_if<store::SamplesListed>(&completion)) {
        replay_->on_listed(*listed, now);
    } else if (auto* read = std::get_if<store::SamplesRead>(&completion)) {
        replay_->on_read(*read, now);
    } else if (auto* saved = std::get_if<store::RecordSaved>(&completion)) {
        retractions_.on_saved(saved->ticket, now.mono);
        replay_->on_record_saved(*saved, now);
    } else if (auto* opened = std::get_if<store::GroupOpened>(&completion)) {
        topics_->on_group_opened(*opened, now);
    } else if (auto* empty = std::get_if<store::EmptyGroups>(&completion)) {
        topics_->remove_unneeded(*empty, now);
    } else if (const auto* forgotten = std::get_if<store::WriterForgotten>(&completion)) {
        ingest_->moves().on_forgotten(*forgotten);
        ingest_->writers().on_forgotten(*forgotten);
    } else if (const auto* copied = std::get_if<store::WriterCopied>(&completion)) {
        ingest_->moves().on_copied(*copied, now);
        replay_->on_writer_unconfined(copied->source_writer, now);
    } else if (auto* kept = std::get_if<store::GroupKept>(&completion)) {
        topics_->on_group_kept(*kept, now);
    } else if (auto* backlog = std::get_if<store::GroupBacklog>(&completion)) {
        ingest_->on_backlog(*backlog, now);
    } else if (auto* room = std::get_if<store::WriterRoom>(&completion)) {
        ingest_->on_room(*room, now);
        reclaimer_->on_room(*room);
    } else if (const auto* answer = std::get_if<store::SamplesPurged>(&completion)) {
        on_own_purge(*answer, now);
    } else if (const auto* report = std::get_if<store::StatusReport>(&completion)) {
        diagnostics_->publish(
            diagnose(domain_status({view(), report->status, now}), options_.host_name), now);
    } else if (const auto* dropped = std::get_if<store::SamplesDropped>(&completion)) {
        ingest_->on_dropped(*dropped, now);
    } else if (const auto* stored = std::get_if<store::SamplesStored>(&completion)) {
        ingest_->losses().on_stored(*stored);
    } else if (const auto* won = std::get_if<store::SamplesWon>(&completion)) {
        on_won(*won, now);
    } else if (const auto* purged = std::get_if<store::GroupPurged>(&completion)) {
        on_purged(*purged);
    } else if (const auto* checked = std::get_if<store::HistoryChecked>(&completion)) {
        questions_->on_checked(*checked);
    } else if (const auto* version = std::get_if<store::VersionDropped>(&completion)) {
        ingest_->concerns().on_version_dropped(*version);
    } else if (auto* event = std::get_if<store::StoreEvent>(&completion)) {
        on_store_event(std::move(event->event), now);
    }
}

void DomainService::complete_for_others(const store::Completion& completion) {
    if (const auto* listed = std::get_if<store::SamplesListed>(&completion)) {
        replication_->on_listed(*listed);
    } else if (const auto* saved = std::get_if<store::RecordSaved>(&completion)) {
        replication_->on_answer(saved->ticket, saved->status.has_value());
    } else if (const auto* purged = std::get_if<store::SamplesPurged>(&completion)) {
        replication_->on_answer(purged->ticket, purged->samples.has_value());
    } else if (const auto* versions = std::get_if<store::VersionsAnswered>(&completion)) {
        replication_->on_answer(versions->ticket, versions->result.has_value());
    } else if (const auto* held = std::get_if<store::DisposesHeld>(&completion)) {
        replication_->on_disposes_held(*held);
    } else if (const auto* emptied = std::get_if<store::WritersEmptied>(&completion)) {
        for (const Guid& source : emptied->sources)
            publishers_->sources().on_emptied(source);
    }
}

void DomainService::on_won(const store::SamplesWon& won, Now now) {
    for (const auto& [handle, id, instance, written, arrival] : won.samples) {
        if (const ServedGroup* const group = groups_.find(handle))
            replay_->on_live({group, id, instance, written, arrival}, now);
    }
}

void DomainService::on_own_purge(const store::SamplesPurged& answer, Now now) {
    if (answer.ticket != 0) return;  // another member has ordered it
    publishers_->sources().on_purged(answer);
    reclaimer_->on_purged();
    topics_->on_purged(answer.group, now);
}

void DomainService::on_purged(const store::GroupPurged& purged) {
    topics_->on_emptied(purged.group);
    const ServedGroup* const group = groups_.find(purged.group);
    if (group == nullptr || !group->policy.is_cover()) return;
    for (const Guid& source : group->authors) {
        if (!publishers_->sources().of(source).is_live())
            publishers_->cover_ends().end_cover(source, Publisher::CoverEnd::replaced);
    }
}

void DomainService::on_store_event(Event event, Now now) {
    ++store_events_;
    // What is found wrong with the files at the start is named file by file.
    if (!serving()) return context_.events.report_always(std::move(event), now);
    const std::string subject = subject_of(event);
    context_.report(std::move(event), subject, now);
}

void DomainService::drain_events(Side side, Now now) {
    participant::Participant& participant = *participants_[side];
    while (const auto event = participant.next_event()) {
        on_common_event(*event, side, now);
        if (side == Side::ingest) {
            on_ingest_event(*event, now);
            questions_->on_ingest_event(*event, now.mono);
        } else {
            replication_->on_event(*event, now.mono);
            on_replay_event(*event, now);
            questions_->on_replay_event(*event, now.mono);
        }
    }
    for (const GuidPrefix& process : ended_processes_.take())
        replay_->writers().forget_process(process, true);
}

void DomainService::on_common_event(const participant::ParticipantEvent& event,
                                    Side side,
                                    Now now) {
    if (const auto* types = std::get_if<discovery::TypesReceived>(&event)) {
        types_->on_received(*types, now);
        topics_->announce_settled(now);
        replay_->wake_waiting();
    } else if (const auto* missing = std::get_if<discovery::TypesUnavailable>(&event)) {
        types_->on_unavailable(*missing, now);
        topics_->announce_settled(now);
        replay_->wake_waiting();
    } else if (const auto* found = std::get_if<discovery::TwinFound>(&event)) {
        twin_ = found->at;
    }
    peers_.on_event(event, side);
    secured_->on_event(event, side, now);
    report_unusable(context_, event, side, now);
}

void DomainService::on_ingest_event(const participant::ParticipantEvent& event, Now now) {
    if (const auto* found = std::get_if<discovery::WriterFound>(&event)) {
        report_ignored_policies(context_, found->data, now);
        report_missed_name(context_, found->data, now);
        graph_->on_writer_found(found->data, now);
        ingest_->on_writer_found(found->data, now);
        topics_->retract_if_refused(found->data);
        topics_->note_writer_type(found->data, now);
        replay_->on_writer_found(found->data.guid, now);
    } else if (const auto* changed = std::get_if<discovery::WriterChanged>(&event)) {
        report_ignored_policies(context_, changed->data, now);
        ingest_->on_writer_changed(changed->data, now);
        topics_->note_writer_type(changed->data, now);
    } else if (const auto* lost = std::get_if<discovery::WriterLost>(&event)) {
        if (const auto ended = ingest_->on_writer_lost(*lost, now))
            replay_->on_writer_ended(*ended, now);
    } else if (const auto* reader = std::get_if<discovery::ReaderFound>(&event)) {
        graph_->on_reader_found(reader->data, now);
    } else if (const auto* answered = std::get_if<participant::WriterAnswered>(&event)) {
        ingest_->writers().on_answered(answered->writer, now.mono);
        replay_->on_writer_answered(answered->writer, answered->held, now);
    } else if (const auto* silent = std::get_if<participant::WriterSilent>(&event)) {
        if (const auto ended = ingest_->writers().on_port_closed(silent->writer)) {
            launches_->on_gone(silent->writer.prefix, ended->last_heard, now.mono);
            replay_->on_writer_ended(*ended, now);
        }
    } else if (const auto* restarted = std::get_if<participant::NumberingRestarted>(&event)) {
        take_samples(now);
        ingest_->writers().on_numbering_restarted(restarted->writer, now);
    } else if (const auto* peer = std::get_if<discovery::ParticipantFound>(&event)) {
        launches_->on_found(peer->data.guid.prefix, now.mono);
        // `ros2 topic echo` subscribes only if it sees a publisher, and the replay writer is not
        // announced until a crash is known.
        ingest_->look_for_crashes(now.mono);
    } else if (const auto* moved = std::get_if<discovery::ParticipantChanged>(&event)) {
        for (const auto& [writer, source] :
             ingest_->on_participant_changed(moved->data.guid.prefix, now)) {
            replay_->on_writer_found(writer, now);
            replay_->on_writer_unconfined(source, now);
        }
    } else if (const auto* gone = std::get_if<discovery::ParticipantLost>(&event)) {
        ended_processes_.on_lost_by_ingest(*gone);
        ingest_->on_participant_lost(*gone);
        if (gone->reason == discovery::LossReason::lease_expired && !gone->may_have_exited)
            ingest_->writers().retire_expired(gone->prefix, now);
        launches_->on_lost(*gone, now.mono);
        replay_->wake_waiting();
        graph_->on_participant_lost(gone->prefix);
    }
}

void DomainService::on_replay_event(const participant::ParticipantEvent& event, Now now) {
    if (const auto* found = std::get_if<discovery::ReaderFound>(&event)) {
        if (found->data.qos.durability != DurabilityKind::volatile_ &&
            !groups_.of_topic(found->data.topic).empty()) {
            for (const auto& participant : participants_)
                participant->search_local_ports(now.mono);
        }
        topics_->note_reader_type(found->data, now);
        diagnostics_->on_reader_found(found->data, now.mono);
        if (found->data.qos.durability != DurabilityKind::volatile_)
            departed_.on_found(view(), found->data.guid, now);
    } else if (const auto* lost = std::get_if<discovery::ReaderLost>(&event)) {
        diagnostics_->on_reader_lost(lost->guid);
        departed_.on_lost(view(), lost->guid, now);
    } else if (const auto* gone = std::get_if<discovery::ParticipantLost>(&event)) {
        services_->on_participant_lost(gone->prefix, gone->reason, now);
        departed_.on_participant_lost(view(), gone->prefix, now);
    } else if (const auto* peer = std::get_if<discovery::ParticipantFound>(&event)) {
        services_->on_participant(peer->data, now);
    } else if (const auto* moved = std::get_if<discovery::ParticipantChanged>(&event)) {
        services_->on_participant(moved->data, now);
    } else if (const auto* reached = std::get_if<discovery::ParticipantReachesUs>(&event)) {
        services_->on_participant_reached(reached->prefix, now);
    } else if (const auto* writer = std::get_if<discovery::WriterFound>(&event)) {
        services_->on_writer_found(writer->data);
    } else if (const auto* ended = std::get_if<discovery::WriterLost>(&event)) {
        services_->on_writer_lost(ended->guid);
    }
    replay_->on_event(event, now);
    ended_processes_.on_event(participants_[Side::replay]->spdp(), event, now.mono);
    send_probes(now);
}

void DomainService::take_copies(Now now) {
    for (const CopiedSource& copied : ingest_->recorder().take_copied()) {
        const ServedGroup* const group = groups_.find(copied.group);
        if (group != nullptr && ingest_->on_copied(*group, copied.source, now)) {
            replay_->on_writer_found(copied.source, now);
            replay_->on_writer_unconfined(copied.source, now);
        }
        if (copied.last_missed.value != 0) replay_->on_copied(copied);
    }
}

// The requests of other daemons and of applications are about all stored groups.
void DomainService::tick_requests(Now now) {
    if (!serving()) return;
    if (replication_->tick(now)) replay_->wake_waiting();
    questions_->tick(now.mono);
}

void DomainService::turn(Now now) {
    if (phase_ == Phase::ended || phase_ == Phase::offline) return;
    secured_->tick(now);
    if (announced()) ingest_->begin_turn(now);
    if ((phase_ == Phase::loading || phase_ == Phase::announced) && !topics_->is_loading()) {
        topics_->retract_unowned(now);
        if (phase_ == Phase::loading) announce(now);
        phase_ = Phase::serving;
    }
    if (now.mono >= announce_due_) announce(now);
    if (announced()) servers_->tick(now);
    for (const Side side : {Side::ingest, Side::replay}) {
        participant::Participant& participant = *participants_[side];
        if (!announced()) continue;
        // The audiences that a server gets depend on what the service makes of its news.
        drain_events(side, now);
        if (participant.next_deadline() <= now.mono) participant.tick(now.mono);
        drain_events(side, now);
    }
    take_samples(now);
    for (const EndedWriter& ended : ingest_->writers().finish_deferred_ends(now))
        replay_->on_writer_ended(ended, now);
    for (const discovery::EndpointData& stream : ingest_->take_streams(now.mono))
        topics_->on_stream(group_key(stream).topic, now);
    topics_->on_writers_admitted(ingest_->admit_waiting(now), now);
    if (serving()) topics_->on_writers_admitted(ingest_->move_writers(now), now);
    for (const auto& [group, writer] : ingest_->recorder().take_keyless())
        types_->on_keyless_sample(*group, writer, now);
    ingest_->flush(now);
    take_copies(now);
    if (ingest_->opener().tick(now)) topics_->serve_all(now);
    graph_->tick(now);
    if (now.mono >= types_->next_deadline()) replay_->wake_waiting();
    types_->tick(now);
    topics_->announce_settled(now);
    ingest_->send_delayed_acknowledgements(now);
    topics_->tick(now);
    if (ingest_->writers().owners().tick(now)) replay_->wake_waiting();
    ingest_->losses().expire(now.mono);
    ingest_->losses().report_unfilled(now);
    if (announced()) launches_->tick(now);
    for (const GuidPrefix& participant : launches_->take_absent())
        ingest_->writers().retire_covered(participant, now);
    reclaimer_->tick(now);
    diagnostics_->tick(now.mono);
    settle_publishers(now);
    if (services_->tick(now)) replay_->wake_waiting();
    replay_->tick(now);
    tick_requests(now);
    send_probes(now);
    drain_events(Side::ingest, now);
    drain_events(Side::replay, now);
    context_.limits.note(limit_uses(view()));
    ingest_->report_full_buffers(now);
    if (announced()) {
        stalls_->tick(now);
        healer_->tick(now.mono);
        deaf_->tick(now);
    }
    retractions_.tick(now.mono);
    if (phase_ != Phase::created) numbers_.extend(participants_);
    if constexpr (costly_invariants) topics_->check_invariants();
}

MonoTime DomainService::next_deadline() const {
    if (!announced()) return announce_due_;
    if (publishers_->is_unsettled() && !context_.store_blocked) return MonoTime::min();
    MonoTime due = std::min({ingest_->next_deadline(),
                             ingest_->writers().owners().next_deadline(),
                             graph_->next_deadline(),
                             launches_->next_deadline(),
                             diagnostics_->next_deadline(),
                             replay_->next_deadline(),
                             types_->next_deadline(),
                             services_->next_deadline(),
                             secured_->next_deadline(),
                             servers_->next_deadline(),
                             healer_->next_deadline(),
                             retractions_.next_deadline(),
                             topics_->next_deadline()});
    if (serving())
        due = std::min({due, replication_->next_deadline(), questions_->next_deadline()});
    for (const auto& participant : participants_)
        due = std::min(due, participant->next_deadline());
    return due;
}

}  // namespace durability::service
