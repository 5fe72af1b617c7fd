#include "discovery/host_networks.hpp"
#include "discovery/location.hpp"
#include "discovery/locator_choice.hpp"
#include "discovery/participant_data.hpp"

#include <catch2/catch.hpp>

namespace ipv6_test {

using namespace durability;
using namespace durability::discovery;

IpAddress ip(const char* text, int zone = 0) {
    return parse_ip(text).value_or(IpAddress{}).in_zone(zone);
}

Locator at(const char* text, int zone = 0) {
    return Locator::udp(ip(text, zone), 7410);
}

// Link 2 has both families; links 3 and 4 have the same link-local address and no other.
std::vector<Network> own_networks() {
    const IpAddress mask = IpAddress::netmask(IpFamily::v6, 64);
    return {{ip("192.0.2.1"), 0xffffff00U, 2},
            {ip("2001:db8::1"), mask, 2},
            {ip("fe80::1", 2), mask, 2},
            {ip("fe80::1", 3), mask, 3},
            {ip("fe80::1", 4), mask, 4}};
}

Location heard_from(const IpAddress& source, const std::vector<Locator>& announced = {}) {
    Location location{.is_local = false, .has_ipv4 = source.is_v4(), .has_ipv6 = source.is_v6()};
    split_networks(own_networks(), {&source, 1}, location);
    identify_host(own_networks(), {&source, 1}, announced, location);
    return location;
}

TEST_CASE("IPv6 locators are compared whole, and IPv4-mapped ones are dropped") {
    CHECK(is_loopback(at("::1")));
    CHECK_FALSE(is_loopback(at("fc94::7f00:1")));
    CHECK_FALSE(is_same_host(std::vector{at("fc94::1")}, std::vector{at("2001:db8::1")}));
    ParticipantData data;
    data.guid = {GuidPrefix{{1, 2, 3}}, entity::participant};
    data.default_unicast = {Locator::udp(IpAddress::v6(0, 0xffff'c000'0207U), 7410), at("fc94::1")};
    CHECK(decode_participant(encode_participant(data), {}, vendor::own).value().default_unicast ==
          std::vector{at("fc94::1")});
}

TEST_CASE("a link-local locator is used only on the link that it came by") {
    const std::vector ours{at("2001:db8::1")};
    std::vector locators{at("fe80::2"), at("2001:db8::2")};
    CHECK(choose_locators(std::vector{locators[0]}, {}, std::nullopt).empty());
    place_link_local(locators, ip("fe80::2", 3), own_networks(), ours);
    CHECK(choose_locators(locators, {}, at("fe80::2", 3)) == std::vector{at("fe80::2", 3)});
    place_link_local(locators, ip("fe80::2", 2), own_networks(), ours);
    CHECK(locators == std::vector{at("2001:db8::2")});
}

TEST_CASE("the link-local prefix joins no two links, and a link joins both families") {
    CHECK(could_reach(heard_from(ip("fe80::2", 3)), heard_from(ip("fe80::3", 3))));
    CHECK_FALSE(could_discover(heard_from(ip("fe80::2", 3)), heard_from(ip("fe80::2", 4))));
    CHECK_FALSE(could_discover(heard_from(ip("192.0.2.2")), heard_from(ip("fe80::2", 4))));
    CHECK(could_discover(heard_from(ip("192.0.2.2")), heard_from(ip("2001:db8::3"))));
    CHECK_FALSE(could_reach(heard_from(ip("192.0.2.2")), heard_from(ip("2001:db8::3"))));
}

TEST_CASE("a host is the same at each of its addresses, but not by a private one") {
    const Location host =
        heard_from(ip("fe80::2", 2), {at("2001:db8::9"), at("2001:db8::2"), at("fd00::1")});
    CHECK(host.host == "2001:db8::2");
    CHECK(is_same_place(host, heard_from(ip("2001:db8::9"))));
    CHECK_FALSE(
        have_same_host(host, heard_from(ip("2001:db8::3"), {at("fd00::1"), at("fe80::2")})));
}

TEST_CASE("the IPv6 part of a location has a record of its own") {
    const Location location = heard_from(ip("fe80::2", 2), {at("192.0.2.2"), at("2001:db8::2")});
    Location read = decode_location(encode(location)).value_or(Location{});
    CHECK((read.networks == std::vector<Network>{{ip("192.0.2.0"), 0xffffff00U}}));
    CHECK(encode_ipv6(read).empty());
    const Buffer record = encode_ipv6(location);
    apply_ipv6(read, record);
    CHECK((read == location));
    for (std::size_t size = 1; size < record.size(); ++size) {
        apply_ipv6(read, ByteView(record).first(size));
        CHECK_FALSE(could_reach(read, location));
    }
}

}  // namespace ipv6_test
