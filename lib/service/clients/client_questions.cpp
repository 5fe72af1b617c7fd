#include "service/clients/client_questions.hpp"

#include "discovery/client_marks.hpp"
#include "discovery/endpoint_location.hpp"
#include "discovery/matching.hpp"
#include "service/ingest/ingest.hpp"
#include "service/peers/peer_services.hpp"
#include "service/replay/replay.hpp"
#include "service/replication/replication.hpp"
#include "service/rules/observed_groups.hpp"
#include "service/rules/topic_kind.hpp"
#include "service/topics/topic_manager.hpp"

namespace durability::service {

namespace {

constexpr std::string_view verdict_complete = "complete";
constexpr std::string_view verdict_partial = "partial";
constexpr std::string_view verdict_unable = "unable";

// The network can deliver a HEARTBEAT from before the last write behind the question.
constexpr int heartbeats_for_answer = 2;

// By the announcements. Only the reader's process can tell whether the types are assignable.
bool is_of_other_type(const GroupMeta& meta, const discovery::EndpointData& reader) {
    return meta.key.type != reader.type || meta.key.keyed != reader.is_keyed() ||
           types::have_other_type_id(meta.qos, reader.qos) ||
           types::have_other_type_hash(meta.qos, reader.qos);
}

// Adds a group that serves the reader nothing. Another partition, or what is confined to this host,
// has other data, which a reader outside neither misses nor replaces.
void add_unserved(const GroupMeta& meta,
                  const discovery::EndpointData& reader,
                  const Location& location,
                  store::CheckHistory& check) {
    if (!discovery::partitions_match(meta.key.partitions, reader.qos.partitions) ||
        (meta.key.stays_on_host && !location.is_local))
        return;
    (is_of_other_type(meta, reader) ? check.other_type : check.other_qos).push_back(meta.key);
}

// Whether the daemon has known no other host for long enough to have heard the daemons there.
bool is_network_new(const discovery::Spdp& spdp, MonoTime now) {
    return std::ranges::none_of(spdp.participants(), [&](const auto& entry) {
        return !entry.second.user->is_on_this_host &&
               now > after(entry.second.found, Timing::peer_silence);
    });
}

}  // namespace

bool ClientQuestions::note(const discovery::EndpointData& endpoint, MonoTime now) {
    const std::optional<std::uint64_t> number = discovery::question_of(endpoint);
    // A replay writer mirrors the USER_DATA of its source.
    if (!number || service_of(parts_.ingest_side, endpoint.guid.prefix)) return false;
    const auto [latest, is_first] = latest_.try_emplace(endpoint.guid);
    if (std::exchange(latest->second, *number) == *number && !is_first) return false;
    open_[endpoint.guid] = {*number, parts_.context.next_ticket(), now};
    due_ = MonoTime::min();
    return *number > 0;
}

void ClientQuestions::forget(const Guid& endpoint) {
    latest_.erase(endpoint);
    match_reports_.erase(endpoint);
    open_.erase(endpoint);
}

void ClientQuestions::on_writer(const discovery::EndpointData& writer, MonoTime now) {
    if (!note(writer, now)) return;
    if (const auto report = discovery::delivery_report_of(writer); report.until < report.from)
        match_reports_.insert_or_assign(writer.guid, writer);
    if (const auto status = parts_.ingest_side.writer_status(writer.guid))
        parts_.replay.on_delivery_report(writer, status->received);
}

void ClientQuestions::on_reader(const discovery::EndpointData& reader, MonoTime now) {
    if (!note(reader, now)) return;
    replication_.fetch(reader.topic, now);
    // A link may have just returned: to a member, or to the network of a visiting daemon.
    const Location location = discovery::location_of(parts_.replay_side.spdp(), reader);
    const bool may_be_visiting = !location.is_on_this_machine() &&
                                 now > after(started_, Timing::peer_silence) &&
                                 is_network_new(parts_.replay_side.spdp(), now);
    if (replication_.absence(location) == Replication::Absence::none &&
        (!may_be_visiting || services_.deferrals().has_samples(reader.topic)))
        return;
    replication_.search(now);
    open_.at(reader.guid).searched_until = after(now, Timing::peer_rediscovery);
}

void ClientQuestions::on_ingest_event(const participant::ParticipantEvent& event, MonoTime now) {
    if (const auto* found = std::get_if<discovery::WriterFound>(&event)) {
        on_writer(found->data, now);
    } else if (const auto* changed = std::get_if<discovery::WriterChanged>(&event)) {
        on_writer(changed->data, now);
    } else if (const auto* lost = std::get_if<discovery::WriterLost>(&event)) {
        forget(lost->guid);
    } else if (const auto* answered = std::get_if<participant::WriterAnswered>(&event)) {
        const auto open = open_.find(answered->writer);
        if (open == open_.end() || open->second.probed == MonoTime::min() ||
            answered->is_by_process)
            return;
        Question& question = open->second;
        ++question.heartbeats;
        question.probed = MonoTime::min();
        question.last = std::max(question.last, answered->held.last);
    }
}

void ClientQuestions::on_replay_event(const participant::ParticipantEvent& event, MonoTime now) {
    if (const auto* found = std::get_if<discovery::ReaderFound>(&event)) {
        on_reader(found->data, now);
    } else if (const auto* changed = std::get_if<discovery::ReaderChanged>(&event)) {
        on_reader(changed->data, now);
    } else if (const auto* lost = std::get_if<discovery::ReaderLost>(&event)) {
        forget(lost->guid);
    } else if (const auto* peer = std::get_if<discovery::ParticipantFound>(&event)) {
        board_.on_found(peer->data.guid.prefix);
    } else if (const auto* gone = std::get_if<discovery::ParticipantLost>(&event)) {
        if (!parts_.replay_side.spdp().knows_process(gone->process)) board_.forget(gone->process);
    }
}

// The answer comes with the acknowledgement, and so after the mark of any rejected sample.
std::string_view ClientQuestions::judge_writer(const Guid& guid, Question& question, MonoTime now) {
    if (parts_.ingest.readers().marks().is_exception(guid)) return verdict_unable;
    const ServedGroup* const group = parts_.context.groups.of_writer(guid);
    const auto status = parts_.ingest_side.writer_status(guid);
    if (group == nullptr || !status) return {};
    if (question.heartbeats < heartbeats_for_answer) {
        // No HEARTBEAT will come, but the writer knows that each reader that it has matched has
        // all.
        if (status->is_stalled_by_probe && discovery::is_acknowledged(group->writers.at(guid).data))
            return verdict_partial;
        // The probe repeats by itself, unless the writer is matched anew.
        if (now >= after(question.probed, Timing::progress)) {
            question.probed = now;
            parts_.ingest_side.probe_writer(guid, now);
        }
        return {};
    }
    if (status->committed < question.last) return {};
    const SourceWriter& writer = group->writers.at(guid);
    if (parts_.ingest.losses().concerns(group->meta.key, writer.source))
        return replication_.is_fetching(group->meta.key.topic, now) ? "" : verdict_partial;
    // What a TRANSIENT_LOCAL writer has dropped before its match counts as no loss.
    const bool has_gap = writer.data.qos.durability == DurabilityKind::transient_local &&
                         writer.last_skipped > writer.stored_through && is_history(*group);
    return has_gap ? verdict_partial : verdict_complete;
}

bool ClientQuestions::may_answer(const discovery::EndpointData& reader,
                                 const Question& question,
                                 MonoTime now) {
    const PeerServices::Objection objection =
        services_.objection_to(reader, discovery::location_of(parts_.replay_side.spdp(), reader));
    if (const MonoTime until = std::max(question.searched_until, objection.until); now < until) {
        due_ = std::min(due_, until);
        return false;
    }
    if (objection.is_lasting) return false;
    Reachability& reachability = parts_.replay.reachability();
    bool is_answered_there = false;
    for (const GuidPrefix& daemon : objection.daemons) {
        if (reachability.is_unreachable(daemon)) continue;
        is_answered_there = true;
        if (!reachability.is_responsive(daemon, question.asked))
            reachability.monitor(daemon, now, now);
    }
    return !is_answered_there && !replication_.may_have_more(reader, question.asked);
}

bool ClientQuestions::is_ready_for(const discovery::EndpointData& reader,
                                   const Question& question,
                                   MonoTime now) {
    // A daemon with an empty store may not have discovered the one that has the data.
    if (const MonoTime acquainted = after(started_, Timing::peer_announcement); now < acquainted) {
        due_ = std::min(due_, acquainted);
        return false;
    }
    const auto is_unready = [](const ServedGroup* group) {
        return group->state != ServedGroup::State::open || !group->types.settled;
    };
    const Location location = discovery::location_of(parts_.replay_side.spdp(), reader);
    if ((location.is_confined && !location.is_local) || !may_answer(reader, question, now) ||
        std::ranges::any_of(parts_.context.groups.of_topic(reader.topic), is_unready))
        return false;
    // A reader that is older than the daemon seems confined until its next multicast.
    if (const MonoTime heard = after(started_, Timing::periodic_repair);
        location.is_confined && now < heard) {
        due_ = std::min(due_, heard);
        return false;
    }
    return true;
}

HistoryAnswer ClientQuestions::request_history(const discovery::EndpointData& reader,
                                               store::CheckHistory& check,
                                               MonoTime now) {
    const DeliveryTable& deliveries = parts_.replay.deliveries();
    bool is_pending = deliveries.refused().contains(reader.guid);
    bool is_unable = false;
    const Location location = discovery::location_of(parts_.replay_side.spdp(), reader);
    for (const ServedGroup* group : parts_.context.groups.of_topic(reader.topic)) {
        const EntityId writer = group->replay.guid.entity;
        const Delivery* const delivery = deliveries.find(writer, reader.guid);
        const LateReader* const late = delivery ? &delivery->readers().at(reader.guid) : nullptr;
        const MonoTime refused =
            late && late->types_may_differ ? late->refuses_type_from : MonoTime::max();
        // Without a type id the replay writer matches by name, and the reader drops the samples.
        if (late == nullptr || now >= refused ||
            (group->replay.qos.type_information.empty() && is_of_other_type(group->meta, reader)) ||
            late->has_other_type) {
            if (!is_observed(*group)) add_unserved(group->meta, reader, location, check);
            continue;
        }
        due_ = std::min(due_, refused);
        check.readable.push_back(group->meta.key);
        const HistoryAnswer answer =
            parts_.replay.request_history(writer, reader.guid, {check.ticket});
        is_pending = is_pending || answer == HistoryAnswer::pending;
        is_unable = is_unable || answer == HistoryAnswer::unable;
    }
    // The rules or DDS Security keep these back.
    for (const auto& [key, meta] : parts_.topics.dormant()) {
        if (key.topic == reader.topic) add_unserved(meta, reader, location, check);
    }
    if (is_pending) return HistoryAnswer::pending;
    return is_unable ? HistoryAnswer::unable : HistoryAnswer::complete;
}

std::string_view ClientQuestions::judge_reader(const Guid& guid, Question& question, MonoTime now) {
    const discovery::EndpointData* const reader = parts_.replay_side.sedp().find_reader(guid);
    if (reader == nullptr) return {};
    if (!is_ready_for(*reader, question, now)) {
        // What the daemon waits for may bring samples that the round has lacked.
        if (question.has_round)
            question = {question.number, parts_.context.next_ticket(), question.asked};
        return {};
    }
    question.has_round = true;
    for (const auto& [source, writer] : match_reports_) {
        if (writer.topic == reader->topic) parts_.replay.on_delivery_report(writer, {});
    }
    // A program that is told "empty" writes its defaults, and these would replace the member's
    // data.
    const bool needs_values =
        replication_.absence(discovery::location_of(parts_.replay_side.spdp(), *reader)) ==
        Replication::Absence::missing;
    store::CheckHistory check{.ticket = question.ticket, .seeks_values = needs_values};
    const HistoryAnswer answer = request_history(*reader, check, now);
    if (answer == HistoryAnswer::pending) return {};
    if (answer == HistoryAnswer::unable || parts_.context.access.denial(group_key(*reader)))
        return verdict_unable;
    if (!std::exchange(question.is_checked, true))
        parts_.context.commands.emplace_back(std::move(check));
    if (!question.checked) return {};
    if (!question.checked->is_whole) return verdict_unable;
    return needs_values && !question.checked->has_values ? "" : verdict_complete;
}

void ClientQuestions::on_checked(const store::HistoryChecked& checked) {
    for (auto& [guid, question] : open_) {
        if (question.ticket != checked.ticket) continue;
        question.checked = checked;
        due_ = MonoTime::min();
    }
}

void ClientQuestions::tick(MonoTime now) {
    started_ = std::min(started_, now);
    due_ = MonoTime::max();
    for (auto at = open_.begin(); at != open_.end();) {
        auto& [guid, question] = *at++;
        if (parts_.replay_side.spdp().find(guid.prefix) == nullptr) continue;
        board_.greet(guid.prefix);
        if (question.number > 0) {
            const std::string_view verdict = guid.entity.is_writer()
                                                 ? judge_writer(guid, question, now)
                                                 : judge_reader(guid, question, now);
            const auto& side = guid.entity.is_writer() ? parts_.ingest_side : parts_.replay_side;
            const discovery::EndpointData* const endpoint = side.sedp().find(guid);
            if (verdict.empty() || endpoint == nullptr) continue;
            board_.answer(*endpoint, question.number, verdict, now);
        }
        open_.erase(std::prev(at));
    }
    board_.flush(now);
}

}  // namespace durability::service
