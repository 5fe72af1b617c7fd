// The best-effort topic that carries handshakes in clear (DDS Security 1.1, 7.4.3).
#pragma once

#include "rtps/fragment_buffer.hpp"
#include "rtps/outbox.hpp"
#include "wire/security_message.hpp"

#include <optional>

namespace durability::security {

class HandshakeChannel {
  public:
    static constexpr std::size_t max_message = 256U << 10U;

    HandshakeChannel(const GuidPrefix& own, std::size_t max_handshakes);

    // The message that the submessage completes, if it is from `sender` and for this participant.
    [[nodiscard]] std::optional<wire::SecurityMessage> receive(const GuidPrefix& sender,
                                                               const wire::Submessage& submessage,
                                                               MonoTime now);
    void forget(const GuidPrefix& sender);
    // `number` must be above all earlier ones, also when the message is repeated.
    void send(const wire::SecurityMessage& message,
              SequenceNumber number,
              const rtps::DestinationPtr& destination);
    [[nodiscard]] std::optional<rtps::Transmit> next_transmit() { return outbox_.next_transmit(); }

  private:
    GuidPrefix own_;
    rtps::Outbox outbox_;
    rtps::FragmentBuffer fragments_;
};

}  // namespace durability::security
