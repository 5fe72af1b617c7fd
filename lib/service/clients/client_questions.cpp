#include "service/clients/client_questions.hpp"

#include "discovery/client_marks.hpp"
#include "discovery/endpoint_location.hpp"
#include "discovery/matching.hpp"
#include "service/ingest/ingest.hpp"
#include "service/replay/replay.hpp"
#include "service/replication/replication.hpp"
#include "service/rules/topic_kind.hpp"
#include "service/topics/topic_manager.hpp"

namespace durability::service {

namespace {

constexpr std::string_view verdict_complete = "complete";
constexpr std::string_view verdict_partial = "partial";
constexpr std::string_view verdict_unable = "unable";

// The network can deliver a HEARTBEAT from before the last write behind the question.
constexpr int heartbeats_for_answer = 2;

// Whether samples for the reader are stored, but the rules or DDS Security keep them back.
bool has_dormant_samples(const TopicManager& topics, const discovery::EndpointData& reader) {
    return std::ranges::any_of(topics.dormant(), [&](const auto& entry) {
        return entry.first.topic == reader.topic && entry.first.type == reader.type;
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
    if (note(reader, now)) replication_.fetch(reader.topic, now);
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
        if (open == open_.end() || open->second.probed == MonoTime::min()) return;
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

std::string_view ClientQuestions::judge_reader(const Guid& guid,
                                               const Question& question,
                                               MonoTime now) {
    const discovery::EndpointData* const reader = parts_.replay_side.sedp().find_reader(guid);
    if (reader == nullptr) return {};
    // A daemon with an empty store may not have discovered the one that has the data.
    if (const MonoTime acquainted = after(started_, Timing::peer_announcement); now < acquainted) {
        due_ = std::min(due_, acquainted);
        return {};
    }
    const auto is_unready = [](const ServedGroup* group) {
        return group->state != ServedGroup::State::open || !group->types.settled;
    };
    const Location location = discovery::location_of(parts_.replay_side.spdp(), *reader);
    if ((location.is_confined && !location.is_local) ||
        replication_.may_have_more(*reader, question.asked) ||
        std::ranges::any_of(parts_.context.groups.of_topic(reader->topic), is_unready))
        return {};
    // A reader that is older than the daemon seems confined until its next multicast.
    if (const MonoTime heard = after(started_, Timing::periodic_repair);
        location.is_confined && now < heard) {
        due_ = std::min(due_, heard);
        return {};
    }
    for (const auto& [source, writer] : match_reports_) {
        if (writer.topic == reader->topic) parts_.replay.on_delivery_report(writer, {});
    }
    bool is_pending = parts_.replay.deliveries().refused().contains(guid);
    bool is_unable = has_dormant_samples(parts_.topics, *reader) ||
                     parts_.context.access.denial(group_key(*reader)).has_value();
    for (const DeliveryTable::Match& match : parts_.replay.deliveries().of_reader(guid)) {
        const HistoryAnswer answer =
            parts_.replay.request_history(match.key.writer, guid, {question.ticket});
        is_pending = is_pending || answer == HistoryAnswer::pending;
        is_unable = is_unable || answer == HistoryAnswer::unable;
    }
    if (is_pending) return {};
    return is_unable ? verdict_unable : verdict_complete;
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
