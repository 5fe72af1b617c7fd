#include "fleet/pki/pem.hpp"

#include "fleet/pki/credentials.hpp"

#include "base/regular_file.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>

namespace durability::fleet {
namespace {

using Bio = std::unique_ptr<BIO, decltype(&BIO_free)>;

// Without this callback, OpenSSL would ask at the terminal.
int no_passphrase(char* /*buffer*/, int /*size*/, int /*is_writing*/, void* /*data*/) {
    return -1;
}

// An error that stayed in OpenSSL's queue would be taken for one of the next TLS call.
template <class Read>
auto read_pem(std::string_view pem, Read read) {
    const Bio input(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free);
    auto* object = input ? read(input.get(), nullptr, no_passphrase, nullptr) : nullptr;
    ERR_clear_error();
    return object;
}

template <class Write>
std::string written_pem(Write write) {
    const Bio output(BIO_new(BIO_s_mem()), BIO_free);
    if (!output || write(output.get()) != 1) return {};
    std::string text(BIO_ctrl_pending(output.get()), '\0');
    BIO_read(output.get(), text.data(), static_cast<int>(text.size()));
    return text;
}

}  // namespace

Certificate parse_certificate(std::string_view pem) {
    return {read_pem(pem, PEM_read_bio_X509), X509_free};
}

std::vector<Certificate> read_certificates(const std::string& path) {
    constexpr std::string_view start = "-----BEGIN CERTIFICATE-----";
    const std::string pem = read_regular(path, largest_pem_file).value_or("");
    std::vector<Certificate> certificates;
    for (std::size_t at = pem.find(start); at != pem.npos; at = pem.find(start, at + 1)) {
        if (auto certificate = parse_certificate(std::string_view(pem).substr(at)))
            certificates.push_back(std::move(certificate));
    }
    return certificates;
}

PrivateKey parse_private_key(std::string_view pem) {
    return {read_pem(pem, PEM_read_bio_PrivateKey), EVP_PKEY_free};
}

std::string to_pem(const Certificate& certificate) {
    return written_pem([&](BIO* output) { return PEM_write_bio_X509(output, certificate.get()); });
}

std::string to_pem(const PrivateKey& key) {
    return written_pem([&](BIO* output) {
        return PEM_write_bio_PrivateKey(output, key.get(), nullptr, nullptr, 0, nullptr, nullptr);
    });
}

}  // namespace durability::fleet
