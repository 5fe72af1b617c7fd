#include "service/replay/replay.hpp"

#include "discovery/client_marks.hpp"
#include "discovery/peer_facts.hpp"
#include "service/replay/writer_history.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace durability::service {

namespace {

// The group has new samples, for which the answers to its readers may wait.
void review_answers(DeliveryTable& deliveries, const ServedGroup& group) {
    for (Delivery* delivery : deliveries.of_group(group)) {
        if (delivery->on_stored()) deliveries.wake(*delivery);
    }
}

// A resend reaches all readers that share a position, even one whose announcement a link has lost.
void probe(participant::Participant& own, const GuidPrefix& prefix, MonoTime now) {
    const discovery::RemoteParticipant* const remote = own.spdp().find(prefix);
    if (remote != nullptr && !remote->user->is_on_this_host &&
        discovery::peer_facts(remote->data.vendor).shares_position) {
        own.ask_for_readers(prefix, now);
    } else {
        own.probe_participant(prefix);
    }
}

}  // namespace

Replay::Replay(Context& context,
               participant::Participant& participant,
               participant::Participant& ingest,
               const RosGraph& graph,
               Publishers& publishers,
               LaunchTable& launches,
               const CoverJudge& cover,
               PeerServices& peers,
               const EndedProcesses& ended,
               RateLimit& rate)
    : context_(context),
      participant_(participant),
      publishers_(publishers),
      launches_(launches),
      cover_(cover),
      peers_(peers),
      writer_ends_(publishers.sources()),
      host_polls_(ingest),
      awaited_(participant),
      progress_(context),
      facts_(context,
             {participant,
              WriterView(ingest),
              publishers.sources(),
              cover,
              peers,
              ended,
              reachability_,
              writer_ends_,
              progress_}),
      writers_(context, participant, graph, progress_),
      deliveries_(context, progress_, facts_),
      fetcher_(context, participant, deliveries_, facts_, rate) {}

// --- actions

void Replay::settle(Delivery& delivery, Now now) {
    deliveries_.wake(delivery);
    for (DeliveryAction& action : delivery.take_actions())
        carry_out(delivery, action, now);
}

void Replay::carry_out(Delivery& delivery, DeliveryAction& action, Now now) {
    const DeliveryKey& key = delivery.key();
    const auto save_numbers = [&] {
        progress_.save_numbers(key, participant_.replay_writer(key.writer)->numbers(key.process));
    };
    if (const auto* probe = std::get_if<action::ProbeWriter>(&action)) {
        probes_.insert(probe->writer);
    } else if (const auto* list = std::get_if<store::ListSamples>(&action)) {
        tickets_[list->ticket] = key;
        context_.commands.emplace_back(*list);
    } else if (const auto* monitor = std::get_if<action::Monitor>(&action)) {
        reachability_.monitor(monitor->participant, monitor->until, now.mono);
    } else if (const auto* hold = std::get_if<action::StartHold>(&action)) {
        for (const Guid& source :
             facts_.held_sources(delivery.group(), delivery.readers().at(hold->reader)))
            publishers_.holds().start(source, now.mono);
        on_publishers_changed(delivery.group().meta.key.topic, now);
    } else if (const auto* launch = std::get_if<action::ProbeLaunch>(&action)) {
        launches_.ask(launch->participant, now.mono);
    } else if (const auto* poll = std::get_if<action::PollHost>(&action)) {
        host_polls_.start(
            poll->reader.prefix, delivery.readers().at(poll->reader).location, now.mono);
    } else if (const auto* readers = std::get_if<action::AwaitReaders>(&action)) {
        awaited_.await_readers(readers->participant);
    } else if (const auto* answer = std::get_if<action::AwaitAnswer>(&action)) {
        awaited_.await_answer(answer->participant, answer->since);
    } else if (const auto* take = std::get_if<action::TakeParticipant>(&action)) {
        peers_.take(take->participant);
    } else if (std::holds_alternative<action::ShowWriter>(action)) {
        show(delivery, now);
    } else if (auto* prepare = std::get_if<action::Prepare>(&action)) {
        const bool is_any_owed = std::ranges::any_of(
            prepare->shares, [](const auto& share) { return !share.owed.empty(); });
        participant_.replay(key.writer)
            ->prepare(std::move(prepare->shares),
                      context_.history_order.with_last(prepare->last.ranges()));
        if (is_any_owed) {
            save_numbers();
            show(delivery, now);  // a repeat may be owed although nothing is covered
        }
        tickets_[prepare->ticket] = key;
        progress_.save(key, prepare->ticket);
    } else if (const auto* begin = std::get_if<action::Begin>(&action)) {
        if (delivery.group().is_shown_to(key.process))
            participant_.replay(key.writer)->begin(begin->reader, now.mono, begin->singly);
    } else if (const auto* resume = std::get_if<action::Resume>(&action)) {
        participant_.replay(key.writer)->go_on(resume->reader);
        if (delivery.readers().at(resume->reader).shares_position()) save_numbers();
    } else if (const auto* close = std::get_if<action::Close>(&action)) {
        participant_.replay(key.writer)->close(close->reader, close->send.ranges(), now.mono);
    } else if (std::holds_alternative<action::ExpectSingleReader>(action)) {
        participant_.replay(key.writer)->expect_single_reader(key.process);
    }
}

