#include "security/crypto/symmetric.hpp"

#include <new>
#include <utility>

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

namespace durability::security {

std::optional<Buffer> random_bytes(std::size_t count) {
    Buffer bytes(count);
    if (RAND_bytes(bytes.data(), static_cast<int>(count)) != 1) return std::nullopt;
    return bytes;
}

Digest hmac_sha256(ByteView key, ByteView data) {
    Digest digest{};
    const int key_size = static_cast<int>(key.size());
    if (HMAC(
            EVP_sha256(), key.data(), key_size, data.data(), data.size(), digest.data(), nullptr) ==
        nullptr)
        throw std::bad_alloc();
    return digest;
}

void Gcm::Free::operator()(evp_cipher_ctx_st* context) const {
    EVP_CIPHER_CTX_free(context);
}

void Gcm::set_key(ByteView key) {
    const std::size_t size_before = std::exchange(key_size_, 0);
    if (!context_) context_.reset(EVP_CIPHER_CTX_new());
    if (!context_ || (key.size() != 16 && key.size() != 32)) return;
    // Naming the cipher costs a provider look-up, so a context keeps the one that it has.
    const EVP_CIPHER* cipher = nullptr;
    if (key.size() != size_before)
        cipher = key.size() == 16 ? EVP_aes_128_gcm() : EVP_aes_256_gcm();
    if (EVP_CipherInit_ex(context_.get(), cipher, nullptr, key.data(), nullptr, 1) == 1)
        key_size_ = key.size();
}

bool Gcm::process(const Nonce& nonce, ByteView in, std::uint8_t* out, bool seals) {
    int written = 0;
    return key_size_ != 0 &&
           EVP_CipherInit_ex(
               context_.get(), nullptr, nullptr, nullptr, nonce.data(), seals ? 1 : 0) == 1 &&
           (in.empty() ||
            EVP_CipherUpdate(
                context_.get(), out, &written, in.data(), static_cast<int>(in.size())) == 1);
}

std::optional<Tag> Gcm::seal(const Nonce& nonce, ByteView in, std::uint8_t* out) {
    Tag tag{};
    int written = 0;
    if (!process(nonce, in, out, true) ||
        EVP_CipherFinal_ex(context_.get(), tag.data(), &written) != 1 ||
        EVP_CIPHER_CTX_ctrl(context_.get(), EVP_CTRL_GCM_GET_TAG, sizeof(tag), tag.data()) != 1)
        return std::nullopt;
    return tag;
}

bool Gcm::open(const Nonce& nonce, ByteView in, std::uint8_t* out, Tag tag) {
    int written = 0;
    return process(nonce, in, out, false) &&
           EVP_CIPHER_CTX_ctrl(context_.get(), EVP_CTRL_GCM_SET_TAG, sizeof(tag), tag.data()) ==
               1 &&
           EVP_CipherFinal_ex(context_.get(), tag.data(), &written) == 1;
}

}  // namespace durability::security
