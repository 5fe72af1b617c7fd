#include "service/rules/contract_resolver.hpp"

#include "base/advice.hpp"
#include "base/exact_pattern.hpp"
#include "base/glob.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"
#include "config/command_topics.hpp"
#include "model/cover_rule.hpp"
#include "model/ros_names.hpp"
#include "model/rtps_time.hpp"
#include "service/rules/static_transforms.hpp"
#include "service/rules/topic_kind.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

std::uint64_t to_limit(std::int32_t announced) {
    return announced < 0 ? unlimited : static_cast<std::uint64_t>(announced);
}

void apply_announced(const DurabilityServiceQos& announced, Contract& contract) {
    contract.history = announced.history.kind == HistoryKind::keep_all ? ContractHistory::keep_all
                                                                       : ContractHistory::keep_last;
    // KEEP_ALL comes with whatever depth the vendor leaves there.
    contract.depth =
        announced.history.depth < 1 ? 1 : static_cast<std::uint64_t>(announced.history.depth);
    contract.max_samples = to_limit(announced.limits.max_samples);
    contract.max_instances = to_limit(announced.limits.max_instances);
    contract.max_samples_per_instance = to_limit(announced.limits.max_samples_per_instance);
    const Duration delay = to_duration(announced.service_cleanup_delay);
    if (delay != Duration::zero()) contract.cleanup_delay = delay;
}

std::string_view what_it_is(InternalTopic kind) {
    switch (kind) {
        case InternalTopic::none:
        case InternalTopic::middleware:
            return "the topic is internal to the middleware";
        case InternalTopic::ros_graph:
            return "the topic is the graph of nodes of ROS 2";
        case InternalTopic::ros_service:
            return "the topic belongs to a ROS 2 service";
        case InternalTopic::ros_action:
            return "the topic belongs to a ROS 2 action";
        case InternalTopic::ros_log:
            return "the topic is the log of ROS 2";
        case InternalTopic::ros_parameters:
            return "the topic has the parameter changes of ROS 2";
        case InternalTopic::ros_buffer:
            return "the topic is a buffer channel of another ROS 2 topic";
    }
    return "";
}

// Nobody wants these by accident, so a pattern is not enough; see names_internal_topic().
ServeReason explain_internal(std::string_view topic, const TopicRule* rule) {
    ServeReason reason;
    reason.text = what_it_is(internal_topic(topic));
    if (parent_topic(topic) != topic) {
        reason.cure = "its new messages are kept under that topic; purge what is stored here";
        return reason;
    }
    if (!is_utf8(topic)) {  // YAML cannot spell such a name.
        reason.cure = fmt::format("run {} to keep the topic", cited(ctl_command("keep", topic)));
        return reason;
    }
    const std::string pattern = exact_pattern(topic);
    const auto ros = ros_topic_of_dds(pattern);
    reason.cure = fmt::format("to keep the topic, add a rule with its exact name (topic: {})",
                              yaml_name(ros && !check_ros_topic(*ros) ? *ros : pattern));
    if (rule != nullptr) reason.cure += fmt::format(", in front of the one at {}", rule->origin);
    return reason;
}

// For a latched ROS 2 topic, whose publishers cannot offer more. `rule` may be null.
ServeReason explain_uncovered(const TopicRule* rule, const std::string& topic) {
    std::string text = "no rule covers or keeps the topic";
    if (rule != nullptr && rule->kind == TopicKind::command) {
        text = fmt::format(
            "the topic is a command or a flag, which the rule at {} leaves out: an ended node's "
            "last value could move the robot",
            rule->origin);
    } else if (rule != nullptr) {
        text = fmt::format("the rule at {} leaves the topic out", rule->origin);
    }
    return {std::move(text),
            fmt::format("if an old value is safe, {} gives the topic crash cover",
                        cited(ctl_command("keep --after-crash", topic)))};
}

