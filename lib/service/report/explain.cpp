// What `durabilityctl explain` says of a topic. Decides nothing: it asks those who do (judge,
// find_rule, match, Replay) and puts their answers into words.
#include "types/topic_keys.hpp"

#include "base/advice.hpp"
#include "base/text.hpp"
#include "discovery/mismatch.hpp"
#include "discovery/peer_facts.hpp"
#include "model/ros_names.hpp"
#include "service/ingest/ingest.hpp"
#include "service/peers/access_gate.hpp"
#include "service/peers/deaf_peers.hpp"
#include "service/peers/discovery_servers.hpp"
#include "service/peers/secured_peers.hpp"
#include "service/peers/unusable_input.hpp"
#include "service/replay/replay.hpp"
#include "service/report/parts_remark.hpp"
#include "service/report/report.hpp"
#include "service/report/rule_remarks.hpp"
#include "service/rules/contract_resolver.hpp"
#include "service/rules/crash_cover.hpp"
#include "service/topics/stall_monitor.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <string_view>
#include <utility>

namespace durability::service {
namespace {

using discovery::EndpointData;

constexpr std::size_t most_near_names = 3;

std::string_view state_of(const GroupType& type) {
    switch (type.state) {
        case GroupType::State::untold:
            return "untold";
        case GroupType::State::asked:
            return "asked";
        case GroupType::State::known:
            return "known";
        case GroupType::State::unavailable:
            return "unavailable";
    }
    return "?";
}

void describe(const DomainSnapshot& domain,
              Side side,
              const EndpointData& data,
              EndpointExplanation& result) {
    result.guid = data.guid;
    result.vendor = discovery::vendor_name(data.vendor);
    result.type = data.type;
    result.durability = data.qos.durability;
    result.reliable = data.qos.reliability == ReliabilityKind::reliable;
    result.partitions = data.qos.partitions;
    result.owner = owner_of(domain, side, data.guid);
    using Reach = participant::Participant::Reach;
    switch ((side == Side::ingest ? domain.ingest_side : domain.replay_side).reach(data)) {
        case Reach::reachable:
            return;
        case Reach::unknown_participant:
            result.reason = "its participant is not known";
            return;
        case Reach::no_address:
            result.reason =
                "its participant announces no UDP address or TCP address that can be used";
            result.cure =
                "give it an IPv4 transport, or set network.ipv6 for UDP over IPv6; shared memory "
                "is not supported";
            return;
    }
}

std::string text_of(const discovery::Mismatch& mismatch) {
    return fmt::format("{}: offered {}, requested {}",
                       name(mismatch.reason),
                       mismatch.offered,
                       mismatch.requested);
}

// Where nothing is served, what there is between a reader and a writer still tells something.
std::string without_group(const EndpointData& reader,
                          const std::vector<const EndpointData*>& writers) {
    if (writers.empty()) return "the topic has no stored samples and no writer";
    std::string text = "no writer of the topic is served";
    for (const EndpointData* writer : writers) {
        const auto mismatch = discovery::explain_mismatch(*writer, reader);
        if (mismatch.reason == discovery::MismatchReason::none)
            return text + "; the reader gets new samples, but no history";
    }
    const auto mismatch = discovery::explain_mismatch(*writers.front(), reader);
    return fmt::format("{}; nor does it match the writer {} itself ({})",
                       text,
                       to_string(writers.front()->guid),
                       text_of(mismatch));
}

std::string text_of(const discovery::HiddenParticipant& hidden) {
    return fmt::format("the participant {} ({}{}{})",
                       to_string(hidden.guid.prefix),
                       discovery::vendor_name(hidden.vendor),
                       hidden.name.empty() ? "" : ", ",
                       printable(hidden.name));
}

// Those that are served stand first, in the order of `domain.groups.of_topic()`: others refer to
// them by their place.
void explain_groups(const DomainSnapshot& domain, TopicExplanation& result) {
    for (GroupReport& group : groups_of(domain, result.topic)) {
        GroupExplanation& explained = result.groups.emplace_back();
        explained.topic = std::move(group.status);
        if (group.served == nullptr) continue;
        explained.type_description = state_of(group.served->types);
        explained.key = key_source(*group.served);
        explained.ended_writers = ended_writers(domain, *group.served);
    }
}

void explain_writers(const DomainSnapshot& domain, TopicExplanation& result) {
    const std::vector<ServedGroup*>& groups = domain.groups.of_topic(result.topic);
    const auto& unserved = domain.ingest.admission().refused();
    for (const auto& [guid, data] : domain.ingest_side.sedp().writers()) {
        if (parent_topic(data.topic) != result.topic) continue;
        WriterExplanation& writer = result.writers.emplace_back();
        describe(domain, Side::ingest, data, writer);
        if (is_service(domain.ingest_side, guid.prefix, ServiceRole::replay)) {
            writer.reason = "it replays what another daemon keeps";
            continue;
        }
        const auto group = std::ranges::find_if(
            groups, [&, id = guid](const ServedGroup* one) { return one->writers.contains(id); });
        if (group != groups.end()) {
            writer.group = static_cast<std::size_t>(group - groups.begin());
            if (applies_autodispose(**group, data)) {
                writer.reason =
                    "WRITER_DATA_LIFECYCLE has autodispose_unregistered_instances on, so deleting "
                    "the writer disposes its instances";
                writer.cure = cure_of_autodispose;
            }
            if (const Stall* const stall = domain.stalls.of_writer(guid)) {
                writer.reason = stall->reason;
                writer.cure = stall->cure;
            }
            const std::string_view limit = domain.ingest.gate().exhausted_limit(guid);
            if (limit.empty()) continue;
            writer.reason =
                fmt::format("{} is reached, so its new samples cannot be stored", limit);
            writer.cure = "raise the limit, or purge topics that you do not need";
            continue;
        }
        const auto refused = unserved.find(guid);
        if (refused == unserved.end()) continue;
        const auto& [copy, verdict, rule, location] = refused->second;
        const ServeReason reason = why_not_recorded(domain, data, verdict, rule);
        writer.reason = reason.text;
        writer.cure = reason.cure;
    }
}

// Why an open group does not serve the reader.
void explain_unmatched(const DomainView& domain,
                       const ServedGroup& group,
                       const EndpointData& data,
                       ReaderExplanation& reader,
                       ReaderMatch& match) {
    const auto mismatch = discovery::explain_mismatch(group.replay, data);
    const bool fits = mismatch.reason == discovery::MismatchReason::none;
    if (fits && domain.replay.deliveries().refused().contains(data.guid)) {
        reader.reason = "limits.matches is reached";
        reader.cure = "raise the limit, or serve fewer topics";
    }
    if (fits && group.policy.is_for_local_readers() &&
        !domain.replay_side.spdp().location_of(data.guid.prefix).is_on_this_machine()) {
        match.policy = "the rule's readers";
        match.offered = "local";
        match.requested = "another host";
        match.cure =
            format_advice("give the topic a rule with readers: all, or use '{ctl} keep TOPIC'");
    }
    if (fits && !group.policy.has_readers()) {
        match.policy = "the rule's readers";
        match.offered = "none";
        match.requested = "this reader";
        match.cure = format_advice("if an old value is safe, use '{ctl} keep TOPIC'");
    }
    if (fits && group.meta.key.stays_on_host &&
        !domain.replay_side.spdp().location_of(data.guid.prefix).is_local) {
        match.policy = "the writer's reach";
        match.offered = "localhost";
        match.requested = "another host";
        match.cure = "run the reader on this host, or do not confine the writer to localhost";
    }
    if (fits) return;
    match.policy = discovery::name(mismatch.reason);
    match.offered = mismatch.offered;
    match.requested = mismatch.requested;
    match.cure = discovery::cure(mismatch.reason);
}

void explain_readers(const DomainSnapshot& domain, TopicExplanation& result) {
    const std::vector<ServedGroup*>& groups = domain.groups.of_topic(result.topic);
    std::vector<const EndpointData*> writers;
    for (const auto& [guid, data] : domain.ingest_side.sedp().writers()) {
        if (data.topic == result.topic) writers.push_back(&data);
    }
    for (const auto& [guid, data] : domain.replay_side.sedp().readers()) {
        if (data.topic != result.topic) continue;
        ReaderExplanation& reader = result.readers.emplace_back();
        describe(domain, Side::replay, data, reader);
        if (is_service(domain.replay_side, guid.prefix, ServiceRole::ingest)) {
            reader.reason = "it records for another daemon";
            continue;
        }
        if (groups.empty() && reader.reason.empty()) reader.reason = without_group(data, writers);
        for (std::size_t i = 0; i < groups.size(); ++i) {
            ReaderMatch& match = reader.groups.emplace_back();
            match.group = i;
            const Delivery* delivery =
                domain.replay.deliveries().find(groups[i]->replay.guid.entity, guid);
            if (delivery != nullptr && !delivery->readers().at(guid).is_daemon()) {
                match.served = reader_status(domain, *delivery, delivery->readers().at(guid));
                ++result.groups[i].topic.readers;
            } else if (groups[i]->state == ServedGroup::State::open) {
                explain_unmatched(domain, *groups[i], data, reader, match);
            }
        }
    }
}

std::string addresses_text(const DomainView& domain) {
    return fmt::format("{}", fmt::join(addresses(domain), ", "));
}

// One sentence for each reason why the access rules keep processes out.
std::vector<std::string> kept_out(const DomainSnapshot& domain) {
    std::vector<std::string> remarks = domain.gate.remarks(domain.now.mono);
    const discovery::Spdp& spdp = domain.ingest_side.spdp();
    const auto named = [](const std::string& tag) {
        return tag.empty() ? std::string("no domain tag")
                           : fmt::format("the domain tag '{}'", printable(tag));
    };
    std::set<std::string> tags;
    for (const auto& one : spdp.hidden(domain.now.mono)) {
        // One of each tag stands for all of them.
        if (!one.other_tag || !tags.insert(*one.other_tag).second) continue;
        remarks.push_back(
            fmt::format("{} has {}, and the daemon has {}: participants with different tags do not "
                        "discover each other; change access[].tag or the tag of the participant",
                        text_of(one),
                        named(*one.other_tag),
                        named(spdp.own().domain_tag)));
    }
    return remarks;
}

// What keeps endpoints from being known at all.
void remark_hidden(const DomainSnapshot& domain, TopicExplanation& result) {
    result.remarks = hidden_processes(domain);
    if (result.remarks.empty() && domain.ingest_side.spdp().participants().empty()) {
        result.remarks.push_back(fmt::format(
            "no other process has been discovered at {}; if one is running, it may use another "
            "interface (name it in network.interfaces), another domain (ROS_DOMAIN_ID), a network "
            "without multicast (name its machine in network.peers), a discovery server (name it in "
            "network.discovery_servers), IPv6 (set network.ipv6), or what is not supported: shared "
            "memory alone, or "
            "rmw_zenoh",
            addresses_text(domain)));
    }
    for (const auto& [key, loss] : domain.ingest.losses().all()) {
        if (key.topic != result.topic || !result.groups.empty()) continue;
        const ServeReason reason = explain(loss);
        result.remarks.push_back(fmt::format("{}; {}", reason.text, reason.cure));
    }
    if (!domain.ingest_side.spdp().participants().empty())
        std::ranges::move(kept_out(domain), std::back_inserter(result.remarks));
    std::ranges::move(domain.servers.remarks(result.topic), std::back_inserter(result.remarks));
    remark_unusable(domain.ingest_side.sedp(), domain.replay_side.sedp(), result);
    const Limits& limits = domain.options.config.limits;
    const auto remark = [&](std::size_t known, std::uint64_t limit, std::string_view name) {
        if (known < limit) return;
        result.remarks.push_back(
            fmt::format("limits.{} ({}) is reached: others are not known", name, limit));
    };
    remark(domain.ingest_side.spdp().participants().size(),
           limits.remote_participants,
           "remote_participants");
    remark(domain.ingest_side.sedp().writers().size(), limits.remote_writers, "remote_writers");
    remark(domain.replay_side.sedp().readers().size(), limits.remote_readers, "remote_readers");
    const bool is_somebody_missing = result.writers.empty() || result.readers.empty();
    if (is_somebody_missing && !result.is_unknown() && result.remarks.empty())
        result.remarks.push_back("other processes reach the daemon at " + addresses_text(domain));
}

}  // namespace

std::string key_source(const GroupMeta& meta, bool has_key_plan) {
    if (!meta.key.keyed) return "it has no key";
    if (!has_key_plan) return "the key hashes that its writers send";
    return types::described_type(meta) ? "the description of its type"
                                       : "the key layout of the rule";
}

std::string key_source(const ServedGroup& group) {
    const GroupType& type = group.types;
    if (type.key_plan || !type.keyless_writer)
        return key_source(group.meta, type.key_plan.has_value());
    return fmt::format(
        "nothing ({}); only limits of the whole topic apply. Name the key in a "
        "rule: topics[].key",
        type.problem);
}

std::vector<std::string> topics_like(const DomainView& domain, const std::string& topic) {
    std::set<std::string_view> names;
    for (const auto& [guid, writer] : domain.ingest_side.sedp().writers())
        names.insert(writer.topic);
    for (const auto& [guid, reader] : domain.replay_side.sedp().readers())
        names.insert(reader.topic);
    for (const auto& [key, group] : domain.groups.all())
        names.insert(key.topic);
    std::vector<std::string_view> left(names.begin(), names.end());
    std::vector<std::string> near;
    while (near.size() < most_near_names) {
        auto closest = closest_match(topic, left);
        if (!closest && topic.starts_with('/'))
            closest = closest_match(dds_topic_of_ros(topic), left);
        if (!closest) break;
        near.emplace_back(*closest);
        std::erase(left, std::string_view(near.back()));
    }
    return near;
}

TopicExplanation explain_topic(const DomainSnapshot& domain, const std::string& topic) {
    TopicExplanation result;
    result.domain = domain.options.domain;
    result.topic = topic;
    explain_groups(domain, result);
    explain_writers(domain, result);
    explain_readers(domain, result);
    result.launches = explain_launches(domain, topic);
    remark_hidden(domain, result);
    std::ranges::move(rule_remarks(domain, result), std::back_inserter(result.remarks));
    for (const ServedGroup* group : domain.groups.of_topic(topic)) {
        std::string remark = parts_remark(*group, domain.sources);
        if (!remark.empty() && std::ranges::count(result.remarks, remark) == 0)
            result.remarks.push_back(std::move(remark));
    }
    return result;
}

std::vector<std::string> hidden_processes(const DomainSnapshot& domain) {
    std::vector<std::string> remarks = domain.secured.remarks(domain.now);
    std::ranges::move(domain.deaf.remarks(), std::back_inserter(remarks));
    const discovery::Spdp& spdp = domain.ingest_side.spdp();
    for (const auto& one : spdp.hidden(domain.now.mono)) {
        if (one.other_tag) continue;
        remarks.push_back(
            fmt::format("{} announces no UDP address or TCP address that can be used, so its "
                        "writers and readers are not known; give it an IPv4 transport, or set "
                        "network.ipv6 for UDP over IPv6; shared memory is not supported",
                        text_of(one)));
    }
    const auto& has_ipv6_nodes = domain.options.has_unheard_ipv6_nodes;
    if (spdp.participants().empty() && has_ipv6_nodes && has_ipv6_nodes())
        remarks.emplace_back(
            "DDS processes on this host use IPv6, which is off; set network.ipv6: true and restart "
            "the daemon");
    // With others around, those that are kept out are what the configuration is for.
    if (spdp.participants().empty())
        std::ranges::move(kept_out(domain), std::back_inserter(remarks));
    return remarks;
}

}  // namespace durability::service
