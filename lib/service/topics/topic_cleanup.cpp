// The part of TopicManager that removes absent writers, empty groups and unused endpoints.
#include "service/core/endpoint_names.hpp"
#include "service/ingest/ingest.hpp"
#include "service/replay/replay.hpp"
#include "service/topics/topic_manager.hpp"

#include <algorithm>
#include <iterator>
#include <unordered_set>

namespace durability::service {

// No live peer is known to need longer than our lease. A later writer is taken out of retirement.
void TopicManager::on_announced(Now now) {
    if (absent_due_ != MonoTime::max())
        absent_due_ = after(now.mono, context_.config.network_lease);
}

MonoTime TopicManager::next_deadline() const {
    return std::min(absent_due_, owners_due_);
}

void TopicManager::tick(Now now) {
    if (is_announced(phase_) && now.mono >= owners_due_) retire_absent_owners(now);
    if (now.mono < absent_due_) return;
    absent_due_ = MonoTime::max();
    for (const auto& [key, group] : context_.groups.all())
        ingest_.writers().retire_absent(*group, now);
    // A dormant group may be served again, and then needs the records of its writers.
    if (dormant_.empty() && !is_loading()) ingest_.writers().forget_unknown();
    retract_unowned(now);
}

// Under EXCLUSIVE ownership a weaker writer's samples wait for the stored owner to return. They
// must be in the store when late readers stop waiting for that owner.
void TopicManager::retire_absent_owners(Now now) {
    owners_due_ = MonoTime::max();
    for (const auto& [key, group] : context_.groups.all()) {
        if (key.ownership != OwnershipKind::exclusive) continue;
        const MonoTime until = replay_.facts().returning_until(*group);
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
            owned.insert(std::string(RosGraph::reader_name));
            owned.insert(std::string(RosGraph::writer_name));
        }
        std::map<std::string, EntityId> ids = context_.entities.all(side);
        std::erase_if(ids, [&](const auto& entry) {
            return owned.contains(entry.first) ||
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
    if (!writers_may_return() || !ingest_.admission().refused().contains(writer.guid)) return;
    std::unordered_set<std::string> owned;
    for (const ServedGroup* group : context_.groups.of_topic(writer.topic))
        std::ranges::move(endpoint_names(Side::ingest, group->meta.key),
                          std::inserter(owned, owned.end()));
    for (const std::string& name : endpoint_names(Side::ingest, group_key(writer))) {
        const auto& known = context_.entities.all(Side::ingest);
        const auto id = known.find(name);
        if (id != known.end() && !owned.contains(name)) ingest_.readers().retract(name, id->second);
    }
}

void TopicManager::remove_unneeded(const store::EmptyGroups& empty, Now now) {
    // Writers of the previous run may still return. The next sweep lists the groups again.
    if (absent_due_ != MonoTime::max() || phase_ == Phase::offline) return;
    const bool was_full = ingest_.opener().is_full();
    bool is_any_gone = false;
    for (const GroupKey& key : empty.keys) {
        ServedGroup* const group = context_.groups.find(key);
        if (group != nullptr && is_needed(*group)) continue;
        if (group != nullptr) withdraw(*group, ServeVerdict::serve, now);
        dormant_.erase(key);
        withheld_.erase(key);
        if (auto erase = context_.access.forget_adoption(key))
            context_.commands.emplace_back(*std::move(erase));
        context_.commands.emplace_back(store::RemoveGroup{key});
        is_any_gone = true;
    }
    if (!is_any_gone) return;
    retract_unowned(now);
    if (was_full) serve_all(now);
}

void TopicManager::on_group_kept(const store::GroupKept& kept, Now now) {
    if (context_.groups.find(kept.meta.key) != nullptr) return;
    dormant_.insert_or_assign(kept.meta.key, kept.meta);
    open_dormant(now);
}

}  // namespace durability::service
