#include "service/replay/replay_writers.hpp"

#include "discovery/peer_facts.hpp"
#include "service/core/endpoint_names.hpp"
#include "service/peers/peer_services.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {

// A writer that was disposed in any run comes back under another id. A peer that missed the
// dispose would take its numbers, which begin at 1 again, for old ones.
EntityId ReplayWriters::identify(const GroupKey& key) {
    const std::string name = writer_name(key);
    const EntityKind kind = key.keyed ? EntityKind::writer_with_key : EntityKind::writer_no_key;
    const EntityId id = context_.claim(Side::replay, name, kind);
    if (!context_.entities.retracted(Side::replay).contains(id)) return id;
    context_.entities.retire(Side::replay, name);
    const EntityId renewed = context_.entities.claim(Side::replay, name, kind).id;
    // In this order, the id on disk has its readers' progress wherever the daemon is killed.
    progress_.copy_writer(id, renewed);
    context_.save(store::RecordKind::identity, entity_key(Side::replay, name), encode(renewed));
    progress_.forget_writer(id);
    return renewed;
}

void ReplayWriters::describe(ServedGroup& group, EntityId id) const {
    group.replay = replay_announcement(group.meta);
    group.replay.participant = participant_.spdp().own().guid;
    group.replay.guid = {group.replay.participant.prefix, id};
}

void ReplayWriters::open(ServedGroup& group, bool is_hidden) {
    group.is_hidden = is_hidden;
    group.shown_to.clear();
    const EntityId id = identify(group.meta.key);
    describe(group, id);
    const rtps::ReplayWriter* known = participant_.replay_writer(id);
    if (leaving_.erase(id) != 0 && known != nullptr) {
        // Peers have not heard of the writer's end, so it goes on with its numbers.
        for (const Guid& reader : known->readers())
            participant_.replay(id)->unmatch(reader);
    } else {
        participant_.create_replay_writer(id);
    }
    for (auto& [writer, process, numbers] : progress_.take_numbers(id)) {
        participant_.replay(id)->resume_process(process, std::move(numbers));
        if (!progress_.is_present({id, process})) participant_.replay(id)->lose_process(process);
    }
}

bool ReplayWriters::is_announced_to(const ServedGroup& group, const GuidPrefix& peer) const {
    const ServePolicy& policy = group.policy;
    // Daemons on one host agree on who serves a reader by their writers, hidden or not. One on
    // another host must not leave its readers to a writer that serves only after a crash.
    if (!policy.is_shared_with_daemons && service_of(participant_, peer))
        return participant_.spdp().location_of(peer).is_local;
    // `ros2 topic echo` and its like subscribe only to a topic whose publisher they see.
    const bool is_shown = group.is_shown_to(process_of(peer)) ||
                          (!group.is_hidden && graph_.kind_of(peer) == RosGraph::Kind::tool);
    return is_shown && (!policy.is_for_local_readers() ||
                        participant_.spdp().location_of(peer).is_on_this_machine());
}

GuidPrefix ReplayWriters::process_of(const GuidPrefix& participant) const {
    const discovery::RemoteParticipant* known = participant_.spdp().find(participant);
    return known == nullptr ? participant : discovery::process_of(known->data);
}

void ReplayWriters::announce(ServedGroup& group) {
    describe(group, group.replay.guid.entity);
    const auto audience = [this, key = group.meta.key](const GuidPrefix& peer) {
        const ServedGroup* served = context_.groups.find(key);
        return served != nullptr && is_announced_to(*served, peer);
    };
    participant_.announce_replay_writer(group.replay, group.meta.key.stays_on_host, audience);
}

void ReplayWriters::show(ServedGroup& group) {
    group.is_hidden = false;
    participant_.refresh_audience(group.replay.guid.entity);
}

void ReplayWriters::show_to(ServedGroup& group, const GuidPrefix& process) {
    group.shown_to.insert(process);
    show(group);
}

void ReplayWriters::on_tool_found() {
    for (const auto& [key, group] : context_.groups.all()) {
        if (group->policy.hides_when_idle && group->state == ServedGroup::State::open &&
            !group->is_hidden)
            show(*group);
    }
}

void ReplayWriters::retract(const GroupKey& key) {
    const std::string name = writer_name(key);
    const auto& known = context_.entities.all(Side::replay);
    if (const auto id = known.find(name); id != known.end())
        retract(name, id->second, MonoTime::max());
}

void ReplayWriters::withdraw(EntityId id, std::vector<Unfinished> readers, MonoTime now) {
    leaving_[id] = {{}, after(now, Timing::progress), std::move(readers)};
}

bool ReplayWriters::awaits_acknowledgements(EntityId id, MonoTime now) const {
    const auto leaving = leaving_.find(id);
    const rtps::ReplayWriter* writer = participant_.replay_writer(id);
    if (leaving == leaving_.end() || writer == nullptr || now >= leaving->second.until)
        return false;
    return std::ranges::any_of(leaving->second.readers, [&](const Unfinished& one) {
        const auto status = writer->status(one.reader);
        return status && status->samples_sent > status->samples_acknowledged;
    });
}

void ReplayWriters::retract(const std::string& name, EntityId id, MonoTime now) {
    if (awaits_acknowledgements(id, now)) {
        leaving_.at(id).name = name;
        return;
    }
    const rtps::ReplayWriter* writer = participant_.replay_writer(id);
    if (const auto leaving = leaving_.extract(id); leaving && writer != nullptr) {
        for (const Unfinished& one : leaving.mapped().readers) {
            if (progress_.find(one.delivery, one.reader) == nullptr) continue;
            ArrivalSet missing(writer->unacknowledged(one.reader));
            missing.add(one.open);
            progress_.of(one.delivery, one.reader).miss_only(std::move(missing));
            progress_.save(one.delivery);
        }
    }
    if (context_.retract(Side::replay, id)) {
        progress_.forget_numbers(id);
        participant_.remove(id);
    }
    if (progress_.has_readers(id)) return;
    progress_.forget_writer(id);
    context_.release(Side::replay, name);
}

void ReplayWriters::forget_process(const GuidPrefix& process, bool may_return) {
    participant_.forget_process(process, may_return);
    for (const EntityId id : progress_.writers_of(process)) {
        const rtps::ReplayWriter* writer = participant_.replay_writer(id);
        if (may_return && writer != nullptr)
            progress_.save_numbers({id, rtps::forgotten_processes},
                                   writer->numbers(rtps::forgotten_processes));
    }
    progress_.forget_process(process);
    for (const auto& [key, group] : context_.groups.all())
        group->shown_to.erase(process);
}

void ReplayWriters::tick(MonoTime now) {
    std::vector<std::pair<std::string, EntityId>> gone;
    for (const auto& [id, leaving] : leaving_) {
        if (!awaits_acknowledgements(id, now)) gone.emplace_back(leaving.name, id);
    }
    for (const auto& [name, id] : gone)
        retract(name, id, now);
    for (const GuidPrefix& process : progress_.expired_processes(now))
        forget_process(process, true);
}

MonoTime ReplayWriters::next_deadline() const {
    MonoTime next = MonoTime::max();
    for (const auto& [id, leaving] : leaving_)
        next = std::min(next, leaving.until);
    return next;
}

}  // namespace durability::service
