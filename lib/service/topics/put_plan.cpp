#include "service/topics/put_plan.hpp"

#include "base/quoting.hpp"
#include "model/put_writer.hpp"
#include "model/ros_names.hpp"
#include "service/core/domain_options.hpp"
#include "service/ingest/admission.hpp"
#include "service/rules/crash_cover.hpp"
#include "wire/cdr.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::service {
namespace {

constexpr std::size_t most_put_groups = 256;

// A Fast DDS 2.9 process aborts on a payload in another representation than announced.
bool is_in_representation(const GroupKey& key, ByteView payload) {
    const auto encapsulation = wire::decode_encapsulation(payload);
    return encapsulation && wire::representation_of(encapsulation->kind) == key.representation;
}

// The same bounds as for a writer's announcement.
bool can_be_announced(const GroupMeta& meta, const Limits& limits) {
    const wire::StringLimits most = string_limits(limits);
    const auto is_name = [](const std::string& text, std::size_t longest) {
        return text.size() <= longest && text.find('\0') == std::string::npos;
    };
    const GroupKey& key = meta.key;
    const EndpointQos& qos = meta.qos;
    std::uint64_t type_bytes = 0;
    for (const Buffer& object : meta.type_objects)
        type_bytes += object.size();
    return !key.topic.empty() && !key.type.empty() && is_name(key.topic, most.string_length) &&
           is_name(key.type, most.string_length) && key.partitions.size() <= most.partitions &&
           std::ranges::all_of(
               key.partitions,
               [&](const auto& one) { return is_name(one, most.partition_length); }) &&
           std::max({qos.user_data.size(),
                     qos.group_data.size(),
                     qos.topic_data.size(),
                     key.type_hash.size(),
                     key.offer.size(),
                     key.protection.authorities.size()}) <= most.octets &&
           qos.type_information.size() <= most.type_information && type_bytes <= limits.type_bytes;
}

Status check_rule(const TopicRule* rule, const GroupKey& key) {
    const ServeVerdict verdict = judge(rule, key.topic, key.durability);
    const bool is_cover = policy_of(rule, key.durability).is_cover();
    if (verdict == ServeVerdict::serve && !is_cover) return {};
    ServeReason reason = explain(verdict, rule, key.topic, key.durability);
    if (verdict == ServeVerdict::serve || verdict == ServeVerdict::too_weak) {
        reason.text = is_cover ? "only crash cover serves the topic, so no reader would get it"
                               : "no rule keeps the topic";
        const std::string name = ros_topic_of_dds(key.topic).value_or(key.topic);
        reason.cure = fmt::format("run {} first", cited(ctl_command("keep", name)));
    }
    return fail(Errc::configuration, fmt::format("{}; {}", reason.text, reason.cure));
}

// The key that the content's group has in this domain.
GroupKey receiving_key(const Context& context, const GroupMeta& given) {
    GroupKey key = given.key;
    std::ranges::sort(key.partitions);
    key.partitions.erase(std::unique(key.partitions.begin(), key.partitions.end()),
                         key.partitions.end());
    if (key.partitions.size() == 1 && key.partitions.front().empty()) key.partitions.clear();
    // The operator vouches for unprotected content. Protected content never gets less than it had.
    const Protection current = context.access.protection_of(key.topic);
    if (key.protection.is_off() || protection_conflict(key.protection, current).empty())
        key.protection = current;
    if (const ServedGroup* const known = context.groups.find(key);
        known != nullptr && types::have_other_type_id(known->meta.qos, given.qos))
        key.type_hash = types::type_hash_of(given.qos);
    if (const ServedGroup* const known = context.groups.find(key);
        known != nullptr && types::have_other_type_hash(known->meta.qos, given.qos))
        key.offer = offer_of_group(given);
    return key;
}

// `is_beside_kept`: the rules keep another group of the content, so a weaker one is observed.
Result<GroupMeta> receiving_group(const Context& context,
                                  const GroupMeta& given,
                                  bool is_beside_kept) {
    GroupMeta meta = given;
    meta.key = receiving_key(context, given);
    // The samples are of use without their definition.
    if (meta.definition.text.size() + meta.definition.encoding.size() >
        context.config.limits.type_bytes)
        meta.definition = {};
    if (!can_be_announced(meta, context.config.limits))
        return fail(Errc::invalid_argument, "a name, QoS or type description is empty or too long");
    // The replay writer announces these if the key has none, and only the key's are checked.
    if (meta.qos.partitions != std::vector<std::string>{""} || !meta.key.partitions.empty())
        meta.qos.partitions = meta.key.partitions;
    const TopicRule* const rule = find_rule(context.config.topics, meta.key);
    const bool is_observed = is_beside_kept && judge(rule, meta.key.topic, meta.key.durability) ==
                                                   ServeVerdict::too_weak;
    if (auto kept = check_rule(rule, meta.key); !kept && !is_observed)
        return tl::unexpected(kept.error());
    if (const auto denied = context.access.denial(meta.key))
        return fail(Errc::permission, fmt::format("{}; {}", denied->reason, denied->cure));
    resolve_group(rule, meta, context.config.default_contract).apply_to(meta);
    if (delay_after_writer(meta.contract) <= Duration::zero()) {
        return fail(Errc::configuration,
                    "contract.cleanup_delay is 0, so the content would be removed at once; raise "
                    "it in a rule for the topic");
    }
    meta.storage = resolve_storage(rule, meta.key.durability);
    return meta;
}

}  // namespace

