// An ephemeral Diffie-Hellman key of a handshake (DDS Security 1.1, 9.3.2.3), from OpenSSL.
#pragma once

#include "base/bytes.hpp"

#include <memory>
#include <optional>
#include <string_view>

struct evp_pkey_st;

namespace durability::security {

class KeyAgreement {
  public:
    static constexpr std::string_view elliptic_curve = "ECDH+prime256v1-CEUM";
    static constexpr std::string_view modular = "DH+MODP-2048-256";

    // Nothing for another algorithm than these two.
    [[nodiscard]] static std::optional<KeyAgreement> generate(std::string_view algorithm);
    // The private key in DER, so that a handshake can continue after a restart.
    [[nodiscard]] Buffer to_der() const;
    [[nodiscard]] static std::optional<KeyAgreement> from_der(ByteView der);

    // An uncompressed point, or a big-endian number without leading zeros.
    [[nodiscard]] Buffer public_value() const;
    // The shared secret; a number has no leading zeros. Nothing if `theirs` is not in the group.
    [[nodiscard]] std::optional<Buffer> agree(ByteView theirs) const;

  private:
    explicit KeyAgreement(evp_pkey_st* key);

    std::shared_ptr<evp_pkey_st> key_;
};

}  // namespace durability::security
