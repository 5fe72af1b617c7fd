#include "model/locator.hpp"

#include "model/ip_address.hpp"

#include <catch2/catch.hpp>

namespace locator_test {

using namespace durability;

TEST_CASE("an IPv4 locator keeps its address in the last four octets") {
    const Locator locator = Locator::udp_v4(0x7f000001, 7410);
    CHECK(locator.is_udp_v4());
    CHECK(locator.ip().v4() == 0x7f000001U);
    CHECK(locator.address[11] == 0);
    CHECK(locator.address[12] == 127);
    CHECK_FALSE(locator.is_multicast());
    CHECK(to_string(locator) == "127.0.0.1:7410");
}

TEST_CASE("multicast addresses are recognised at both ends of their range") {
    CHECK(Locator::udp_v4(0xe0000000, 1).is_multicast());
    CHECK(Locator::udp_v4(0xefffffff, 1).is_multicast());
    CHECK_FALSE(Locator::udp_v4(0xdfffffff, 1).is_multicast());
    CHECK_FALSE(Locator::udp_v4(0xf0000000, 1).is_multicast());
}

TEST_CASE("a port that UDP does not have makes a locator unusable") {
    Locator locator = Locator::udp_v4(0x7f000001, 7410);
    locator.port = 0;
    CHECK_FALSE(locator.is_udp_v4());
    locator.port = 65536;
    CHECK_FALSE(locator.is_udp_v4());
    locator.port = 65535;
    CHECK(locator.is_udp_v4());
}

TEST_CASE("locators of other kinds are shown but not taken for UDPv4") {
    Locator locator;
    CHECK_FALSE(locator.is_udp_v4());
    locator.kind = static_cast<std::int32_t>(LocatorKind::shared_memory);
    locator.port = 7410;
    CHECK_FALSE(locator.is_udp_v4());
    CHECK(to_string(locator) == "kind 16 00000000000000000000000000000000:7410");
}

TEST_CASE("an address is four numbers and nothing else") {
    CHECK(parse_ipv4("10.0.0.7").value() == 0x0a000007U);
    CHECK(parse_ipv4("255.255.255.255").value() == 0xffffffffU);
    for (const char* text :
         {"", "10.0.0", "10.0.0.256", "10.0.0.7 ", "eth0", "::1", "10.0.0.7:7400"}) {
        CAPTURE(text);
        CHECK_FALSE(parse_ipv4(text).has_value());
    }
}

}  // namespace locator_test
