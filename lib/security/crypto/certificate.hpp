// X.509 certificates, private keys and revocation lists. All are immutable and cheap to copy.
// An error's detail continues a sentence that begins with the name of the file.
#pragma once

#include "security/crypto/validity.hpp"

#include "base/bytes.hpp"
#include "durability/error.hpp"

#include <array>
#include <compare>
#include <memory>
#include <span>
#include <string>
#include <vector>

struct x509_st;
struct X509_crl_st;
struct evp_pkey_st;

namespace durability::security {

// One part of a distinguished name.
struct NameAttribute {
    std::string type;   // "CN"; a dotted OID if OpenSSL has no name for it
    std::string value;  // UTF-8, without escapes
    friend auto operator<=>(const NameAttribute&, const NameAttribute&) = default;
};

enum class SignatureScheme : std::uint8_t {
    unsupported,
    ecdsa_sha256,  // in DER
    rsa_pss_sha256
};

class Certificate {
  public:
    // All certificates of a PEM text, in order; at least one.
    [[nodiscard]] static Result<std::vector<Certificate>> parse_all(ByteView pem);

    // As RFC 4514 writes them, printable.
    [[nodiscard]] std::string subject() const;
    [[nodiscard]] std::string issuer() const;
    [[nodiscard]] std::vector<NameAttribute> subject_attributes() const;
    // SHA-256 of the subject in DER.
    [[nodiscard]] std::array<std::uint8_t, 32> subject_digest() const;
    // SubjectPublicKeyInfo in DER.
    [[nodiscard]] Buffer public_key() const;
    [[nodiscard]] Validity validity() const;
    [[nodiscard]] SignatureScheme scheme() const;
    [[nodiscard]] bool has_signed(ByteView data, ByteView signature) const;

    // The certificates from this one to one of `authorities`. Validity periods are not checked.
    [[nodiscard]] Result<std::vector<Certificate>> chain_to(
        std::span<const Certificate> authorities, std::span<const Certificate> intermediates) const;

    [[nodiscard]] x509_st* native() const { return certificate_.get(); }

  private:
    explicit Certificate(x509_st* owned);
    std::shared_ptr<x509_st> certificate_;
};

class PrivateKey {
  public:
    [[nodiscard]] static Result<PrivateKey> parse(ByteView pem);

    [[nodiscard]] bool belongs_to(const Certificate& certificate) const;
    // By the scheme of the key's certificate. Empty if OpenSSL fails.
    [[nodiscard]] Buffer sign(ByteView data) const;

  private:
    explicit PrivateKey(evp_pkey_st* owned);
    std::shared_ptr<evp_pkey_st> key_;
};

// A list past its nextUpdate still revokes what it names.
class RevocationLists {
  public:
    // One or more lists in PEM, each signed by one of `issuers`.
    [[nodiscard]] static Result<RevocationLists> parse(ByteView pem,
                                                       std::span<const Certificate> issuers);

    [[nodiscard]] bool revokes(const Certificate& certificate) const;
    // The earliest nextUpdate; WallTime::max() if no list has one.
    [[nodiscard]] WallTime next_update() const;

  private:
    std::vector<std::shared_ptr<X509_crl_st>> lists_;
};

}  // namespace durability::security
