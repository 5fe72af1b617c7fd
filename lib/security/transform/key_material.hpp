// The keys of the built-in cryptographic plugin (DDS Security 1.1, 9.5.2.1.1 and 9.5.3.3.3).
#pragma once

#include "security/crypto/symmetric.hpp"

#include "base/bytes.hpp"
#include "model/protection.hpp"
#include "wire/security_message.hpp"

#include <optional>

namespace durability::security {

// The values are those on the wire.
enum class Transformation : std::uint8_t {
    none,
    aes128_gmac,
    aes128_gcm,
    aes256_gmac,
    aes256_gcm
};
[[nodiscard]] ProtectionKind protection_by(Transformation transformation);
[[nodiscard]] Transformation strongest_for(ProtectionKind protection);

struct KeyMaterial {
    Transformation transformation{Transformation::none};
    Buffer salt{};
    std::uint32_t id{0};
    Buffer key{};
    std::uint32_t receiver_id{0};  // 0: no origin authentication
    Buffer receiver_key{};
    friend bool operator==(const KeyMaterial&, const KeyMaterial&) = default;
};

[[nodiscard]] wire::Token to_token(const KeyMaterial& material);
// Nothing for a token of another plugin, or with keys of the wrong size.
[[nodiscard]] std::optional<KeyMaterial> key_material_in(const wire::Token& token);

// The common or the receiver-specific key of some key material, ready for the latest session.
class SessionKey {
  public:
    [[nodiscard]] static SessionKey common(const KeyMaterial& material);
    [[nodiscard]] static SessionKey for_receiver(const KeyMaterial& material);

    [[nodiscard]] Transformation transformation() const { return transformation_; }
    [[nodiscard]] std::uint32_t id() const { return id_; }
    // A nonce begins with its session id.
    [[nodiscard]] Gcm& cipher_for(const Nonce& nonce);

  private:
    SessionKey(Transformation transformation, std::uint32_t id, Buffer master, Buffer context)
        : transformation_(transformation),
          id_(id),
          master_(std::move(master)),
          context_(std::move(context)) {}

    Transformation transformation_;
    std::uint32_t id_;
    Buffer master_;
    Buffer context_;  // label, salt and session id
    bool has_session_{false};
    Gcm cipher_;
};

}  // namespace durability::security
