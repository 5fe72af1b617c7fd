#include "security/crypto/certificate.hpp"

#include "security/crypto/x509_handles.hpp"

#include "base/text.hpp"

#include <algorithm>
#include <ctime>

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

namespace durability::security {
namespace x509 {
namespace {

using DigestContext = Handle<EVP_MD_CTX, EVP_MD_CTX_free>;

// 112 bits: no RSA below 2048 bits, and no certificate signed with MD5 or SHA-1.
constexpr int security_level = 2;

std::string name_text(const X509_NAME* name) {
    const Bio out(BIO_new(BIO_s_mem()));
    // The result is escaped once, by printable().
    constexpr unsigned long flags =
        XN_FLAG_SEP_COMMA_PLUS | XN_FLAG_DN_REV | XN_FLAG_FN_SN | ASN1_STRFLGS_UTF8_CONVERT;
    if (!out || X509_NAME_print_ex(out.get(), name, 0, flags) < 0) return "?";
    return printable(text_in(out.get()));
}

std::string type_text(const ASN1_OBJECT* type) {
    if (const int id = OBJ_obj2nid(type); id != NID_undef) return OBJ_nid2sn(id);
    std::array<char, 128> dotted{};
    OBJ_obj2txt(dotted.data(), static_cast<int>(dotted.size()), type, 1);
    return dotted.data();
}

WallTime time_or(const ASN1_TIME* time, WallTime if_malformed) {
    std::tm fields{};
    if (time == nullptr || ASN1_TIME_to_tm(time, &fields) != 1) return if_malformed;
    return wall_time_of(::timegm(&fields));
}

SignatureScheme scheme_of(const EVP_PKEY* key) {
    const int type = key == nullptr ? EVP_PKEY_NONE : EVP_PKEY_get_base_id(key);
    if (type == EVP_PKEY_EC) return SignatureScheme::ecdsa_sha256;
    return type == EVP_PKEY_RSA ? SignatureScheme::rsa_pss_sha256 : SignatureScheme::unsupported;
}

bool set_padding(EVP_PKEY_CTX* context, const EVP_PKEY* key, int salt_length) {
    if (scheme_of(key) != SignatureScheme::rsa_pss_sha256) return true;
    return EVP_PKEY_CTX_set_rsa_padding(context, RSA_PKCS1_PSS_PADDING) > 0 &&
           EVP_PKEY_CTX_set_rsa_pss_saltlen(context, salt_length) > 0;
}

// After a PEM read has failed: whether that was for the end of the text, and not for damage.
bool is_at_end_of_pem() {
    return ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
}

}  // namespace
}  // namespace x509

Certificate::Certificate(X509* owned) : certificate_(owned, X509_free) {}

Result<std::vector<Certificate>> Certificate::parse_all(ByteView pem) {
    const x509::ErrorScope errors;
    const x509::Bio in = x509::reader_of(pem);
    if (!in) return fail(Errc::invalid_argument, "is empty");
    std::vector<Certificate> all;
    while (X509* one = PEM_read_bio_X509(in.get(), nullptr, x509::no_password, nullptr))
        all.push_back(Certificate(one));
    if (!x509::is_at_end_of_pem()) return fail(Errc::corrupt, "holds a damaged certificate");
    if (all.empty()) return fail(Errc::invalid_argument, "holds no certificate in PEM format");
    return all;
}

std::string Certificate::subject() const {
    return x509::name_text(X509_get_subject_name(native()));
}

std::string Certificate::issuer() const {
    return x509::name_text(X509_get_issuer_name(native()));
}

std::vector<NameAttribute> Certificate::subject_attributes() const {
    const x509::ErrorScope errors;
    const X509_NAME* name = X509_get_subject_name(native());
    std::vector<NameAttribute> attributes;
    for (int i = 0; i < X509_NAME_entry_count(name); ++i) {
        const X509_NAME_ENTRY* entry = X509_NAME_get_entry(name, i);
        unsigned char* text = nullptr;
        const int size = ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(entry));
        if (size < 0) return {};
        attributes.push_back(
            {x509::type_text(X509_NAME_ENTRY_get_object(entry)), std::string(text, text + size)});
        OPENSSL_free(text);
    }
    return attributes;
}

std::array<std::uint8_t, 32> Certificate::subject_digest() const {
    std::array<std::uint8_t, 32> digest{};
    X509_NAME_digest(X509_get_subject_name(native()), EVP_sha256(), digest.data(), nullptr);
    return digest;
}

Buffer Certificate::public_key() const {
    const X509_PUBKEY* key = X509_get_X509_PUBKEY(native());
    Buffer der(static_cast<std::size_t>(std::max(i2d_X509_PUBKEY(key, nullptr), 0)));
    unsigned char* at = der.data();
    if (!der.empty()) i2d_X509_PUBKEY(key, &at);
    return der;
}

Validity Certificate::validity() const {
    return {x509::time_or(X509_get0_notBefore(native()), WallTime::max()),
            x509::time_or(X509_get0_notAfter(native()), WallTime::min())};
}

SignatureScheme Certificate::scheme() const {
    const x509::ErrorScope errors;
    return x509::scheme_of(X509_get0_pubkey(native()));
}

