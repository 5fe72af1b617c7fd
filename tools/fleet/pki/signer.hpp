// Signs a member's messages with its TLS key, and checks those of others. nats-server stores its
// answer to a request under any subject that the request names, whatever the sender may publish.
#pragma once

#include "fleet/settings/settings.hpp"
#include "security/crypto/certificate.hpp"

#include <optional>
#include <string>
#include <vector>

namespace durability::fleet {

// Each is one line of text.
struct Signature {
    std::string certificates;
    std::string value;
};

class Signer {
  public:
    // Nothing if the files cannot be read, or the key is of a kind that cannot sign here.
    [[nodiscard]] static std::optional<Signer> load(const TlsFiles& files);

    // The signature covers the subject, so it is worth nothing on another one.
    [[nodiscard]] Signature sign(const std::string& subject, ByteView bytes) const;

    enum class Verdict : std::uint8_t {
        valid,    // by the subject's member or the site
        unknown,  // there is none, or it is from another authority
        forged
    };
    [[nodiscard]] Verdict check(const std::string& subject,
                                ByteView bytes,
                                const Signature& signature) const;

  private:
    Signer(std::vector<security::Certificate> authorities,
           std::string certificates,
           security::PrivateKey key)
        : authorities_(std::move(authorities)),
          certificates_(std::move(certificates)),
          key_(std::move(key)) {}

    std::vector<security::Certificate> authorities_;
    std::string certificates_;
    security::PrivateKey key_;
};

}  // namespace durability::fleet
