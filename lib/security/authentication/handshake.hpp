// One handshake of the built-in authentication plugin (DDS Security 1.1, 9.3.2): Request, Reply and
// Final. It makes and checks the three tokens; when to send them is up to the caller.
#pragma once

#include "security/authentication/credentials.hpp"
#include "security/crypto/key_agreement.hpp"

#include "discovery/participant_data.hpp"
#include "wire/security_message.hpp"

#include <optional>

namespace durability::security {

// What a handshake needs to know of the local participant.
struct HandshakeContext {
    const Credentials& credentials;
    const discovery::ParticipantData& own;
    const wire::StringLimits& limits;
    WallTime now;
};

// A peer that has shown a valid certificate and grant.
struct CertifiedPeer {
    Identity identity;
    discovery::ParticipantData data;  // as it was signed
};
void write_peer(ByteWriter& out, const CertifiedPeer& peer);
// Judges certificate and grant anew; nothing if they are no longer valid.
[[nodiscard]] std::optional<CertifiedPeer> read_peer(ByteReader& in,
                                                     const HandshakeContext& context);

// The outcome of a handshake: the peer holds its certificate's private key and the same secret.
struct Agreement {
    CertifiedPeer peer;
    Buffer exchange_salt;
    Buffer exchange_key;
};

class Handshake {
  public:
    enum class Step : std::uint8_t {
        other,
        request,
        reply,
        final
    };
    [[nodiscard]] static Step step_of(const wire::Token& token);
    using Failure = Credentials::PeerRefusal;

    // The participant with the lower GUID initiates, and the other one replies.
    [[nodiscard]] static tl::expected<Handshake, Failure> initiate(const HandshakeContext& context,
                                                                   const GuidPrefix& peer);
    [[nodiscard]] static tl::expected<Handshake, Failure> reply(const HandshakeContext& context,
                                                                const GuidPrefix& peer,
                                                                const wire::Token& request);
    // Takes the Reply to an own Request, or the Final to an own Reply. A failure changes nothing.
    [[nodiscard]] tl::expected<Agreement, Failure> finish(const HandshakeContext& context,
                                                          const wire::Token& answer);

    // Whether the token has this handshake's first challenge. Costs no arithmetic.
    [[nodiscard]] bool is_part(const wire::Token& token) const;
    // The last token that this side has made.
    [[nodiscard]] const wire::Token& token() const { return token_; }
    [[nodiscard]] bool is_finished() const { return !ephemeral_ && !requester_; }
    // What finish() would return for a valid Final; nothing unless that is awaited. Anybody may
    // have sent the Request, so this proves no identity, and its key must protect no secret.
    [[nodiscard]] std::optional<Agreement> unproven_agreement() const;

    void write(ByteWriter& out) const;
    [[nodiscard]] static std::optional<Handshake> read(ByteReader& in,
                                                       const HandshakeContext& context,
                                                       const GuidPrefix& peer);

  private:
    // What one side adds to the signed transcript.
    struct Contribution {
        Buffer hash;
        Buffer challenge;
        Buffer public_value;
    };
    Handshake(const GuidPrefix& peer, wire::Token token) : peer_(peer), token_(std::move(token)) {}
    [[nodiscard]] tl::expected<Agreement, Failure> take_reply(const HandshakeContext& context,
                                                              const wire::Token& reply);
    [[nodiscard]] static Contribution contribution_in(const wire::Token& token, char side);
    // In the order in which `signer`, '1' or '2', signs them.
    [[nodiscard]] static std::vector<wire::BinaryProperty> transcript(const Contribution& first,
                                                                      const Contribution& second,
                                                                      char signer);

    GuidPrefix peer_;
    wire::Token token_;                      // holds all of the transcript that is known
    std::optional<KeyAgreement> ephemeral_;  // of an initiator that waits for the Reply
    // Of a replier that waits for the Final: the peer, which has not signed yet, and the secret.
    std::optional<CertifiedPeer> requester_;
    Buffer secret_;
};

}  // namespace durability::security
