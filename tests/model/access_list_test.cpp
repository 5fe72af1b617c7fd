#include "model/access_list.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace access_list_test {

using namespace durability;
using Catch::Contains;

namespace {

Locator at(const std::string& address) {
    const auto one = parse_network(address);
    REQUIRE(one.has_value());
    REQUIRE(one->prefix == 32);
    return Locator::udp(one->address, 7410);
}

AccessList list(std::vector<std::string> allow, std::vector<std::string> deny) {
    return {AccessRule{{}, std::move(allow), std::move(deny), ""}, {at("10.0.0.5").ip()}};
}

}  // namespace

TEST_CASE("addresses and networks are read and written") {
    for (const char* text : {"0.0.0.0/0",
                             "10.0.0.7",
                             "10.0.0.0/24",
                             "10.0.0.6/31",
                             "255.255.255.255",
                             "128.0.0.0/1"}) {
        CAPTURE(text);
        const auto network = parse_network(text);
        REQUIRE(network.has_value());
        CHECK(to_string(*network) == text);
    }
    CHECK(parse_network("10.0.0.7/32") == IpNetwork{0x0a000007U, 32});
    for (const char* text : {"",
                             "10.0.0",
                             "10.0.0.0.0",
                             "10.0.0.256",
                             "10.0.0.07",
                             "10.0.0.-1",
                             " 10.0.0.1",
                             "10.0.0.1 ",
                             "fe80::1%eth0",
                             "robot",
                             "10.0.0.0/",
                             "10.0.0.0/33",
                             "10.0.0.0/024",
                             "10.0.0.0/24/8",
                             "10.0.0.0/255.255.255.0",
                             "/24"}) {
        CAPTURE(text);
        CHECK_FALSE(parse_network(text).has_value());
    }
}

TEST_CASE("an address inside a network is refused, with the network and the address") {
    const auto network = parse_network("10.0.1.7/23");
    REQUIRE_FALSE(network.has_value());
    CHECK_THAT(network.error().hint, Contains("10.0.0.0/23") && Contains("10.0.1.7 for"));
}

TEST_CASE("a network has the addresses that begin as it does") {
    const IpNetwork network = *parse_network("10.0.1.0/25");
    CHECK(network.has(at("10.0.1.0").ip()));
    CHECK(network.has(at("10.0.1.127").ip()));
    CHECK_FALSE(network.has(at("10.0.1.128").ip()));
    CHECK_FALSE(network.has(at("10.0.0.255").ip()));
    CHECK(parse_network("0.0.0.0/0")->has(at("255.255.255.255").ip()));
    CHECK_FALSE(parse_network("0.0.0.0")->has(at("0.0.0.1").ip()));
}

TEST_CASE("without entries everybody may take part") {
    for (const AccessList& everybody : {AccessList(), list({}, {})}) {
        CHECK_FALSE(everybody.refuses(at("10.0.0.66")));
        CHECK_FALSE(everybody.refuses(at("127.0.0.1")));
    }
}

TEST_CASE("deny counts before allow, and an empty allow means all others") {
    const AccessList both = list({"10.0.0.0/24", "10.0.9.1"}, {"10.0.0.64/30"});
    CHECK_FALSE(both.refuses(at("10.0.0.7")));
    CHECK_FALSE(both.refuses(at("10.0.9.1")));
    CHECK(both.refuses(at("10.0.9.2")));
    CHECK(both.refuses(at("10.0.0.66")));
    REQUIRE(both.denied_by(at("10.0.0.66").ip()) != nullptr);
    CHECK(to_string(*both.denied_by(at("10.0.0.66").ip())) == "10.0.0.64/30");
    CHECK(both.denied_by(at("10.0.9.2").ip()) == nullptr);

    const AccessList one = list({}, {"10.0.0.66"});
    CHECK(one.refuses(at("10.0.0.66")));
    CHECK_FALSE(one.refuses(at("10.0.0.67")));
}

TEST_CASE("a group is nobody's address") {
    CHECK_FALSE(list({"10.0.0.7"}, {"0.0.0.0/0"}).refuses(at("239.255.0.1")));
}

TEST_CASE("processes of this machine are refused only where their address is named") {
    for (const AccessList& others :
         {list({"192.0.2.7"}, {}), list({}, {"10.0.0.0/24"}), list({}, {"0.0.0.0/0"})}) {
        CHECK_FALSE(others.refuses(at("10.0.0.5")));
        CHECK_FALSE(others.refuses(at("127.0.0.1")));
        CHECK(others.refuses(at("10.0.0.6")));
    }
    CHECK(list({}, {"10.0.0.5"}).refuses(at("10.0.0.5")));
    CHECK_FALSE(list({}, {"10.0.0.5"}).refuses(at("127.0.0.1")));
    for (const char* loopback : {"127.0.0.1", "127.0.0.0/8"}) {
        CHECK(list({}, {loopback}).refuses(at("127.0.0.1")));
        CHECK_FALSE(list({}, {loopback}).refuses(at("10.0.0.5")));
    }
}

TEST_CASE("a domain has its own rule, else that of all domains, else none") {
    Config config;
    CHECK(access_of(config, 3) == AccessRule{3, {}, {}, ""});
    config.access = {{std::nullopt, {}, {"10.0.0.66"}, "all"}, {3, {"10.0.0.7"}, {}, ""}};
    CHECK(access_of(config, 3) == AccessRule{3, {"10.0.0.7"}, {}, ""});
    CHECK(access_of(config, 4) == AccessRule{4, {}, {"10.0.0.66"}, "all"});
}

TEST_CASE("an entry applies to its own family") {
    const auto ip = [](const char* text) {
        return Locator::udp(parse_ip(text).value().in_zone(2), 7410);
    };
    CHECK(list({"0.0.0.0/0"}, {}).refuses(ip("fc94::2")));
    CHECK(list({"10.0.0.0/24"}, {}).refuses(ip("::10.0.0.5")));
    CHECK(list({"::/0"}, {}).refuses(ip("10.0.0.7")));
    const AccessList vpn = list({"fc94::/16", "fe80::/10"}, {"fc94::100/120"});
    for (const char* text : {"fc94::2", "fc94::200", "fe80::7", "::1", "ff02::1"})
        CHECK_FALSE(vpn.refuses(ip(text)));
    for (const char* text : {"fc95::2", "fc94::1ff"})
        CHECK(vpn.refuses(ip(text)));
    CHECK_FALSE(list({}, {"::/0"}).refuses(ip("::1")));
    CHECK(list({}, {"::1"}).refuses(ip("::1")));
}

}  // namespace access_list_test
