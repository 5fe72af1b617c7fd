#include "service/ingest/group_opener.hpp"

#include "base/text.hpp"
#include "discovery/peer_facts.hpp"
#include "service/rules/crash_cover.hpp"
#include "service/rules/observed_groups.hpp"
#include "service/rules/rule_quota.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

constexpr Duration retry_interval = std::chrono::seconds{2};

std::string describe(const Contract& contract) {
    const auto limit = [](std::uint64_t value) {
        return value == unlimited ? std::string("unlimited") : fmt::format("{}", value);
    };
    std::string text =
        fmt::format("{} depth {} max_samples {} max_instances {} max_samples_per_instance {}",
                    name(contract.history),
                    contract.depth,
                    limit(contract.max_samples),
                    limit(contract.max_instances),
                    limit(contract.max_samples_per_instance));
    if (contract.max_bytes != unlimited) text += fmt::format(" max_bytes {}", contract.max_bytes);
    if (contract.max_age != infinite_duration)
        text += fmt::format(" max_age {}s", contract.max_age / std::chrono::seconds{1});
    if (contract.cleanup_delay != infinite_duration)
        text += " cleanup_delay " + format_duration(contract.cleanup_delay);
    return text;
}

}  // namespace

void GroupOpener::open(GroupMeta meta, ServedGroup::Origin origin, Now now) {
    if (context_.groups.find(meta.key) != nullptr || report_denial(meta.key, now)) return;
    if (is_full()) {
        context_.report(
            make_event(EventKind::ResourceLimit,
                       {{"limit", "limits.served_groups"},
                        {"topic", meta.key.topic},
                        {"value", std::to_string(context_.config.limits.served_groups)}}),
            "served_groups",
            now);
        return;
    }
    ServedGroup& group = context_.groups.add(std::move(meta));
    group.origin = origin;
    group.protection = context_.access.protection_of(group.meta.key.topic);
    // The group takes new samples again, for which the operator has not vouched.
    if (group.protection == group.meta.key.protection) {
        if (auto erase = context_.access.forget_adoption(group.meta.key))
            context_.commands.emplace_back(*std::move(erase));
    }
    set_rule(group, find_rule(context_.config.topics, group.meta.key));
    ask_store(group, group.meta);
}

ServedGroup* GroupOpener::open_for(const discovery::EndpointData& writer,
                                   const GroupKey& key,
                                   Now now) {
    if (ServedGroup* group = context_.groups.find(key)) return group;
    report_mismatch(key, writer.guid, now);
    open(unopened(writer, key).meta, ServedGroup::Origin::writer, now);
    return context_.groups.find(key);
}

ServedGroup GroupOpener::unopened(const discovery::EndpointData& writer,
                                  const GroupKey& key) const {
    ServedGroup group;
    GroupMeta& meta = group.meta;
    meta.key = key;
    set_rule(group, find_rule(context_.config.topics, key));
    meta.qos = writer.qos;
    meta.qos.durability_service = discovery::requested_retention(writer.vendor, writer.qos);
    meta.disable_positive_acks = writer.disable_positive_acks;
    resolve_group(group.rule, meta, context_.config.default_contract).apply_to(meta);
    meta.storage = resolve_storage(group.rule, writer.qos.durability);
    // Observed samples must last as long as those that they outdate.
    if (const ServedGroup* kept = kept_beside(context_.groups, key);
        kept != nullptr && is_observed(group))
        meta.storage = kept->meta.storage;
    return group;
}

bool GroupOpener::has_idle_group() const {
    return std::ranges::any_of(context_.groups.all(), [](const auto& entry) {
        return entry.second->is_idle() || entry.second->is_spent();
    });
}

void GroupOpener::change_contract(ServedGroup& group, const ResolvedContract& contract) {
    GroupMeta meta = group.meta;
    contract.apply_to(meta);
    // An open group goes by the old one until the store has answered.
    if (group.state != ServedGroup::State::open) group.meta = meta;
    ask_store(group, std::move(meta));
}

void GroupOpener::ask_store(ServedGroup& group, GroupMeta meta) {
    if (group.state == ServedGroup::State::failed) group.state = ServedGroup::State::opening;
    readers_.reserve(group);
    group.ticket = context_.next_ticket();
    asked_.emplace(group.ticket, group.meta.key);
    context_.commands.emplace_back(
        store::OpenGroup{group.ticket,
                         std::move(meta),
                         flush_of(group.rule),
                         versions_of(group.rule),
                         losses_.unconfirmed(group.meta.key),
                         lacks_rule(group.rule, group.meta.key.durability)});
}

