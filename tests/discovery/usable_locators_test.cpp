// Which announced locators make a participant known, and which of them the daemon sends to.
#include "messages.hpp"

#include "discovery/spdp.hpp"

#include <catch2/catch.hpp>

namespace durability::discovery::usable_locators_test {
namespace {

constexpr std::uint32_t loopback = 0x7f000001;
constexpr std::uint32_t own_address = 0x0a000001;
constexpr std::uint32_t neighbour = 0x0a000002;
constexpr std::uint32_t subnet_broadcast = 0x0a0000ff;

ParticipantData participant_at(std::uint8_t number, std::vector<Locator> locators) {
    ParticipantData data;
    data.guid = {GuidPrefix{{1, 0x0f, number}}, entity::participant};
    data.vendor = vendor::eprosima;
    data.metatraffic_unicast = locators;
    data.default_unicast = std::move(locators);
    return data;
}

// Where messages for the participant go after its announcement; empty if it was ignored.
std::vector<Locator> destination_after(const ParticipantData& peer, std::uint32_t source) {
    SpdpOptions options;
    options.broadcasts = {subnet_broadcast};
    Spdp spdp(participant_at(1, {Locator::udp_v4(own_address, 7476)}), options);
    rtps::Outbox outbox(wire::Header{});
    const Buffer payload = encode_participant(peer);
    spdp.on_data({peer.guid.prefix, peer.vendor, {}},
                 Locator::udp_v4(source, 40'000),
                 data_from(entity::spdp_writer, SequenceNumber{1}, payload, PayloadKind::data, {}),
                 {},
                 outbox);
    const RemoteParticipant* remote = spdp.find(peer.guid.prefix);
    CHECK(outbox.next_transmit().has_value() == (remote != nullptr));
    return remote == nullptr ? std::vector<Locator>{} : remote->user->locators;
}

std::vector<Locator> destination_after(std::vector<Locator> announced, std::uint32_t source) {
    return destination_after(participant_at(2, std::move(announced)), source);
}

TEST_CASE("a participant that announces only a broadcast address is ignored, also on this host") {
    const std::uint32_t broadcast = GENERATE(0xffffffffU, subnet_broadcast);
    const std::uint32_t source = GENERATE(loopback, neighbour);
    CHECK(destination_after({Locator::udp_v4(broadcast, 7410)}, source).empty());
    CHECK(destination_after({Locator::tcp_v4(broadcast, 5100, 7410)}, source).empty());
}

TEST_CASE("TCP is used without a UDP locator, and only towards the announcement's source") {
    const Locator tcp = Locator::tcp_v4(neighbour, 5100, 7411);
    const Locator udp = Locator::udp_v4(neighbour, 7411);
    CHECK(destination_after({tcp}, neighbour) == std::vector{tcp});
    CHECK(destination_after({tcp, udp}, neighbour) == std::vector{udp});
    CHECK(destination_after({tcp}, neighbour + 1).empty());
    // Cyclone DDS has the same kind of locator, no logical port, and another framing.
    CHECK(destination_after({Locator::tcp_v4(neighbour, 5100, 0)}, neighbour).empty());
}

TEST_CASE("simple discovery does not answer a discovery server") {
    ParticipantData server = participant_at(2, {Locator::udp_v4(neighbour, 11'811)});
    CHECK_FALSE(destination_after(server, neighbour).empty());
    server.server_role = ServerRole::server;
    CHECK(destination_after(server, neighbour).empty());
}

}  // namespace
}  // namespace durability::discovery::usable_locators_test