bool Certificate::has_signed(ByteView data, ByteView signature) const {
    const x509::ErrorScope errors;
    EVP_PKEY* key = X509_get0_pubkey(native());
    const x509::DigestContext digest(EVP_MD_CTX_new());
    EVP_PKEY_CTX* context = nullptr;
    // Fast DDS signs with a salt as long as the digest, Cyclone DDS with OpenSSL's default.
    return digest && x509::scheme_of(key) != SignatureScheme::unsupported &&
           EVP_DigestVerifyInit(digest.get(), &context, EVP_sha256(), nullptr, key) == 1 &&
           x509::set_padding(context, key, RSA_PSS_SALTLEN_AUTO) &&
           EVP_DigestVerify(
               digest.get(), signature.data(), signature.size(), data.data(), data.size()) == 1;
}

Result<std::vector<Certificate>> Certificate::chain_to(
    std::span<const Certificate> authorities, std::span<const Certificate> intermediates) const {
    const x509::ErrorScope errors;
    const x509::Handle<X509_STORE, X509_STORE_free> store(X509_STORE_new());
    const x509::List untrusted(sk_X509_new_null());
    const x509::Handle<X509_STORE_CTX, X509_STORE_CTX_free> context(X509_STORE_CTX_new());
    if (!store || !untrusted || !context) return fail(Errc::internal, "out of memory");
    for (const Certificate& one : authorities)
        X509_STORE_add_cert(store.get(), one.native());
    for (const Certificate& one : intermediates)
        sk_X509_push(untrusted.get(), one.native());
    if (X509_STORE_CTX_init(context.get(), store.get(), native(), untrusted.get()) != 1)
        return fail(Errc::internal, "out of memory");
    // An authority is trusted as it is configured, also if it is not self-signed.
    X509_STORE_CTX_set_flags(context.get(), X509_V_FLAG_NO_CHECK_TIME | X509_V_FLAG_PARTIAL_CHAIN);
    X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(context.get()),
                                     x509::security_level);
    if (X509_verify_cert(context.get()) != 1) {
        return fail(Errc::permission,
                    X509_verify_cert_error_string(X509_STORE_CTX_get_error(context.get())));
    }
    const STACK_OF(X509)* found = X509_STORE_CTX_get0_chain(context.get());
    std::vector<Certificate> chain;
    for (int i = 0; i < sk_X509_num(found); ++i) {
        X509* link = sk_X509_value(found, i);
        X509_up_ref(link);
        chain.push_back(Certificate(link));
    }
    return chain;
}

PrivateKey::PrivateKey(EVP_PKEY* owned) : key_(owned, EVP_PKEY_free) {}

Result<PrivateKey> PrivateKey::parse(ByteView pem) {
    const x509::ErrorScope errors;
    const x509::Bio in = x509::reader_of(pem);
    if (!in) return fail(Errc::invalid_argument, "is empty");
    if (EVP_PKEY* key = PEM_read_bio_PrivateKey(in.get(), nullptr, x509::no_password, nullptr))
        return PrivateKey(key);
    if (std::string(pem.begin(), pem.end()).find("ENCRYPTED") != std::string::npos)
        return fail(Errc::unsupported, "is protected by a password");
    return fail(Errc::invalid_argument, "holds no private key in PEM format");
}

bool PrivateKey::belongs_to(const Certificate& certificate) const {
    const x509::ErrorScope errors;
    return X509_check_private_key(certificate.native(), key_.get()) == 1;
}

Buffer PrivateKey::sign(ByteView data) const {
    const x509::ErrorScope errors;
    const x509::DigestContext digest(EVP_MD_CTX_new());
    EVP_PKEY_CTX* context = nullptr;
    Buffer signature(static_cast<std::size_t>(std::max(EVP_PKEY_get_size(key_.get()), 1)));
    std::size_t size = signature.size();
    const bool is_signed =
        digest &&
        EVP_DigestSignInit(digest.get(), &context, EVP_sha256(), nullptr, key_.get()) == 1 &&
        x509::set_padding(context, key_.get(), RSA_PSS_SALTLEN_DIGEST) &&
        EVP_DigestSign(digest.get(), signature.data(), &size, data.data(), data.size()) == 1;
    signature.resize(is_signed ? size : 0);
    return signature;
}

Result<RevocationLists> RevocationLists::parse(ByteView pem, std::span<const Certificate> issuers) {
    const x509::ErrorScope errors;
    const x509::Bio in = x509::reader_of(pem);
    if (!in) return fail(Errc::invalid_argument, "is empty");
    RevocationLists all;
    while (X509_CRL* one = PEM_read_bio_X509_CRL(in.get(), nullptr, x509::no_password, nullptr))
        all.lists_.emplace_back(one, X509_CRL_free);
    if (!x509::is_at_end_of_pem()) return fail(Errc::corrupt, "holds a damaged revocation list");
    if (all.lists_.empty())
        return fail(Errc::invalid_argument, "holds no revocation list in PEM format");
    for (const auto& list : all.lists_) {
        const bool is_signed = std::ranges::any_of(issuers, [&](const Certificate& issuer) {
            return X509_CRL_verify(list.get(), X509_get0_pubkey(issuer.native())) == 1;
        });
        if (!is_signed) return fail(Errc::permission, "is not signed by the identity CA");
    }
    return all;
}

WallTime RevocationLists::next_update() const {
    WallTime earliest = WallTime::max();
    for (const auto& list : lists_) {
        earliest = std::min(earliest,
                            x509::time_or(X509_CRL_get0_nextUpdate(list.get()), WallTime::max()));
    }
    return earliest;
}

bool RevocationLists::revokes(const Certificate& certificate) const {
    return std::ranges::any_of(lists_, [&](const auto& list) {
        X509_REVOKED* entry = nullptr;
        return X509_CRL_get0_by_cert(list.get(), &entry, certificate.native()) == 1;
    });
}

}  // namespace durability::security