// --- writers

void Replay::on_writer_found(const Guid& writer, Now now) {
    const ServedGroup* const group = context_.groups.of_writer(writer);
    if (group == nullptr) return;
    const SourceWriter& source = group->writers.at(writer);
    writer_ends_.on_found(source);
    // Fast DDS matches its own endpoints more leniently than the standard does.
    if (source.data.vendor == vendor::eprosima && source.ingest_reader == EntityId{})
        match_all(group->meta.key.topic, nullptr, now);
    for (Delivery* delivery : deliveries_.wake_topic(group->meta.key.topic)) {
        delivery->on_writer_found(source, now.mono);
        settle(*delivery, now);
    }
}

void Replay::on_writer_answered(const Guid& writer, SequenceRange held, Now now) {
    const ServedGroup* const group = context_.groups.of_writer(writer);
    if (group == nullptr) return;
    const SourceWriter& source = group->writers.at(writer);
    held.first = discovery::first_held(source.data.vendor, held);
    for (Delivery* delivery : deliveries_.wake_topic(group->meta.key.topic))
        delivery->on_writer_answered(source, held, now.mono);
}

void Replay::on_writer_ended(const EndedWriter& ended, Now now) {
    probe_readers(*ended.group, now);
    if (context_.groups.of_writer(ended.writer) == nullptr)
        writer_ends_.on_removed(ended, now.mono);
    // Until the lease of a crashed writer ends, each probe reports the crash again.
    const bool is_news = reported_crashes_.insert(ended.writer).second;
    const auto is_gone = [this](const Guid& writer) {
        return context_.groups.of_writer(writer) == nullptr;
    };
    // A sweep at each doubling of the set keeps the cost of many crashes linear.
    if (is_news && std::has_single_bit(reported_crashes_.size()))
        std::erase_if(reported_crashes_, is_gone);
    if (is_gone(ended.writer)) reported_crashes_.erase(ended.writer);
    if ((is_news || !reported_crashes_.contains(ended.writer)) &&
        ended.group->authors.contains(ended.source)) {
        if (ended.has_exited && ended.group->policy.is_shared_with_daemons &&
            ended.group->meta.key.ownership == OwnershipKind::exclusive)
            context_.peer_sync->announce_exit(ended.writer);
        tell_daemons(*ended.group);
    }
    for (Delivery* delivery : deliveries_.wake_topic(ended.group->meta.key.topic))
        delivery->on_writer_ended(ended, now.mono);
}

void Replay::on_writer_unconfined(const Guid& source, Now now) {
    for (Delivery* delivery : deliveries_.wake_topic(publishers_.sources().life_of(source).topic))
        delivery->on_writer_unconfined(source, now.mono);
}

void Replay::on_put(const ServedGroup& group, std::span<const Guid> sources, bool is_new) {
    if (is_new) tell_daemons(group);
    for (Delivery* delivery : deliveries_.of_group(group)) {
        delivery->on_put(sources, is_new);
        deliveries_.wake(*delivery);
    }
}

