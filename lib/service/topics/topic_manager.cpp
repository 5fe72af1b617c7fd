#include "service/topics/topic_manager.hpp"

#include "types/topic_keys.hpp"

#include "base/invariant.hpp"
#include "config/rule_lookup.hpp"
#include "discovery/matching.hpp"
#include "service/ingest/ingest.hpp"
#include "service/replay/replay.hpp"
#include "service/rules/crash_cover.hpp"
#include "service/rules/key_finders.hpp"
#include "service/rules/observed_groups.hpp"
#include "service/rules/rule_quota.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace durability::service {
namespace {

// True also for no rule.
bool is_in(std::span<const TopicRule> rules, const TopicRule* rule) {
    const std::less<> precedes;
    return rule == nullptr ||
           (!precedes(rule, rules.data()) && precedes(rule, std::to_address(rules.end())));
}

// Apart from those that select what a changed rule does, both lists have the same rules in the same
// order.
std::map<const TopicRule*, const TopicRule*> unchanged_rules(std::span<const TopicRule> before,
                                                             std::span<const TopicRule> after,
                                                             std::span<const TopicRule> changed) {
    const auto is_unchanged = [&](const TopicRule& rule) {
        return std::ranges::none_of(changed,
                                    std::bind_front(config::have_same_selection, std::cref(rule)));
    };
    std::map<const TopicRule*, const TopicRule*> successors;
    auto next = after.begin();
    for (const TopicRule& rule : before) {
        if (!is_unchanged(rule)) continue;
        next = std::find_if(next, after.end(), is_unchanged);
        if (next == after.end()) break;
        successors.emplace_hint(successors.end(), &rule, &*next++);
    }
    return successors;
}

bool is_exact(const TopicRule& rule) {
    return rule.keyed != KeyedChoice::automatic && rule.serve != ServeKind::never &&
           !is_pattern(rule.topic) && !is_pattern(rule.type);
}

// The group that such a rule names.
GroupKey key_of(const TopicRule& rule, const TopicAccess& access) {
    GroupKey key;
    key.protection = access.protection_of(rule.topic);
    key.topic = rule.topic;
    key.type = rule.type;
    key.keyed = rule.keyed == KeyedChoice::yes;
    if (!rule.partition.empty() && !is_pattern(rule.partition)) key.partitions = {rule.partition};
    key.durability = weakest_served(&rule);
    return key;
}

}  // namespace

TopicManager::TopicManager(Context& context,
                           DomainOptions& options,
                           const Phase& phase,
                           const participant::Participant& replay_participant,
                           Ingest& ingest,
                           Replay& replay,
                           GroupTypes& types)
    : context_(context),
      phase_(phase),
      replay_participant_(replay_participant),
      ingest_(ingest),
      replay_(replay),
      types_(types),
      is_successor_(options.last_ticket != 0),
      has_unread_files_(options.has_unread_folders),
      given_types_(std::move(options.given_types)) {}

void TopicManager::start(std::vector<store::OpenedGroup> stored, bool has_records, Now now) {
    // Without an earlier run, no writer can return.
    if (has_records || !stored.empty())
        absent_due_ = after(now.mono, context_.config.network_lease);
    for (store::OpenedGroup& group : stored)
        dormant_.emplace(group.meta.key, std::move(group.meta));
    open_dormant(now);
    open_exact_rules(context_.config.topics, now);
}

// Observed groups come last, because each needs a kept group beside it. They keep their contract.
void TopicManager::open_dormant(Now now) {
    if (phase_ == Phase::offline) return;
    std::vector<GroupKey> keys;
    for (const auto& [key, meta] : dormant_)
        keys.push_back(key);
    std::stable_partition(
        keys.begin(), keys.end(), [this](const GroupKey& key) { return !is_too_weak(key); });
    for (const GroupKey& key : keys) {
        if (discarded_.contains(key) || withhold(key, now)) continue;
        const TopicRule* rule = find_rule(context_.config.topics, key);
        GroupMeta meta = dormant_.at(key);
        if (judge_beside(context_.groups, rule, key, meta.qos) != ServeVerdict::serve) continue;
        // A changed rule wins over the stored contract (semantics.md, section 3).
        if (!is_too_weak(key)) {
            const ResolvedContract wanted =
                resolve_group(rule, meta, context_.config.default_contract);
            wanted.apply_to(meta);
            meta.storage = storage_of_stored(rule, meta);
        }
        if (ingest_.opener().is_full()) displace_idle_group(now);
        ingest_.opener().open(std::move(meta), ServedGroup::Origin::store, now);
        // At limits.served_groups the group stays dormant.
        if (context_.groups.find(key) != nullptr) dormant_.erase(key);
    }
}

