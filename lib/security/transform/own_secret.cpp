#include "security/transform/own_secret.hpp"

#include "security/crypto/octets.hpp"
#include "security/crypto/symmetric.hpp"

#include <algorithm>

namespace durability::security {
namespace {

constexpr std::size_t secret_size = 32;
constexpr std::uint8_t secret_format = 1;

}  // namespace

std::optional<OwnSecret> new_secret(const Credentials& credentials) {
    const auto random = random_bytes(64);
    if (!random) return std::nullopt;
    ByteReader in(*random);
    const std::uint32_t session = in.u32();
    OwnSecret secret{{in.octets<sizeof(GuidPrefix)>()},
                     credentials.fingerprint(),
                     joined({in.take(secret_size)}),
                     session,
                     session,
                     in.u64()};
    std::ranges::copy(credentials.own().guid_start(), secret.prefix.octets.begin());
    return secret;
}

Buffer encode_secret(const OwnSecret& secret) {
    Buffer record;
    ByteWriter out(record);
    out.u8(secret_format);
    out.bytes(secret.prefix.octets);
    write_sized(out, secret.fingerprint);
    write_sized(out, secret.key);
    out.u32(secret.first_session);
    out.u32(secret.session);
    return record;
}

std::optional<OwnSecret> next_secret(ByteView stored) {
    const auto random = random_bytes(sizeof(std::uint64_t));
    ByteReader in(stored);
    if (!random || in.u8() != secret_format) return std::nullopt;
    OwnSecret secret{{in.octets<sizeof(GuidPrefix)>()},
                     read_sized(in),
                     read_sized(in),
                     in.u32(),
                     in.u32() + 1,
                     ByteReader(*random).u64()};
    if (!in.ok() || secret.key.size() != secret_size) return std::nullopt;
    return secret;
}

}  // namespace durability::security
