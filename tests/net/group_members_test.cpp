#include "host/group_members.hpp"

#include "net/udp_socket.hpp"

#include <catch2/catch.hpp>

#include <sstream>

namespace group_members_test {

using namespace durability;
using namespace durability::net;

TEST_CASE("the members of a group are counted for each interface") {
    boost::asio::io_context context;
    const Interface loopback{"lo", interface_index("lo")};
    const std::pair key{loopback.index, IpAddress(0xefff0107U)};
    auto one = UdpSocket::multicast(context, 0);
    auto other = UdpSocket::multicast(context, 0);
    REQUIRE((one && other));
    CHECK_FALSE(group_members(IpFamily::v4).contains(key));
    REQUIRE(one->join(key.second, loopback));
    REQUIRE(other->join(key.second, loopback));
    CHECK(group_members(IpFamily::v4).at(key) == 2);
    one->leave(key.second, loopback);
    CHECK(group_members(IpFamily::v4).at(key) == 1);
}

TEST_CASE("the table of IPv6 groups is read, and a line that is none is skipped") {
    std::istringstream table(
        "1    lo              ff020000000000000000000000000001     1 0000000C 0\n"
        "2    eth0            ff02\n"
        "12   wlan0           ff020000000000000000ffffefff0001    31 00000004 0\n");
    const std::uint64_t link_local = 0xff02ULL << 48U;
    CHECK(parse_group_members(table, IpFamily::v6) ==
          GroupMembers{{{1, IpAddress::v6(link_local, 1)}, 1},
                       {{12, IpAddress::v6(link_local, 0xffff'efff'0001U)}, 31}});
}

}  // namespace group_members_test