bool TopicManager::is_too_weak(const GroupKey& key) const {
    return key.durability < weakest_served(find_rule(context_.config.topics, key));
}

// A topic's kept group is stored only with its first sample, so a start may find an observed group
// alone.
bool TopicManager::has_dormant_observed_group(const std::string& topic) const {
    GroupKey first;
    first.topic = topic;
    for (auto at = dormant_.lower_bound(first); at != dormant_.end() && at->first.topic == topic;
         ++at) {
        if (is_too_weak(at->first)) return true;
    }
    return false;
}

bool TopicManager::withhold(const GroupKey& key, Now now) {
    const auto obstacle = context_.access.obstacle(key);
    if (!obstacle) return false;
    if (!withheld_.insert(key).second) return true;
    context_.commands.emplace_back(store::WithholdGroup{key});
    if (ingest_.opener().report_denial(key, now)) return true;
    context_.events.report_always(
        context_.domain_event(
            EventKind::TopicWithheld,
            {{"topic", key.topic}, {"reason", obstacle->reason}, {"cure", obstacle->cure}}),
        now);
    return true;
}

Result<std::uint64_t> TopicManager::adopt(const std::string& topic, Now now) {
    std::vector<GroupKey> keys;
    for (const auto& [key, meta] : dormant_) {
        if (key.topic != topic) continue;
        if (const auto denied = context_.access.denial(key))
            return fail(Errc::permission, denied->reason + "; " + denied->cure);
        if (context_.access.withholding(key)) keys.push_back(key);
    }
    if (keys.empty()) return 0;
    for (const GroupKey& key : keys) {
        context_.commands.emplace_back(context_.access.adopt(key));
        context_.commands.emplace_back(store::WithholdGroup{key, false});
        withheld_.erase(key);
    }
    context_.events.report_always(
        context_.domain_event(EventKind::TopicAdopted,
                              {{"topic", topic}, {"groups", std::to_string(keys.size())}}),
        now);
    open_dormant(now);
    return keys.size();
}

void TopicManager::open_exact_rules(std::span<const TopicRule> rules, Now now) {
    if (phase_ == Phase::offline) return;
    for (const TopicRule& rule : rules) {
        if (!is_exact(rule)) continue;
        GroupMeta meta;
        meta.key = key_of(rule, context_.access);
        meta.qos.durability = meta.key.durability;
        meta.qos.reliability = ReliabilityKind::reliable;
        resolve_group(&rule, meta, context_.config.default_contract).apply_to(meta);
        meta.storage = resolve_storage(&rule, meta.key.durability);
        ingest_.opener().open(std::move(meta), ServedGroup::Origin::rule, now);
    }
}

bool TopicManager::is_needed(const ServedGroup& group) const {
    if (group.state != ServedGroup::State::open || group.ticket != 0 || !group.writers.empty() ||
        context_.peer_sync->is_fetching(group.meta.key.topic, MonoTime::max()))
        return true;
    return std::ranges::any_of(context_.config.topics, [&](const TopicRule& rule) {
        return is_exact(rule) && key_of(rule, context_.access) == group.meta.key;
    });
}

void TopicManager::serve_all(Now now) {
    serve_by(context_.config.topics, now);
}

void TopicManager::serve_by(std::span<const TopicRule> rules, Now now) {
    open_dormant(now);
    on_writers_admitted(ingest_.follow_rules(now), now);
    open_exact_rules(rules, now);
}

bool TopicManager::is_loading() const {
    return std::ranges::any_of(context_.groups.all(), [](const auto& entry) {
        const ServedGroup& group = *entry.second;
        return group.state == ServedGroup::State::opening &&
               group.origin != ServedGroup::Origin::writer;
    });
}

void TopicManager::on_group_opened(const store::GroupOpened& opened, Now now) {
    if (opened.result) replay_.progress().note_arrivals(opened.last_arrival, now.mono);
    if (opened.result && opened.result->has_unread_files) has_unread_files_ = true;
    if (ServedGroup* group = ingest_.on_group_opened(opened, now)) {
        const bool is_inherited = is_successor_ && phase_ != Phase::serving &&
                                  group->origin == ServedGroup::Origin::store;
        if (!is_inherited) ingest_.opener().report_served(*group, now);
        give_type(*group);
        dormant_.erase(group->meta.key);
        // The group's stored writers get one lease to return.
        if (!opened.result->writers.empty())
            absent_due_ = after(now.mono, context_.config.network_lease);
        if (group->meta.key.ownership == OwnershipKind::exclusive) owners_due_ = now.mono;
        replay_.open(*group, now);
        if (group->writers.empty()) {
            for (const auto* writer : ingest_.writers().daemon_writers_of(*group))
                note_copied_type(*group, *writer, now);
        }
        types_.on_group_opened(*group, now);
        // Readers that waited for the first writer can describe a key that the writer does not.
        const discovery::Sedp& sedp = replay_participant_.sedp();
        for (const Guid& guid : sedp.of_topic(group->meta.key.topic)) {
            if (const auto* reader = sedp.find_reader(guid)) note_reader_type(*reader, now);
        }
        if (has_dormant_observed_group(group->meta.key.topic)) open_dormant(now);
    }
    announce_settled(now);
}

