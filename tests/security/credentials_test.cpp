// The daemon's enclave, and its judgement of what peers present.
#include "security/authentication/credentials.hpp"

#include "security/crypto/validity.hpp"

#include "support/keystore.hpp"

#include <catch2/catch.hpp>

namespace durability::security::credentials_test {
namespace {

using Catch::Contains;
using test::Keystore;

constexpr WallTime today{std::chrono::seconds(1'800'000'000)};  // in January 2027
constexpr const char* past = "2021-01-01T00:00:00";
constexpr const char* future = "2040-01-01T00:00:00";

Buffer bytes(std::string_view text) {
    return {text.begin(), text.end()};
}

std::shared_ptr<const Credentials> credentials_in(const Keystore& keystore,
                                                  const std::string& enclave = "/durabilityd",
                                                  std::size_t limit = 100) {
    const auto made = Credentials::make(keystore.files(enclave), 0, limit);
    if (!made) FAIL(made.error().text());
    return *made;
}

std::string verdict_on(const Credentials& judge, const EnclaveFiles& peer) {
    const auto identity = judge.verify_peer(peer.certificate, peer.permissions, today);
    return identity ? "accepted" : identity.error().reason + "; " + identity.error().cure;
}

struct WithDaemon : Keystore {
    explicit WithDaemon(const test::GovernanceSpec& governance = {}) : Keystore(governance) {
        add("/durabilityd");
    }
    [[nodiscard]] std::string verdict(const test::EnclaveSpec& peer) {
        add("/talker", peer);
        return verdict_on(*credentials_in(*this), files("/talker"));
    }
};

}  // namespace

TEST_CASE("an identity has its subject's GUID, and proves itself with an EC or RSA key") {
    const auto type = GENERATE(test::KeyType::ec, test::KeyType::rsa);
    Keystore keystore({}, type);
    keystore.add("/durabilityd", {.key = type});
    keystore.add("/talker");
    const auto daemon = credentials_in(keystore);
    CHECK(daemon->own().subject() == "CN=/durabilityd");
    CHECK(to_hex(daemon->own().guid_start()) == "f3769e851113");
    CHECK(daemon->own().signature_algorithm() ==
          (type == test::KeyType::ec ? "ECDSA-SHA256" : "RSASSA-PSS-SHA256"));

    EnclaveFiles sent = keystore.files("/durabilityd");
    sent.certificate.push_back(0);
    sent.permissions.push_back(0);
    const auto talker = credentials_in(keystore, "/talker");
    CHECK(talker->own().guid_start() < daemon->own().guid_start());
    keystore.add("/node4");
    CHECK(credentials_in(keystore, "/node4")->own().guid_start() > daemon->own().guid_start());
    const Identity seen = talker->verify_peer(sent.certificate, sent.permissions, today).value();
    CHECK(seen.certificate_pem() == sent.certificate);
    const Buffer challenge = bytes("challenge");
    CHECK(seen.has_signed(challenge, daemon->sign(challenge)));
    CHECK_FALSE(seen.has_signed(bytes("other"), daemon->sign(challenge)));
    CHECK_FALSE(seen.has_signed(challenge, talker->sign(challenge)));
    CHECK_FALSE(seen.has_signed(challenge, {}));
}

TEST_CASE("a peer is refused with the reason") {
    WithDaemon keystore;
    CHECK(keystore.verdict({}) == "accepted");
    CHECK_THAT(keystore.verdict({.signs_own_grant = true}),
               Contains("permissions.p7s (CN=/talker) is not signed by the permissions CA itself"));
    CHECK_THAT(keystore.verdict({.certificate = {.not_after = past}}),
               Contains("cert.pem (CN=/talker) expired at 2021-01-01"));
    CHECK_THAT(keystore.verdict({.certificate = {.not_before = future}}),
               Contains("not valid before 2040-01-01") && Contains("set the clock"));
    CHECK_THAT(keystore.verdict({.grant = {.not_after = past}}),
               Contains("permissions.p7s (CN=/talker) expired"));

    keystore.add("/talker");
    const EnclaveFiles genuine = keystore.files("/talker");
    const auto daemon = credentials_in(keystore);
    Keystore other;  // its authority has the same name and serial number
    other.add("/talker");
    EnclaveFiles peer = genuine;
    peer.certificate = other.files("/talker").certificate;
    CHECK_THAT(verdict_on(*daemon, peer), Contains("does not lead to the identity CA"));
    const Buffer other_authority = other.files("/talker").identity_ca;
    peer.certificate.insert(peer.certificate.end(), other_authority.begin(), other_authority.end());
    CHECK_THAT(verdict_on(*daemon, peer), Contains("does not lead to the identity CA"));

    peer = genuine;
    peer.permissions = other.files("/talker").permissions;
    CHECK_THAT(verdict_on(*daemon, peer), Contains("signed with another key"));
    peer.permissions = keystore.files("/durabilityd").permissions;
    CHECK_THAT(verdict_on(*daemon, peer), Contains("has no grant with that subject_name"));
    std::string extended(genuine.permissions.begin(), genuine.permissions.end());
    peer.permissions = bytes(extended.replace(extended.find("2099-"), 1, "3"));
    CHECK_THAT(verdict_on(*daemon, peer), Contains("changed after signing"));
    peer.permissions = bytes(test::permissions_xml("/talker", {}));
    CHECK_THAT(verdict_on(*daemon, peer), Contains("not a signed S/MIME document"));
    CHECK_THAT(verdict_on(*daemon, {}), Contains("cert.pem is empty"));

    keystore.add("/listener");
    keystore.revoke("/talker");
    CHECK_THAT(verdict_on(*credentials_in(keystore), genuine), Contains("revoked by crl.pem"));
    CHECK(verdict_on(*credentials_in(keystore), keystore.files("/listener")) == "accepted");
}

TEST_CASE("a peer needs a grant for the domain only under join control") {
    const bool join_control = GENERATE(true, false);
    WithDaemon keystore({.join_control = join_control});
    keystore.add("/talker");
    std::string xml = test::permissions_xml("/talker", {});
    keystore.set_permissions("/talker", xml.replace(xml.find("<min>0"), 6, "<min>1"));
    CHECK_THAT(verdict_on(*credentials_in(keystore), keystore.files("/talker")),
               Contains(join_control ? "does not allow domain 0" : "accepted"));
}

TEST_CASE("permissions beyond limits.grants are refused as such") {
    WithDaemon keystore;
    keystore.add("/talker", {.publish = std::vector<std::string>(20, "t")});
    const EnclaveFiles peer = keystore.files("/talker");
    const auto judged = [&](std::size_t limit) {
        return credentials_in(keystore, "/durabilityd", limit)
            ->verify_peer(peer.certificate, peer.permissions, today);
    };
    CHECK(judged(26).value().permission_entries() == 26);
    REQUIRE_FALSE(judged(25).has_value());
    CHECK(judged(25).error().is_over_limit);
}

TEST_CASE("documents are accepted with and without -text and -nodetach") {
    constexpr int text = 0x1;       // PKCS7_TEXT
    constexpr int detached = 0x40;  // PKCS7_DETACHED
    const WithDaemon keystore;
    EnclaveFiles files = keystore.files("/durabilityd");
    for (const int flags : {0, text, detached, text | detached}) {
        CAPTURE(flags);
        files.permissions = bytes(keystore.sign(test::permissions_xml("/durabilityd", {}), flags));
        CHECK(verdict_on(*credentials_in(keystore), files) == "accepted");
        std::erase(files.permissions, '\r');
        CHECK(verdict_on(*credentials_in(keystore), files) == "accepted");
    }
}

TEST_CASE("the daemon's own validity is judged at each moment, not at loading") {
    Keystore keystore;
    keystore.add("/durabilityd", {.certificate = {past}, .grant = {.not_after = future}});
    const auto daemon = credentials_in(keystore);
    CHECK_FALSE(daemon->invalid_at(today).has_value());
    CHECK_THAT(daemon->invalid_at(WallTime{}).value_or(Refusal{}).reason,
               Contains(keystore.path("/durabilityd", "cert.pem")) &&
                   Contains("the clock says 1970-01-01"));
    const WallTime end = daemon->own().not_after();
    CHECK(utc_text(end) == "2040-01-01 00:00:00 UTC");
    CHECK_FALSE(daemon->invalid_at(end).has_value());
    CHECK(daemon->invalid_at(end + std::chrono::seconds(1)).has_value());
}

TEST_CASE("governance and grant decide which endpoints may exist") {
    WithDaemon keystore({.allow_unauthenticated = true,
                         .message = "NONE",
                         .topics = {test::TopicRuleSpec::open("open"),
                                    {"news", false, false, false, true, "NONE", "NONE"},
                                    {"sealed", false, false, false, false, "NONE", "ENCRYPT"},
                                    {"rt/*"}}});
    keystore.add("/talker", {.publish = {"rt/a"}, .subscribe = {"rt/b"}});
    const auto daemon = credentials_in(keystore);
    const EnclaveFiles files = keystore.files("/talker");
    const Identity talker =
        daemon->verify_peer(files.certificate, files.permissions, today).value();
    const auto rights = [&](const Identity* who, const std::string& topic) {
        return std::string(daemon->denial(who, Action::publish, topic, {}) ? "-" : "p") +
               (daemon->denial(who, Action::subscribe, topic, {}) ? "-" : "s");
    };
    CHECK(rights(&talker, "rt/a") == "p-");
    CHECK(rights(&talker, "rt/b") == "-s");
    CHECK(rights(&talker, "news") == "-s");
    CHECK(rights(&talker, "sealed") == "ps");
    CHECK(rights(&daemon->own(), "ungoverned") == "--");
    CHECK(rights(nullptr, "open") == "ps");
    CHECK(rights(nullptr, "news") == "-s");
    CHECK(rights(nullptr, "sealed") == "--");
    CHECK(rights(nullptr, "rt/a") == "--");

    keystore.set_governance(
        test::governance_xml({.message = "NONE", .topics = {test::TopicRuleSpec::open("*")}}));
    CHECK(credentials_in(keystore)->denial(nullptr, Action::subscribe, "open", {}).has_value());
}

TEST_CASE("stored protection follows the authority, and the fingerprint every public file") {
    WithDaemon keystore;
    const auto first = credentials_in(keystore);
    const Protection protection = first->protection_of("t");
    CHECK(protection == Protection{protection.authorities,
                                   true,
                                   true,
                                   true,
                                   ProtectionKind::sign,
                                   ProtectionKind::encrypt,
                                   ProtectionKind::encrypt,
                                   false});
    CHECK(credentials_in(keystore)->fingerprint() == first->fingerprint());
    keystore.add("/durabilityd");
    CHECK(credentials_in(keystore)->fingerprint() != first->fingerprint());
    CHECK(credentials_in(keystore)->protection_of("t") == protection);
    CHECK(credentials_in(WithDaemon())->protection_of("t").authorities != protection.authorities);
}

}  // namespace durability::security::credentials_test