// A writer's cleanup delay would delete what the operator has asked to keep. ROS 2 itself cannot
// set one, but bridges do.
bool overrides_announced_cleanup(const TopicRule& rule, const GroupKey& key) {
    return config::is_written_by_keep(rule) ||
           (ros_topic_of_dds(key.topic) && key.durability == DurabilityKind::transient_local &&
            !asks_for_cover(rule));
}

ServeReason left_alone(std::string_view publisher) {
    return {fmt::format("crash cover does not record {}", publisher),
            format_advice("to keep the topic anyway, use '{ctl} keep TOPIC'")};
}

}  // namespace

const TopicRule* find_rule(std::span<const TopicRule> rules,
                           std::string_view topic,
                           std::string_view type,
                           std::span<const std::string> partitions) {
    const auto matches = [&](const TopicRule& rule) {
        if (!config::matches_name(rule, topic) || !matches_pattern(rule.type, type) ||
            (rule.kind == TopicKind::command && !config::is_command_or_flag(topic, type)))
            return false;
        if (partitions.empty()) return matches_pattern(rule.partition, "");
        return std::ranges::any_of(partitions, [&](const std::string& partition) {
            return matches_pattern(rule.partition, partition);
        });
    };
    const auto found = std::ranges::find_if(rules, matches);
    return found == rules.end() ? nullptr : &*found;
}

bool lacks_cover(const TopicRule* rule, std::string_view topic, DurabilityKind offered) {
    return ros_topic_of_dds(topic) && offered == DurabilityKind::transient_local &&
           (rule == nullptr || asks_for_cover(*rule));
}

ServeReason explain(ServeVerdict verdict,
                    const TopicRule* rule,
                    std::string_view topic,
                    DurabilityKind offered) {
    const std::string by = rule == nullptr ? std::string("by default")
                                           : fmt::format("by the rule at {}", rule->origin);
    switch (verdict) {
        case ServeVerdict::serve:
            return {};
        case ServeVerdict::volatile_writer:
            return {"the writer offers VOLATILE, so there is nothing to keep",
                    fmt::format("let the writer offer {}", name(weakest_served(rule)))};
        case ServeVerdict::too_weak: {
            if (const auto ros = ros_topic_of_dds(topic); ros && lacks_cover(rule, topic, offered))
                return explain_uncovered(rule, *ros);
            ServeReason reason{
                fmt::format("the writer offers {}, and the weakest durability served {} is {}",
                            name(offered),
                            by,
                            name(weakest_served(rule))),
                fmt::format("let the writer offer {}", name(weakest_served(rule)))};
            const std::string kind =
                offered == DurabilityKind::transient_local ? "transient_local" : "transient";
            reason.cure += rule == nullptr ? fmt::format(", or add a rule with serve: {}", kind)
                                           : fmt::format(", or give that rule serve: {}", kind);
            return reason;
        }
        case ServeVerdict::denied:
            return {fmt::format("the rule at {} says serve: never", rule->origin),
                    "change that rule, or put one for this topic in front of it"};
        case ServeVerdict::internal_topic:
            return explain_internal(topic, rule);
        case ServeVerdict::no_room:
            return {"limits.served_groups is reached", "raise the limit, or serve fewer topics"};
        case ServeVerdict::silence_is_signal:
            return left_alone("a publisher with a liveliness lease or a deadline");
        case ServeVerdict::best_effort:
            return left_alone("a best-effort publisher");
        case ServeVerdict::tool:
            return left_alone("a tool, such as the ros2 command, a bag player or rqt");
        case ServeVerdict::unnamed_node:
            return left_alone("a ROS 2 process that has not named its node yet");
        case ServeVerdict::other_host:
            return left_alone("a publisher on another host");
        case ServeVerdict::stream:
            return left_alone(
                "a stream: the topic was published at more than 5 Hz for 2 s, so its last message "
                "is no lasting state");
        case ServeVerdict::confined_elsewhere:
            return {"the writer is confined to another host",
                    "run a daemon on that host, or name the host in network.peers"};
        case ServeVerdict::access_denied:
            return {"the daemon's permissions deny the topic", "grant it to the daemon's enclave"};
    }
    return {};
}

