// OpenSSL's certificates and keys, to and from PEM text.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <openssl/evp.h>
#include <openssl/x509.h>

namespace durability::fleet {

using Certificate = std::unique_ptr<X509, decltype(&X509_free)>;
using PrivateKey = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;

// The first one in the text; null if there is none. A key with a passphrase counts as none.
[[nodiscard]] Certificate parse_certificate(std::string_view pem);
[[nodiscard]] PrivateKey parse_private_key(std::string_view pem);
// All of a file; none if it cannot be read.
[[nodiscard]] std::vector<Certificate> read_certificates(const std::string& path);

// Empty if OpenSSL fails.
[[nodiscard]] std::string to_pem(const Certificate& certificate);
[[nodiscard]] std::string to_pem(const PrivateKey& key);

}  // namespace durability::fleet
