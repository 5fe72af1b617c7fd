#include "service/ingest/concern_table.hpp"

#include "base/byte_writer.hpp"
#include "base/exact_pattern.hpp"
#include "base/md5.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"
#include "model/group_codec.hpp"
#include "model/ros_names.hpp"
#include "service/rules/contract_resolver.hpp"
#include "service/rules/observed_groups.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace durability::service {
namespace {

// Of each kind. Further ones are only events; the status needs attention in any case.
constexpr std::size_t most_concerns = 200;

Buffer concern_key(store::RecordType type, const Buffer& subject) {
    Buffer key{letter_of(type)};
    ByteWriter(key).bytes(md5(subject));
    return key;
}

Buffer topic_key(store::RecordType type, const std::string& topic) {
    return concern_key(type, {topic.begin(), topic.end()});
}

void restore_text(const Buffer& value, std::map<std::string, std::string>& texts) {
    const auto end = std::ranges::find(value, 0);
    if (end != value.end())
        texts.emplace(std::string(value.begin(), end), std::string(std::next(end), value.end()));
}

Buffer conflict_key(const GroupKey& key) {
    Buffer encoded;
    encode_group_key(key, encoded);
    return concern_key(store::RecordType::conflict, encoded);
}

std::string dismiss_command(const std::string& topic) {
    return cited(ctl_command("dismiss", ros_topic_of_dds(topic).value_or(topic)));
}

}  // namespace

void ConcernTable::restore(const store::Record& record) {
    if (has_type(record, store::RecordType::conflict)) {
        if (const auto request = decode_group_meta(record.value))
            requests_.emplace(request->key, *request);
    } else if (has_type(record, store::RecordType::lost_version)) {
        restore_text(record.value, lost_versions_);
    } else if (has_type(record, store::RecordType::refused_map)) {
        restore_text(record.value, refused_maps_);
    }
}

void ConcernTable::note(store::RecordType type,
                        Texts& texts,
                        const std::string& topic,
                        const std::string& text) {
    if (texts.size() >= most_concerns || std::exchange(texts[topic], text) == text) return;
    const std::string value = topic + '\0' + text;
    context_.save(
        store::RecordKind::identity, topic_key(type, topic), {value.begin(), value.end()});
}

void ConcernTable::on_version_dropped(const store::VersionDropped& dropped) {
    note(store::RecordType::lost_version, lost_versions_, dropped.topic, dropped.reason);
}

void ConcernTable::on_refused_map(const std::string& topic, const Publisher& stranger) {
    const std::string& host = stranger.location.host;
    note(store::RecordType::refused_map, refused_maps_, topic, host.substr(0, host.find('%')));
}

void ConcernTable::on_writer(const ServedGroup& group, const EndpointQos& writer) {
    const auto& asked = writer.durability_service;
    if (!asked || asked->is_default() || group.policy.is_cover() || is_observed(group) ||
        requests_.size() >= most_concerns)
        return;
    GroupMeta request;
    request.key = group.meta.key;
    request.qos.durability_service = asked;
    const auto known = requests_.find(request.key);
    if (shortfall(request).empty() || (known != requests_.end() && known->second == request))
        return;
    Buffer value;
    encode_group_meta(request, value);
    context_.save(store::RecordKind::identity, conflict_key(request.key), std::move(value));
    requests_[request.key] = request;
}

void ConcernTable::on_group_removed(const GroupKey& key) {
    if (const auto request = requests_.extract(key))
        context_.erase(store::RecordKind::identity, conflict_key(request.key()));
}

std::uint64_t ConcernTable::dismiss(const std::string& topic) {
    std::uint64_t count = 0;
    for (const auto& [type, texts] : {std::pair(store::RecordType::lost_version, &lost_versions_),
                                      std::pair(store::RecordType::refused_map, &refused_maps_)}) {
        if (texts->erase(topic) == 0) continue;
        ++count;
        context_.erase(store::RecordKind::identity, topic_key(type, topic));
    }
    for (auto at = requests_.begin(); at != requests_.end();) {
        const auto& [key, request] = *at++;
        if (key.topic != topic) continue;
        count += shortfall(request).empty() ? 0U : 1U;
        on_group_removed(key);
    }
    return count;
}

std::vector<std::string> ConcernTable::shortfall(const GroupMeta& request) const {
    const ServedGroup* const group = context_.groups.find(request.key);
    if (group == nullptr) return {};
    const Contract& kept = group->meta.contract;
    const Contract asked =
        resolve_group(group->rule, request, context_.config.default_contract).contract;
    std::vector<std::string> fields;
    // A TRANSIENT_LOCAL writer has its own history in any case.
    if (request.key.durability != DurabilityKind::transient_local &&
        kept.history == ContractHistory::keep_last) {
        if (asked.history == ContractHistory::keep_all) {
            fields.emplace_back("history: keep_all");
        } else if (asked.depth > kept.depth) {
            fields.push_back(fmt::format("depth: {}", asked.depth));
        }
    }
    // A writer that sets only its history announces no limits, and has not chosen that.
    const auto compare = [&](std::string_view field, std::uint64_t Contract::*limit) {
        if (asked.*limit != unlimited && asked.*limit > kept.*limit)
            fields.push_back(fmt::format("{}: {}", field, asked.*limit));
    };
    compare("max_samples", &Contract::max_samples);
    compare("max_instances", &Contract::max_instances);
    compare("max_samples_per_instance", &Contract::max_samples_per_instance);
    if (asked.cleanup_delay > kept.cleanup_delay)
        fields.push_back("cleanup_delay: " + format_duration(asked.cleanup_delay));
    return fields;
}

std::vector<DomainConcern> ConcernTable::all() const {
    std::vector<DomainConcern> concerns;
    for (const auto& [topic, reason] : lost_versions_) {
        concerns.push_back({topic,
                            "a version was lost: " + reason,
                            "remove the cause, and run " + dismiss_command(topic)});
    }
    for (const auto& [topic, host] : refused_maps_) {
        concerns.push_back(
            {topic,
             fmt::format("a node on {} has published another map; the kept one stays, and that one "
                         "becomes a version when its node has ended",
                         host),
             fmt::format("to use it, see {}; to let that host replace the map, add {} to "
                         "trusted_hosts; then run {}",
                         cited(ctl_command("history", ros_topic_of_dds(topic).value_or(topic))),
                         host,
                         dismiss_command(topic))});
    }
    for (const auto& [key, request] : requests_) {
        const std::string fields = fmt::format("{}", fmt::join(shortfall(request), ", "));
        if (fields.empty()) continue;
        const TopicRule* const rule = context_.groups.find(key)->rule;
        const std::string change =
            rule != nullptr
                ? fmt::format(
                      "add {{ {} }} to the contract of the rule at {}", fields, rule->origin)
                : fmt::format("add the rule {{ topic: {}, contract: {{ {} }} }}",
                              yaml_name(exact_pattern(key.topic)),
                              fields);
        concerns.push_back(
            {key.topic,
             fmt::format("a writer has asked for {}, but the first writer's contract keeps less",
                         fields),
             fmt::format("{} and reload, or run {}", change, dismiss_command(key.topic))});
    }
    return concerns;
}

}  // namespace durability::service
