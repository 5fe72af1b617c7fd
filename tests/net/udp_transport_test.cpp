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

}  // namespace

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

    // The kernel turns timestamps on asynchronously.
    const std::vector<int> expected{1, 2, 3};
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{10};
    while (order != expected && std::chrono::steady_clock::now() < deadline) {
        order.clear();
        send_number(peer, discovery.port(), 1);
        send_number(peer, user.port(), 2);
        send_number(peer, discovery.port(), 3);
        if (has_error) send_number(user, closed_port, 0);
        transport.poll();
        user.receive_errors([](const Locator& /*port*/) {});
    }
    CHECK(order == expected);
    transport.close();
}

}  // namespace udp_transport_test