void Replay::on_publishers_changed(const std::string& topic, Now now) {
    for (ServedGroup* group : context_.groups.of_topic(topic))
        review_visibility(*group, now);
    deliveries_.wake_topic(topic);
}

// Which daemon serves a reader is known only when the two replay participants have met.
void Replay::offer_copies() {
    std::erase_if(copied_, [&](const CopiedSource& copied) {
        const ServedGroup* const group = context_.groups.find(copied.group);
        if (group == nullptr) return true;
        if (facts_.is_being_discovered(copied.daemon)) return false;
        for (Delivery* delivery : deliveries_.of_group(*group)) {
            for (const auto& [guid, reader] : delivery->readers()) {
                if (facts_.may_lack(reader, copied))
                    delivery->join(guid).add_lack(
                        copied.source, progress_.arrival_at(copied.since), resend_after_copy);
            }
            deliveries_.wake(*delivery);
        }
        return true;
    });
}

void Replay::tell_daemons(const ServedGroup& group) {
    if (group.policy.is_shared_with_daemons)
        context_.peer_sync->announce_change(group.meta.key.topic);
}

// --- applications and other daemons

HistoryAnswer Replay::request_history(EntityId writer,
                                      const Guid& reader,
                                      const HistoryRequest& request) {
    Delivery& delivery = *deliveries_.find(writer, reader);
    if (delivery.on_request(reader, request)) deliveries_.wake(delivery);
    return delivery.answer_for(reader);
}

void Replay::on_delivery_report(const discovery::EndpointData& writer, SequenceNumber received) {
    const ServedGroup* const group = context_.groups.of_writer(writer.guid);
    if (group == nullptr) return;
    const discovery::DeliveryReport report = discovery::delivery_report_of(writer);
    const bool may_evict =
        depth_of(writer) && !discovery::has_mark(writer, "durabilityd=keep_all;");
    for (const Guid& guid : report.readers) {
        Delivery* const delivery = deliveries_.find(group->replay.guid.entity, guid);
        if (delivery == nullptr) continue;
        // A reader also acknowledges what it skips, and what the writer's depth has dropped.
        const LateReader& reader = delivery->readers().at(guid);
        if (reader.data.qos.reliability != ReliabilityKind::reliable ||
            reader.data.disable_positive_acks || !reader.asks_for_history() ||
            (may_evict && !reader.rule.drops_older()))
            continue;
        delivery->join(guid).on_receipt(
            group->writers.at(writer.guid).source,
            {report.from,
             report.until,
             received,
             discovery::understands_operations(reader.data.vendor, writer.vendor)});
    }
}

// --- the store

// A reader that answers after a write was reachable for the writer.
void Replay::on_committed(const store::Committed& committed, Now now) {
    progress_.note_arrivals(committed.last_arrival, now.mono);
    for (const store::Committed::Mark& mark : committed.marks) {
        if (written_.insert_or_assign(mark.group, true).second)
            next_probe_.set(mark.group, now.mono);
    }
}

void Replay::on_listed(const store::SamplesListed& listed, Now now) {
    const auto ticket = tickets_.extract(listed.ticket);
    if (Delivery* delivery = ticket ? deliveries_.find(ticket.mapped()) : nullptr) {
        delivery->on_listed(listed, now);
        settle(*delivery, now);
    }
}

void Replay::on_record_saved(const store::RecordSaved& saved, Now now) {
    const auto ticket = tickets_.extract(saved.ticket);
    if (Delivery* delivery = ticket ? deliveries_.find(ticket.mapped()) : nullptr) {
        delivery->on_saved(saved.ticket, now.mono);
        settle(*delivery, now);
    }
}

void Replay::on_stop(MonoTime now) {
    for (const auto& [key, delivery] : deliveries_.all())
        deliveries_.find(key)->on_stop(now);
    for (const auto& [handle, has_news] : written_) {
        const ServedGroup* const group = context_.groups.find(handle);
        if (group != nullptr) note_unreached(*group, now);
    }
}

// --- time

void Replay::probe_readers(const ServedGroup& group, Now now) {
    for (const Delivery* delivery : deliveries_.of_group(group)) {
        for (const auto& [guid, reader] : delivery->readers()) {
            if (reader.wants_history()) reachability_.monitor(guid.prefix, now.mono, now.mono);
        }
    }
}

