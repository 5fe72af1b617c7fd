#include "security/crypto/signed_document.hpp"

#include "security/crypto/x509_handles.hpp"

#include <openssl/pkcs7.h>
#include <strings.h>

namespace durability::security {
namespace {

// `openssl smime -sign -text` signs a header along with the document.
std::string_view without_mime_header(std::string_view text) {
    constexpr std::string_view header = "content-";
    if (text.size() < header.size() ||
        ::strncasecmp(text.data(), header.data(), header.size()) != 0)
        return text;
    for (auto end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
        const bool is_blank = end == 0 || (end == 1 && text.front() == '\r');
        text.remove_prefix(end + 1);
        if (is_blank) break;
    }
    return text;
}

}  // namespace

Result<SignedDocument> open_signed_document(ByteView smime, std::span<const Certificate> signers) {
    const x509::ErrorScope errors;
    const x509::Bio in = x509::reader_of(smime);
    if (!in) return fail(Errc::invalid_argument, "is empty");
    BIO* detached = nullptr;
    const x509::Handle<PKCS7, PKCS7_free> message(SMIME_read_PKCS7(in.get(), &detached));
    const x509::Bio content(detached);
    if (!message || !PKCS7_type_is_signed(message.get()) || message->d.sign == nullptr)
        return fail(Errc::invalid_argument, "is not a signed S/MIME document");

    const x509::List trusted(sk_X509_new_null());
    const x509::Bio out(BIO_new(BIO_s_mem()));
    if (!trusted || !out) return fail(Errc::internal, "cannot be read: out of memory");
    for (const Certificate& signer : signers)
        sk_X509_push(trusted.get(), signer.native());
    // NOINTERN ignores the certificates in the message, so there is no chain left to verify.
    constexpr int flags = PKCS7_NOINTERN | PKCS7_NOVERIFY;
    const x509::List used(PKCS7_get0_signers(message.get(), trusted.get(), flags));
    if (!used) return fail(Errc::permission, "is not signed by the permissions CA itself");

    // Given a memory BIO, PKCS7_verify() of OpenSSL 3.0 copies it and leaks the copy on errors.
    const x509::Bio filter(content ? BIO_new(BIO_f_null()) : nullptr);
    if (filter) BIO_push(filter.get(), content.get());
    const int verdict =
        PKCS7_verify(message.get(), trusted.get(), nullptr, filter.get(), out.get(), flags);
    if (filter) BIO_pop(filter.get());
    if (verdict != 1) {
        return fail(Errc::permission,
                    "was changed after signing, or signed with another key than that of the "
                    "permissions CA");
    }

    const std::string text = x509::text_in(out.get());
    const std::string_view body = without_mime_header(text);
    SignedDocument document{Buffer(body.begin(), body.end()), {}};
    for (const Certificate& signer : signers) {
        if (signer.native() == sk_X509_value(used.get(), 0))
            document.signer_validity = signer.validity();
    }
    return document;
}

}  // namespace durability::security
