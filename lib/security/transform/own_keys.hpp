// The keys with which a local participant and its endpoints protect what they send. All are derived
// from one secret, so that only this secret has to survive a restart.
#pragma once

#include "security/transform/key_material.hpp"
#include "security/transform/own_secret.hpp"

#include "discovery/participant_data.hpp"
#include "model/guid.hpp"

#include <array>
#include <optional>
#include <unordered_map>
#include <vector>

namespace durability::security {

// The built-in topics that authenticated participants have besides the key exchange.
struct SecureTopic {
    EntityId writer;
    EntityId reader;
    std::uint32_t writer_bit{0};  // of discovery::builtin_endpoint
};
inline constexpr std::array<SecureTopic, 4> secure_topics{
    {{wire::secure_entity::publications_writer,
      wire::secure_entity::publications_reader,
      discovery::builtin_endpoint::secure_publications_writer},
     {wire::secure_entity::subscriptions_writer,
      wire::secure_entity::subscriptions_reader,
      discovery::builtin_endpoint::secure_subscriptions_writer},
     {wire::secure_entity::liveliness_writer,
      wire::secure_entity::liveliness_reader,
      discovery::builtin_endpoint::secure_liveliness_writer},
     {wire::secure_entity::spdp_writer,
      wire::secure_entity::spdp_reader,
      discovery::builtin_endpoint::secure_participant_writer}}};

// For entity::participant, `submessage` is the protection of whole messages.
struct EndpointProtection {
    ProtectionLevel submessage{};
    ProtectionKind payload{ProtectionKind::none};
};
// Of the participant itself or a built-in endpoint, local or remote, but those of the key exchange.
[[nodiscard]] EndpointProtection builtin_protection(const DomainGovernance& governance,
                                                    EntityId id);

class OwnKeys {
  public:
    struct Endpoint {
        EndpointProtection protection;
        Buffer secret;
        std::optional<SessionKey> submessage_key{};  // each is set if its level is protected
        std::optional<SessionKey> payload_key{};
    };

    explicit OwnKeys(OwnSecret secret) : secret_(std::move(secret)) {}

    // `scope` names topic and partitions, so that an entity id that is used again gets other keys.
    void add(EntityId id, const EndpointProtection& protection, ByteView scope);
    void remove(EntityId id) { endpoints_.erase(id); }
    [[nodiscard]] Endpoint* find(EntityId id);
    [[nodiscard]] bool contains(EntityId id) const { return endpoints_.contains(id); }

    // What `remote` needs to open the traffic of `local`: the submessage key, then the payload key.
    // `vendor` is that of `remote`.
    [[nodiscard]] std::vector<KeyMaterial> keys_for(EntityId local,
                                                    const Guid& remote,
                                                    VendorId vendor) const;

    // One counter serves all keys.
    [[nodiscard]] Nonce next_nonce();
    // In this run, or in an earlier one with the same secret.
    [[nodiscard]] bool has_used(const Nonce& nonce) const;

  private:
    OwnSecret secret_;
    std::unordered_map<EntityId, Endpoint> endpoints_;
    std::uint64_t nonces_used_{0};
};

}  // namespace durability::security
