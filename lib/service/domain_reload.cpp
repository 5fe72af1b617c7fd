// What becomes of a domain's topics when the configuration is reloaded (semantics.md, section 3):
// the same as a restart would make of them, at once.
#include "service/contract_resolver.hpp"
#include "service/core/crash_cover.hpp"
#include "service/domain_service.hpp"
#include "service/ingest/ingest.hpp"
#include "service/key_finders.hpp"
#include "service/replay/replay.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace durability::service {
namespace {

const TopicRule* rule_of(const Config& config, const GroupKey& key) {
    return find_rule(config.topics, key.topic, key.type, key.partitions);
}

}  // namespace

std::vector<TopicEffect> DomainService::reload(Config next, Now now) {
    std::vector<TopicEffect> effects;
    const auto note = [&](const GroupKey& key, TopicEffect::Kind kind) {
        effects.push_back({options_.domain, key.topic, key.type, kind});
    };
    take_samples(now);
    ingest_->flush(now);
    // Rules are pointed at: the old ones live until nobody does.
    const Config before = std::exchange(options_.config, std::move(next));
    const Config& config = options_.config;
    tell_store(before);
    services_->set_priority(config.replay.priority);

    std::set<GroupKey> known;
    std::vector<ServedGroup*> groups;
    for (const auto& [key, group] : groups_.all()) {
        known.insert(key);
        groups.push_back(group.get());
    }
    std::vector<ServedGroup*> cover_changed;
    bool is_any_withdrawn = false;
    std::vector<discovery::EndpointData> not_served;
    for (ServedGroup* group : groups) {
        const GroupKey key = group->meta.key;
        const TopicRule* rule = rule_of(config, key);
        const ServeVerdict verdict = judge_qos(rule, key, group->meta.qos);
        if (verdict != ServeVerdict::serve) {
            is_any_withdrawn = true;
            auto writers = withdraw(*group, rule, verdict, now);
            std::move(writers.begin(), writers.end(), std::back_inserter(not_served));
            note(key, TopicEffect::Kind::not_served);
            continue;
        }
        StorageKind storage = resolve_storage(rule, key.durability);
        // A rule that says what the one before said moves nothing that a start left in its place.
        if (storage == resolve_storage(group->rule, key.durability))
            storage = storage_of_stored(rule, group->meta);
        const bool moves = std::exchange(group->meta.storage, storage) != storage;
        if (is_crash_cover(*group) != is_crash_cover(rule, key.durability))
            cover_changed.push_back(group);
        group->rule = rule;
        if (moves) {
            note(key,
                 storage == StorageKind::disk ? TopicEffect::Kind::to_disk
                                              : TopicEffect::Kind::to_memory);
        }
        if (follow_rule(*group, moves)) note(key, TopicEffect::Kind::contract);
    }
    open_dormant(now);
    if (is_any_withdrawn) retract_unowned(now);
    for (const discovery::EndpointData& writer : not_served)
        ingest_->readers().attach_echoes(writer);
    serve_all(now);
    for (ServedGroup* group : cover_changed) {
        if (group->types.settled) replay_->announce(*group, now);
    }
    replay_->retry_refused(now);
    replay_->wake_waiting();
    for (const auto& [key, group] : groups_.all()) {
        if (!known.contains(key)) note(key, TopicEffect::Kind::served);
    }
    if (access_of(before, options_.domain) != access_of(config, options_.domain)) {
        gate_.follow();
        for (const auto& participant : participants_)
            participant->drop_refused();
    }
    return effects;
}

void DomainService::serve_all(Now now) {
    open_dormant(now);
    on_writers_admitted(ingest_->follow_rules(now), now);
    open_exact_rules(now);
}

// Before any group is opened under the new rules.
void DomainService::tell_store(const Config& before) {
    store::Reconfigure command{options_.config.limits, key_finders(options_.config), {}};
    for (const auto& [key, group] : groups_.all()) {
        if (key_layout(before, key) == key_layout(options_.config, key)) continue;
        if (group->state == ServedGroup::State::open) types_->on_layout_changed(*group);
        command.keys_changed.push_back(key);
    }
    commands_.emplace_back(std::move(command));
}

bool DomainService::follow_rule(ServedGroup& group, bool moves) {
    const ResolvedContract wanted =
        resolve(group.rule, group.meta.qos.durability_service, options_.config.default_contract);
    // One that the store is still asked for may not be this one.
    const bool is_same = group.ticket == 0 && wanted.contract == group.meta.contract &&
                         wanted.source == group.meta.contract_source;
    const bool differs = wanted.contract != group.meta.contract;
    if (!is_same || moves) ingest_->opener().change_contract(group, wanted);
    for (const auto& [guid, writer] : group.writers)
        ingest_->writers().update_qos(group, writer, wanted.contract);
    return differs;
}

std::vector<discovery::EndpointData> DomainService::withdraw(ServedGroup& group,
                                                             const TopicRule* rule,
                                                             ServeVerdict verdict,
                                                             Now now) {
    replay_->withdraw(group, now);
    types_->forget(group);
    auto writers = ingest_->withdraw(group, rule, verdict, now);
    GroupMeta meta = group.meta;
    // What a writer brought and the store could not open is not stored.
    const bool is_stored =
        group.state != ServedGroup::State::failed || group.origin == ServedGroup::Origin::store;
    groups_.remove(group);
    if (is_stored) dormant_.insert_or_assign(meta.key, std::move(meta));
    return writers;
}

// Groups that are stored and not served.
void DomainService::open_dormant(Now now) {
    for (auto at = dormant_.begin(); at != dormant_.end();) {
        const auto one = at++;
        if (!is_served(one->second)) continue;
        open_stored(one->second, now);
        // Else there was no room for it.
        if (groups_.find(one->first) == nullptr) continue;
        dormant_.erase(one);
    }
}

}  // namespace durability::service
