// RTPS over TCP towards Fast DDS participants. Connections are outgoing only, one for each local
// participant and remote TCP port, and are opened by the first message.
#pragma once

#include "base/time.hpp"
#include "net/tcp/tcp_connection.hpp"

#include <map>
#include <set>
#include <tuple>
#include <vector>

namespace durability::net {

class TcpTransport final : public Transport {
  public:
    static constexpr std::size_t max_queued_bytes = 4 * TcpConnection::max_queued_bytes;  // in all

    // `max_connections` is called once, before the first connection is opened.
    TcpTransport(boost::asio::io_context& context, std::function<std::size_t()> max_connections);
    ~TcpTransport() override { close(); }
    TcpTransport(const TcpTransport&) = delete;
    TcpTransport& operator=(const TcpTransport&) = delete;

    void listen(Handlers handlers) override { handlers_ = std::move(handlers); }
    void poll() override;
    // Messages beyond the limits on queues and connections count as dropped. Those for a peer that
    // cannot be connected to are lost silently, as datagrams would be.
    SendResult send(std::size_t participant, std::span<const Outgoing> messages) override;
    void close() override;

    // Passes the refused connection attempts to on_refused at once.
    void poll_errors();

  private:
    // The local participant, the peer's address and its TCP port.
    using Key = std::tuple<std::size_t, IpAddress, std::uint16_t>;
    struct Peer {
        std::shared_ptr<TcpConnection> connection;  // may be null or closed
        std::set<Locator> locators;                 // that the connection has messages for
        MonoTime used{};
        MonoTime next_attempt{};
        Duration backoff{};
        [[nodiscard]] bool is_open() const { return connection && !connection->is_closed(); }
    };

    // Null at the limit on connections.
    [[nodiscard]] Peer* peer_for(const Key& key, MonoTime now);
    void connect(const Key& key, Peer& peer, const Locator& to, MonoTime now);
    void report_refused(const Key& key);
    void forget_idle(MonoTime now);
    [[nodiscard]] std::vector<std::shared_ptr<TcpConnection>> open_connections() const;

    boost::asio::io_context& context_;
    std::function<std::size_t()> ask_max_connections_;  // empty once it was called
    std::size_t max_connections_{0};
    Handlers handlers_;
    std::map<Key, Peer> peers_;
    MonoTime next_sweep_{};
};

}  // namespace durability::net
