#include "fleet/pki/credentials.hpp"

#include "fleet/pki/pem.hpp"

#include "base/regular_file.hpp"

#include <fmt/format.h>

#include <openssl/err.h>

namespace durability::fleet {

Status check_credentials(const Credentials& credentials, const TlsFiles& names) {
    const auto refuse = [](const std::string& name, std::string_view flaw) {
        return fail(Errc::configuration, fmt::format("tls: {} {}", name, flaw));
    };
    if (!parse_certificate(credentials.ca)) return refuse(names.ca, "holds no certificate in PEM");
    const Certificate certificate = parse_certificate(credentials.certificate);
    if (!certificate) return refuse(names.certificate, "holds no certificate in PEM");
    const PrivateKey key = parse_private_key(credentials.key);
    if (!key) return refuse(names.key, "holds no private key in PEM without a passphrase");
    if (X509_check_private_key(certificate.get(), key.get()) == 1) return {};
    ERR_clear_error();
    return refuse(names.key, "is not the key of " + names.certificate);
}

Status check_credentials(const TlsFiles& files) {
    Credentials credentials;
    for (const auto& [path, text] : {std::pair{&files.ca, &credentials.ca},
                                     {&files.certificate, &credentials.certificate},
                                     {&files.key, &credentials.key}}) {
        auto read = read_whole_file(*path, largest_pem_file);
        if (!read) return fail(Errc::configuration, "tls: " + read.error().text());
        *text = *std::move(read);
    }
    return check_credentials(credentials, files);
}

}  // namespace durability::fleet
