#include "security/endpoint_access.hpp"

#include "security/crypto/octets.hpp"

#include <initializer_list>
#include <utility>

namespace durability::security {
namespace {

using discovery::SecurityInfo;

// The first flag is the lowest bit.
std::uint32_t mask_of(std::initializer_list<bool> flags) {
    std::uint32_t mask = SecurityInfo::is_valid;
    std::uint32_t bit = 1;
    for (const bool flag : flags) {
        if (flag) mask |= bit;
        bit <<= 1U;
    }
    return mask;
}

bool encrypts(const ProtectionLevel& level) {
    return level.kind == ProtectionKind::encrypt;
}

Action action_of(const discovery::EndpointData& endpoint) {
    return endpoint.is_writer() ? Action::publish : Action::subscribe;
}

// The policies that decide about a match and that an application may change.
bool matches_alike(const EndpointQos& one, const EndpointQos& other) {
    return one.partitions == other.partitions && one.deadline == other.deadline &&
           one.latency_budget == other.latency_budget;
}

}  // namespace

// DDS Security 1.1, 8.4.2.5 and 9.4.2.4.
SecurityInfo security_info_of(const DomainGovernance& governance) {
    const ProtectionLevel& message = governance.message;
    const ProtectionLevel& discovery = governance.discovery;
    const ProtectionLevel& liveliness = governance.liveliness;
    return {mask_of({message.is_protected(), discovery.is_protected(), liveliness.is_protected()}),
            mask_of({encrypts(message),
                     encrypts(discovery),
                     encrypts(liveliness),
                     message.origin_authentication,
                     discovery.origin_authentication,
                     liveliness.origin_authentication})};
}

// DDS Security 1.1, 8.4.2.8 and 9.4.2.6.
SecurityInfo security_info_of(const TopicGovernance& rule) {
    const bool hides_payload = rule.payload == ProtectionKind::encrypt;
    return {
        mask_of({rule.read_control,
                 rule.write_control,
                 rule.discovery_protection,
                 rule.submessage.is_protected(),
                 rule.payload != ProtectionKind::none,
                 hides_payload,
                 rule.liveliness_protection}),
        mask_of({encrypts(rule.submessage), hides_payload, rule.submessage.origin_authentication})};
}

EndpointAccess::EndpointAccess(const SecurityParts& parts, PeerAdmission& peers)
    : parts_(parts), peers_(peers) {
    const auto add = [this](EntityId id) {
        parts_.own.add(id, builtin_protection(parts_.context.credentials.governance(), id), {});
    };
    for (const SecureTopic& topic : secure_topics) {
        add(topic.writer);
        add(topic.reader);
    }
    // The exchange key of each link protects the key writer, which needs no key of its own.
    parts_.own.add(wire::secure_entity::key_writer, {}, {});
    for (const EntityId id : {entity::participant,
                              entity::publications_writer,
                              entity::publications_reader,
                              entity::subscriptions_writer,
                              entity::subscriptions_reader,
                              entity::participant_message_writer,
                              entity::participant_message_reader,
                              entity::type_request_writer,
                              entity::type_request_reader,
                              entity::type_reply_writer,
                              entity::type_reply_reader})
        add(id);
}

std::optional<discovery::EndpointData> EndpointAccess::add_local(discovery::EndpointData data) {
    const Credentials& credentials = parts_.context.credentials;
    if (auto refusal = credentials.denial(
            &credentials.own(), action_of(data), data.topic, data.qos.partitions)) {
        parts_.notices.push_back(
            {Notice::Kind::access_denied, *std::move(refusal), data.guid, data.topic});
        return std::nullopt;
    }
    const TopicGovernance& rule = *credentials.governance().rule_for(data.topic);
    Buffer scope;
    ByteWriter out(scope);
    write_sized_text(out, data.topic);
    for (const std::string& partition : data.qos.partitions)
        write_sized_text(out, partition);
    parts_.own.add(data.guid.entity, {rule.submessage, rule.payload}, scope);
    data.security_info = security_info_of(rule);
    // An unsecured Fast DDS endpoint refuses an empty mask, and accepts an absent one.
    if (data.security_info.attributes == SecurityInfo::is_valid) data.security_info = {};
    return data;
}

void EndpointAccess::remove_local(EntityId id) {
    parts_.own.remove(id);
    for (const GuidPrefix& peer : parts_.links.peers())
        parts_.links.edit(peer)->remove_local(id);
}

std::optional<discovery::UnusableEndpoint> EndpointAccess::denial(
    const discovery::EndpointData& remote) {
    const Credentials& credentials = parts_.context.credentials;
    Link* const link = parts_.links.find(remote.guid.prefix);
    auto refusal = credentials.denial(link == nullptr ? nullptr : &link->identity(),
                                      action_of(remote),
                                      remote.topic,
                                      remote.qos.partitions);
    if (!refusal && credentials.governance().rule_for(remote.topic)->discovery_protection &&
        !remote.security_info.has(SecurityInfo::discovery_protected)) {
        refusal = {"it is announced without the discovery protection that the governance demands",
                   "give its enclave the same governance.p7s as the daemon's"};
    }
    if (refusal) {
        parts_.notices.push_back(
            {Notice::Kind::access_denied, *refusal, remote.guid, remote.topic});
        return discovery::UnusableEndpoint{wire::DecodeError::unsupported,
                                           0,
                                           remote.guid,
                                           remote.topic,
                                           refusal->reason,
                                           refusal->cure};
    }
    const discovery::EndpointData* known = parts_.sedp.find(remote.guid);
    if (link != nullptr && known != nullptr && !matches_alike(known->qos, remote.qos))
        link->doubt_matches(remote.guid.entity);
    return std::nullopt;
}

void EndpointAccess::on_found(const discovery::EndpointData& remote) {
    if (Link* const link = parts_.links.find(remote.guid.prefix)) {
        link->add_endpoint(remote.guid.entity,
                           *parts_.context.credentials.governance().rule_for(remote.topic));
    }
}

void EndpointAccess::on_lost(const Guid& remote, discovery::LossReason reason) {
    // The goodbye of a participant may have been forged.
    const bool may_return = reason != discovery::LossReason::disposed;
    if (Link* const link = parts_.links.edit(remote.prefix))
        link->remove_endpoint(remote.entity, may_return);
}

void EndpointAccess::match(EntityId local, const Guid& remote) {
    Link* const link = parts_.links.find(remote.prefix);
    if (link == nullptr || link->rule_of(remote.entity) == nullptr) return;
    link->match({remote.entity, local});
    // Cyclone DDS drops keys that wait too long for their endpoint.
    if (parts_.sedp.is_announced_to(remote.prefix, local)) share_keys(remote.prefix, local);
}

void EndpointAccess::share_keys(const GuidPrefix& peer, EntityId local) {
    if (!parts_.own.contains(local)) return;
    parts_.links.edit(peer)->share_keys(local);
    peers_.wake();
}

bool EndpointAccess::on_acknowledged(const GuidPrefix& peer, EntityId local) {
    const Link* const link = parts_.links.find(peer);
    if (link == nullptr || link->has_keys(local)) return true;
    share_keys(peer, local);
    return link->has_keys(local);
}

bool EndpointAccess::has_keys(EntityId local, const Guid& remote) const {
    const OwnKeys::Endpoint* endpoint = parts_.own.find(local);
    if (endpoint == nullptr) return false;
    const Link* const link = parts_.links.find(remote.prefix);
    return (!endpoint->submessage_key && !endpoint->payload_key) ||
           (link != nullptr && link->has_keys(EndpointPair{remote.entity, local}));
}

}  // namespace durability::security
