#include "security/authentication/handshake.hpp"

#include "security/crypto/octets.hpp"
#include "security/crypto/symmetric.hpp"

#include "base/sha256.hpp"
#include "base/text.hpp"
#include "wire/cdr.hpp"
#include "wire/parameter_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace durability::security {
namespace {

using Properties = std::vector<wire::BinaryProperty>;

constexpr std::string_view request_class = "DDS:Auth:PKI-DH:1.0+Req";
constexpr std::string_view reply_class = "DDS:Auth:PKI-DH:1.0+Reply";
constexpr std::string_view final_class = "DDS:Auth:PKI-DH:1.0+Final";
constexpr std::array<std::string_view, 5> credential_names{
    "c.id", "c.perm", "c.pdata", "c.dsign_algo", "c.kagree_algo"};
constexpr std::size_t challenge_size = 32;

tl::unexpected<Handshake::Failure> handshake_failure(
    std::string reason, std::string cure = "check that it uses the built-in security plugins") {
    return tl::unexpected(Handshake::Failure{{std::move(reason), std::move(cure)}});
}

tl::unexpected<Handshake::Failure> wrong_signature() {
    return handshake_failure("its handshake is not signed with the key of its certificate",
                             "check that its key.pem belongs to its cert.pem");
}

// Cyclone DDS ends the name of an algorithm with a zero.
std::string_view algorithm_in(const wire::Token& token, std::string_view name) {
    const ByteView value = token.value_of(name);
    const std::string_view text(reinterpret_cast<const char*>(value.data()), value.size());
    return text.substr(0, text.find('\0'));
}

Buffer hash_of_credentials(const wire::Token& token) {
    Properties credentials;
    for (const std::string_view name : credential_names)
        credentials.push_back({std::string(name), joined({token.value_of(name)})});
    return joined({sha256(wire::encode_for_signature(credentials))});
}

// A vendor-specific parameter of c.pdata: the daemon's whole announcement, for other daemons.
constexpr std::uint16_t announcement_parameter = 0x8100;

// c.pdata: a big-endian parameter list without an encapsulation header.
Buffer encode_signed_data(const discovery::ParticipantData& own) {
    Buffer list;
    ByteWriter out(list, std::endian::big);
    const auto begin = [&out](std::uint16_t id, std::size_t size) {
        out.u16(id);
        out.u16(static_cast<std::uint16_t>(size));
    };
    const auto add_token = [&](std::uint16_t id, std::string_view name) {
        constexpr std::size_t lengths = 12;  // of the name and of two empty sequences
        begin(id, lengths + (name.size() + 4) / 4 * 4);
        write_sized(out, joined({bytes_of(name), Buffer(1)}));
        out.align(4);
        out.zeros(8);
    };
    begin(wire::pid::participant_guid, 16);
    out.bytes(to_octets(own.guid));
    begin(wire::pid::vendor_id, 4);
    out.u32(std::uint32_t{vendor::own.value} << 16U);
    const Buffer announcement = discovery::encode_participant(own);
    begin(announcement_parameter, announcement.size());
    out.bytes(announcement);
    add_token(wire::pid::identity_token, discovery::identity_token_class);
    add_token(wire::pid::permissions_token, discovery::permissions_token_class);
    begin(wire::pid::participant_security_info, 8);
    out.u32(own.security_info.attributes);
    out.u32(own.security_info.plugin_attributes);
    begin(wire::pid::sentinel, 0);
    return list;
}

wire::Decoded<discovery::ParticipantData> decode_signed_data(ByteView list,
                                                             const wire::StringLimits& limits) {
    Buffer header;
    wire::encode_encapsulation(header, {wire::encapsulation::pl_cdr_be, 0});
    auto data = discovery::decode_participant(joined({header, list}), limits, vendor::unknown);
    if (!data || data->vendor != vendor::own) return data;
    wire::ParameterReader reader(list, std::endian::big);
    for (auto parameter = reader.next(); parameter && *parameter; parameter = reader.next()) {
        if ((*parameter)->id == announcement_parameter)
            return discovery::decode_participant((*parameter)->value, limits, vendor::own);
    }
    return data;
}

// Fast DDS drops a Reply whose algorithm names end with a zero.
wire::Token own_credentials(std::string_view class_id,
                            const HandshakeContext& context,
                            std::string_view agreement) {
    const Identity& own = context.credentials.own();
    const std::array<Buffer, credential_names.size()> values{
        joined({own.certificate_pem(), Buffer(1)}),
        joined({own.signed_permissions(), Buffer(1)}),
        encode_signed_data(context.own),
        joined({bytes_of(own.signature_algorithm())}),
        joined({bytes_of(agreement)})};
    wire::Token token{std::string(class_id)};
    for (std::size_t i = 0; i < values.size(); ++i)
        token.properties.push_back({std::string(credential_names.at(i)), values.at(i)});
    return token;
}

tl::expected<CertifiedPeer, Handshake::Failure> certify(const HandshakeContext& context,
                                                        const GuidPrefix& peer,
                                                        const wire::Token& token) {
    auto identity = context.credentials.verify_peer(
        token.value_of("c.id"), token.value_of("c.perm"), context.now);
    if (!identity) return tl::unexpected(std::move(identity.error()));
    auto data = decode_signed_data(token.value_of("c.pdata"), context.limits);
    if (!data || data->guid.prefix != peer)
        return handshake_failure("its handshake describes another participant");
    const auto start = identity->guid_start();
    if (!std::equal(start.begin(), start.end(), peer.octets.begin()))
        return handshake_failure(
            fmt::format("its GUID does not belong to {}", identity->subject()));
    if (data->domain_id && context.own.domain_id && data->domain_id != context.own.domain_id)
        return handshake_failure("its handshake is for another domain");
    return CertifiedPeer{*std::move(identity), *std::move(data)};
}

// DDS Security 1.1, 9.5.2.1.2.
Agreement agreement_of(CertifiedPeer peer, ByteView secret, const wire::Token& transcript) {
    const ByteView first = transcript.value_of("challenge1");
    const ByteView second = transcript.value_of("challenge2");
    const auto derive = [hash = sha256(secret)](
                            ByteView one, std::string_view use, ByteView other) {
        return joined({hmac_sha256(sha256(joined({one, bytes_of(use), other})), hash)});
    };
    return {std::move(peer),
            derive(first, "keyexchange salt", second),
            derive(second, "key exchange key", first)};
}

void append_signed(wire::Token& token, const Properties& transcript, const Credentials& signer) {
    token.properties.insert(token.properties.end(), transcript.begin(), transcript.end());
    token.properties.push_back({"signature", signer.sign(wire::encode_for_signature(transcript))});
}

}  // namespace

