#include "host/bound_sockets.hpp"

#include "net/udp_socket.hpp"

#include <catch2/catch.hpp>

#include <filesystem>
#include <fstream>

#include <sys/stat.h>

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

TEST_CASE("a port tells the control group of its process") {
    boost::asio::io_context context;
    const auto socket = net::UdpSocket::unicast(context, 7412);
    REQUIRE(socket);
    const std::uint64_t id = net::control_group_of_port(IpFamily::v4, 7412);
    CHECK(id != 0);
    CHECK(net::control_group_of_port(IpFamily::v4, 7414) == 0);

    // Where the hierarchy is mounted, the id is the inode number of the group's directory.
    std::ifstream groups("/proc/self/cgroup");
    for (std::string line; std::getline(groups, line);) {
        for (const std::string mount : {"/sys/fs/cgroup", "/sys/fs/cgroup/unified"}) {
            struct ::stat directory {};
            if (line.starts_with("0::") && std::filesystem::exists(mount + "/cgroup.controllers") &&
                ::stat((mount + line.substr(3)).c_str(), &directory) == 0)
                CHECK(id == directory.st_ino);
        }
    }
}

}  // namespace bound_sockets_test
