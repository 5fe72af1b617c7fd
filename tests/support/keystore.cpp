#include "support/keystore.hpp"

#include "security/crypto/x509_handles.hpp"

#include "support/file_content.hpp"

#include <fmt/format.h>

#include <stdexcept>

#include <openssl/pem.h>
#include <openssl/pkcs7.h>
#include <openssl/x509v3.h>

namespace durability::test {
namespace {

namespace x509 = security::x509;
using Key = x509::Handle<EVP_PKEY, EVP_PKEY_free>;
using Cert = x509::Handle<X509, X509_free>;
using Time = x509::Handle<ASN1_TIME, ASN1_TIME_free>;

constexpr int sros2_flags = PKCS7_DETACHED | PKCS7_TEXT;

void must(bool succeeded, const char* step) {
    if (!succeeded) throw std::runtime_error(std::string("keystore: cannot ") + step);
}

std::string tag(std::string_view name, std::string_view inner) {
    return fmt::format("<{0}>{1}</{0}>\n", name, inner);
}

std::string flag_tag(std::string_view name, bool value) {
    return tag(name, value ? "true" : "false");
}

std::string list_tag(const std::string& name, const std::vector<std::string>& items) {
    std::string inner;
    for (const std::string& item : items)
        inner += tag(name, item);
    return items.empty() ? "" : tag(name + "s", inner);
}

std::string all_domains() {
    return tag("domains", tag("id_range", tag("min", "0") + tag("max", "230")));
}

std::string document(const std::string& inner) {
    return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n" + tag("dds", inner);
}

template <class Write>
std::string written_by(const Write& write) {
    const x509::Bio out(BIO_new(BIO_s_mem()));
    must(write(out.get()) == 1, "encode");
    return x509::text_in(out.get());
}

Time asn1_time(std::string text) {
    std::erase_if(text, [](char c) { return c < '0' || c > '9'; });
    Time time(ASN1_TIME_new());
    must(ASN1_TIME_set_string_X509(time.get(), (text + "Z").c_str()) == 1, "read a date");
    return time;
}

struct Signer {
    Key key;
    Cert certificate;

    static Signer load(const std::string& key_file, const std::string& certificate_file) {
        const x509::Bio key(BIO_new_file(key_file.c_str(), "r"));
        const x509::Bio certificate(BIO_new_file(certificate_file.c_str(), "r"));
        must(key && certificate, "open the authority");
        return {Key(PEM_read_bio_PrivateKey(key.get(), nullptr, nullptr, nullptr)),
                Cert(PEM_read_bio_X509(certificate.get(), nullptr, nullptr, nullptr))};
    }

