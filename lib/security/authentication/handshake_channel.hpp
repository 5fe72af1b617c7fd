// The best-effort topic that carries handshakes in clear (DDS Security 1.1, 7.4.3).
#pragma once

#include "discovery/stranger_budget.hpp"
#include "rtps/fragment_buffer.hpp"
#include "rtps/outbox.hpp"
#include "wire/security_message.hpp"

#include <optional>

namespace durability::security {

struct HandshakeLimits {
    std::size_t in_progress{0};  // limits.handshakes
    std::size_t size{0};         // limits.handshake_size
};

class HandshakeChannel {
  public:
    // `strangers` outlives the channel.
    HandshakeChannel(const GuidPrefix& own,
                     const HandshakeLimits& limits,
                     discovery::StrangerBudget& strangers);

    // The size in bytes of the submessage's whole message, if that exceeds the limit.
    [[nodiscard]] std::optional<std::size_t> excessive_size(
        const wire::Submessage& submessage) const;
    // The message that the submessage completes, if it is from `sender` and for this participant.
    [[nodiscard]] std::optional<wire::SecurityMessage> receive(const GuidPrefix& sender,
                                                               const wire::Submessage& submessage,
                                                               MonoTime now);
    void forget(const GuidPrefix& sender);
    // `number` must be above all earlier ones, also when the message is repeated. A stranger gets
    // the message whole or not at all; false: its budget does not cover the message yet.
    [[nodiscard]] bool send(const wire::SecurityMessage& message,
                            SequenceNumber number,
                            const rtps::DestinationPtr& destination);
    [[nodiscard]] std::optional<rtps::Transmit> next_transmit() { return outbox_.next_transmit(); }

  private:
    void write(ByteView payload, SequenceNumber number, const rtps::DestinationPtr& destination);

    GuidPrefix own_;
    std::size_t max_size_;
    discovery::StrangerBudget& strangers_;
    rtps::Outbox outbox_;
    rtps::FragmentBuffer fragments_;
};

}  // namespace durability::security
