#include "security/transform/own_keys.hpp"

#include "security/crypto/octets.hpp"

namespace durability::security {
namespace {

// No entity id of ours has this bit without the one above it.
constexpr std::uint32_t payload_key_bit = 0x40;

// HMAC-SHA256 as a pseudorandom function, as in HKDF-Expand (RFC 5869).
Buffer derive(ByteView secret, std::string_view use, ByteView context = {}) {
    return joined({hmac_sha256(secret, joined({bytes_of(use), Buffer(1), context}))});
}

KeyMaterial submessage_material(EntityId id, const OwnKeys::Endpoint& endpoint) {
    return {strongest_for(endpoint.protection.submessage.kind),
            derive(endpoint.secret, "submessage salt"),
            id.value,
            derive(endpoint.secret, "submessage key")};
}

KeyMaterial payload_material(EntityId id, const OwnKeys::Endpoint& endpoint) {
    return {strongest_for(endpoint.protection.payload),
            derive(endpoint.secret, "payload salt"),
            id.value | payload_key_bit,
            derive(endpoint.secret, "payload key")};
}

}  // namespace

EndpointProtection builtin_protection(const DomainGovernance& governance, EntityId id) {
    namespace secure = wire::secure_entity;
    if (id == entity::participant) return {governance.message};
    if (id == secure::liveliness_writer || id == secure::liveliness_reader)
        return {governance.liveliness};
    return {secure::needs_authentication(id) ? governance.discovery : ProtectionLevel{}};
}

void OwnKeys::add(EntityId id, const EndpointProtection& protection, ByteView scope) {
    const Buffer context = joined({to_octets({secret_.prefix, id}), scope});
    Endpoint endpoint{protection, derive(secret_.key, "endpoint", context)};
    if (protection.submessage.is_protected())
        endpoint.submessage_key = SessionKey::common(submessage_material(id, endpoint));
    if (protection.payload != ProtectionKind::none && id.is_writer())
        endpoint.payload_key = SessionKey::common(payload_material(id, endpoint));
    endpoints_.insert_or_assign(id, std::move(endpoint));
}

OwnKeys::Endpoint* OwnKeys::find(EntityId id) {
    const auto found = endpoints_.find(id);
    return found == endpoints_.end() ? nullptr : &found->second;
}

std::vector<KeyMaterial> OwnKeys::keys_for(EntityId local,
                                           const Guid& remote,
                                           VendorId vendor) const {
    const Endpoint& endpoint = endpoints_.at(local);
    std::vector<KeyMaterial> keys;
    if (endpoint.submessage_key) {
        KeyMaterial& material = keys.emplace_back(submessage_material(local, endpoint));
        if (endpoint.protection.submessage.origin_authentication) {
            const Buffer id = derive(endpoint.secret, "receiver id", to_octets(remote));
            material.receiver_id = ByteReader(id).u32() | 1U;
            material.receiver_key = derive(endpoint.secret, "receiver key", to_octets(remote));
        }
    }
    if (endpoint.payload_key) keys.push_back(payload_material(local, endpoint));
    // A Fast DDS writer waits for a reader's key also where only payloads are protected.
    if (keys.empty() && endpoint.protection.payload != ProtectionKind::none &&
        vendor == vendor::eprosima) {
        keys.push_back(submessage_material(local, endpoint));
        keys.back().transformation = Transformation::aes256_gmac;
    }
    return keys;
}

Nonce OwnKeys::next_nonce() {
    Nonce nonce{};
    boost::endian::store_big_u32(nonce.data(), secret_.session);
    boost::endian::store_big_u64(nonce.data() + 4, secret_.first_counter + nonces_used_++);
    return nonce;
}

bool OwnKeys::has_used(const Nonce& nonce) const {
    ByteReader in(nonce, std::endian::big);
    const std::uint32_t session = in.u32();
    if (session == secret_.session) return in.u64() - secret_.first_counter < nonces_used_;
    // The counters of earlier runs are not stored. Session ids start at random and wrap around.
    return session - secret_.first_session < secret_.session - secret_.first_session;
}

}  // namespace durability::security
