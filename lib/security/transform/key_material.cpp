#include "security/transform/key_material.hpp"

#include "security/crypto/octets.hpp"

#include <algorithm>
#include <array>

namespace durability::security {
namespace {

constexpr std::string_view key_token_class = "DDS:Crypto:AES_GCM_GMAC";
constexpr std::string_view key_property = "dds.cryp.keymat";
constexpr std::array<std::uint8_t, 4> no_session{};

}  // namespace

ProtectionKind protection_by(Transformation transformation) {
    switch (transformation) {
        case Transformation::aes128_gmac:
        case Transformation::aes256_gmac:
            return ProtectionKind::sign;
        case Transformation::aes128_gcm:
        case Transformation::aes256_gcm:
            return ProtectionKind::encrypt;
        case Transformation::none:
            break;
    }
    return ProtectionKind::none;
}

Transformation strongest_for(ProtectionKind protection) {
    if (protection == ProtectionKind::none) return Transformation::none;
    return protection == ProtectionKind::sign ? Transformation::aes256_gmac
                                              : Transformation::aes256_gcm;
}

wire::Token to_token(const KeyMaterial& material) {
    Buffer value;
    ByteWriter out(value, std::endian::big);
    out.u32(static_cast<std::uint32_t>(material.transformation));
    write_sized(out, material.salt);
    out.u32(material.id);
    write_sized(out, material.key);
    out.u32(material.receiver_id);
    write_sized(out, material.receiver_key);
    return {std::string(key_token_class), {{std::string(key_property), std::move(value)}}};
}

std::optional<KeyMaterial> key_material_in(const wire::Token& token) {
    ByteReader in(token.value_of(key_property), std::endian::big);
    const std::uint32_t kind = in.u32();
    if (token.class_id != key_token_class || !in.ok() ||
        kind > static_cast<std::uint32_t>(Transformation::aes256_gcm))
        return std::nullopt;
    KeyMaterial material{static_cast<Transformation>(kind)};
    if (material.transformation == Transformation::none) return material;
    material.salt = read_sized(in);
    material.id = in.u32();
    material.key = read_sized(in);
    material.receiver_id = in.u32();
    material.receiver_key = read_sized(in);
    const std::size_t size = material.transformation <= Transformation::aes128_gcm ? 16 : 32;
    if (material.receiver_id == 0) material.receiver_key.clear();
    if (!in.ok() || material.salt.size() != size || material.key.size() != size ||
        (material.receiver_id != 0 && material.receiver_key.size() != size))
        return std::nullopt;
    return material;
}

SessionKey SessionKey::common(const KeyMaterial& material) {
    return {material.transformation,
            material.id,
            material.key,
            joined({bytes_of("SessionKey"), material.salt, no_session})};
}

SessionKey SessionKey::for_receiver(const KeyMaterial& material) {
    return {material.transformation,
            material.receiver_id,
            material.receiver_key,
            joined({bytes_of("SessionReceiverKey"), material.salt, no_session})};
}

Gcm& SessionKey::cipher_for(const Nonce& nonce) {
    const auto session = std::span(context_).last<no_session.size()>();
    if (has_session_ && std::equal(session.begin(), session.end(), nonce.begin())) return cipher_;
    std::copy_n(nonce.begin(), session.size(), session.begin());
    const Digest key = hmac_sha256(master_, context_);
    cipher_.set_key(ByteView(key).first(master_.size()));
    has_session_ = true;
    return cipher_;
}

}  // namespace durability::security
