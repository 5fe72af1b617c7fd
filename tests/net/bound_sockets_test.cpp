#include "net/bound_sockets.hpp"

#include "net/udp_socket.hpp"

#include <catch2/catch.hpp>

namespace bound_sockets_test {

using namespace durability;

namespace {

// 0 if the port is closed.
std::uint64_t inode_at(std::uint16_t port) {
    for (const auto& socket : net::bound_udp_sockets().value_or(std::vector<net::BoundSocket>{})) {
        if (socket.port == port && socket.address == 0) return socket.inode;
    }
    return 0;
}

}  // namespace

TEST_CASE("the socket list shows when a port is opened, closed and taken again") {
    boost::asio::io_context context;
    auto first = net::UdpSocket::unicast(context, 7410);
    REQUIRE(first);
    const std::uint64_t inode = inode_at(7410);
    CHECK(inode != 0);
    first->close();
    CHECK(inode_at(7410) == 0);
    const auto second = net::UdpSocket::unicast(context, 7410);
    REQUIRE(second);
    CHECK(inode_at(7410) != 0);
    CHECK(inode_at(7410) != inode);
}

}  // namespace bound_sockets_test