void write_peer(ByteWriter& out, const CertifiedPeer& peer) {
    write_sized(out, peer.identity.certificate_pem());
    write_sized(out, peer.identity.signed_permissions());
    write_sized(out, discovery::encode_participant(peer.data));
}

std::optional<CertifiedPeer> read_peer(ByteReader& in, const HandshakeContext& context) {
    const Buffer certificate = read_sized(in);
    const Buffer permissions = read_sized(in);
    auto data = discovery::decode_participant(read_sized(in), context.limits, vendor::unknown);
    if (!data) return std::nullopt;
    auto identity = context.credentials.verify_peer(certificate, permissions, context.now);
    if (!identity) return std::nullopt;
    return CertifiedPeer{*std::move(identity), *std::move(data)};
}

Handshake::Step Handshake::step_of(const wire::Token& token) {
    if (token.class_id == request_class) return Step::request;
    if (token.class_id == reply_class) return Step::reply;
    return token.class_id == final_class ? Step::final : Step::other;
}

Handshake::Contribution Handshake::contribution_in(const wire::Token& token, char side) {
    const auto value = [&](std::string name) { return joined({token.value_of(name += side)}); };
    return {value("hash_c"), value("challenge"), value("dh")};
}

Properties Handshake::transcript(const Contribution& first,
                                 const Contribution& second,
                                 char signer) {
    Properties properties{{"hash_c1", first.hash},
                          {"challenge1", first.challenge},
                          {"dh1", first.public_value},
                          {"challenge2", second.challenge},
                          {"dh2", second.public_value},
                          {"hash_c2", second.hash}};
    if (signer == '2') {
        std::swap(properties[0], properties[5]);
        std::swap(properties[1], properties[3]);
        std::swap(properties[2], properties[4]);
    }
    return properties;
}

tl::expected<Handshake, Handshake::Failure> Handshake::initiate(const HandshakeContext& context,
                                                                const GuidPrefix& peer) {
    auto ephemeral = KeyAgreement::generate(KeyAgreement::elliptic_curve);
    auto challenge = random_bytes(challenge_size);
    if (!ephemeral || !challenge)
        return handshake_failure("OpenSSL makes no key",
                                 "check the system's OpenSSL configuration");
    wire::Token token = own_credentials(request_class, context, KeyAgreement::elliptic_curve);
    // Fast DDS demands the properties that the standard calls optional.
    token.properties.push_back({"hash_c1", hash_of_credentials(token)});
    token.properties.push_back({"dh1", ephemeral->public_value()});
    token.properties.push_back({"challenge1", *std::move(challenge)});
    Handshake handshake(peer, std::move(token));
    handshake.ephemeral_ = std::move(ephemeral);
    return handshake;
}

