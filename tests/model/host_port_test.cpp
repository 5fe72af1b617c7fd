#include "model/host_port.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace host_port_test {

using namespace durability;
using Catch::Contains;

std::string error_of(const std::string& text) {
    CAPTURE(text);
    const auto parsed = parse_host_port(text);
    REQUIRE_FALSE(parsed.has_value());
    return parsed.error().message;
}

TEST_CASE("a host is an IPv4 address or a name, and the port is optional") {
    CHECK(parse_host_port("192.0.2.7").value() == HostPort{"192.0.2.7", 0xc000'0207U, {}});
    CHECK(parse_host_port("192.0.2.7:7410").value() == HostPort{"192.0.2.7", 0xc000'0207U, 7410});
    CHECK(parse_host_port("Robot.local:65535").value() == HostPort{"Robot.local", {}, 65'535});
    for (const std::string name :
         {"localhost", "robot-1", "ros_core_1", "4wd", "cafe", "a.example.", "192.0.2.7.example"}) {
        CAPTURE(name);
        CHECK(parse_host_port(name).value() == HostPort{name, {}, {}});
        CHECK(to_string(parse_host_port(name).value()) == name);
        CHECK(to_string(parse_host_port(name + ":1").value()) == name + ":1");
    }
}

TEST_CASE("a mistyped address does not pass as a host name") {
    for (const char* text : {"192.0.2.300",
                             "192.0.2.01",
                             "192.0.2",
                             "192.0.2.7.1",
                             "192.0.2.7.",
                             "192.0.2.l0",
                             "192.0..7",
                             "192.0.2.0/24",
                             "3221225991",
                             "0xc0000207",
                             "192.0.2.300:7410"}) {
        CHECK(error_of(text) == "is not an IPv4 address");
    }
}

TEST_CASE("an IPv6 address has brackets before a port, and an interface if it is link-local") {
    const IpAddress address = IpAddress::v6(0xfc94ULL << 48U, 2);
    CHECK(parse_host_port("fc94::2").value() == HostPort{"fc94::2", address, {}});
    CHECK(parse_host_port("[FC94:0::2]").value() == HostPort{"FC94:0::2", address, {}});
    CHECK(parse_host_port("[fc94::2]:7410").value() == HostPort{"fc94::2", address, 7410});
    CHECK(parse_host_port("fe80::1%eth0").value().interface_name() == "eth0");
    CHECK(to_string(parse_host_port("[fe80::1%eth0]:1").value()) == "[fe80::1%eth0]:1");
    for (const char* text : {"fc94:::2",
                             "fc94::g",
                             "[fc94::2",
                             "[fc94::2]7410",
                             "[]",
                             "[192.0.2.7]",
                             "fc94::/16",
                             "::ffff:192.0.2.7"})
        CHECK_THAT(error_of(text), Contains("is not an IPv6 address"));
    CHECK_THAT(error_of("[fc94::2]:0"), Contains("no port"));
    CHECK_THAT(error_of("fe80::1"), Contains("without the name of an interface"));
    CHECK_THAT(error_of("fc94::2%eth0"), Contains("not a link-local address"));
}

TEST_CASE("for a fleet server an IPv6 address is named as unsupported") {
    CHECK(parse_ipv4_host_port("192.0.2.7:4222").has_value());
    for (const char* text : {"::1", "2001:db8::7", "[2001:db8::7]:7410", "fe80::1%eth0"}) {
        const auto parsed = parse_ipv4_host_port(text);
        REQUIRE_FALSE(parsed.has_value());
        CHECK_THAT(parsed.error().message, Contains("IPv6 is not supported"));
    }
}

TEST_CASE("malformed host names and ports are refused") {
    for (const char* text : {"", ".", ":7410", "a..b", "-a", "a-", "a b", "a\"", "udp://a:1"})
        CHECK_THAT(error_of(text), Contains("is not an IPv4 address or host name"));
    CHECK_THAT(error_of(std::string(64, 'a')), Contains("host name"));
    const std::string label = std::string(63, 'a') + ".";
    CHECK_THAT(error_of(label + label + label + label), Contains("host name"));
    for (const char* text : {"a:", "a:0", "a:65536", "a:-1", "a:http", "192.0.2.7: 1"})
        CHECK_THAT(error_of(text), Contains("no port from 1 to 65535"));
    CHECK_THAT(error_of("192.0.2.7:11811;192.0.2.8"), Contains("more than one host"));
}

}  // namespace host_port_test
