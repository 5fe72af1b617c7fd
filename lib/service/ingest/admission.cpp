#include "service/ingest/admission.hpp"

#include "types/type_identity.hpp"

#include "base/byte_writer.hpp"
#include "discovery/endpoint_location.hpp"
#include "service/ros/buffer_channels.hpp"
#include "service/rules/crash_cover.hpp"
#include "service/rules/observed_groups.hpp"

#include <utility>

namespace durability::service {
namespace {

// See GroupKey::offer.
Buffer offer_of(const EndpointQos& qos, bool disable_positive_acks) {
    Buffer offer;
    ByteWriter out(offer);
    for (const QosDuration& time :
         {qos.deadline, qos.liveliness.lease_duration, qos.latency_budget}) {
        // Vendors round fractions of a second differently.
        out.i64(time.infinite()
                    ? -1
                    : std::chrono::round<std::chrono::microseconds>(to_duration(time)).count());
    }
    out.u8(static_cast<std::uint8_t>(qos.liveliness.kind));
    out.u8(static_cast<std::uint8_t>(qos.destination_order));
    if (disable_positive_acks) out.u8(1);
    out.bytes(types::type_hash_in(qos.user_data));
    return offer;
}

}  // namespace

Buffer offer_of_group(const GroupMeta& meta) {
    return offer_of(meta.qos, meta.disable_positive_acks);
}

// A reader may match one writer of a topic and not another. So a writer whose type description or
// offered QoS differs from the first writer's gets a group, and a replay writer, of its own.
GroupKey Admission::key_for(const discovery::EndpointData& writer,
                            std::optional<bool> is_confined) const {
    GroupKey key = group_key(writer);
    key.protection = context_.access.protection_of(key.topic);
    const auto is_member = [&] {
        const ServedGroup* group = context_.groups.find(key);
        const Guid source = writer.persistence_guid.value_or(writer.guid);
        return group != nullptr && (group->knows(writer) || group->authors.contains(source));
    };
    const auto split_by = [&](Buffer GroupKey::*member, Buffer own, const auto& value_of) {
        GroupKey apart = key;
        apart.*member = std::move(own);
        const ServedGroup* first = context_.groups.find(key);
        const Buffer known = first == nullptr ? Buffer{} : value_of(first->meta);
        const bool is_apart = first == nullptr ? context_.groups.find(apart) != nullptr
                                               : !known.empty() && known != apart.*member;
        if (is_apart) key = std::move(apart);
    };
    // A recorded writer stays in its group, or its samples would be stored twice.
    key.stays_on_host =
        is_confined.value_or(sources_.location_of(writer, spdp_).is_confined) && !is_member();
    split_by(&GroupKey::type_hash, types::type_hash_of(writer.qos), [](const GroupMeta& meta) {
        return types::type_hash_of(meta.qos);
    });
    for (const ServedGroup* group : context_.groups.of_topic(key.topic)) {
        GroupKey with_offer = key;
        with_offer.offer = group->meta.key.offer;
        // A persistence GUID outlives a change of the type.
        if (with_offer == group->meta.key && group->knows(writer) &&
            !types::have_other_type_hash(group->meta.qos, writer.qos))
            return with_offer;
    }
    split_by(&GroupKey::offer, offer_of(writer.qos, writer.disable_positive_acks), offer_of_group);
    return key;
}

Admission::Candidate Admission::judge(const discovery::EndpointData& writer) const {
    const GroupKey key = group_key(writer);
    const TopicRule* rule = find_rule(context_.config.topics, key);
    Candidate result{writer,
                     judge_beside(context_.groups, rule, key, writer.qos),
                     rule,
                     discovery::location_of(spdp_, writer)};
    if (result.verdict == ServeVerdict::serve && result.location.is_confined &&
        !result.location.is_local)
        result.verdict = ServeVerdict::confined_elsewhere;
    if (result.verdict == ServeVerdict::serve &&
        (context_.access.denial(key) || context_.access.denial(announced_key(writer))))
        result.verdict = ServeVerdict::access_denied;
    const ServePolicy policy = policy_of(rule, key.durability);
    if (result.verdict != ServeVerdict::serve || !policy.is_cover()) return result;
    const RosGraph::Kind kind = graph_.kind_of(writer.guid.prefix);
    if (kind == RosGraph::Kind::tool) {
        result.verdict = ServeVerdict::tool;
    } else if (kind == RosGraph::Kind::pending && !sources_.is_listed_after_crash(writer, spdp_)) {
        result.verdict = ServeVerdict::unnamed_node;
    } else if (policy.skips_streams && streams_.contains(key.topic)) {
        result.verdict = ServeVerdict::stream;
    } else if (!result.location.is_on_this_machine() &&
               context_.groups.of_topic(key.topic).empty()) {
        // Beside a local publisher a remote one is recorded, because its values outdate ours.
        result.verdict = ServeVerdict::other_host;
    }
    return result;
}

void Admission::refuse(const Candidate& writer) {
    refused_.insert_or_assign(writer.data.guid, writer);
    if (writer.verdict == ServeVerdict::unnamed_node || writer.verdict == ServeVerdict::tool ||
        writer.verdict == ServeVerdict::other_host || writer.verdict == ServeVerdict::stream ||
        writer.verdict == ServeVerdict::confined_elsewhere)
        provisional_.insert(writer.data.guid);
}

std::optional<Admission::Candidate> Admission::forget(const Guid& writer) {
    provisional_.erase(writer);
    auto refused = refused_.extract(writer);
    if (!refused) return std::nullopt;
    return std::move(refused.mapped());
}

void Admission::on_stream_ended(const Guid& writer) {
    std::erase_if(streams_, [&](const auto& stream) { return stream.second == writer; });
    invalidate();
}

void Admission::invalidate(const std::set<Guid>& writers) {
    for (const Guid& writer : writers) {
        const auto found = refused_.find(writer);
        if (found != refused_.end() && found->second.verdict == ServeVerdict::too_weak)
            provisional_.insert(writer);
    }
    invalidate();
}

void Admission::invalidate_all() {
    for (const auto& [guid, writer] : refused_)
        provisional_.insert(guid);
    invalidate();
}

std::vector<discovery::EndpointData> Admission::review() {
    std::vector<discovery::EndpointData> admitted;
    if (!std::exchange(is_stale_, false)) return admitted;
    for (const Guid& guid : std::exchange(provisional_, {})) {
        const Candidate writer = judge(refused_.at(guid).data);
        refuse(writer);
        if (writer.verdict == ServeVerdict::serve) admitted.push_back(writer.data);
    }
    return admitted;
}

}  // namespace durability::service
