// A participant with DDS Security on a socket of its own. It runs only when it is told to.
#pragma once

#include "base/unique_fd.hpp"
#include "participant/participant.hpp"

#include <functional>
#include <vector>

namespace durability::acceptance {

class SecuredPeer {
  public:
    // Throws std::runtime_error without valid credentials or a socket.
    SecuredPeer(const security::EnclaveFiles& enclave, std::uint16_t port_base);
    SecuredPeer(const SecuredPeer&) = delete;
    SecuredPeer& operator=(const SecuredPeer&) = delete;
    // Says good-bye.
    ~SecuredPeer();

    // False when that took longer than `timeout`.
    [[nodiscard]] bool run_until(const std::function<bool()>& done, Duration timeout);
    // Each authenticated participant gets one HEARTBEAT after `later` newer ones.
    void delay_heartbeat(int later);

  private:
    [[nodiscard]] std::vector<rtps::Transmit> heartbeats();
    [[nodiscard]] std::vector<rtps::Transmit> take_transmits();
    void send(const std::vector<rtps::Transmit>& transmits) const;
    void receive();

    UniqueFd socket_;
    participant::Participant participant_;
};

}  // namespace durability::acceptance