    // Without an issuer: a self-signed authority.
    static Signer make(const std::string& name,
                       KeyType type,
                       const Period& period,
                       long serial,
                       const Signer* issuer) {
        Signer made{Key(type == KeyType::ec
                            ? EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256")
                            : EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", std::size_t{2048})),
                    Cert(X509_new())};
        must(made.key && made.certificate, "make a key");
        const Signer& parent = issuer == nullptr ? made : *issuer;
        X509* certificate = made.certificate.get();
        X509_set_version(certificate, X509_VERSION_3);
        ASN1_INTEGER_set(X509_get_serialNumber(certificate), serial);
        const Buffer common_name(name.begin(), name.end());
        X509_NAME_add_entry_by_NID(X509_get_subject_name(certificate),
                                   NID_commonName,
                                   MBSTRING_UTF8,
                                   common_name.data(),
                                   static_cast<int>(common_name.size()),
                                   -1,
                                   0);
        X509_set_issuer_name(certificate, X509_get_subject_name(parent.certificate.get()));
        X509_set1_notBefore(certificate, asn1_time(period.not_before).get());
        X509_set1_notAfter(certificate, asn1_time(period.not_after).get());
        X509_set_pubkey(certificate, made.key.get());
        const x509::Handle<X509_EXTENSION, X509_EXTENSION_free> constraints(
            X509V3_EXT_conf_nid(nullptr,
                                nullptr,
                                NID_basic_constraints,
                                issuer == nullptr ? "critical,CA:true,pathlen:1" : "CA:false"));
        X509_add_ext(certificate, constraints.get(), -1);
        must(X509_sign(certificate, parent.key.get(), EVP_sha256()) > 0, "sign a certificate");
        return made;
    }

    [[nodiscard]] std::string key_pem() const {
        return written_by([&](BIO* out) {
            return PEM_write_bio_PrivateKey(out, key.get(), nullptr, nullptr, 0, nullptr, nullptr);
        });
    }

    [[nodiscard]] std::string certificate_pem() const {
        return written_by([&](BIO* out) { return PEM_write_bio_X509(out, certificate.get()); });
    }

    [[nodiscard]] std::string smime(const std::string& text, int flags) const {
        const x509::Bio in(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
        const x509::Handle<PKCS7, PKCS7_free> message(
            PKCS7_sign(certificate.get(), key.get(), nullptr, in.get(), flags | PKCS7_STREAM));
        must(message != nullptr, "sign a document");
        return written_by([&](BIO* out) {
            return SMIME_write_PKCS7(out, message.get(), in.get(), flags | PKCS7_STREAM);
        });
    }
};

Signer authority_in(const ScratchFolder& folder) {
    return Signer::load(folder.path("private/ca.key.pem"), folder.path("public/ca.cert.pem"));
}

void link_file(const std::filesystem::path& target, const std::filesystem::path& link) {
    std::filesystem::remove(link);
    std::filesystem::create_symlink(target.lexically_relative(link.parent_path()), link);
}

}  // namespace

std::string governance_xml(const GovernanceSpec& spec) {
    std::string topics;
    for (const TopicRuleSpec& topic : spec.topics) {
        topics += tag("topic_rule",
                      tag("topic_expression", topic.expression) +
                          flag_tag("enable_discovery_protection", topic.discovery_protection) +
                          flag_tag("enable_liveliness_protection", topic.liveliness_protection) +
                          flag_tag("enable_read_access_control", topic.read_control) +
                          flag_tag("enable_write_access_control", topic.write_control) +
                          tag("metadata_protection_kind", topic.submessage) +
                          tag("data_protection_kind", topic.payload));
    }
    const std::string rule =
        all_domains() + flag_tag("allow_unauthenticated_participants", spec.allow_unauthenticated) +
        flag_tag("enable_join_access_control", spec.join_control) +
        tag("discovery_protection_kind", spec.discovery) +
        tag("liveliness_protection_kind", spec.liveliness) +
        tag("rtps_protection_kind", spec.message) + tag("topic_access_rules", topics);
    return document(tag("domain_access_rules", tag("domain_rule", rule)));
}

std::string permissions_xml(const std::string& enclave, const EnclaveSpec& spec) {
    const auto section = [&](std::string_view action, const std::vector<std::string>& topics) {
        if (topics.empty()) return std::string();
        return tag(action, list_tag("topic", topics) + list_tag("partition", spec.partitions));
    };
    const std::string grant =
        tag("subject_name", "CN=" + enclave) +
        tag("validity",
            tag("not_before", spec.grant.not_before) + tag("not_after", spec.grant.not_after)) +
        tag("allow_rule",
            all_domains() + section("publish", spec.publish) +
                section("subscribe", spec.subscribe)) +
        tag("default", "DENY");
    return document(
        tag("permissions", fmt::format("<grant name=\"{}\">\n{}</grant>\n", enclave, grant)));
}

Keystore::Keystore(const GovernanceSpec& governance, KeyType authority) {
    const Signer made = Signer::make("sros2CA", authority, {}, 1, nullptr);
    folder_.write("private/ca.key.pem", made.key_pem());
    const std::string certificate = folder_.write("public/ca.cert.pem", made.certificate_pem());
    link_file(certificate, folder_.path("public/identity_ca.cert.pem"));
    link_file(certificate, folder_.path("public/permissions_ca.cert.pem"));
    set_governance(governance_xml(governance));
}

std::string Keystore::path(const std::string& enclave, const std::string& file) const {
    return folder_.path("enclaves" + enclave + "/" + file);
}

void Keystore::add(const std::string& enclave, const EnclaveSpec& spec) {
    const Signer authority = authority_in(folder_);
    serials_[enclave] = next_serial_;
    const Signer node =
        Signer::make(enclave, spec.key, spec.certificate, next_serial_++, &authority);
    folder_.write(path(enclave, "key.pem"), node.key_pem());
    folder_.write(path(enclave, "cert.pem"), node.certificate_pem());
    const Signer& signer = spec.signs_own_grant ? node : authority;
    folder_.write(path(enclave, "permissions.p7s"),
                  signer.smime(permissions_xml(enclave, spec), sros2_flags));
    for (const std::filesystem::path shared : {"public/identity_ca.cert.pem",
                                               "public/permissions_ca.cert.pem",
                                               "enclaves/governance.p7s"})
        link_file(folder_.path() / shared, path(enclave, shared.filename().string()));
}

void Keystore::set_governance(const std::string& xml) const {
    folder_.write("enclaves/governance.p7s", sign(xml));
}

void Keystore::set_permissions(const std::string& enclave, const std::string& xml) const {
    folder_.write(path(enclave, "permissions.p7s"), sign(xml));
}

void Keystore::revoke(const std::string& enclave,
                      const std::string& informed,
                      const Period& period) {
    revoked_.push_back(serials_.at(enclave));
    const Signer authority = authority_in(folder_);
    const x509::Handle<X509_CRL, X509_CRL_free> list(X509_CRL_new());
    X509_CRL_set_version(list.get(), X509_CRL_VERSION_2);
    X509_CRL_set_issuer_name(list.get(), X509_get_subject_name(authority.certificate.get()));
    X509_CRL_set1_lastUpdate(list.get(), asn1_time(period.not_before).get());
    X509_CRL_set1_nextUpdate(list.get(), asn1_time(period.not_after).get());
    for (const long serial : revoked_) {
        const x509::Handle<ASN1_INTEGER, ASN1_INTEGER_free> number(ASN1_INTEGER_new());
        ASN1_INTEGER_set(number.get(), serial);
        X509_REVOKED* entry = X509_REVOKED_new();
        X509_REVOKED_set_serialNumber(entry, number.get());
        X509_REVOKED_set_revocationDate(entry, asn1_time(period.not_before).get());
        X509_CRL_add0_revoked(list.get(), entry);
    }
    must(X509_CRL_sign(list.get(), authority.key.get(), EVP_sha256()) > 0, "sign the list");
    folder_.write(path(informed, "crl.pem"),
                  written_by([&](BIO* out) { return PEM_write_bio_X509_CRL(out, list.get()); }));
}

std::string Keystore::sign(const std::string& text, int flags) const {
    return authority_in(folder_).smime(text, flags < 0 ? sros2_flags : flags);
}

security::EnclaveFiles Keystore::files(const std::string& enclave) const {
    const auto read = [&](const std::string& file) {
        const std::string text = content_of(path(enclave, file));
        return Buffer(text.begin(), text.end());
    };
    return {folder(enclave),
            read("cert.pem"),
            read("key.pem"),
            read("permissions.p7s"),
            read("governance.p7s"),
            read("identity_ca.cert.pem"),
            read("permissions_ca.cert.pem"),
            read("crl.pem")};
}

}  // namespace durability::test