DurabilityKind weakest_served(const TopicRule* rule) {
    if (rule == nullptr) return DurabilityKind::transient;
    switch (rule->serve) {
        case ServeKind::transient_local:
            return DurabilityKind::transient_local;
        case ServeKind::transient:
            return DurabilityKind::transient;
        case ServeKind::persistent:
        case ServeKind::never:
            return DurabilityKind::persistent;
    }
    return DurabilityKind::transient;
}

ServeVerdict judge(const TopicRule* rule, std::string_view topic, DurabilityKind offered) {
    if (config::is_left_as_internal(rule, topic)) return ServeVerdict::internal_topic;
    if (rule != nullptr && rule->serve == ServeKind::never) return ServeVerdict::denied;
    if (offered == DurabilityKind::volatile_) return ServeVerdict::volatile_writer;
    return offered >= weakest_served(rule) ? ServeVerdict::serve : ServeVerdict::too_weak;
}

Duration hold_of(const TopicRule* rule) {
    return rule == nullptr ? Duration{} : rule->hold;
}

ResolvedContract resolve(const TopicRule* rule,
                         const std::optional<DurabilityServiceQos>& announced,
                         const Contract& daemon_default) {
    ResolvedContract result{daemon_default, ContractSource::daemon_default};
    if (announced && !announced->is_default()) {
        apply_announced(*announced, result.contract);
        result.source = ContractSource::announced;
    }
    if (rule == nullptr || (rule->contract.empty() && !rule->default_scope && !rule->each_node))
        return result;
    result.contract.scope = rule->default_scope.value_or(result.contract.scope);
    const ContractOverride& given = rule->contract;
    for_each_field([&](ContractField, auto value, auto in_rule) {
        if (given.*in_rule) result.contract.*value = *(given.*in_rule);
    });
    // A depth alone means keep that many.
    if (given.depth && !given.history) result.contract.history = ContractHistory::keep_last;
    if (rule->each_node) result.contract.scope = ContractScope::node;
    result.source = ContractSource::rule;
    return result;
}

ResolvedContract resolve_group(const TopicRule* rule,
                               const GroupMeta& meta,
                               const Contract& daemon_default) {
    if (rule != nullptr && rule->default_scope && exceeds_cover(*rule, meta.key.durability) &&
        !is_static_transforms(meta.key)) {
        TopicRule as_written = *rule;
        as_written.default_scope.reset();
        return resolve(&as_written, meta.qos.durability_service, daemon_default);
    }
    ResolvedContract result = resolve(rule, meta.qos.durability_service, daemon_default);
    Contract& contract = result.contract;
    if (rule != nullptr && !rule->contract.cleanup_delay &&
        contract.cleanup_delay < daemon_default.cleanup_delay &&
        overrides_announced_cleanup(*rule, meta.key)) {
        contract.cleanup_delay = daemon_default.cleanup_delay;
        result.source = ContractSource::rule;
    }
    // One broadcaster's transforms must not evict those of another.
    const bool evicts_frames =
        contract.history == ContractHistory::keep_last && is_static_transforms(meta.key);
    if (contract.scope == ContractScope::node && !names_node_scope(rule) && !evicts_frames &&
        is_requested_history(rule, meta.key.durability, contract))
        contract.scope = ContractScope::topic;
    return result;
}

StorageKind storage_of_stored(const TopicRule* rule, const GroupMeta& stored) {
    const bool is_named = rule != nullptr &&
                          exact_name(rule->topic).value_or(rule->topic) == stored.key.topic &&
                          rule->after == ServeAfter::any_end;
    if (stored.storage == StorageKind::disk && !is_named) return StorageKind::disk;
    return resolve_storage(rule, stored.key.durability);
}

}  // namespace durability::service
