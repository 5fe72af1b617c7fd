// Which ports the two participants of a domain get, when nobody else has any.
#include "runtime/domain_sockets.hpp"

#include <catch2/catch.hpp>

#include <cstdint>
#include <optional>

namespace domain_sockets_test {

using namespace durability;

namespace {

using Ports = service::PerSide<std::uint16_t>;

enum class Start {
    first_of_boot,
    later
};

// Of the two participants' first ports, after a run that had `stored`.
Ports ports_after(const Ports& stored, Start start, std::uint16_t port_base = 7400) {
    boost::asio::io_context context;
    Config::Network network;
    network.port_base = port_base;
    service::PerSide<std::optional<service::ParticipantIdentity>> identities;
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        const auto user = static_cast<std::uint16_t>(stored[side] + 1);
        identities[side] = service::ParticipantIdentity{{}, stored[side], user};
    }
    const auto sockets =
        runtime::open_sockets(context, network, 0, identities, start == Start::first_of_boot);
    REQUIRE(sockets);
    return {sockets->sides[service::Side::ingest].metatraffic->port(),
            sockets->sides[service::Side::replay].metatraffic->port()};
}

}  // namespace

TEST_CASE("ports of an earlier run are kept") {
    CHECK(ports_after({7478, 7482}, Start::later) == Ports{7478, 7482});
    CHECK(ports_after({7478, 7482}, Start::first_of_boot) == Ports{7478, 7482});
}

TEST_CASE("ports that nodes probe are given up") {
    CHECK(ports_after({7410, 7474}, Start::later) == Ports{7476, 7478});
}

TEST_CASE("ports that other daemons do not probe are kept until the machine is started") {
    CHECK(ports_after({7490, 7492}, Start::later) == Ports{7490, 7492});
    CHECK(ports_after({7490, 7492}, Start::first_of_boot) == Ports{7476, 7478});
    CHECK(ports_after({7478, 7492}, Start::first_of_boot) == Ports{7478, 7476});
}

TEST_CASE("ports of another port base are not kept") {
    CHECK(ports_after({7476, 7478}, Start::later, 9400) == Ports{9476, 9478});
}

TEST_CASE("a machine that is given without a port is asked where ROS 2 has its programs") {
    Config::Network network;
    network.multicast = false;
    network.peers = {"10.0.0.7", "10.0.0.8:7500"};
    const auto asked = runtime::announce_locators(network, 0, 7400);
    REQUIRE(asked);
    REQUIRE(asked->size() == 38);
    for (std::uint16_t index = 0; index < 37; ++index)
        CHECK((*asked)[index] ==
              Locator::udp_v4(0x0a000007U, static_cast<std::uint16_t>(7410 + 2 * index)));
    CHECK(asked->back() == Locator::udp_v4(0x0a000008U, 7500));
}

}  // namespace domain_sockets_test
