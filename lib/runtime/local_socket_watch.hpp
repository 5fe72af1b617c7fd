// Polls the discovery ports that are open on this host, and reports when they change. Loop thread.
#pragma once

#include "discovery/local_probes.hpp"
#include "discovery/socket_poll_pace.hpp"
#include "discovery/spdp.hpp"
#include "net/asio.hpp"

#include <functional>
#include <memory>
#include <span>
#include <vector>

namespace durability::runtime {

class LocalSocketWatch {
  public:
    struct Handlers {
        // The participants that are known; null while the daemon is not announced.
        std::function<const discovery::Spdp*()> discovery;
        std::function<std::vector<discovery::LocalSocket>()> list;
        std::function<void(std::span<const discovery::LocalSocket>)> on_change;
    };

    explicit LocalSocketWatch(boost::asio::io_context& context) : timer_(context) {}

    // The first poll reports all ports, also those that an earlier start has reported.
    void start(Handlers handlers);
    void stop();

  private:
    void poll_after(Duration delay);
    void poll(MonoTime now);

    boost::asio::steady_timer timer_;
    // A wait that has expired already runs its handler after a stop, which therefore checks this.
    std::shared_ptr<const Handlers> handlers_;
    discovery::SocketPollPace pace_{MonoTime{}};
    std::vector<discovery::LocalSocket> sockets_;
};

}  // namespace durability::runtime
