// Protects what a participant sends, as the governance demands. A submessage that cannot be
// protected is dropped; nothing ever goes out in clear instead.
#pragma once

#include "security/link/link_table.hpp"
#include "security/transform/envelope.hpp"

#include "rtps/outbox.hpp"
#include "wire/message_reader.hpp"

#include <deque>
#include <vector>

namespace durability::security {

class MessageSealer {
  public:
    // Both outlive the sealer.
    MessageSealer(OwnKeys& own, const LinkTable& links) : own_(own), links_(links) {}

    enum class Traffic : std::uint8_t {
        keys,  // of a key channel, which the peer must read before it has the key of messages
        ordinary
    };
    // `clear` is a datagram of an Outbox. Protection adds more than 100 octets to each submessage,
    // so it may become several datagrams.
    void seal(const rtps::Transmit& clear, Traffic traffic);
    [[nodiscard]] std::optional<rtps::Transmit> next_transmit();

  private:
    // The datagram that is being sealed.
    struct Job {
        const rtps::Transmit& clear;
        Link* link;
        bool protects_message;
    };
    // Both append to `out`. False: the submessage must be dropped.
    [[nodiscard]] bool seal_submessage(const wire::Frame& frame, Link* link, Buffer& out);
    [[nodiscard]] bool seal_payload_in(const wire::Frame& frame, SessionKey& key, Buffer& out);
    [[nodiscard]] bool wrap(
        std::uint8_t prefix_id, EntityId local, Link& link, ByteView clear, Buffer& out);
    void begin_message(const Job& job);
    void end_message(const Job& job);

    OwnKeys& own_;
    const LinkTable& links_;
    std::deque<rtps::Transmit> sealed_;
    // Kept between calls only for their capacity.
    Buffer message_;
    Buffer submessage_;
    Buffer with_payload_;
    std::vector<SessionKey*> receivers_;
};

}  // namespace durability::security
