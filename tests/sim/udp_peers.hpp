// Applications that talk to running processes over UDP: the models of the simulated network, on
// sockets. Hundreds of them fit into one process, and each does exactly what it is told.
#pragma once

#include "sim/application.hpp"

#include "base/unique_fd.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

namespace durability::test {

class Peers {
  public:
    // `number` tells those of one test from each other. Throws std::system_error when a socket
    // cannot be had.
    explicit Peers(std::uint16_t port_base, std::uint8_t number = 0, std::uint32_t domain = 0);

    // From now on they do not hear what one of them says to everybody: each knows only processes
    // that are not of these, and what is measured is not how they discover each other.
    void keep_apart() { apart_ = true; }

    Application& start(VendorId vendor);
    // Says good-bye, and is gone.
    void end(Application& application);
    void end_all();
    // Closes its socket without a goodbye.
    void kill(const Application& application) {
        std::erase_if(members_,
                      [&](const Member& one) { return one.application.get() == &application; });
    }
    [[nodiscard]] std::size_t count() const { return members_.size(); }

    // All of them live on until it is done; false when that took longer than `patience`. `done` is
    // asked after whatever happens, and at least each millisecond.
    bool run_until(const std::function<bool()>& done, Duration patience);
    void run(Duration time);
    // From no participant; to where the daemon listens.
    void send(ByteView datagram);

  private:
    struct Member {
        UniqueFd socket;
        std::unique_ptr<Application> application;
    };
    void turn();
    void transmit(Member& member);
    void receive(const UniqueFd& socket, Application* only);
    [[nodiscard]] bool is_own(const Locator& source) const;
    void wait(MonoTime until);

    Locator group_;
    std::uint8_t number_;
    std::uint32_t domain_;
    bool apart_{false};
    std::uint16_t started_{0};
    UniqueFd listener_;  // what is sent to everybody
    std::vector<Member> members_;
    std::vector<std::uint8_t> buffer_;
};

}  // namespace durability::test
