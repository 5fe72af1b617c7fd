// Groups and readers that come and go, and the matches between them.
#include "discovery/peer_facts.hpp"
#include "model/ros_names.hpp"
#include "service/replay/replay.hpp"

#include <set>
#include <utility>

namespace durability::service {

void Replay::open(ServedGroup& group, Now now) {
    const bool is_hidden = should_hide(group);
    // Applications may know the writer from an earlier run.
    if (is_hidden) writers_.retract(group.meta.key);
    writers_.open(group, is_hidden);
    group.opened = now.mono;
    writer_ends_.on_opened(group);
    if (!group.authors.empty()) {
        for (Delivery* delivery : deliveries_.wake_topic(group.meta.key.topic))
            delivery->on_group_opened(group, now.mono);
    }
    match_all(group.meta.key.topic, &group, now);
}

// A reader whose type has another name and the same description matches only now.
void Replay::announce(ServedGroup& group, Now now) {
    writers_.announce(group);
    match_all(group.meta.key.topic, &group, now);
}

void Replay::withdraw(ServedGroup& group, Now now) {
    if (group.state != ServedGroup::State::open) return;
    hide_due_.set(group.handle, MonoTime::max());
    std::vector<ReplayWriters::Unfinished> unfinished;
    std::vector<DeliveryTable::Match> matches;
    for (Delivery* delivery : deliveries_.of_group(group)) {
        delivery->on_withdrawn(now.mono);
        for (const auto& [guid, reader] : delivery->readers()) {
            matches.push_back({guid, delivery->key()});
            if (reader.state == LateReader::State::sending)
                unfinished.push_back({delivery->key(), guid, reader.unsent()});
        }
    }
    for (const DeliveryTable::Match& one : matches) {
        fetcher_.cancel(one.key.writer, one.reader);
        deliveries_.remove(one);
    }
    if (context_.groups.of_topic(group.meta.key.topic).size() == 1)
        writer_ends_.forget_topic(group.meta.key.topic);
    writers_.withdraw(group.replay.guid.entity, std::move(unfinished), now.mono);
}

bool Replay::guards_readers(const ServedGroup& group, MonoTime now) const {
    const EntityId writer = group.replay.guid.entity;
    // A writer that has vanished may be behind a failed link, together with a reader.
    const auto has_vanished = [](const WriterEnds::Entry& entry) { return !entry.end.has_exited; };
    if (progress_.has_absent_readers(writer) &&
        std::ranges::any_of(writer_ends_.of_topic(group.meta.key.topic), has_vanished))
        return true;
    // A last sample may still follow its writer's goodbye.
    const bool may_miss =
        group.unpublished_since && now < after(*group.unpublished_since, Timing::unreachable);
    return (may_miss || !group.gaps.all().empty()) && progress_.has_readers(writer) &&
           context_.groups.of_topic(group.meta.key.topic).size() > 1;
}

void Replay::move_to_process(const GuidPrefix& participant, const GuidPrefix& process) {
    if (participant == process) return;
    const std::vector<EntityId> ids = progress_.writers_of(participant);
    for (const EntityId id : ids) {
        const DeliveryKey key{id, process};
        progress_.merge_process({id, participant}, key);
        const rtps::ReplayWriter* writer = participant_.replay_writer(id);
        const auto* numbers = writer == nullptr ? nullptr : writer->numbers(participant);
        // Numbers that a delivery already uses must keep their meaning.
        if (numbers == nullptr || deliveries_.find(key) != nullptr) continue;
        participant_.replay(id)->resume_process(process, *numbers);
        if (!progress_.is_present(key)) participant_.replay(id)->lose_process(process);
        progress_.save_numbers(key, writer->numbers(process));
    }
    if (!ids.empty()) writers_.forget_process(participant, false);
}

void Replay::match_all(const std::string& topic, const ServedGroup* opened, Now now) {
    for (const Guid& guid : participant_.sedp().of_topic(topic)) {
        if (const discovery::EndpointData* reader = participant_.sedp().find_reader(guid))
            match(*reader, opened, now);
    }
}

void Replay::retry_refused(Now now) {
    for (const Guid& guid : std::set<Guid>(deliveries_.refused())) {
        if (deliveries_.matches() >= context_.config.limits.matches) return;
        if (const discovery::EndpointData* reader = participant_.sedp().find_reader(guid))
            match(*reader, nullptr, now);
    }
}

// What the other groups have sent can follow a new group's values, and so can the values of the
// writers behind a link that has just returned.
void Replay::inherit_from_other_groups(LateReader& late, MonoTime now) {
    for (const DeliveryTable::Match& one : deliveries_.of_reader(late.data.guid)) {
        const LateReader& known = deliveries_.find(one.key)->readers().at(late.data.guid);
        if (!known.wants_history()) continue;
        late.join = known.join;
        if (known.host_poll == LateReader::HostPoll::none)
            late.link_settles = std::max(late.link_settles, known.link_settles);
        late.was_cut_off = late.was_cut_off || (known.was_cut_off && now < known.link_settles);
    }
}

// The newest value may be in another group than the overheard one.
void Replay::note_overheard_values(const Guid& reader) {
    for (const DeliveryTable::Match& one : deliveries_.of_reader(reader)) {
        Delivery& delivery = *deliveries_.find(one.key);
        if (delivery.readers().at(reader).wants_history())
            delivery.join(reader).on_values_overheard();
    }
}

void Replay::match(const discovery::EndpointData& reader, const ServedGroup* opened, Now now) {
    // The writers of a buffer channel now reach the subscriber that this reader belongs to.
    if (parent_topic(reader.topic) != reader.topic) {
        for (const Guid& endpoint : participant_.sedp().of_topic(reader.topic))
            on_writer_found(endpoint, now);
    }
    std::vector<ServedGroup*> added;
    for (ServedGroup* group : context_.groups.of_topic(reader.topic)) {
        if (group->state != ServedGroup::State::open) continue;
        Delivery* const delivery = deliveries_.find(group->replay.guid.entity, reader.guid);
        if (!facts_.matches(*group, reader)) {
            if (delivery != nullptr) unmatch({reader.guid, delivery->key()});
        } else if (delivery == nullptr) {
            added.push_back(group);
        } else {
            delivery->update_reader(facts_.describe(*group, reader, now), now.mono);
            deliveries_.wake(*delivery);
        }
    }
    if (!deliveries_.admits(reader, added.size(), now)) return;
    const bool is_just_found = deliveries_.of_reader(reader.guid).empty();
    bool has_overheard = false;
    for (ServedGroup* group : added) {
        const DeliveryKey key{group->replay.guid.entity, writers_.process_of(reader.guid.prefix)};
        LateReader late = facts_.describe(*group, reader, now);
        late.is_just_found = is_just_found;
        if (group == opened && group->origin == ServedGroup::Origin::writer)
            late.entry = LateReader::Entry::before_writers;
        if (group == opened && late.wants_history()) inherit_from_other_groups(late, now.mono);
        rtps::ReplayReaderTraits traits;
        traits.reliable = reader.qos.reliability == ReliabilityKind::reliable;
        traits.shares_position = late.shares_position();
        traits.only_nacks = reader.disable_positive_acks;
        const Progress* const known = progress_.find(key, reader.guid);
        traits.has_stored_position =
            discovery::stores_position(reader) && (known == nullptr || !known->is_begun);
        participant_.match_reader(key.writer, reader, traits);
        deliveries_.add(key, *group, std::move(late), now);
        Delivery& delivery = *deliveries_.find(key);
        has_overheard = has_overheard || delivery.may_have_overheard_older(reader.guid, now.mono);
        settle(delivery, now);
    }
    if (has_overheard) note_overheard_values(reader.guid);
}

void Replay::unmatch(const DeliveryTable::Match& match) {
    participant_.replay(match.key.writer)->unmatch(match.reader);
    fetcher_.cancel(match.key.writer, match.reader);
    deliveries_.remove(match);
}

void Replay::on_reader_lost(const discovery::ReaderLost& lost) {
    using discovery::LossReason;
    // A process that restarts under its old identity knows nothing of our numbers.
    if (lost.reason == LossReason::participant_restarted)
        writers_.forget_process(writers_.process_of(lost.guid.prefix), false);
    deliveries_.forget_refused(lost.guid);
    for (const DeliveryTable::Match& one : deliveries_.of_reader(lost.guid)) {
        const bool is_daemon = deliveries_.find(one.key)->readers().at(lost.guid).is_daemon();
        const bool may_return = lost.reason == LossReason::lease_expired ||
                                (is_daemon && lost.reason == LossReason::participant_disposed);
        unmatch(one);
        if (!may_return) progress_.forget_reader(one.key, lost.guid);
    }
}

void Replay::on_participant_lost(const discovery::ParticipantLost& lost, Now now) {
    const bool has_expired = lost.reason == discovery::LossReason::lease_expired;
    reachability_.on_lost(lost.prefix, has_expired ? std::optional(lost.heard) : std::nullopt);
    if (has_expired && peers_.had_lost(lost.prefix)) {
        for (const auto& [key, delivery] : deliveries_.all()) {
            deliveries_.find(key)->on_daemon_lost(lost.prefix, now.mono);
            deliveries_.wake(*deliveries_.find(key));
        }
    }
    const bool is_last = !participant_.spdp().knows_process(lost.process);
    const std::vector<DeliveryTable::Match> matches = deliveries_.of_participant(lost.prefix);
    // Of the participants that say goodbye, only a daemon's return under their old identity.
    const bool is_daemon =
        !matches.empty() &&
        deliveries_.find(matches.front().key)->readers().begin()->second.is_daemon();
    if (!has_expired && !is_daemon) {
        if (is_last) writers_.forget_process(lost.process, false);
        return;
    }
    if (is_last) participant_.lose_process(lost.process);
    for (const DeliveryTable::Match& one : matches)
        deliveries_.find(one.key)->on_lease_expired(one.reader, lost.heard);
    progress_.on_participant_lost(lost.process, lost.prefix, lost.heard);
    if (!is_last) return;
    if (progress_.writers_of(lost.process).empty())
        return writers_.forget_process(lost.process, true);
    progress_.on_process_lost(lost.process, now.mono);
    writers_.tick(now.mono);
}

void Replay::note_meeting(const participant::ParticipantEvent& event, MonoTime now) {
    if (const auto* reader = std::get_if<discovery::ReaderFound>(&event)) {
        reachability_.on_met(reader->data.guid.prefix, now);
    } else if (const auto* writer = std::get_if<discovery::WriterFound>(&event)) {
        reachability_.on_met(writer->data.guid.prefix, now);
    } else if (const auto* reaches = std::get_if<discovery::ParticipantReachesUs>(&event)) {
        const discovery::RemoteParticipant* remote = participant_.spdp().find(reaches->prefix);
        if (remote != nullptr && remote->knows_us) reachability_.on_met(reaches->prefix, now);
    }
}

void Replay::on_event(const participant::ParticipantEvent& event, Now now) {
    note_meeting(event, now.mono);
    if (const auto* found = std::get_if<discovery::ReaderFound>(&event)) {
        match(found->data, nullptr, now);
    } else if (const auto* changed = std::get_if<discovery::ReaderChanged>(&event)) {
        match(changed->data, nullptr, now);
    } else if (const auto* lost = std::get_if<discovery::ReaderLost>(&event)) {
        on_reader_lost(*lost);
    } else if (const auto* gone = std::get_if<discovery::ParticipantLost>(&event)) {
        on_participant_lost(*gone, now);
    } else if (const auto* peer = std::get_if<discovery::ParticipantFound>(&event)) {
        const GuidPrefix& prefix = peer->data.guid.prefix;
        reachability_.on_found(prefix, participant_.spdp().location_of(prefix).host, now.mono);
        const GuidPrefix process = discovery::process_of(peer->data);
        move_to_process(prefix, process);
        progress_.on_process_found(process);
    } else if (const auto* moved = std::get_if<discovery::ParticipantChanged>(&event)) {
        for (const DeliveryTable::Match& one :
             deliveries_.of_participant(moved->data.guid.prefix)) {
            if (const auto* reader = participant_.sedp().find_reader(one.reader))
                match(*reader, nullptr, now);
        }
    } else {
        on_acknowledgement(event, now);
    }
}

void Replay::on_acknowledgement(const participant::ParticipantEvent& event, Now now) {
    if (const auto* known = std::get_if<discovery::LocalAcknowledged>(&event)) {
        Delivery* const delivery =
            deliveries_.find({known->local, writers_.process_of(known->peer)});
        if (delivery == nullptr) return;
        for (const auto& [guid, reader] : delivery->readers()) {
            if (guid.prefix == known->peer && delivery->on_known_by(guid, false, now.mono))
                deliveries_.wake(*delivery);
        }
    } else if (const auto* spoke = std::get_if<participant::ReaderSpoke>(&event)) {
        Delivery* const delivery = deliveries_.find(spoke->replay_writer, spoke->reader);
        if (delivery == nullptr) return;
        // The reader may have told its position.
        if (delivery->on_known_by(spoke->reader, true, now.mono) ||
            delivery->readers().at(spoke->reader).state == LateReader::State::waiting)
            deliveries_.wake(*delivery);
    } else if (const auto* delivered = std::get_if<participant::HistoryDelivered>(&event)) {
        Delivery* const delivery = deliveries_.find(delivered->replay_writer, delivered->reader);
        if (delivery == nullptr) return;
        delivery->on_delivered(delivered->reader, now.mono);
        for (const auto& [reader, sibling] : delivery->readers())
            deliveries_.wake_reader(reader);
    }
}

}  // namespace durability::service
