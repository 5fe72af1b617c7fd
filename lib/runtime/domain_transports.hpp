// The transports of one domain. Gives each outgoing message to the transport of its locator, and
// counts what is sent and dropped. Loop thread.
#pragma once

#include "net/tcp/tcp_transport.hpp"
#include "net/udp/udp_transport.hpp"
#include "rtps/outbox.hpp"
#include "runtime/domain_sockets.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

namespace durability::runtime {

class DomainTransports {
  public:
    // `sockets` outlives this object. The transports number the participants as service::Side does.
    DomainTransports(boost::asio::io_context& context,
                     net::ReceiveBuffers& buffers,
                     DomainSockets& sockets,
                     std::function<std::size_t()> max_connections);

    // See net::Transport for these three.
    void listen(const net::Transport::Handlers& handlers);
    void poll();
    void close();
    // Reports the closed ports that the network has told of so far.
    void poll_errors(service::Side side);
    net::SendResult send(service::Side side, std::span<const rtps::Transmit> transmits);
    // Sends each participant's last multicast announcement again, on the interfaces with these
    // indexes.
    void repeat_announcements(const std::set<int>& links);

    [[nodiscard]] std::uint64_t sent() const { return sent_; }
    [[nodiscard]] std::uint64_t dropped() const { return dropped_; }

  private:
    // `links` restricts multicast to the interfaces with these indexes. Null: all in use.
    net::SendResult send(service::Side side,
                         std::span<const rtps::Transmit> transmits,
                         const std::set<int>* links);
    void add(const rtps::Transmit& transmit, const Locator& to, const net::Interface* interface);
    // The address of this machine that the kernel sends from to `address`.
    [[nodiscard]] IpAddress source_towards(IpAddress address);

    const DomainSockets& sockets_;
    net::UdpTransport udp_;
    std::optional<net::UdpTransport> udp_v6_;
    net::TcpTransport tcp_;
    service::PerSide<rtps::Transmit> last_announcements_;  // with their multicast locators only
    // These five hold the current call of send().
    std::vector<net::Outgoing> datagrams_;
    std::vector<net::Outgoing> datagrams_v6_;
    std::vector<net::Outgoing> frames_;
    std::map<std::pair<const rtps::Transmit*, IpAddress>, Buffer> announcements_;  // by source
    std::map<IpAddress, IpAddress> sources_;                                       // by destination
    std::uint64_t sent_{0};
    std::uint64_t dropped_{0};
};

}  // namespace durability::runtime
