// The parts of the cryptographic plugin that stock peers exercise only by chance.
#include "security/crypto/key_agreement.hpp"
#include "security/crypto/octets.hpp"
#include "security/link/link.hpp"
#include "security/transform/envelope.hpp"
#include "security/transform/replay_window.hpp"

#include <catch2/catch.hpp>

#include <random>
#include <set>

namespace transform_test {

using namespace durability;
using namespace durability::security;
using namespace std::chrono_literals;

namespace {

KeyMaterial some_key(Transformation transformation, std::uint32_t id = 7) {
    const std::size_t size = transformation <= Transformation::aes128_gcm ? 16 : 32;
    return {transformation, Buffer(size, 1), id, Buffer(size, 2)};
}

}  // namespace

TEST_CASE("AES-GCM gives the tag of the published test case") {
    // Test case 14 of "The Galois/Counter Mode of Operation", McGrew and Viega.
    Gcm cipher;
    cipher.set_key(Buffer(32));
    Buffer text(16);
    const Tag tag = cipher.seal({}, text, text.data()).value_or(Tag{});
    CHECK(to_hex(text) == "cea7403d4d606b6e074ec5d3baf39d18");
    CHECK(to_hex(tag) == "d0d1c8a799996bf0265b98b5d48ab919");
}

TEST_CASE("a payload opens under each transformation, whatever pads it") {
    const Transformation transformation = GENERATE(Transformation::aes128_gmac,
                                                   Transformation::aes128_gcm,
                                                   Transformation::aes256_gmac,
                                                   Transformation::aes256_gcm);
    const std::size_t padding = GENERATE(0U, 1U, 2U, 3U);
    const auto material = key_material_in(to_token(some_key(transformation)));
    REQUIRE(material == some_key(transformation));
    SessionKey key = SessionKey::common(*material);
    const Buffer clear(12 - padding, 0x55);
    Buffer sealed;
    REQUIRE(seal_payload({key, {1, 2, 3}}, clear, sealed));
    sealed.resize(sealed.size() + padding);

    const auto envelope = read_payload_envelope(sealed, padding);
    REQUIRE(envelope);
    Buffer space(sealed.size());
    CHECK(joined({open_envelope(*envelope, key, space.data()).value_or(ByteView{})}) == clear);
    Envelope other_session = *envelope;
    other_session.nonce[0] ^= 1U;
    CHECK_FALSE(open_envelope(other_session, key, space.data()));
}

TEST_CASE("key material of the wrong size is refused") {
    KeyMaterial material = some_key(Transformation::aes256_gcm);
    material.key.resize(16);
    CHECK_FALSE(key_material_in(to_token(material)));
    material = some_key(Transformation::aes256_gcm);
    material.receiver_id = 9;
    CHECK_FALSE(key_material_in(to_token(material)));
}

// One handshake in 135 has such a secret, and Fast DDS hashes it without the zero.
TEST_CASE("a modular secret has no leading zero") {
    const auto ours = KeyAgreement::generate(KeyAgreement::modular);
    REQUIRE(ours);
    bool was_short = false;
    for (int tries = 0; tries < 4'000 && !was_short; ++tries) {
        const auto theirs = KeyAgreement::generate(KeyAgreement::modular);
        const Buffer secret = ours->agree(theirs->public_value()).value_or(Buffer{0});
        REQUIRE(secret.front() != 0);
        was_short = secret.size() < 256;
        if (was_short) CHECK(theirs->agree(ours->public_value()) == secret);
    }
    CHECK(was_short);
}

TEST_CASE("a public value outside the group is refused") {
    const auto modular = KeyAgreement::generate(KeyAgreement::modular);
    for (const Buffer& value : {Buffer{}, Buffer{1}, Buffer{2}, Buffer(256, 0xff)})
        CHECK_FALSE(modular->agree(value));
    const auto curve = KeyAgreement::generate(KeyAgreement::elliptic_curve);
    Buffer point = curve->public_value();
    REQUIRE(curve->agree(point));
    point.back() ^= 1U;
    CHECK_FALSE(curve->agree(point));
    CHECK_FALSE(curve->agree(Buffer{0}));
}

TEST_CASE("a replay window accepts each count once, also where counts wrap") {
    constexpr std::int64_t size = 10;
    const std::uint32_t first = GENERATE(1U, 0x7fffff00U, 0xffffff00U);
    std::mt19937 random(first);
    ReplayWindow window(size, first);
    std::set<std::int64_t> seen;
    std::int64_t highest = 0;
    for (int step = 0; step < 2'000; ++step) {
        const std::int64_t offset = highest + static_cast<std::int64_t>(random() % 30) - 15;
        auto expected = ReplayWindow::Verdict::too_old;
        if (offset > highest - size) {
            const bool is_new = offset > 0 && seen.insert(offset).second;
            expected = is_new ? ReplayWindow::Verdict::fresh : ReplayWindow::Verdict::duplicate;
        }
        REQUIRE(window.accept(first + static_cast<std::uint32_t>(offset)) == expected);
        highest = std::max(highest, offset);
    }
}

TEST_CASE("keys for undiscovered endpoints are bounded, and others do not count") {
    PeerKeys keys;
    const auto is_pending = [](const EndpointPair& pair) { return pair.local.value == 1; };
    const MonoTime start{1h};
    keys.set({{0x5003}, {2}}, {some_key(Transformation::aes256_gcm, 5'000)}, start);
    for (std::uint32_t id = 1; id <= PeerKeys::max_pending; ++id) {
        REQUIRE(keys.make_room(is_pending, start));
        keys.set({{id}, {1}}, {some_key(Transformation::aes256_gcm, id)}, start);
    }
    CHECK_FALSE(keys.make_room(is_pending, start + 59s));
    CHECK(keys.find(1) != nullptr);
    CHECK(keys.make_room(is_pending, start + 60s));
    CHECK(keys.find(1) == nullptr);
    CHECK(keys.find(5'000) != nullptr);
}

TEST_CASE("an entity id that serves another topic gets other keys") {
    OwnKeys keys({.prefix = {}, .fingerprint = {}, .key = Buffer(32, 1)});
    const EntityId id{0x103};
    const EndpointProtection protection{{ProtectionKind::encrypt, true}, ProtectionKind::encrypt};
    const auto keys_for = [&](std::string_view topic, std::uint32_t reader) {
        keys.add(id, protection, bytes_of(topic));
        return keys.keys_for(id, {{}, {reader}}, vendor::eclipse);
    };
    const std::vector<KeyMaterial> first = keys_for("map", 4);
    REQUIRE(first.size() == 2);
    CHECK(first[0].key != first[1].key);
    CHECK(keys_for("map", 4) == first);
    CHECK(keys_for("map", 7)[0].receiver_key != first[0].receiver_key);
    CHECK(keys_for("door", 4)[0].key != first[0].key);
    CHECK(keys_for("door", 4)[1].key != first[1].key);
}

}  // namespace transform_test
