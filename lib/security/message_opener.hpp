// Takes a received message apart, and lets through only submessages with all the protection that
// the own governance demands. What a peer announces of its protection is never consulted.
#pragma once

#include "security/authentication/notice.hpp"
#include "security/link/link_table.hpp"
#include "security/transform/envelope.hpp"

#include "wire/message_reader.hpp"

#include <span>
#include <vector>

namespace durability::security {

struct OpenedSubmessage {
    wire::Submessage submessage;  // in clear
    wire::ReceiverState state;
    EntityId sender;
    bool proves_life{false};  // of an authenticated peer: it is neither forged nor replayed
};

class MessageOpener {
  public:
    // All references outlive the opener.
    MessageOpener(const GuidPrefix& own_prefix,
                  const DomainGovernance& governance,
                  OwnKeys& own,
                  const LinkTable& links,
                  Notices& notices)
        : own_prefix_(own_prefix),
          governance_(governance),
          own_(own),
          links_(links),
          notices_(notices) {}

    // `datagram` begins with `header`. Fills opened(), up to the first error. The submessages
    // point into the datagram and into the opener, and are valid until the next call.
    [[nodiscard]] tl::expected<void, wire::DecodeError> open(const wire::Header& header,
                                                             ByteView datagram);
    [[nodiscard]] std::span<const OpenedSubmessage> opened() const { return opened_; }
    // Whether that datagram had a key exchange message that no link could open.
    [[nodiscard]] bool has_unknown_exchange_key() const { return has_unknown_exchange_key_; }

  private:
    // What an envelope has proved.
    struct Proof {
        ProtectionLevel level{};
        EntityId owner{};  // of the key
    };
    struct Unwrapped {
        ByteView clear;
        Proof proof;
    };
    // The position in a message.
    struct Cursor {
        wire::ReceiverState state;
        GuidPrefix signer;  // of the message; unknown_prefix: it has no protection
        Proof message{};
    };
    using Outcome = tl::expected<void, wire::DecodeError>;

    [[nodiscard]] Outcome open_frames(ByteView frames, Cursor cursor);
    [[nodiscard]] Outcome open_submessage(const Envelope& envelope, Cursor& cursor);
    [[nodiscard]] std::optional<Unwrapped> unwrap(const Envelope& envelope, const GuidPrefix& peer);
    [[nodiscard]] Outcome admit(wire::Frame frame, const Proof& proof, const Cursor& cursor);
    [[nodiscard]] Outcome admit_from(Link& link,
                                     wire::Frame frame,
                                     const wire::FrameEndpoints& endpoints,
                                     const Proof& proof,
                                     const Cursor& cursor);
    // Nothing: no such exchange exists.
    [[nodiscard]] std::optional<EndpointProtection> protection_due(
        const Link& link, const wire::FrameEndpoints& endpoints) const;
    // Of the submessage that was opened last, which may be dropped.
    void check_freshness(Link& link, const EndpointPair& pair);
    [[nodiscard]] bool needs_message_protection(const Link& link,
                                                const wire::Frame& frame,
                                                EntityId sender) const;
    // The frame with its payload in clear.
    [[nodiscard]] std::optional<wire::Frame> open_payload(const wire::Frame& frame,
                                                          Link& link,
                                                          EntityId writer,
                                                          ProtectionKind due);
    [[nodiscard]] Outcome pass(const wire::Frame& frame, EntityId sender, const Cursor& cursor);
    [[nodiscard]] std::uint8_t* allocate(std::size_t size);
    // For a submessage that has less protection than is due.
    void reject_weak(Link& link, const wire::FrameEndpoints& endpoints, const Proof& proof);
    void reject(const GuidPrefix& peer, std::string_view reason);

    GuidPrefix own_prefix_;
    const DomainGovernance& governance_;
    OwnKeys& own_;
    const LinkTable& links_;
    Notices& notices_;
    Buffer clear_text_;  // never grows while a message is opened
    std::size_t used_{0};
    std::vector<OpenedSubmessage> opened_;
    bool has_unknown_exchange_key_{false};
};

}  // namespace durability::security
