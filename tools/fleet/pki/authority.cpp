#include "fleet/pki/authority.hpp"

#include "fleet/pki/pem.hpp"

#include "model/host_port.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <openssl/rand.h>
#include <openssl/x509v3.h>

namespace durability::fleet {
namespace {

using Extensions = std::vector<std::pair<int, std::string>>;

constexpr int days_of_validity = 20 * 365;

bool add_to_subject(X509* certificate, int field, const std::string& value) {
    const auto* text = reinterpret_cast<const unsigned char*>(value.c_str());
    return X509_NAME_add_entry_by_NID(
               X509_get_subject_name(certificate), field, MBSTRING_UTF8, text, -1, -1, 0) == 1;
}

// The text of a subject lists its fields in reverse.
bool fill_fields(X509* certificate, const Subject& subject, X509* issuer, EVP_PKEY* key) {
    std::uint64_t serial = 0;
    return X509_set_version(certificate, X509_VERSION_3) == 1 &&
           RAND_bytes(reinterpret_cast<unsigned char*>(&serial), sizeof serial) == 1 &&
           ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate), serial | 1U) == 1 &&
           ASN1_TIME_set(X509_getm_notBefore(certificate), 0) != nullptr &&
           X509_time_adj_ex(X509_getm_notAfter(certificate), days_of_validity, 0, nullptr) !=
               nullptr &&
           (subject.generation == 0 ||
            add_to_subject(
                certificate, NID_organizationalUnitName, std::to_string(subject.generation))) &&
           add_to_subject(certificate, NID_commonName, subject.name) &&
           X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1 &&
           X509_set_pubkey(certificate, key) == 1;
}

bool add_extensions(X509* certificate, X509* issuer, const Extensions& extensions) {
    X509V3_CTX context{};
    X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
    for (const auto& [id, value] : extensions) {
        const std::unique_ptr<X509_EXTENSION, decltype(&X509_EXTENSION_free)> extension(
            X509V3_EXT_conf_nid(nullptr, &context, id, value.c_str()), X509_EXTENSION_free);
        if (!extension || X509_add_ext(certificate, extension.get(), -1) != 1) return false;
    }
    return true;
}

// Without an issuer, the certificate signs itself.
Result<Identity> make_identity(const Subject& subject,
                               Extensions extensions,
                               X509* issuer,
                               EVP_PKEY* issuer_key) {
    const PrivateKey key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"), EVP_PKEY_free);
    const Certificate certificate(X509_new(), X509_free);
    if (issuer == nullptr) {
        issuer = certificate.get();
        issuer_key = key.get();
    }
    extensions.emplace_back(NID_subject_key_identifier, "hash");
    extensions.emplace_back(NID_authority_key_identifier, "keyid,issuer");
    if (key && certificate && fill_fields(certificate.get(), subject, issuer, key.get()) &&
        add_extensions(certificate.get(), issuer, extensions) &&
        X509_sign(certificate.get(), issuer_key, EVP_sha256()) > 0) {
        Identity identity{to_pem(certificate), to_pem(key)};
        if (!identity.certificate.empty() && !identity.key.empty()) return identity;
    }
    return fail(Errc::internal,
                fmt::format("OpenSSL cannot make the certificate of {}", subject.name));
}

Result<Identity> issue_identity(const Identity& authority,
                                const Subject& subject,
                                Extensions extensions) {
    const Certificate issuer = parse_certificate(authority.certificate);
    const PrivateKey key = parse_private_key(authority.key);
    if (!issuer || !key || X509_check_private_key(issuer.get(), key.get()) != 1)
        return fail(Errc::configuration,
                    "the authority needs a certificate and its key in PEM, without a passphrase");
    extensions.emplace_back(NID_basic_constraints, "critical,CA:FALSE");
    extensions.emplace_back(NID_key_usage, "critical,digitalSignature");
    return make_identity(subject, std::move(extensions), issuer.get(), key.get());
}

}  // namespace

// The blanks in these subjects keep them apart from any member's.
Result<Identity> make_authority() {
    return make_identity({"fleet authority"},
                         {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                          {NID_key_usage, "critical,keyCertSign,cRLSign"}},
                         nullptr,
                         nullptr);
}

Result<Identity> issue_for_member(const Identity& authority, const Subject& subject) {
    return issue_identity(authority, subject, {{NID_ext_key_usage, "clientAuth"}});
}

Result<Identity> issue_for_servers(const Identity& authority,
                                   const std::vector<std::string>& hosts) {
    std::vector<std::string> names;
    for (const std::string& host : hosts) {
        const auto parsed = parse_ipv4_host_port(host);
        const bool is_address = parsed && parsed->address;
        if (is_address) names.push_back("IP:" + host);
        // verify_cert_and_check_known_urls compares the host of a route with DNS names only.
        if (!is_address || hosts.size() > 1) names.push_back("DNS:" + host);
    }
    return issue_identity(authority,
                          {"fleet server"},
                          {{NID_ext_key_usage, "serverAuth,clientAuth"},
                           {NID_subject_alt_name, fmt::format("{}", fmt::join(names, ","))}});
}

}  // namespace durability::fleet
