// The event loop of one libnats connection, run by the thread that uses the connection. Left to
// itself, libnats reads on a thread of its own, and before 3.11 it then calls SSL_read and
// SSL_write on one session at once, which OpenSSL does not allow.
#pragma once

#include "base/time.hpp"

#include <cstdint>

#include <nats/nats.h>

namespace durability::fleet {

enum class Traffic : std::uint8_t {
    none,
    sent,  // bytes were written or acknowledged
    received
};

class SocketLoop {
  public:
    SocketLoop() = default;
    SocketLoop(const SocketLoop&) = delete;
    SocketLoop& operator=(const SocketLoop&) = delete;
    ~SocketLoop();

    // For the one connection that is made with `options`, which must be destroyed before this loop.
    // Also turns off the library's flusher thread and ping timer.
    [[nodiscard]] natsStatus serve(natsOptions* options);

    // Writes what is queued and reads what has come, waiting at most `wait` for either. The
    // connection is closed if the link stalls for `stall` in the middle of a TLS record.
    Traffic run_once(Duration wait, Duration stall);

  private:
    [[nodiscard]] int unacknowledged_bytes() const;

    natsConnection* connection_{nullptr};
    int socket_{-1};
    bool wants_read_{false};
    bool wants_write_{false};
};

}  // namespace durability::fleet
