#include "durabilityctl/transfer/private_config.hpp"

#include "durabilityctl/formats/topic_selector.hpp"

#include "base/replace_file.hpp"
#include "exchange/file_stream.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include <sys/stat.h>

namespace durability::ctl {
namespace {

// A configuration file has a limited size.
constexpr std::size_t rules_per_file = 500;
constexpr std::uint64_t greatest_depth = 1'000'000'000;

// Whether QoS and the default contract keep all samples. Such a topic gets no depth in its rule,
// because that would erase the depths of its writers, which the store's next daemon needs.
bool needs_no_depth(const TopicDescription& topic) {
    const auto has_history = [](const auto& writer) { return writer.qos && writer.qos->history; };
    const auto follows_qos = [](const GroupMeta& group) {
        const auto& announced = group.qos.durability_service;
        return (announced && !announced->is_default()) ||
               (group.contract.history == ContractHistory::keep_last && group.contract.depth == 1);
    };
    return std::ranges::any_of(topic.writers, has_history) &&
           std::ranges::all_of(topic.groups, follows_qos);
}

// Whether the group has no more samples than its writer's QoS keeps.
bool is_within_own_depth(const GroupMeta& group) {
    const History own = group.qos.durability_service.value_or(DurabilityServiceQos{}).history;
    return group.contract.history == ContractHistory::keep_last &&
           own.kind == HistoryKind::keep_last &&
           std::cmp_less_equal(group.contract.depth, own.depth);
}

// The store's own daemon decides later how many versions stay.
std::string rule_keeping(const TopicDescription& topic, bool is_store_temporary) {
    // A depth would serve a value as a history. A lasting store needs it for what it already has.
    const bool is_value =
        is_store_temporary && std::ranges::all_of(topic.groups, is_within_own_depth);
    const ContractScope scope =
        topic.groups.empty() ? ContractScope::topic : topic.groups.front().contract.scope;
    return fmt::format(
        "  - {{topic: {}, serve: transient_local, storage: disk, hold: 0s, versions: 1000, "
        "contract: "
        "{{{}scope: {}, max_samples: unlimited, max_instances: unlimited, "
        "max_samples_per_instance: unlimited, cleanup_delay: infinite}}}}\n",
        TopicSelector::exactly(topic.topic).yaml(),
        is_value || needs_no_depth(topic) ? "" : fmt::format("depth: {}, ", greatest_depth),
        name(scope));
}

}  // namespace

Result<std::string> write_private_config(const std::string& folder,
                                         std::span<const TopicDescription> topics,
                                         bool is_store_temporary) {
    const std::string rules = folder + "/conf.d";
    if (::mkdir(rules.c_str(), 0755) != 0) return exchange::file_error("create", rules);
    for (std::size_t first = 0; first < topics.size(); first += rules_per_file) {
        std::string text = "topics:\n";
        for (const auto& topic :
             topics.subspan(first, std::min(rules_per_file, topics.size() - first)))
            text += rule_keeping(topic, is_store_temporary);
        if (auto written = replace_file(fmt::format("{}/{}.yaml", rules, first), text); !written)
            return tl::unexpected(written.error());
    }
    Status written =
        replace_file(rules + "/others.yaml", "topics:\n  - {topic: \"*\", serve: never}\n");
    std::string main =
        "shutdown: goodbye\n"
        "log: {level: warning}\n"
        "limits: {sample_size: 1GiB, buffers: 2GiB}\n";
    if (is_store_temporary) main += "store: {sync: none}\n";
    const std::string path = folder + "/durabilityd.yaml";
    if (written) written = replace_file(path, main);
    if (!written) return tl::unexpected(written.error());
    return path;
}

}  // namespace durability::ctl
