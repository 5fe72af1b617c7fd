#include "security/crypto/key_agreement.hpp"

#include <algorithm>

#include <openssl/err.h>
#include <openssl/evp.h>

namespace durability::security {
namespace {

using KeyContext = std::unique_ptr<EVP_PKEY_CTX, decltype(&EVP_PKEY_CTX_free)>;

// Copies a buffer that OpenSSL has allocated, and frees it.
Buffer adopt_bytes(unsigned char* bytes, std::size_t size) {
    Buffer copy(bytes, bytes + size);
    OPENSSL_clear_free(bytes, size);
    return copy;
}

}  // namespace

KeyAgreement::KeyAgreement(EVP_PKEY* key) : key_(key, EVP_PKEY_free) {}

std::optional<KeyAgreement> KeyAgreement::generate(std::string_view algorithm) {
    if (algorithm != elliptic_curve && algorithm != modular) return std::nullopt;
    const bool is_curve = algorithm == elliptic_curve;
    const KeyContext context(EVP_PKEY_CTX_new_from_name(nullptr, is_curve ? "EC" : "DHX", nullptr),
                             EVP_PKEY_CTX_free);
    EVP_PKEY* key = nullptr;
    // dh_2048_256 is the group of RFC 5114, 2.3.
    if (!context || EVP_PKEY_keygen_init(context.get()) != 1 ||
        EVP_PKEY_CTX_set_group_name(context.get(), is_curve ? "prime256v1" : "dh_2048_256") != 1 ||
        EVP_PKEY_keygen(context.get(), &key) != 1) {
        ERR_clear_error();
        return std::nullopt;
    }
    return KeyAgreement(key);
}

Buffer KeyAgreement::to_der() const {
    unsigned char* der = nullptr;
    const int size = i2d_PrivateKey(key_.get(), &der);
    return size > 0 ? adopt_bytes(der, static_cast<std::size_t>(size)) : Buffer{};
}

std::optional<KeyAgreement> KeyAgreement::from_der(ByteView der) {
    const unsigned char* at = der.data();
    EVP_PKEY* key = d2i_AutoPrivateKey(nullptr, &at, static_cast<long>(der.size()));
    ERR_clear_error();
    if (key == nullptr) return std::nullopt;
    return KeyAgreement(key);
}

Buffer KeyAgreement::public_value() const {
    unsigned char* bytes = nullptr;
    const std::size_t size = EVP_PKEY_get1_encoded_public_key(key_.get(), &bytes);
    Buffer value = adopt_bytes(bytes, size);
    value.erase(value.begin(), std::ranges::find_if(value, [](auto octet) { return octet != 0; }));
    return value;
}

std::optional<Buffer> KeyAgreement::agree(ByteView theirs) const {
    // OpenSSL wants a number padded to the size of the prime.
    const auto size = static_cast<std::size_t>(EVP_PKEY_get_size(key_.get()));
    const bool is_number = EVP_PKEY_is_a(key_.get(), "EC") != 1;
    Buffer encoded(is_number && theirs.size() < size ? size - theirs.size() : 0);
    encoded.insert(encoded.end(), theirs.begin(), theirs.end());

    const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> peer(EVP_PKEY_new(), EVP_PKEY_free);
    const KeyContext context(EVP_PKEY_CTX_new(key_.get(), nullptr), EVP_PKEY_CTX_free);
    Buffer secret(size);
    std::size_t length = secret.size();
    // EVP_PKEY_derive_set_peer() checks that the value is in the group.
    const bool is_agreed =
        peer && context && EVP_PKEY_copy_parameters(peer.get(), key_.get()) == 1 &&
        EVP_PKEY_set1_encoded_public_key(peer.get(), encoded.data(), encoded.size()) == 1 &&
        EVP_PKEY_derive_init(context.get()) == 1 &&
        EVP_PKEY_derive_set_peer(context.get(), peer.get()) == 1 &&
        EVP_PKEY_derive(context.get(), secret.data(), &length) == 1;
    ERR_clear_error();
    if (!is_agreed) return std::nullopt;
    secret.resize(length);
    return secret;
}

}  // namespace durability::security
