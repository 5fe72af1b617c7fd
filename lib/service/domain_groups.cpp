// Groups that a domain has to open before it serves, those that nobody needs any more, and
// endpoints that no group has.
#include "base/invariant.hpp"
#include "service/domain_service.hpp"
#include "service/endpoint_names.hpp"
#include "service/ingest/ingest.hpp"
#include "service/replay/replay.hpp"

#include <algorithm>
#include <tuple>
#include <unordered_set>
#include <utility>

namespace durability::service {

bool DomainService::is_starting() const {
    return std::ranges::any_of(groups_.all(), [](const auto& entry) {
        const ServedGroup& group = *entry.second;
        return group.state == ServedGroup::State::opening &&
               group.origin != ServedGroup::Origin::writer;
    });
}

void DomainService::retract_unowned(Now now) {
    const auto unowned = [this](Side side) {
        std::unordered_set<std::string> owned;
        std::unordered_set<std::string> given_up;
        for (const auto& [key, group] : groups_.all()) {
            for (std::string& name : endpoint_names(side, key))
                owned.insert(std::move(name));
        }
        for (const auto& [key, meta] : dormant_) {
            for (std::string& name : endpoint_names(side, key))
                given_up.insert(std::move(name));
        }
        if (side == Side::ingest) {
            owned.insert(std::string(RosGraph::reader_name));
            owned.insert(std::string(RosGraph::writer_name));
        }
        std::map<std::string, EntityId> ids = entities_.all(side);
        std::erase_if(ids, [&](const auto& entry) {
            return owned.contains(entry.first) ||
                   (may_be_met_again() && !given_up.contains(entry.first));
        });
        return ids;
    };
    for (const auto& [name, id] : unowned(Side::ingest))
        ingest_->readers().retract(name, id);
    for (const auto& [name, id] : unowned(Side::replay))
        replay_->writers().retract(name, id, now.mono);
    costly_invariant(
        [this] {
            return std::ranges::all_of(groups_.all(), [this](const auto& entry) {
                const ServedGroup& group = *entry.second;
                return group.state != ServedGroup::State::open ||
                       participants_[Side::replay]->replay_writer(group.replay.guid.entity) !=
                           nullptr;
            });
        },
        "a group that is open has its replay writer");
}

// Of a topic without samples nothing is stored. Its writers know our reader from an earlier run,
// and keep for it what they wrote meanwhile.
bool DomainService::may_be_met_again() const {
    return !announced_ || absent_due_ != MonoTime::max();
}

// The rules may have served it in an earlier run: its writer waits for nobody.
void DomainService::retract_for(const discovery::EndpointData& unserved) {
    if (!may_be_met_again()) return;
    std::unordered_set<std::string> owned;
    for (const ServedGroup* group : groups_.of_topic(unserved.topic)) {
        for (std::string& name : endpoint_names(Side::ingest, group->meta.key))
            owned.insert(std::move(name));
    }
    for (const std::string& name : endpoint_names(Side::ingest, group_key(unserved))) {
        const auto& known = entities_.all(Side::ingest);
        const auto id = known.find(name);
        if (id != known.end() && !owned.contains(name))
            ingest_->readers().retract(name, id->second);
    }
}

bool DomainService::is_needed(const ServedGroup& group) const {
    return group.state != ServedGroup::State::open || group.ticket != 0 || !group.writers.empty() ||
           is_named(group.meta.key);
}

void DomainService::let_go(const store::EmptyGroups& empty, Now now) {
    // Writers that lived when the daemon went may still be met; the next sweep says it again.
    if (absent_due_ != MonoTime::max()) return;
    const bool was_full = ingest_->opener().is_full();
    bool is_any_gone = false;
    for (const GroupKey& key : empty.keys) {
        ServedGroup* const group = groups_.find(key);
        if (group != nullptr && is_needed(*group)) continue;
        if (group != nullptr) std::ignore = withdraw(*group, group->rule, ServeVerdict::serve, now);
        dormant_.erase(key);
        commands_.emplace_back(store::RemoveGroup{key});
        is_any_gone = true;
    }
    if (!is_any_gone) return;
    retract_unowned(now);
    if (was_full) serve_all(now);
}

void DomainService::take_back(const store::GroupKept& kept, Now now) {
    if (groups_.find(kept.meta.key) != nullptr) return;
    dormant_.insert_or_assign(kept.meta.key, kept.meta);
    open_dormant(now);
}

}  // namespace durability::service