std::set<GroupKey> TopicManager::groups_under(std::span<const TopicRule> rules) const {
    std::set<GroupKey> keys;
    for (const auto& entry : context_.groups.all()) {
        const auto names_it = [&](const TopicRule& rule) {
            return config::matches_name(rule, entry.first.topic);
        };
        if (rules.empty() || std::ranges::any_of(rules, names_it)) keys.insert(entry.first);
    }
    return keys;
}

std::vector<TopicEffect> TopicManager::reload(const Config& before,
                                              std::span<const TopicRule> changed,
                                              Now now) {
    std::vector<TopicEffect> effects;
    const auto note = [&](const GroupKey& key, TopicEffect::Kind kind) {
        effects.push_back({context_.domain, key.topic, key.type, kind});
    };
    const std::set<GroupKey> known = groups_under(changed);
    if (!changed.empty()) {
        const auto successors = unchanged_rules(before.topics, context_.config.topics, changed);
        for (const auto& [key, group] : context_.groups.all()) {
            if (const auto same = successors.find(group->rule); same != successors.end())
                set_rule(*group, same->second);
        }
    }
    reconfigure_store(before, known);
    std::vector<std::pair<ServedGroup*, ServePolicy>> policies_before;  // of those that change
    bool is_any_withdrawn = false;
    std::vector<discovery::EndpointData> not_served;
    std::vector<GroupKey> keys(known.begin(), known.end());
    std::stable_partition(
        keys.begin(), keys.end(), [this](const GroupKey& key) { return !is_too_weak(key); });
    for (const GroupKey& key : keys) {
        ServedGroup* const group = context_.groups.find(key);
        const TopicRule* rule = find_rule(context_.config.topics, key);
        const ServeVerdict verdict = judge_beside(context_.groups, rule, key, group->meta.qos);
        if (verdict != ServeVerdict::serve) {
            is_any_withdrawn = true;
            for (const auto& [guid, writer] : group->writers)
                not_served.push_back(writer.data);
            withdraw(*group, verdict, now);
            note(key, TopicEffect::Kind::not_served);
            continue;
        }
        if (group->policy != policy_of(rule, key.durability))
            policies_before.emplace_back(group, group->policy);
        for (const TopicEffect::Kind change : apply_rule(*group, rule))
            note(key, change);
    }
    for (const auto& [group, policy] : policies_before)
        replay_.on_policy_changed(*group, policy, now);
    open_dormant(now);
    if (is_any_withdrawn) retract_unowned(now);
    for (const discovery::EndpointData& writer : not_served)
        ingest_.readers().attach_echoes(writer);
    serve_by(changed.empty() ? context_.config.topics : changed, now);
    replay_.retry_refused(now);
    replay_.wake_waiting();
    for (const auto& [key, group] : context_.groups.all())
        invariant(is_in(context_.config.topics, group->rule),
                  "no group keeps a rule of the old config");
    for (const GroupKey& key : groups_under(changed)) {
        if (!known.contains(key)) note(key, TopicEffect::Kind::served);
    }
    return effects;
}

// Before any group is opened under the new rules.
void TopicManager::reconfigure_store(const Config& before, const std::set<GroupKey>& keys) {
    store::Reconfigure command{context_.config.limits,
                               key_finders(context_.config),
                               {},
                               context_.peer_sync->has_members()};
    for (const GroupKey& key : keys) {
        if (key_layout(before, key) == key_layout(context_.config, key)) continue;
        ServedGroup* const group = context_.groups.find(key);
        if (group->state == ServedGroup::State::open) types_.on_layout_changed(*group);
        command.keys_changed.push_back(key);
    }
    context_.commands.emplace_back(std::move(command));
}

