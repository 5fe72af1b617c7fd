// Handshakes of stock peers at the limits: large permissions, small datagrams, and no way back.
#include "secured_world.hpp"

#include "support/file_content.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::handshake_test {
namespace {

using Catch::Contains;

// A grant as a policy for each single topic makes it, with at least 290 kB.
test::EnclaveSpec large_grant() {
    test::EnclaveSpec spec;
    for (int i = 0; i < 5'000; ++i)
        spec.publish.push_back(fmt::format("rt/warehouse/aisle_{:04}/shelf_scanner/status", i));
    return spec;
}

}  // namespace

TEST_CASE("a peer with permissions of 290 kB is recorded") {
    const Node node{Vendor::cyclone, GENERATE(lower_enclave, higher_enclave)};
    SecuredWorld world;
    world.keystore.add(node.enclave, large_grant());
    REQUIRE(test::content_of(world.keystore.path(node.enclave, "permissions.p7s")).size() >
            290'000);
    world.start_daemon();
    world.record({node}, 3);
    CHECK(world.late_flaws({node}, {node}, 3) == "");
}

TEST_CASE("a handshake above limits.handshake_size is refused in the name of that limit") {
    const Node node{Vendor::cyclone, GENERATE(lower_enclave, higher_enclave)};
    SecuredWorld world;
    world.keystore.add(node.enclave, large_grant());
    world.secure("limits: { handshake_size: 256KiB }\n");
    world.start_daemon();
    const auto writer = world.writer(node, node.topic(), {"--count", "1"});
    CHECK_THAT(world.event("AuthenticationFailed"),
               Contains("raise limits.handshake_size") && !Contains("authorities"));
    world.event("ResourceLimit", "limits.handshake_size");
}

TEST_CASE("a secured Fast DDS node works with the maxMessageSize of the manual") {
    const Node node{Vendor::fastdds, GENERATE(lower_enclave, higher_enclave)};
    SecuredWorld world;
    world.start_daemon();
    world.record({node}, 3, {"--max-message-size", "8000", "--sizes", "100,1100000,100"});
    const auto reader = world.reader(
        node, node.topic(), {"--max-message-size", "8000", "--expect", "3", "--quiet"});
    CHECK(flaws(*reader, 3) == "");
}

TEST_CASE("a secured stock peer that cannot receive is sent at most ten times what it sent",
          "[cpu:5]") {
    const Node node{GENERATE(Vendor::cyclone, Vendor::fastdds), higher_enclave};
    SecuredWorld world;
    // The vendor id follows the UDP header, "RTPS" and the version. The daemon's is 0x017f.
    // Answers begin with INFO_DST, unlike the periodic announcements to the ports of this host.
    nft("flush ruleset; add table ip faults;"
        "add counter ip faults answers; add counter ip faults announcements;"
        "add chain ip faults in { type filter hook prerouting priority 0; };"
        "add rule ip faults in ip protocol udp @th,112,16 0x017f @th,224,8 0x0e "
        "counter name answers;"
        "add rule ip faults in ip protocol udp @th,112,16 0x017f drop;"
        "add rule ip faults in ip protocol udp counter name announcements");
    world.start_daemon();
    const auto writer = world.writer(node, node.topic(), {"--count", "1"});
    const std::string failure = world.event("AuthenticationFailed");
    const std::uint64_t answers = counted_bytes("answers");
    CHECK(answers > 0);
    CHECK(answers <= 10 * counted_bytes("announcements"));
    CHECK_THAT(failure, Contains("firewall"));
    nft("flush ruleset");
    CHECK(not_acknowledged(*writer) == "");
}

}  // namespace durability::interop::handshake_test
