// RTPS over UDP: one message in each datagram, many datagrams in each system call.
#pragma once

#include "net/asio.hpp"
#include "net/transport.hpp"
#include "net/udp/receive_coalescer.hpp"
#include "net/udp_socket.hpp"

#include <vector>

namespace durability::net {

class UdpTransport final : public Transport {
  public:
    // The sockets are of one family, and outlive the transport. A participant sends from its user
    // socket.
    struct Ports {
        UdpSocket* metatraffic{nullptr};
        UdpSocket* user{nullptr};
    };
    // `multicast` may be null. Its datagrams keep their order with the first participant's user
    // data.
    UdpTransport(boost::asio::io_context& context,
                 ReceiveBuffers& buffers,
                 std::vector<Ports> participants,
                 UdpSocket* multicast);

    void listen(Handlers handlers) override;
    void poll() override;
    SendResult send(std::size_t participant, std::span<const Outgoing> messages) override;
    void close() override;

    // Passes the ICMP errors that are waiting to on_refused at once.
    void poll_errors(std::size_t participant);

  private:
    struct Amount {
        std::size_t datagrams{0};
        std::size_t octets{0};
    };

    void watch(UdpSocket& socket, std::size_t participant);
    Amount read(UdpSocket& socket, std::size_t participant);
    // Replaces batch_. True: the socket may have more.
    bool receive_batch(UdpSocket& socket, Amount& amount);
    void merge_with_user_data(std::size_t participant, std::size_t receiver, Amount& amount);
    void read_errors(UdpSocket& socket, std::size_t participant);
    void send_from(UdpSocket& socket, std::span<const Outgoing> messages, SendResult& result);
    void send_from_new_socket(std::vector<Outgoing> messages, SendResult& result);

    boost::asio::io_context& context_;
    ReceiveBuffers& buffers_;
    std::vector<Ports> participants_;
    UdpSocket* multicast_;
    Handlers handlers_;
    ReceiveCoalescer coalescer_;
    std::vector<Incoming> batch_;    // of the current system call
    std::vector<Outgoing> blocked_;  // what the last send_from() had no buffer space for
};

}  // namespace durability::net
