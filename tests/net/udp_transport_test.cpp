// The order in which the UDP transport delivers the datagrams of a participant's two sockets.
#include "net/udp/udp_transport.hpp"

#include <catch2/catch.hpp>

#include <array>

namespace udp_transport_test {

using namespace durability;
using namespace durability::net;

namespace {

void send_number(UdpSocket& from, std::uint16_t port, std::uint8_t number) {
    const std::array octets{number};
    const std::array datagrams{Outgoing{octets, Locator::udp_v4(0x7f000001, port)}};
    REQUIRE(from.send(datagrams) == 1);
}

// The kernel turns timestamps on asynchronously. Until then a datagram has the time of its read.
void await_timestamps(UdpSocket& socket, ReceiveBuffers& buffers) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{10};
    for (bool is_on = false; !is_on;) {
        REQUIRE(std::chrono::steady_clock::now() < deadline);
        send_number(socket, socket.port(), 0);
        const auto sent = std::chrono::system_clock::now().time_since_epoch();
        socket.receive(buffers, [&](ByteView /*datagram*/, const net::Arrival& arrival) {
            is_on = arrival.time < sent;
        });
    }
}

}  // namespace

TEST_CASE("a pending ICMP error hides no datagram from a read") {
    boost::asio::io_context context;
    auto socket = UdpSocket::unicast(context, 0).value();
    const std::uint16_t closed_port = UdpSocket::unicast(context, 0).value().port();
    send_number(socket, socket.port(), 1);
    send_number(socket, closed_port, 0);
    ReceiveBuffers buffers;
    CHECK(socket.receive(buffers, [](ByteView /*datagram*/, const net::Arrival& /*arrival*/) {}) ==
          1);
    std::vector<std::uint16_t> refused;
    socket.receive_errors([&](const Locator& port) { refused.push_back(port.physical_port()); });
    CHECK(refused == std::vector{closed_port});
}

TEST_CASE("discovery does not overtake user data, also behind an ICMP error") {
    const bool has_error = GENERATE(false, true);
    CAPTURE(has_error);
    boost::asio::io_context context;
    auto peer = UdpSocket::unicast(context, 0).value();
    auto discovery = UdpSocket::unicast(context, 0).value();
    auto user = UdpSocket::unicast(context, 0).value();
    const std::uint16_t closed_port = UdpSocket::unicast(context, 0).value().port();
    ReceiveBuffers buffers;
    UdpTransport transport(context, buffers, {{&discovery, &user}}, nullptr);
    std::vector<int> order;
    Transport::Handlers handlers;
    handlers.on_messages = [&](std::size_t /*participant*/, std::span<const Incoming> messages) {
        for (const Incoming& one : messages)
            order.push_back(one.message.front());
    };
    transport.listen(handlers);

    await_timestamps(peer, buffers);
    send_number(peer, discovery.port(), 1);
    send_number(peer, user.port(), 2);
    send_number(peer, discovery.port(), 3);
    if (has_error) send_number(user, closed_port, 0);
    transport.poll();
    CHECK(order == std::vector{1, 2, 3});
    transport.close();
}

}  // namespace udp_transport_test