Result<store::BeginPut> plan_put(const Context& context,
                                 const TopicDescription& content,
                                 const PutOptions& options,
                                 std::uint64_t id) {
    const Limits& limits = context.config.limits;
    if (content.groups.size() > most_put_groups)
        return fail(Errc::resource_limit,
                    fmt::format("the content has more than {} groups", most_put_groups));
    if (content.writers.size() > std::min<std::uint64_t>(limits.retired_writers, most_put_writers))
        return fail(Errc::resource_limit, "the content exceeds limits.retired_writers; raise it");
    store::BeginPut put{.id = id,
                        .description = {content.topic},
                        .mode = options.mode,
                        .dry_run = options.dry_run,
                        .is_readable = is_in_representation};
    std::vector<GroupMeta>& groups = put.description.groups;
    std::vector<std::uint32_t> places;  // groups that differ only in protection may become one
    // Idle groups give way.
    auto served = static_cast<std::size_t>(std::ranges::count_if(
        context.groups.all(), [](const auto& entry) { return !entry.second->is_idle(); }));
    const bool is_any_kept = std::ranges::any_of(content.groups, [&](const GroupMeta& given) {
        return check_rule(find_rule(context.config.topics, given.key), given.key).has_value();
    });
    for (const GroupMeta& given : content.groups) {
        auto meta = receiving_group(context, given, is_any_kept);
        if (!meta) return tl::unexpected(meta.error());
        const auto same = std::ranges::find(groups, meta->key, &GroupMeta::key);
        places.push_back(static_cast<std::uint32_t>(same - groups.begin()));
        if (same != groups.end()) continue;
        if (context.groups.find(meta->key) == nullptr && ++served > limits.served_groups)
            return fail(Errc::resource_limit, "limits.served_groups is reached; raise it");
        groups.push_back(*std::move(meta));
    }
    for (ContentWriter writer : content.writers) {
        if (writer.node.size() > string_limits(limits).string_length)
            return fail(Errc::invalid_argument, "the name of a node is too long");
        writer.group = places.at(writer.group);
        const GroupKey& key = groups[writer.group].key;
        const auto index = static_cast<std::uint32_t>(put.description.writers.size());
        writer.guid = put_writer_guid(id, index, key.keyed);
        // As for a live writer, a rule's history wins over the writer's own.
        const TopicRule* const rule = find_rule(context.config.topics, key);
        if (writer.qos && rule != nullptr && (rule->contract.history || rule->contract.depth))
            writer.qos->history.reset();
        put.description.writers.push_back(std::move(writer));
    }
    return put;
}

}  // namespace durability::service