std::vector<TopicEffect::Kind> TopicManager::apply_rule(ServedGroup& group, const TopicRule* rule) {
    using Kind = TopicEffect::Kind;
    std::vector<Kind> changes;
    if (is_too_weak(group.meta.key)) {
        if (!is_observed(group)) changes.push_back(Kind::not_served);
        set_rule(group, rule);
        return changes;
    }
    if (is_observed(group)) changes.push_back(Kind::served);
    StorageKind storage = resolve_storage(rule, group.meta.key.durability);
    // An unchanged storage setting does not move a group that the start left in place.
    if (storage == resolve_storage(group.rule, group.meta.key.durability))
        storage = storage_of_stored(rule, group.meta);
    const bool moves = std::exchange(group.meta.storage, storage) != storage;
    if (moves) changes.push_back(storage == StorageKind::disk ? Kind::to_disk : Kind::to_memory);
    const bool is_stored_otherwise = flush_of(group.rule) != flush_of(rule) ||
                                     versions_of(group.rule) != versions_of(rule) ||
                                     lacks_rule(group.rule, group.meta.key.durability) !=
                                         lacks_rule(rule, group.meta.key.durability);
    set_rule(group, rule);
    const ResolvedContract wanted =
        resolve_group(group.rule, group.meta, context_.config.default_contract);
    // A pending request to the store may carry another contract.
    const bool is_same = group.ticket == 0 && wanted.contract == group.meta.contract &&
                         wanted.source == group.meta.contract_source;
    if (wanted.contract != group.meta.contract) changes.push_back(Kind::contract);
    if (!is_same || moves || is_stored_otherwise) ingest_.opener().change_contract(group, wanted);
    for (const auto& [guid, writer] : group.writers)
        ingest_.writers().update_qos(group, writer, wanted.contract);
    return changes;
}

void TopicManager::withdraw(ServedGroup& group, ServeVerdict verdict, Now now) {
    replay_.withdraw(group, now);
    types_.forget(group);
    ingest_.withdraw(group, verdict, now);
    if (discarded_.contains(group.meta.key)) ingest_.writers().discard(group, now);
    // What a writer brought and the store could not open is not stored.
    const bool is_stored =
        group.state != ServedGroup::State::failed || group.origin == ServedGroup::Origin::store;
    if (is_stored) dormant_.insert_or_assign(group.meta.key, group.meta);
    context_.groups.remove(group);
}

void TopicManager::describe_type(const std::string& topic, TypeGiven given) {
    std::vector<TypeGiven>& types = given_types_[topic];
    std::erase_if(types, [&](const TypeGiven& other) { return other.type == given.type; });
    types.push_back(std::move(given));
    for (ServedGroup* group : context_.groups.of_topic(topic)) {
        if (group->state == ServedGroup::State::open) give_type(*group);
    }
}

// A given type applies only to a group without a description. A group with a type hash was split
// off because its writers describe another type.
void TopicManager::give_type(ServedGroup& group) {
    const auto topic = given_types_.find(group.meta.key.topic);
    if (topic == given_types_.end() || !group.meta.key.type_hash.empty()) return;
    if (types::described_type(group.meta)) return;
    const auto given = std::ranges::find(topic->second, group.meta.key.type, &TypeGiven::type);
    if (given != topic->second.end()) types_.describe(group, given->information, given->objects);
    replay_.wake_waiting();
}

void TopicManager::note_writer_type(const discovery::EndpointData& writer, Now now) {
    ServedGroup* group = context_.groups.of_writer(writer.guid);
    if (group == nullptr || group->state != ServedGroup::State::open) return;
    types_.on_writer_found(*group, writer, now);
    announce_settled(now);
}

void TopicManager::note_copied_type(ServedGroup& group,
                                    const discovery::EndpointData& writer,
                                    Now now) {
    if (group.types.state == GroupType::State::untold && !types::described_type(group.meta))
        types_.on_writer_found(group, writer, now);
}

void TopicManager::note_reader_type(const discovery::EndpointData& reader, Now now) {
    for (ServedGroup* group : context_.groups.of_topic(reader.topic)) {
        if (group->state == ServedGroup::State::open &&
            !is_service(replay_participant_, reader.guid.prefix, ServiceRole::ingest) &&
            replay_.facts().matches(*group, reader))
            types_.on_reader_found(*group, reader, now);
    }
}

void TopicManager::on_writers_admitted(const std::vector<discovery::EndpointData>& writers,
                                       Now now) {
    for (const discovery::EndpointData& writer : writers) {
        note_writer_type(writer, now);
        replay_.on_writer_found(writer.guid, now);
    }
}

void TopicManager::announce_settled(Now now) {
    while (const auto handle = types_.next_settled()) {
        if (ServedGroup* group = context_.groups.find(*handle)) replay_.announce(*group, now);
    }
}

void TopicManager::check_invariants() const {
    for (const auto& [key, group] : context_.groups.all()) {
        invariant(group->state != ServedGroup::State::opening || group->ticket != 0,
                  "a group that is being opened has a pending request to the store");
        if (group->state != ServedGroup::State::open) continue;
        invariant(replay_participant_.replay_writer(group->replay.guid.entity) != nullptr,
                  "a group that is open has its replay writer");
        invariant(!dormant_.contains(key), "a group that is open is not dormant");
    }
}

}  // namespace durability::service