ServedGroup* GroupOpener::on_group_opened(const store::GroupOpened& opened, Now now) {
    const auto asked = asked_.extract(opened.ticket);
    if (!asked) return nullptr;
    ServedGroup* const found = context_.groups.find(asked.mapped());
    // The group was withdrawn meanwhile, or the store was asked once more: the last answer counts.
    if (found == nullptr || found->ticket != opened.ticket) return nullptr;
    ServedGroup& group = *found;
    group.ticket = 0;
    if (!opened.result) {
        on_refused(group, opened.result.error(), now);
        return nullptr;
    }
    group.problem.clear();
    group.has_unread_files = opened.result->has_unread_files;
    if (group.state == ServedGroup::State::open) {
        group.meta.contract = opened.result->meta.contract;
        group.meta.contract_source = opened.result->meta.contract_source;
        return nullptr;
    }
    group.meta = opened.result->meta;
    context_.groups.set_open(group, opened.result->handle);
    if (group.origin == ServedGroup::Origin::store) {
        // The readers must exist for writers that never noticed our absence.
        readers_.reader_for(group, group.meta.key.topic, ReliabilityKind::reliable);
    }
    return &group;
}

void GroupOpener::on_refused(ServedGroup& group, const Error& error, Now now) {
    const std::string before = std::exchange(group.problem, error.text());
    if (group.state != ServedGroup::State::open) {
        group.state = ServedGroup::State::failed;
        if (retry_due_ == MonoTime::max()) retry_due_ = after(now.mono, retry_interval);
    }
    // Said once, however often it is tried.
    if (group.problem == before) return;
    context_.events.report_always(context_.domain_event(EventKind::AutoServeFailed,
                                                        {{"topic", group.meta.key.topic},
                                                         {"type", group.meta.key.type},
                                                         {"reason", group.problem}}),
                                  now);
}

bool GroupOpener::tick(Now now) {
    if (now.mono < retry_due_) return false;
    retry_due_ = MonoTime::max();
    std::vector<ServedGroup*> not_needed;
    for (const auto& [key, group] : context_.groups.all()) {
        if (group->state != ServedGroup::State::failed) continue;
        if (group->origin == ServedGroup::Origin::writer && group->writers.empty()) {
            not_needed.push_back(group.get());
        } else {
            ask_store(*group, group->meta);
        }
    }
    const bool was_full = is_full();
    for (ServedGroup* group : not_needed) {
        context_.commands.emplace_back(store::RemoveGroup{group->meta.key});
        context_.groups.remove(*group);
    }
    return was_full && !is_full();
}

bool GroupOpener::report_denial(const GroupKey& key, Now now) {
    const auto denied = context_.access.denial(key);
    if (!denied) return false;
    context_.report(context_.domain_event(
                        EventKind::AccessDenied,
                        {{"topic", key.topic}, {"reason", denied->reason}, {"cure", denied->cure}}),
                    key.topic,
                    now);
    return true;
}

void GroupOpener::report_served(const ServedGroup& group, Now now) {
    const bool is_stored = group.origin == ServedGroup::Origin::store;
    context_.events.report_always(
        make_event(is_stored ? EventKind::ServedFromStoredMeta : EventKind::ServedFromDiscovery,
                   {{"domain", std::to_string(context_.domain)},
                    {"topic", group.meta.key.topic},
                    {"type", group.meta.key.type},
                    {"durability", std::string(name(group.meta.key.durability))},
                    {"storage", std::string(name(group.meta.storage))},
                    {"contract", describe(group.meta.contract)},
                    {"source", std::string(name(group.meta.contract_source))}}),
        now);
}

void GroupOpener::report_conflict(const ServedGroup& group, SourceWriter& writer, Now now) {
    const auto& announced = writer.data.qos.durability_service;
    if (!announced || announced->is_default() || writer.conflict_reported) return;
    // With a rule in force nobody's announcement counts, so none conflicts.
    if (group.meta.contract_source == ContractSource::rule) return;
    const Contract theirs = resolve(nullptr, announced, context_.config.default_contract).contract;
    Contract in_force = group.meta.contract;
    in_force.scope = theirs.scope;  // DURABILITY_SERVICE has none
    if (writer.data.qos.durability == DurabilityKind::transient_local) {
        in_force.history = theirs.history;
        in_force.depth = theirs.depth;
    }
    if (theirs == in_force) return;
    writer.conflict_reported = true;
    context_.report(make_event(EventKind::ConflictingDurabilityService,
                               {{"topic", group.meta.key.topic},
                                {"writer", to_string(writer.data.guid)},
                                {"announced", describe(theirs)},
                                {"in_force", describe(in_force)}}),
                    to_string(writer.data.guid),
                    now);
}

void GroupOpener::report_mismatch(const GroupKey& key, const Guid& writer, Now now) {
    for (const ServedGroup* other : context_.groups.of_topic(key.topic)) {
        const GroupKey& known = other->meta.key;
        if (known.type == key.type && known.keyed == key.keyed && key.type_hash.empty()) continue;
        context_.report(make_event(EventKind::TopicMetaMismatch,
                                   {{"topic", key.topic},
                                    {"writer", to_string(writer)},
                                    {"type", key.type},
                                    {"keyed", key.keyed ? "yes" : "no"},
                                    {"known_type", known.type},
                                    {"known_keyed", known.keyed ? "yes" : "no"},
                                    {"description", key.type_hash.empty() ? "" : "another"}}),
                        key.topic,
                        now);
        return;
    }
}

}  // namespace durability::service
