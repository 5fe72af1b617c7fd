#include "security/authentication/credentials.hpp"

#include "security/access_control/permissions.hpp"
#include "security/crypto/certificate.hpp"
#include "security/crypto/signed_document.hpp"

#include "base/sha256.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::security {

struct Identity::Parts {
    Buffer certificate_pem;
    Buffer signed_permissions;
    Certificate certificate;
    std::string subject;
    Grant grant;
    std::size_t permission_entries{0};
    Validity identity_ca_validity;  // of all certificates above the subject's
    Validity permissions_ca_validity;
};

namespace {

// What a certificate and its permissions are checked against.
struct TrustAnchors {
    std::vector<Certificate> identity_ca;
    std::vector<Certificate> permissions_ca;
    RevocationLists revoked;
    DomainGovernance governance;
    std::uint32_t domain{0};
    std::size_t max_entries{0};
};

// What messages call the files of an enclave: the daemon's by their paths, a peer's by their names.
class EnclaveNames {
  public:
    EnclaveNames() = default;
    explicit EnclaveNames(const std::string& folder) : prefix_(printable(folder, 4'096) + "/") {}

    [[nodiscard]] std::string operator()(std::string_view file) const {
        return prefix_ + std::string(file);
    }

  private:
    std::string prefix_{"the peer's "};
};

constexpr std::string_view cure_new_grant =
    "sign the permissions again with 'ros2 security create_permission'";
constexpr std::string_view cure_copy_again = "copy the file from the keystore again";

tl::unexpected<Credentials::PeerRefusal> refuse_identity(std::string reason,
                                                         std::string_view cure,
                                                         bool is_over_limit = false) {
    return tl::unexpected(
        Credentials::PeerRefusal{{std::move(reason), std::string(cure)}, is_over_limit});
}

tl::unexpected<Error> refuse_enclave_file(const std::string& file,
                                          std::string_view problem,
                                          std::string_view cure) {
    return fail(Errc::configuration, fmt::format("{} {}; {}", file, problem, cure));
}

ByteView without_closing_zeros(ByteView text) {
    while (!text.empty() && text.back() == 0)
        text = text.first(text.size() - 1);
    return text;
}

// The chain from the presented certificate to the identity CA.
tl::expected<std::vector<Certificate>, Credentials::PeerRefusal> check_certificate(
    const TrustAnchors& trust, ByteView pem, const EnclaveNames& names) {
    const auto presented = Certificate::parse_all(without_closing_zeros(pem));
    if (!presented)
        return refuse_identity(names("cert.pem ") + presented.error().detail, cure_renew_enclave);
    const Certificate& leaf = presented->front();
    const std::string file = fmt::format("{} ({})", names("cert.pem"), leaf.subject());
    auto chain = leaf.chain_to(trust.identity_ca, std::span(*presented).subspan(1));
    if (!chain) {
        return refuse_identity(
            fmt::format("{}, issued by {}, does not lead to the identity CA {}: {}",
                        file,
                        leaf.issuer(),
                        trust.identity_ca.front().subject(),
                        chain.error().detail),
            cure_renew_enclave);
    }
    if (std::ranges::any_of(*chain, [&](const auto& link) { return trust.revoked.revokes(link); }))
        return refuse_identity(file + " is revoked by crl.pem", cure_renew_enclave);
    if (leaf.scheme() == SignatureScheme::unsupported)
        return refuse_identity(file + " has neither an EC nor an RSA key", cure_renew_enclave);
    return *std::move(chain);
}

// Checks all that does not depend on the time.
tl::expected<std::shared_ptr<const Identity::Parts>, Credentials::PeerRefusal> check_identity(
    const TrustAnchors& trust, ByteView pem, ByteView smime, const EnclaveNames& names) {
    const auto chain = check_certificate(trust, pem, names);
    if (!chain) return tl::unexpected(chain.error());
    const Certificate& leaf = chain->front();
    const std::string file = fmt::format("{} ({})", names("permissions.p7s"), leaf.subject());

    const auto document = open_signed_document(without_closing_zeros(smime), trust.permissions_ca);
    if (!document) return refuse_identity(file + " " + document.error().detail, cure_new_grant);
    const auto permissions = parse_permissions(document->content, trust.max_entries);
    if (!permissions) {
        const bool is_over_limit = permissions.error().code == Errc::resource_limit;
        return refuse_identity(
            file + " is refused: " + permissions.error().detail,
            is_over_limit ? "raise limits.grants" : "correct permissions.xml and sign it again",
            is_over_limit);
    }
    const Grant* grant = permissions->grant_of(leaf.subject_attributes());
    if (grant == nullptr)
        return refuse_identity(file + " has no grant with that subject_name", cure_new_grant);
    if (trust.governance.join_control && !grant->may_join(trust.domain)) {
        return refuse_identity(
            fmt::format("{} does not allow domain {}", file, trust.domain),
            fmt::format("{} and ROS_DOMAIN_ID={}", cure_new_grant, trust.domain));
    }
    Validity authorities;
    for (const Certificate& link : std::span(*chain).subspan(1))
        authorities = authorities.within(link.validity());
    return std::make_shared<const Identity::Parts>(
        Identity::Parts{Buffer(pem.begin(), pem.end()),
                        Buffer(smime.begin(), smime.end()),
                        leaf,
                        leaf.subject(),
                        *grant,
                        permissions->entries,
                        authorities,
                        document->signer_validity});
}

std::optional<Refusal> check_period(const std::string& what,
                                    const Validity& validity,
                                    WallTime now,
                                    std::string_view renewal) {
    if (now < validity.not_before) {
        return Refusal{fmt::format("{} is not valid before {}, and the clock says {}",
                                   what,
                                   utc_text(validity.not_before),
                                   utc_text(now)),
                       "set the clock of this host, for example with NTP"};
    }
    if (now <= validity.not_after) return std::nullopt;
    return Refusal{fmt::format("{} expired at {}, and the clock says {}",
                               what,
                               utc_text(validity.not_after),
                               utc_text(now)),
                   fmt::format("if the clock is right, {}", renewal)};
}

// The authorities are always the daemon's own files.
std::optional<Refusal> check_periods(const Identity::Parts& who,
                                     WallTime now,
                                     const EnclaveNames& names,
                                     const EnclaveNames& own_names) {
    const auto of_subject = [&](std::string_view file) {
        return fmt::format("{} ({})", names(file), who.subject);
    };
    constexpr std::string_view cure_new_ca = "renew the authority's certificate";
    auto refusal =
        check_period(of_subject("cert.pem"), who.certificate.validity(), now, cure_renew_enclave);
    if (!refusal)
        refusal =
            check_period(of_subject("permissions.p7s"), who.grant.validity, now, cure_new_grant);
    if (!refusal) {
        refusal = check_period(
            own_names("identity_ca.cert.pem"), who.identity_ca_validity, now, cure_new_ca);
    }
    if (!refusal) {
        refusal = check_period(
            own_names("permissions_ca.cert.pem"), who.permissions_ca_validity, now, cure_new_ca);
    }
    return refusal;
}

Result<DomainGovernance> load_governance(const TrustAnchors& trust,
                                         ByteView smime,
                                         const std::string& file) {
    const auto document = open_signed_document(smime, trust.permissions_ca);
    if (!document) {
        return refuse_enclave_file(
            file, document.error().detail, "sign governance.xml with the permissions CA");
    }
    auto governance = parse_governance(document->content, trust.domain, trust.max_entries);
    if (governance) return governance;
    std::string_view cure = "correct governance.xml and sign it again";
    if (governance.error().code == Errc::resource_limit) cure = "raise limits.grants";
    if (governance.error().code == Errc::not_found)
        cure =
            "set 'domains' to the keystore's domain, or add this one to governance.xml and sign it";
    return refuse_enclave_file(file, "is refused: " + governance.error().detail, cure);
}

Result<TrustAnchors> load_trust(const EnclaveFiles& files,
                                std::uint32_t domain,
                                std::size_t max_entries) {
    const EnclaveNames names(files.folder);
    auto identity_ca = Certificate::parse_all(files.identity_ca);
    if (!identity_ca) {
        return refuse_enclave_file(
            names("identity_ca.cert.pem"), identity_ca.error().detail, cure_copy_again);
    }
    auto permissions_ca = Certificate::parse_all(files.permissions_ca);
    if (!permissions_ca) {
        return refuse_enclave_file(
            names("permissions_ca.cert.pem"), permissions_ca.error().detail, cure_copy_again);
    }
    TrustAnchors trust{
        *std::move(identity_ca), *std::move(permissions_ca), {}, {}, domain, max_entries};
    if (!files.crl.empty()) {
        auto revoked = RevocationLists::parse(files.crl, trust.identity_ca);
        if (!revoked) {
            return refuse_enclave_file(
                names("crl.pem"), revoked.error().detail, "replace it with the identity CA's list");
        }
        trust.revoked = *std::move(revoked);
    }
    auto governance = load_governance(trust, files.governance, names("governance.p7s"));
    if (!governance) return tl::unexpected(governance.error());
    trust.governance = *std::move(governance);
    return trust;
}

// Each part is hashed first, so that no two lists of parts give the same input.
Buffer digest_of_parts(const std::vector<Buffer>& parts) {
    Buffer digests;
    for (const Buffer& part : parts) {
        const auto digest = sha256(part);
        digests.insert(digests.end(), digest.begin(), digest.end());
    }
    const auto digest = sha256(digests);
    return {digest.begin(), digest.end()};
}

// Stored with each group. It depends on the keys alone, so a renewed CA certificate keeps it.
Buffer digest_of_authorities(const TrustAnchors& trust) {
    const auto keys_of = [](const std::vector<Certificate>& certificates) {
        std::vector<Buffer> keys(certificates.size());
        std::ranges::transform(certificates, keys.begin(), &Certificate::public_key);
        std::sort(keys.begin(), keys.end());
        keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
        return digest_of_parts(keys);
    };
    return digest_of_parts({keys_of(trust.identity_ca), keys_of(trust.permissions_ca)});
}

Buffer digest_of_enclave(const EnclaveFiles& files, std::uint32_t domain) {
    const std::string number = std::to_string(domain);
    return digest_of_parts({files.certificate,
                            files.permissions,
                            files.governance,
                            files.identity_ca,
                            files.permissions_ca,
                            files.crl,
                            Buffer(number.begin(), number.end())});
}

bool needs_keys(const DomainGovernance& domain, const TopicGovernance& topic) {
    return domain.message.is_protected() || topic.submessage.is_protected() ||
           topic.payload != ProtectionKind::none || topic.discovery_protection ||
           topic.liveliness_protection;
}

std::string partitions_clause(const std::vector<std::string>& partitions) {
    std::string list;
    for (const std::string& partition : partitions)
        list += fmt::format("{}'{}'", list.empty() ? "" : ", ", partition);
    return list.empty() ? list : " in the partitions " + printable(list);
}

}  // namespace

struct Credentials::Parts {
    TrustAnchors trust;
    EnclaveNames names;
    Identity own;
    PrivateKey key;
    Buffer fingerprint;
    Buffer authorities;
};

const Buffer& Identity::certificate_pem() const {
    return parts_->certificate_pem;
}

const Buffer& Identity::signed_permissions() const {
    return parts_->signed_permissions;
}

const std::string& Identity::subject() const {
    return parts_->subject;
}

std::array<std::uint8_t, 6> Identity::guid_start() const {
    const auto digest = parts_->certificate.subject_digest();
    std::array<std::uint8_t, 6> start{};
    unsigned carried = 1;
    for (std::size_t i = 0; i < start.size(); ++i) {
        const unsigned octet = digest[i];
        start[i] = static_cast<std::uint8_t>(carried << 7U | octet >> 1U);
        carried = octet & 1U;
    }
    return start;
}

std::string_view Identity::signature_algorithm() const {
    return parts_->certificate.scheme() == SignatureScheme::rsa_pss_sha256 ? "RSASSA-PSS-SHA256"
                                                                           : "ECDSA-SHA256";
}

bool Identity::has_signed(ByteView data, ByteView signature) const {
    return parts_->certificate.has_signed(data, signature);
}

WallTime Identity::not_after() const {
    return parts_->certificate.validity()
        .within(parts_->grant.validity)
        .within(parts_->identity_ca_validity)
        .within(parts_->permissions_ca_validity)
        .not_after;
}

std::size_t Identity::permission_entries() const {
    return parts_->permission_entries;
}

Result<std::shared_ptr<const Credentials>> Credentials::make(const EnclaveFiles& files,
                                                             std::uint32_t domain,
                                                             std::size_t max_entries) {
    const EnclaveNames names(files.folder);
    auto trust = load_trust(files, domain, max_entries);
    if (!trust) return tl::unexpected(trust.error());
    // The certificate file is sent to every peer as it is.
    const std::string published(files.certificate.begin(), files.certificate.end());
    if (published.find("PRIVATE KEY-----") != std::string::npos)
        return refuse_enclave_file(
            names("cert.pem"), "holds a private key", "keep it in key.pem only");
    const auto own = check_identity(*trust, files.certificate, files.permissions, names);
    if (!own) return fail(Errc::configuration, own.error().reason + "; " + own.error().cure);
    auto key = PrivateKey::parse(files.key);
    if (!key) {
        const bool has_password = key.error().code == Errc::unsupported;
        return refuse_enclave_file(
            names("key.pem"),
            key.error().detail,
            has_password ? "remove the password with 'openssl pkey'" : cure_renew_enclave);
    }
    if (!key->belongs_to((*own)->certificate))
        return refuse_enclave_file(
            names("key.pem"), "is not the key of cert.pem", cure_renew_enclave);
    Buffer authorities = digest_of_authorities(*trust);
    return std::make_shared<const Credentials>(
        std::make_shared<const Parts>(Parts{*std::move(trust),
                                            names,
                                            Identity(*own),
                                            *std::move(key),
                                            digest_of_enclave(files, domain),
                                            std::move(authorities)}));
}

const Identity& Credentials::own() const {
    return parts_->own;
}

const DomainGovernance& Credentials::governance() const {
    return parts_->trust.governance;
}

const Buffer& Credentials::fingerprint() const {
    return parts_->fingerprint;
}

std::optional<Refusal> Credentials::invalid_at(WallTime now) const {
    return check_periods(*own().parts_, now, parts_->names, parts_->names);
}

std::optional<Refusal> Credentials::outdated_revocations(WallTime now) const {
    const WallTime next_update = parts_->trust.revoked.next_update();
    if (now <= next_update) return std::nullopt;
    return Refusal{
        fmt::format("{} is past its nextUpdate of {}; the daemon still applies the list, but "
                    "Cyclone DDS and Fast DDS nodes refuse it",
                    parts_->names("crl.pem"),
                    utc_text(next_update)),
        "issue a new list with the identity CA, put it into each enclave, and restart"};
}

Buffer Credentials::sign(ByteView data) const {
    return parts_->key.sign(data);
}

tl::expected<Identity, Credentials::PeerRefusal> Credentials::verify_peer(ByteView certificate,
                                                                          ByteView permissions,
                                                                          WallTime now) const {
    const EnclaveNames of_peer;
    const auto peer = check_identity(parts_->trust, certificate, permissions, of_peer);
    if (!peer) return tl::unexpected(peer.error());
    if (auto refusal = check_periods(**peer, now, of_peer, parts_->names))
        return refuse_identity(std::move(refusal->reason), refusal->cure);
    return Identity(*peer);
}

std::optional<Refusal> Credentials::denial(const Identity* who,
                                           Action action,
                                           const std::string& topic,
                                           const std::vector<std::string>& partitions) const {
    const TopicGovernance* rule = governance().rule_for(topic);
    if (rule == nullptr) {
        return Refusal{
            fmt::format("{} has no rule for {}", parts_->names("governance.p7s"), printable(topic)),
            "add a topic_rule to governance.xml and sign it again"};
    }
    const bool publishes = action == Action::publish;
    const bool is_controlled = publishes ? rule->write_control : rule->read_control;
    const std::string_view verb = publishes ? "publish" : "subscribe to";
    if (who == nullptr) {
        if (governance().allow_unauthenticated && !is_controlled &&
            !needs_keys(governance(), *rule))
            return std::nullopt;
        return Refusal{
            fmt::format("an unauthenticated participant may not {} {}", verb, printable(topic)),
            "run the node in an enclave of this keystore, with ROS_SECURITY_ENABLE=true"};
    }
    if (!is_controlled) return std::nullopt;
    const Grant& grant = who->parts_->grant;
    const std::uint32_t domain = parts_->trust.domain;
    if (publishes ? grant.may_publish(domain, topic, partitions)
                  : grant.may_subscribe(domain, topic, partitions))
        return std::nullopt;
    const EnclaveNames names = who->parts_ == own().parts_ ? parts_->names : EnclaveNames();
    return Refusal{fmt::format("{} does not allow {} to {} {}{}",
                               names("permissions.p7s"),
                               who->subject(),
                               verb,
                               printable(topic),
                               partitions_clause(partitions)),
                   fmt::format("allow the topic in the enclave's policy, and {}", cure_new_grant)};
}

Protection Credentials::protection_of(const std::string& topic) const {
    const DomainGovernance& domain = governance();
    Protection protection;
    protection.authorities = parts_->authorities;
    protection.authenticated_only = !domain.allow_unauthenticated;
    protection.message = domain.message.kind;
    protection.origin_authentication = domain.message.origin_authentication;
    if (const TopicGovernance* rule = domain.rule_for(topic)) {
        protection.read_control = rule->read_control;
        protection.write_control = rule->write_control;
        protection.submessage = rule->submessage.kind;
        protection.payload = rule->payload;
        if (rule->submessage.origin_authentication) protection.origin_authentication = true;
    }
    return protection;
}

}  // namespace durability::security
