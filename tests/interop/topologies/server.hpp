// The real fast-discovery-server. It is of the same release as the peers.
#pragma once

#include "steps.hpp"

namespace durability::interop::topologies {

class Server {
  public:
    // Servers of different ids have different ports, and do not know each other.
    explicit Server(int id = 0) : id_(id) {}
    // At that address of another network, instead of loopback.
    Server(const Network& network, std::string host)
        : entry_(network.entry()), host_(std::move(host)) {}

    void start();
    // Fast DDS 3.1.2 aborts if a stock client announces itself during the start. After that one
    // assertion the server is started once more.
    void start_beside_clients();
    void kill();
    [[nodiscard]] test::Process& process() const { return *process_; }

    [[nodiscard]] std::string address() const;
    // The daemon's configuration for this server alone.
    [[nodiscard]] std::string setting() const;
    // The options that make a peer its client.
    [[nodiscard]] Words client() const;

  private:
    [[nodiscard]] bool try_start();

    int id_{0};
    Words entry_;
    std::string host_{"127.0.0.1"};
    Peer process_;
};

// The command prefix that runs a program in the peers' release; empty for this machine's own.
[[nodiscard]] Words enter_peers_root();

// Skips the test when the program is not installed.
[[nodiscard]] bool has_server_program();

}  // namespace durability::interop::topologies
