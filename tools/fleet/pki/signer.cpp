#include "fleet/pki/signer.hpp"

#include "fleet/pki/credentials.hpp"
#include "fleet/pki/pem.hpp"
#include "fleet/protocol/head.hpp"

#include "base/byte_strings.hpp"
#include "base/regular_file.hpp"

#include <algorithm>

#include <openssl/crypto.h>
#include <openssl/err.h>

namespace durability::fleet {
namespace {

constexpr char line_break = '|';  // of PEM text within a header

Buffer signed_content(const std::string& subject, ByteView bytes) {
    const std::string front = "durability-fleet " + subject + '\n';
    Buffer content(front.begin(), front.end());
    content.insert(content.end(), bytes.begin(), bytes.end());
    return content;
}

// Empty if the text is not hexadecimal.
Buffer octets_of_hex(const std::string& text) {
    Buffer octets(text.size() / 2);
    std::size_t size = 0;
    if (OPENSSL_hexstr2buf_ex(octets.data(), octets.size(), &size, text.c_str(), '\0') != 1) {
        ERR_clear_error();
        return {};
    }
    return octets;
}

bool may_write(const security::Certificate& certificate, const std::string& subject) {
    return std::ranges::any_of(certificate.subject_attributes(), [&](const auto& attribute) {
        return attribute.type == "CN" && (attribute.value == site_name ||
                                          subject.starts_with("dur." + attribute.value + '.'));
    });
}

}  // namespace

std::optional<Signer> Signer::load(const TlsFiles& files) {
    const auto read = [](const std::string& path) {
        return read_whole_file(path, largest_pem_file).value_or(std::string());
    };
    // The file of the certificate may hold the key too.
    std::string chain;
    for (const Certificate& certificate : read_certificates(files.certificate))
        chain += to_pem(certificate);
    auto authorities = security::Certificate::parse_all(bytes_of(read(files.ca)));
    const auto own = security::Certificate::parse_all(bytes_of(chain));
    auto key = security::PrivateKey::parse(bytes_of(read(files.key)));
    if (!authorities || !own || !key ||
        own->front().scheme() == security::SignatureScheme::unsupported)
        return std::nullopt;
    std::ranges::replace(chain, '\n', line_break);
    return Signer(*std::move(authorities), std::move(chain), *std::move(key));
}

Signature Signer::sign(const std::string& subject, ByteView bytes) const {
    return {certificates_, to_hex(key_.sign(signed_content(subject, bytes)))};
}

Signer::Verdict Signer::check(const std::string& subject,
                              ByteView bytes,
                              const Signature& signature) const {
    std::string pem = signature.certificates;
    std::ranges::replace(pem, line_break, '\n');
    const auto chain = security::Certificate::parse_all(bytes_of(pem));
    if (!chain || !chain->front().chain_to(authorities_, *chain)) return Verdict::unknown;
    const security::Certificate& signer = chain->front();
    return may_write(signer, subject) &&
                   signer.has_signed(signed_content(subject, bytes), octets_of_hex(signature.value))
               ? Verdict::valid
               : Verdict::forged;
}

}  // namespace durability::fleet
