// Random numbers, HMAC-SHA256 and AES-GCM, all from OpenSSL.
#pragma once

#include "base/bytes.hpp"

#include <array>
#include <cstdint>
#include <memory>
#include <optional>

struct evp_cipher_ctx_st;

namespace durability::security {

using Digest = std::array<std::uint8_t, 32>;
using Nonce = std::array<std::uint8_t, 12>;
using Tag = std::array<std::uint8_t, 16>;

// Nothing if the system has no entropy.
[[nodiscard]] std::optional<Buffer> random_bytes(std::size_t count);

// Throws std::bad_alloc if OpenSSL fails, which it does only for lack of memory.
[[nodiscard]] Digest hmac_sha256(ByteView key, ByteView data);

// AES-GCM with one key at a time. Not thread-safe.
class Gcm {
  public:
    // `key` has 16 or 32 octets. After a failure every other call fails.
    void set_key(ByteView key);

    // Both write `in.size()` octets to `out`, which may be `in.data()`. With a null `out`, `in` is
    // only authenticated (GMAC).
    [[nodiscard]] std::optional<Tag> seal(const Nonce& nonce, ByteView in, std::uint8_t* out);
    // False: the tag is wrong, and `out` must not be used.
    [[nodiscard]] bool open(const Nonce& nonce, ByteView in, std::uint8_t* out, Tag tag);

  private:
    struct Free {
        void operator()(evp_cipher_ctx_st* context) const;
    };
    [[nodiscard]] bool process(const Nonce& nonce, ByteView in, std::uint8_t* out, bool seals);

    std::unique_ptr<evp_cipher_ctx_st, Free> context_;
    std::size_t key_size_{0};  // 0: no key is set
};

}  // namespace durability::security
