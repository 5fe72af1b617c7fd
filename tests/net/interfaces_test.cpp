#include "host/interfaces.hpp"

#include <catch2/catch.hpp>

#include <string>
#include <vector>

namespace interfaces_test {

using namespace durability;
using net::Interface;

namespace {

const Interface loopback{"lo", 1, 0x7f000001U, 0xff000000U, true, true};
const Interface ethernet{"eth0", 2, 0x0a000007U, 0xffffff00U, false, true};
const Interface wireless{"wlan0", 3, 0xc0a80105U, 0xffffff00U, false, true};
const Interface tunnel{"tun0", 4, 0x0a080001U, 0xffffff00U, false, false};

std::string chosen(const std::vector<Interface>& available,
                   const std::vector<std::string>& wanted) {
    std::string names;
    for (const Interface& interface : net::select_interfaces(available, wanted))
        names += interface.name + " ";
    return names;
}

}  // namespace

TEST_CASE("with nothing named every interface is used, loopback last") {
    CHECK(chosen({loopback, ethernet, wireless, tunnel}, {}) == "eth0 wlan0 tun0 lo ");
    CHECK(chosen({loopback, tunnel}, {}) == "tun0 lo ");
    CHECK(chosen({loopback}, {}) == "lo ");
    CHECK(chosen({}, {}).empty());
}

TEST_CASE("a VPN has no groups, and loopback has them without the flag") {
    Interface plain = loopback;
    plain.multicast = false;
    CHECK(plain.has_groups());
    CHECK(ethernet.has_groups());
    CHECK_FALSE(tunnel.has_groups());
}

TEST_CASE("interfaces are named by name or by address, and what is not there is left out") {
    const std::vector<Interface> all{loopback, ethernet, wireless, tunnel};
    CHECK(chosen(all, {"wlan0"}) == "wlan0 ");
    CHECK(chosen(all, {"10.0.0.7"}) == "eth0 ");
    CHECK(chosen(all, {"192.168.1.5", "lo"}) == "lo wlan0 ");
    CHECK(chosen(all, {"tun0"}) == "tun0 ");
    CHECK(chosen(all, {"eth1"}).empty());
    CHECK(chosen(all, {"eth1", "eth0"}) == "eth0 ");
    CHECK(chosen(all, {"10.0.0.70"}).empty());
    CHECK(chosen(all, {"eth"}).empty());
}

TEST_CASE("each network with more than two hosts has an address that reaches everybody") {
    Interface line = tunnel;
    line.netmask = 0xfffffffeU;
    Interface one = tunnel;
    one.netmask = 0xffffffffU;
    CHECK(net::broadcasts_of(std::vector{loopback, ethernet, line, one}) ==
          std::vector<IpAddress>{0x7fffffffU, 0x0a0000ffU});
}

TEST_CASE("the kernel says from which address it would send") {
    const auto up = net::system_interfaces();
    REQUIRE(up);
    for (const Interface& interface : *up)
        CHECK(net::source_towards(interface.address) == interface.address);
}

TEST_CASE(
    "of the IPv6 addresses only lasting ones are used, and link-local ones as a last resort") {
    const auto on = [](Interface link, const char* text) {
        link.address = parse_ip(text).value().in_zone(link.index);
        return link;
    };
    const Interface global = on(ethernet, "2001:db8::7");
    const Interface beside = on(ethernet, "fe80::7");
    const Interface alone = on(wireless, "fe80::5");
    Interface temporary = on(ethernet, "2001:db8::8");
    temporary.is_expiring = true;
    Interface tentative = on(ethernet, "2001:db8::9");
    tentative.is_tentative = true;
    const std::vector all{global, temporary, tentative, beside, alone, ethernet};
    CHECK(net::select_interfaces(all, {}) == std::vector{ethernet, global, alone});
    const std::vector<std::string> named{"FE80:0::7", "2001:db8::9"};
    CHECK(net::select_interfaces(all, named) == std::vector{beside});
}

}  // namespace interfaces_test
