// Carries whole RTPS messages between the participants of one domain and remote locators. A
// transport never blocks and may lose messages, which RTPS retransmits. Loop thread only.
#pragma once

#include "host/interfaces.hpp"

#include "base/bytes.hpp"
#include "model/locator.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>

namespace durability::net {

// The local participants are numbered from 0. A multicast message is for all of them.
inline constexpr std::size_t all_participants = static_cast<std::size_t>(-1);

struct Arrival {
    Locator from;
    IpAddress at{};                    // the address of this machine; unspecified: a group
    int interface { 0 };               // its index; 0 if the transport does not tell
    std::chrono::nanoseconds time{0};  // the kernel's timestamp, which orders a host's datagrams
    IpAddress group{};                 // to which the datagram was sent; unspecified: to none
};

struct Incoming {
    ByteView message;
    Arrival arrival;
};

struct Outgoing {
    ByteView message;
    Locator to;
    // For multicast, the interface to send on. Null: the routing table decides.
    const Interface* interface { nullptr };
    // Nothing shows that the destination exists, as with a configured peer that never answered.
    bool is_speculative{false};
};

struct SendResult {
    std::size_t sent{0};
    std::size_t dropped{0};  // because the send would have blocked
    Locator dropped_to{};    // the destination of one dropped message
};

class Transport {
  public:
    struct Handlers {
        // The messages are valid until the handler returns. It must not call the transport.
        std::function<void(std::size_t participant, std::span<const Incoming>)> on_messages;
        // Nobody listens at these locators. The handler may call poll().
        std::function<void(std::size_t participant, std::span<const Locator>)> on_refused;
        // Follows the calls of the other two for one wake-up of the loop.
        std::function<void()> on_input_end;
    };

    Transport() = default;
    Transport(const Transport&) = delete;
    Transport& operator=(const Transport&) = delete;
    virtual ~Transport() = default;

    // Calls the handlers from the loop, until close().
    virtual void listen(Handlers handlers) = 0;
    // Passes the messages that are waiting to on_messages at once.
    virtual void poll() = 0;
    // All locators must be of the transport's kind.
    virtual SendResult send(std::size_t participant, std::span<const Outgoing> messages) = 0;
    virtual void close() = 0;
};

}  // namespace durability::net
