// Tells a client that waits for a reply that the disk is working: with one space before the reply's
// JSON for each MiB of the stores' traffic (lib/control/PROTOCOL.md).
#pragma once

#include "net/asio.hpp"

#include <boost/asio/local/stream_protocol.hpp>

#include <chrono>
#include <cstdint>
#include <functional>

namespace durability::runtime {

class ProgressSender {
  public:
    // See Runtime::disk_traffic().
    using Traffic = std::function<std::uint64_t()>;
    static constexpr std::chrono::milliseconds period{1'000};

    explicit ProgressSender(Traffic traffic) : traffic_(std::move(traffic)), seen_(traffic_()) {}

    // The client begins to wait.
    void restart() { seen_ = traffic_(); }
    // Call it only between two replies. False: there was no traffic since the last call.
    bool send(boost::asio::local::stream_protocol::socket& socket);

  private:
    Traffic traffic_;
    std::uint64_t seen_;
};

}  // namespace durability::runtime
