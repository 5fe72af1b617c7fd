// The daemon's enclave of an SROS 2 keystore, checked, for one domain; and the judgement of what
// peers present. Immutable. Reads neither files nor the clock. runtime/keystore.hpp reads the
// files.
#pragma once

#include "security/access_control/governance.hpp"
#include "security/access_control/refusal.hpp"

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "durability/error.hpp"
#include "model/protection.hpp"

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace durability::security {

// The contents of the files in DIR/enclaves/NAME.
struct EnclaveFiles {
    std::string folder;  // for messages
    Buffer certificate;
    Buffer key;
    Buffer permissions;
    Buffer governance;
    Buffer identity_ca;
    Buffer permissions_ca;
    Buffer crl;  // empty: there is none
};

enum class Action : std::uint8_t {
    publish,
    subscribe
};

// A certificate that leads to the identity CA, and the grant of its subject. Cheap to copy.
class Identity {
  public:
    struct Parts;
    explicit Identity(std::shared_ptr<const Parts> parts) : parts_(std::move(parts)) {}

    // Both as they were presented.
    [[nodiscard]] const Buffer& certificate_pem() const;
    [[nodiscard]] const Buffer& signed_permissions() const;
    // "CN=/talker", printable.
    [[nodiscard]] const std::string& subject() const;
    // The octets that a GUID prefix of this subject begins with (DDS Security 1.1, 9.3.3).
    [[nodiscard]] std::array<std::uint8_t, 6> guid_start() const;
    // "ECDSA-SHA256" or "RSASSA-PSS-SHA256", by the certificate's key.
    [[nodiscard]] std::string_view signature_algorithm() const;
    [[nodiscard]] bool has_signed(ByteView data, ByteView signature) const;
    // The earliest end of validity among certificate, authorities and grant.
    [[nodiscard]] WallTime not_after() const;
    // What limits.grants counts in the permissions document.
    [[nodiscard]] std::size_t permission_entries() const;

  private:
    friend class Credentials;
    std::shared_ptr<const Parts> parts_;
};

class Credentials {
  public:
    struct Parts;
    // Checks all that does not depend on the time. `max_entries`: limits.grants. The error
    // (Errc::configuration) names the file and the fix.
    [[nodiscard]] static Result<std::shared_ptr<const Credentials>> make(const EnclaveFiles& files,
                                                                         std::uint32_t domain,
                                                                         std::size_t max_entries);
    explicit Credentials(std::shared_ptr<const Parts> parts) : parts_(std::move(parts)) {}

    [[nodiscard]] const Identity& own() const;
    [[nodiscard]] const DomainGovernance& governance() const;
    // SHA-256 over the contents of all files but the private key, and the domain.
    [[nodiscard]] const Buffer& fingerprint() const;
    // Nothing: the daemon's certificate, authorities and grant are valid at that time.
    [[nodiscard]] std::optional<Refusal> invalid_at(WallTime now) const;
    // Nothing: the enclave has no revocation list that is past its nextUpdate.
    [[nodiscard]] std::optional<Refusal> outdated_revocations(WallTime now) const;
    // With the private key, by own().signature_algorithm(). Empty if OpenSSL fails.
    [[nodiscard]] Buffer sign(ByteView data) const;

    struct PeerRefusal : Refusal {
        bool is_over_limit{false};  // the document has more entries than limits.grants
    };
    // A peer's certificate (PEM) and signed permissions, either perhaps with a closing zero. The
    // certificate must lead to the identity CA and not be revoked. The permissions must be signed
    // by the permissions CA itself, name the subject, and admit it to the domain if the governance
    // asks for that. All must be valid at `now`.
    [[nodiscard]] tl::expected<Identity, PeerRefusal> verify_peer(ByteView certificate,
                                                                  ByteView permissions,
                                                                  WallTime now) const;

    // Nothing: governance and grant allow the endpoint. `who` is null for an unauthenticated
    // participant, which may use only topics without access control for that action and without
    // protection. No partitions means the default partition.
    [[nodiscard]] std::optional<Refusal> denial(const Identity* who,
                                                Action action,
                                                const std::string& topic,
                                                const std::vector<std::string>& partitions) const;
    // Of a topic without a governance rule: only the values of the domain.
    [[nodiscard]] Protection protection_of(const std::string& topic) const;

  private:
    std::shared_ptr<const Parts> parts_;
};

}  // namespace durability::security