void Replay::note_unreached(const ServedGroup& group, MonoTime now) {
    if (group.policy.is_cover() || now <= after(group.opened, Timing::unreachable)) return;
    progress_.note_unreached(
        group.replay.guid.entity,
        progress_.arrival_at(group.opened),
        [this](const DeliveryKey& key) { return deliveries_.find(key) == nullptr; });
}

void Replay::note_silent_writers(const ServedGroup& group, MonoTime now) {
    for (const auto& [guid, writer] : group.writers) {
        const std::optional<WriterSilence> silence = facts_.recent_silence(writer, now);
        if (!silence) continue;
        for (Delivery* delivery : deliveries_.of_group(group)) {
            if (delivery->on_writer_silence(writer, *silence, now)) deliveries_.wake(*delivery);
        }
    }
}

void Replay::tick_probes(Now now) {
    for (const GroupHandle handle : next_probe_.take(now.mono)) {
        const ServedGroup* const group = context_.groups.find(handle);
        if (group != nullptr) note_unreached(*group, now.mono);
        if (group != nullptr && std::exchange(written_.at(handle), false)) {
            probe_readers(*group, now);
            note_silent_writers(*group, now.mono);
            review_answers(deliveries_, *group);
            next_probe_.set(handle, after(now.mono, Timing::unreachable));
        } else {
            written_.erase(handle);
        }
    }
    const auto last_heard = [this, now](const GuidPrefix& prefix) -> std::optional<MonoTime> {
        const discovery::RemoteParticipant* remote = participant_.spdp().find(prefix);
        if (remote == nullptr) return std::nullopt;
        // A client cannot answer before its server has told it of the daemon. That is no outage.
        return remote->is_client() && !remote->knows_us ? now.mono : remote->heard;
    };
    const Reachability::Step step = reachability_.step(last_heard, now.mono);
    for (const GuidPrefix& prefix : step.probes)
        probe(participant_, prefix, now.mono);
    for (const Reachability::Answer& answer : step.answers) {
        for (const auto& [reader, key] : deliveries_.of_participant(answer.participant)) {
            Delivery& delivery = *deliveries_.find(key);
            const auto outage = outage_of(delivery.group(), delivery.readers().at(reader), answer);
            if (delivery.on_reader_answered(reader, outage, now.mono)) deliveries_.wake(delivery);
        }
    }
    for (const auto& [participant, since] : step.outages) {
        for (const auto& [reader, key] : deliveries_.of_participant(participant)) {
            deliveries_.find(key)->join(reader).on_reader_silent(since);
            deliveries_.wake(*deliveries_.find(key));
        }
    }
}

void Replay::tick_host_polls(MonoTime now) {
    for (const GuidPrefix& participant : host_polls_.tick(now)) {
        for (const auto& [reader, key] : deliveries_.of_participant(participant))
            deliveries_.find(key)->on_host_answered(reader, now);
        deliveries_.wake_participant(participant);
    }
}

void Replay::tick(Now now) {
    if (deliveries_.take_freed()) retry_refused(now);
    offer_copies();
    tick_probes(now);
    tick_host_polls(now.mono);
    for (const GuidPrefix& participant : awaited_.take_ended())
        deliveries_.wake_participant(participant);
    hide_idle(now);
    for (const DeliveryKey& key : deliveries_.take_due(now.mono)) {
        Delivery& delivery = *deliveries_.find(key);
        const bool is_postponed = fetcher_.postpones_resend(delivery);
        const MonoTime retry =
            is_postponed ? after(now.mono, Timing::probe_answer) : MonoTime::max();
        deliveries_.schedule(delivery, std::min(retry, delivery.step(now, is_postponed)));
        for (DeliveryAction& action : delivery.take_actions())
            carry_out(delivery, action, now);
    }
    writers_.tick(now.mono);
    fetcher_.request(now);
}

MonoTime Replay::next_deadline() const {
    return std::min({deliveries_.next_deadline(),
                     fetcher_.next_deadline(),
                     writers_.next_deadline(),
                     reachability_.next_deadline(),
                     host_polls_.next_deadline(),
                     next_probe_.first(),
                     hide_due_.first()});
}

}  // namespace durability::service