tl::expected<Handshake, Handshake::Failure> Handshake::reply(const HandshakeContext& context,
                                                             const GuidPrefix& peer,
                                                             const wire::Token& request) {
    auto requester = certify(context, peer, request);
    if (!requester) return tl::unexpected(std::move(requester.error()));
    Contribution first = contribution_in(request, '1');
    first.hash = hash_of_credentials(request);
    const std::string_view algorithm = algorithm_in(request, "c.kagree_algo");
    const auto ephemeral = KeyAgreement::generate(algorithm);
    auto challenge = random_bytes(challenge_size);
    if (!ephemeral || !challenge) {
        return handshake_failure(
            fmt::format("its key agreement {} is not available", printable(algorithm)));
    }
    auto secret = ephemeral->agree(first.public_value);
    if (!secret || first.challenge.size() != challenge_size)
        return handshake_failure("its handshake has an invalid public key or challenge");
    wire::Token token = own_credentials(reply_class, context, algorithm);
    const Contribution second{
        hash_of_credentials(token), *std::move(challenge), ephemeral->public_value()};
    append_signed(token, transcript(first, second, '2'), context.credentials);
    Handshake handshake(peer, std::move(token));
    handshake.requester_ = *std::move(requester);
    handshake.secret_ = *std::move(secret);
    return handshake;
}

std::optional<Agreement> Handshake::unproven_agreement() const {
    if (!requester_) return std::nullopt;
    return agreement_of(*requester_, secret_, token_);
}

bool Handshake::is_part(const wire::Token& token) const {
    return std::ranges::equal(token.value_of("challenge1"), token_.value_of("challenge1"));
}

tl::expected<Agreement, Handshake::Failure> Handshake::finish(const HandshakeContext& context,
                                                              const wire::Token& answer) {
    if (ephemeral_ && step_of(answer) == Step::reply) return take_reply(context, answer);
    if (!requester_ || step_of(answer) != Step::final)
        return handshake_failure("its handshake is out of order");
    const Buffer signed_data = wire::encode_for_signature(
        transcript(contribution_in(token_, '1'), contribution_in(token_, '2'), '1'));
    if (!requester_->identity.has_signed(signed_data, answer.value_of("signature")))
        return wrong_signature();
    return agreement_of(
        *std::exchange(requester_, std::nullopt), std::exchange(secret_, {}), token_);
}

tl::expected<Agreement, Handshake::Failure> Handshake::take_reply(const HandshakeContext& context,
                                                                  const wire::Token& reply) {
    auto replier = certify(context, peer_, reply);
    if (!replier) return tl::unexpected(std::move(replier.error()));
    const Contribution first = contribution_in(token_, '1');
    Contribution second = contribution_in(reply, '2');
    second.hash = hash_of_credentials(reply);
    if (!replier->identity.has_signed(wire::encode_for_signature(transcript(first, second, '2')),
                                      reply.value_of("signature")))
        return wrong_signature();
    const auto secret = ephemeral_->agree(second.public_value);
    if (!secret || second.challenge.size() != challenge_size)
        return handshake_failure("its handshake has an invalid public key or challenge");
    token_ = {std::string(final_class)};
    append_signed(token_, transcript(first, second, '1'), context.credentials);
    ephemeral_.reset();
    return agreement_of(*std::move(replier), *secret, token_);
}

void Handshake::write(ByteWriter& out) const {
    wire::SecurityMessage message;
    message.tokens = {token_};
    write_sized(out, wire::encode_security_message(message));
    write_sized(out, ephemeral_ ? ephemeral_->to_der() : Buffer{});
    write_sized(out, secret_);
    if (requester_) write_peer(out, *requester_);
}

std::optional<Handshake> Handshake::read(ByteReader& in,
                                         const HandshakeContext& context,
                                         const GuidPrefix& peer) {
    auto message = wire::decode_security_message(read_sized(in));
    if (!message || message->tokens.size() != 1) return std::nullopt;
    Handshake handshake(peer, std::move(message->tokens.front()));
    if (const Buffer der = read_sized(in); !der.empty()) {
        handshake.ephemeral_ = KeyAgreement::from_der(der);
        if (!handshake.ephemeral_) return std::nullopt;
    }
    handshake.secret_ = read_sized(in);
    if (!handshake.secret_.empty()) {
        handshake.requester_ = read_peer(in, context);
        if (!handshake.requester_) return std::nullopt;
    }
    if (!in.ok()) return std::nullopt;
    return handshake;
}

}  // namespace durability::security
