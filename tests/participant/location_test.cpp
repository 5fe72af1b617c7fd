// Where participants are, judged by how their announcements arrive.
#include "fixture.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace location_test {

using namespace durability;
using namespace durability::test;
using discovery::could_discover;
using discovery::could_reach;
using discovery::Location;
using discovery::ParticipantFound;

namespace {

constexpr std::uint32_t loopback = 0x7f000001U;
constexpr std::uint32_t wired = 0x0a000001U;
constexpr std::uint32_t wireless = 0x0a000101U;
constexpr std::uint32_t renumbered = 0x0a000201U;
constexpr std::uint32_t multicast = 0;

struct Announcement {
    std::uint32_t names{0};
    std::uint32_t from{names};
    std::uint32_t at{multicast};
    bool is_directed{false};
};

struct Host : ParticipantUnderTest {
    explicit Host(participant::ParticipantOptions options = default_options())
        : ParticipantUnderTest(std::move(options)) {
        use({wired, wireless});
    }
    void use(const std::vector<std::uint32_t>& addresses) {
        std::vector<Locator> own{locator(0)};
        std::vector<discovery::Network> networks;
        for (const std::uint32_t address : addresses) {
            own.push_back(Locator::udp_v4(address, 7000));
            networks.push_back({address, 0xffffff00U});
        }
        participant.set_locators(own, own, now);
        participant.set_networks(networks);
    }
    Location hear(std::uint8_t peer, const Announcement& how) {
        discovery::ParticipantData data;
        data.guid = {prefix(peer), entity::participant};
        data.vendor = vendor::eclipse;
        data.metatraffic_unicast = {
            Locator::udp_v4(how.names, static_cast<std::uint16_t>(7000 + peer))};
        data.default_unicast = data.metatraffic_unicast;
        Message message(peer);
        if (how.is_directed) message.to(prefix(0));
        message.data(entity::spdp_writer, ++spdp_number, discovery::encode_participant(data));
        participant.receive(message.bytes(), Locator::udp_v4(how.from, 40000), now, how.at);
        return participant.spdp().location_of(prefix(peer));
    }
    void open_port(std::uint8_t peer, std::uint64_t id) {
        participant.set_local_sockets(std::vector{discovery::LocalSocket{locator(peer), id}}, now);
    }
    std::ptrdiff_t probes_within(Duration time) {
        run(time);
        std::ptrdiff_t count = 0;
        while (const auto transmit = participant.next_transmit()) {
            if (transmit->receiver == unknown_prefix)
                count += std::ranges::count(transmit->to, locator(1));
        }
        return count;
    }
};

bool are_apart(const Location& one, const Location& other) {
    return !could_discover(one, other) && !could_discover(other, one);
}

}  // namespace

TEST_CASE("a node with loopback alone, or without multicast, is confined, also after a restart") {
    for (const Announcement& how : {Announcement{loopback}, {wired, loopback, loopback}}) {
        Host host;
        const Location node = host.hear(1, how);
        CHECK(node.is_confined);
        CHECK(are_apart(node, host.hear(2, {wired + 1})));
        CHECK(could_reach(node, host.hear(3, {wired})));

        Host restarted;
        const auto& known = *host.participant.spdp().find(prefix(1));
        restarted.participant.restore_peer(known.data, restarted.now, {}, known.sighting);
        CHECK(restarted.participant.spdp().location_of(prefix(1)) == node);
    }
}

TEST_CASE("a local node that is first heard by unicast is reported once its range is known") {
    Host host;
    host.hear(1, {wired, loopback, loopback});
    CHECK(host.events<ParticipantFound>().empty());
    SECTION("its multicast follows") {
        CHECK_FALSE(host.hear(1, {wired}).is_confined);
    }
    SECTION("nothing follows") {
        host.run(30ms);
    }
    CHECK(host.events<ParticipantFound>().size() == 1);
}

TEST_CASE("an answer shows multicast only if the node's port was not probed") {
    Host host;
    host.open_port(1, 1);
    CHECK(host.hear(1, {wired, wired, wired, true}).is_confined);
    CHECK_FALSE(host.hear(2, {wired, wired, wired, true}).is_confined);
}

TEST_CASE("a confined node of another host is not taken for a local one") {
    Host host;
    const Location node = host.hear(1, {loopback, wired + 1});
    CHECK_FALSE(node.is_local);
    CHECK(are_apart(node, Location{}));
}

TEST_CASE("a node without multicast meets the configured peers and no other hosts") {
    auto options = default_options();
    options.spdp.announce_to.push_back(Locator::udp_v4(wired + 1, 7410));
    Host host(options);
    const Location node = host.hear(1, {wired, loopback, loopback});
    CHECK(could_reach(node, host.hear(2, {wired + 1, wired + 1, wired})));
    CHECK(are_apart(node, host.hear(3, {wired + 2})));
}

TEST_CASE("two networks are not bridged") {
    Host host;
    const Location writer = host.hear(1, {wired + 1});
    const Location neighbour = host.hear(2, {wired + 2});
    CHECK(writer.host != neighbour.host);
    CHECK(could_reach(writer, neighbour));
    CHECK(could_reach(Location{}, neighbour));
    CHECK(are_apart(writer, host.hear(3, {wireless + 1})));
    CHECK(are_apart(writer, host.hear(4, {wireless})));
    // The third host turns out to be on both.
    CHECK(could_reach(writer, host.hear(3, {wireless + 1, wired + 3})));
}

TEST_CASE("kept data outlasts an address change, and crash cover does not") {
    Host host;
    const Location local = host.hear(1, {wired});
    const Location remote = host.hear(2, {wired + 1});
    host.use({renumbered, wireless});
    const Location reader = host.hear(3, {renumbered + 1});
    CHECK(could_discover(local, reader));
    CHECK(could_discover(remote, reader));
    CHECK_FALSE(could_reach(local, reader));
}

TEST_CASE("a node that started before the network may be confined, and reaches no other host") {
    Host host;
    host.use({});
    const Location writer = host.hear(1, {loopback});
    host.use({wired});
    const Location remote = host.hear(2, {wired + 1});
    CHECK_FALSE(could_discover(writer, remote));
    CHECK_FALSE(could_reach(writer, remote));
    CHECK_FALSE(could_discover(remote, host.hear(1, {loopback})));
}

TEST_CASE("a location is decoded whole or not at all") {
    Host host;
    for (const Location& location :
         {host.hear(1, {wired + 1}), host.hear(2, {loopback, loopback, loopback})}) {
        const Buffer bytes = encode(location);
        CHECK(decode_location(bytes) == location);
        for (std::size_t size = 0; size < bytes.size(); ++size)
            CHECK_FALSE(decode_location(ByteView(bytes).first(size)));
    }
}

TEST_CASE("a local port is probed until its owner answers, and again for a new owner") {
    Host host;
    host.open_port(1, 1);
    CHECK(host.probes_within(1ms) == 1);
    CHECK(host.probes_within(20ms) == 1);
    host.hear(1, {wired, wired, wired});
    host.hear(1, {wired, wired, wired, true});
    CHECK(host.probes_within(5s) == 0);
    host.open_port(1, 2);
    CHECK(host.probes_within(1ms) == 1);
}

}  // namespace location_test
