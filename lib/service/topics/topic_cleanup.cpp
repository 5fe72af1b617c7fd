// The part of TopicManager that removes absent writers, empty groups and unused endpoints.
#include "discovery/peer_facts.hpp"
#include "service/core/endpoint_names.hpp"
#include "service/ingest/ingest.hpp"
#include "service/replay/replay.hpp"
#include "service/ros/diagnostics_writer.hpp"
#include "service/rules/observed_groups.hpp"
#include "service/topics/match_healer.hpp"
#include "service/topics/topic_manager.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <unordered_set>

namespace durability::service {

namespace {

// A writer behind a failed link, or one with a database, may return without some samples that were
// acknowledged. Only the sequence numbers in its group show then that these were not missed, and
// that the others are not new.
bool awaits_writer(const ServedGroup& group, const SourceTable& sources) {
    return std::ranges::any_of(group.authors, [&](const Guid& source) {
        const Publisher& publisher = sources.of(source);
        if (publisher.endpoint != Guid{}) return true;
        return publisher.end == Publisher::End::crash && !publisher.location.is_on_this_machine() &&
               !sources.is_fastdds(source) &&
               discovery::forgets_acknowledged(vendor::eclipse, group.meta.key.durability);
    });
}

}  // namespace

// No live peer is known to need longer than our lease. A later writer is taken out of retirement.
void TopicManager::on_announced(Now now) {
    if (absent_due_ != MonoTime::max())
        absent_due_ = after(now.mono, context_.config.network_lease);
}

MonoTime TopicManager::next_deadline() const {
    return std::min({absent_due_, owners_due_, retraction_due_});
}

void TopicManager::tick(Now now) {
    admit_standby_writers(now);
    // Finding unowned endpoints visits every group, so it is done once for many changes.
    if (ingest_.standby().take_removed())
        retraction_due_ = std::min(retraction_due_, after(now.mono, Timing::progress));
    if (now.mono >= retraction_due_) {
        retraction_due_ = MonoTime::max();
        retract_unowned(now);
    }
    if (is_announced(phase_) && now.mono >= owners_due_) retire_absent_owners(now);
    if (now.mono < absent_due_) return;
    absent_due_ = MonoTime::max();
    for (const auto& [key, group] : context_.groups.all())
        ingest_.writers().retire_absent(*group, now);
    // A dormant group may be served again, and then needs the records of its writers.
    if (dormant_.empty() && !is_loading() && !has_unread_files_) ingest_.writers().forget_unknown();
    retract_unowned(now);
}

// Under EXCLUSIVE ownership a weaker writer's samples wait for the stored owner to return. They
// must be in the store when late readers stop waiting for that owner.
void TopicManager::retire_absent_owners(Now now) {
    owners_due_ = MonoTime::max();
    for (const auto& [key, group] : context_.groups.all()) {
        if (key.ownership != OwnershipKind::exclusive) continue;
        const MonoTime until = replay_.facts().returning_until(*group, now.mono);
        if (now.mono >= until) {
            ingest_.writers().retire_absent(*group, now);
        } else {
            owners_due_ = std::min(owners_due_, until);
        }
    }
}

void TopicManager::retract_unowned(Now now) {
    const auto unowned = [this](Side side) {
        std::unordered_set<std::string> owned;
        std::unordered_set<std::string> given_up;
        for (const auto& [key, group] : context_.groups.all())
            std::ranges::move(endpoint_names(side, key), std::inserter(owned, owned.end()));
        for (const auto& [key, meta] : dormant_)
            std::ranges::move(endpoint_names(side, key), std::inserter(given_up, given_up.end()));
        if (side == Side::ingest) {
            for (const auto& [writer, key] : ingest_.standby().all())
                std::ranges::move(endpoint_names(side, key), std::inserter(owned, owned.end()));
            std::ranges::move(ingest_.streams().reader_names(), std::inserter(owned, owned.end()));
        } else if (context_.config.diagnostics) {
            owned.insert(std::string(DiagnosticsWriter::entity_name));
        }
        std::map<std::string, EntityId> ids = context_.entities.all(side);
        std::erase_if(ids, [&](const auto& entry) {
            return owned.contains(entry.first) || MatchHealer::owns(entry.first) ||
                   RosGraph::owns(entry.first) ||
                   (writers_may_return() && !given_up.contains(entry.first));
        });
        return ids;
    };
    for (const auto& [name, id] : unowned(Side::ingest))
        ingest_.readers().retract(name, id);
    for (const auto& [name, id] : unowned(Side::replay))
        replay_.writers().retract(name, id, now.mono);
    if constexpr (costly_invariants) check_invariants();
}

// Of a topic without samples nothing is stored. Its writers know our reader from an earlier run,
// and keep for it what they wrote meanwhile.
bool TopicManager::writers_may_return() const {
    return !is_announced(phase_) || absent_due_ != MonoTime::max();
}

void TopicManager::retract_if_refused(const discovery::EndpointData& writer) {
    if (!writers_may_return() || !ingest_.admission().refused().contains(writer.guid) ||
        ingest_.standby().all().contains(writer.guid))
        return;
    std::unordered_set<std::string> owned;
    for (const ServedGroup* group : context_.groups.of_topic(group_key(writer).topic))
        std::ranges::move(endpoint_names(Side::ingest, group->meta.key),
                          std::inserter(owned, owned.end()));
    for (const std::string& name : endpoint_names(Side::ingest, group_key(writer))) {
        const auto& known = context_.entities.all(Side::ingest);
        const auto id = known.find(name);
        if (id != known.end() && !owned.contains(name)) ingest_.readers().retract(name, id->second);
    }
}

void TopicManager::remove_unneeded(const store::EmptyGroups& empty, Now now) {
    if (phase_ == Phase::offline) return;
    const bool was_full = ingest_.opener().is_full();
    bool is_any_gone = false;
    for (const GroupKey& key : empty.keys) {
        ServedGroup* const group = context_.groups.find(key);
        if (group != nullptr && (is_needed(*group) || awaits_writer(*group, ingest_.sources()) ||
                                 replay_.guards_readers(*group, now.mono)))
            continue;
        const bool is_vacated = ingest_.moves().take_vacated(key) && group != nullptr;
        // Writers of the previous run may still return. The next sweep lists the group again.
        if (absent_due_ != MonoTime::max() && !is_vacated) continue;
        is_any_gone = true;
        if (group == nullptr) {
            remove_empty(key, ServeVerdict::serve, now);
            continue;
        }
        const EntityId replay_writer = group->replay.guid.entity;
        remove_empty(key, ServeVerdict::serve, now);
        if (is_vacated) replay_.writers().retract(writer_name(key), replay_writer, now.mono);
    }
    if (!is_any_gone) return;
    std::vector<ServedGroup*> alone;
    for (const auto& [key, group] : context_.groups.all()) {
        if (is_observed(*group) && kept_beside(context_.groups, key) == nullptr)
            alone.push_back(group.get());
    }
    for (ServedGroup* group : alone)
        withdraw(*group, ServeVerdict::too_weak, now);
    retract_unowned(now);
    if (was_full || !alone.empty()) serve_all(now);
}

void TopicManager::remove_empty(const GroupKey& key, ServeVerdict verdict, Now now) {
    if (ServedGroup* const group = context_.groups.find(key)) withdraw(*group, verdict, now);
    dormant_.erase(key);
    withheld_.erase(key);
    ingest_.losses().on_group_removed(key);
    ingest_.concerns().on_group_removed(key);
    if (auto erase = context_.access.forget_adoption(key))
        context_.commands.emplace_back(*std::move(erase));
    context_.commands.emplace_back(store::RemoveGroup{key});
}

void TopicManager::discard(ServedGroup& group, ServeVerdict verdict, Now now) {
    discarded_.insert_or_assign(group.meta.key, group.handle);
    withdraw(group, verdict, now);
}

void TopicManager::on_purged(GroupHandle handle, Now now) {
    const auto found = std::ranges::find_if(
        discarded_, [handle](const auto& entry) { return entry.second == handle; });
    if (found == discarded_.end()) return;
    const GroupKey key = discarded_.extract(found).key();
    // A new writer may have opened the group again.
    if (context_.groups.find(key) == nullptr) remove_empty(key, ServeVerdict::serve, now);
}

// The writers are freed of the daemon only by the disposal of its reader.
void TopicManager::on_stream(const std::string& topic, Now now) {
    std::vector<discovery::EndpointData> refused;
    for (ServedGroup* group : std::vector(context_.groups.of_topic(topic))) {
        if (!group->policy.skips_streams || group->state != ServedGroup::State::open) continue;
        for (const auto& [guid, writer] : group->writers)
            refused.push_back(writer.data);
        discard(*group, ServeVerdict::stream, now);
    }
    retract_unowned(now);
    for (const discovery::EndpointData& writer : refused)
        ingest_.readers().attach_echoes(writer);
}

bool TopicManager::displace_idle_group(Now now) {
    ServedGroup* oldest = nullptr;
    const auto rank = [](const ServedGroup& group) {
        return std::tuple(!group.writers.empty(), !group.is_idle(), group.opened);
    };
    for (const auto& [key, group] : context_.groups.all()) {
        if ((group->is_idle() || group->is_spent()) && group->state == ServedGroup::State::open &&
            (oldest == nullptr || rank(*group) < rank(*oldest)))
            oldest = group.get();
    }
    if (oldest == nullptr) return false;
    for (const auto& [guid, writer] : oldest->writers)
        displaced_.push_back(guid);
    const std::string name = writer_name(oldest->meta.key);
    const EntityId replay_writer = oldest->replay.guid.entity;
    if (oldest->is_idle()) {
        const GroupKey key = oldest->meta.key;
        remove_empty(key, ServeVerdict::no_room, now);
    } else {
        discard(*oldest, ServeVerdict::no_room, now);
    }
    replay_.writers().retract(name, replay_writer, now.mono);
    retraction_due_ = std::min(retraction_due_, after(now.mono, Timing::progress));
    return true;
}

void TopicManager::admit_standby_writers(Now now) {
    const auto& refused = ingest_.admission().refused();
    const auto admit = [&](const Guid& guid) {
        const discovery::EndpointData writer = refused.at(guid).data;
        ingest_.on_writer_found(writer, now);
        on_writers_admitted({writer}, now);
    };
    for (const Guid& guid : std::set<Guid>(ingest_.standby().with_data())) {
        const bool has_place = context_.groups.find(ingest_.standby().all().at(guid)) != nullptr ||
                               !ingest_.opener().is_full();
        // An idle group that is still being opened gives way in a later turn.
        if (!has_place && !displace_idle_group(now) && ingest_.opener().has_idle_group()) break;
        admit(guid);
        if (ServedGroup* group = context_.groups.of_writer(guid)) group->has_data = true;
    }
    for (const Guid& guid : std::exchange(displaced_, {})) {
        if (refused.contains(guid)) admit(guid);
    }
}

void TopicManager::on_emptied(GroupHandle handle) {
    if (const ServedGroup* group = context_.groups.find(handle))
        ingest_.losses().clear(group->meta.key);
}

void TopicManager::on_group_kept(const store::GroupKept& kept, Now now) {
    if (context_.groups.find(kept.meta.key) != nullptr) return;
    dormant_.insert_or_assign(kept.meta.key, kept.meta);
    open_dormant(now);
}

}  // namespace durability::service
