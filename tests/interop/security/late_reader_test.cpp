// Secured writers are recorded, and secured late readers are served, under each kind of protection.
#include "interop/instances.hpp"
#include "payload.hpp"
#include "secured_world.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::late_reader_test {
namespace {

// Small samples of each alignment, and samples in fragments.
const Words& all_sizes() {
    static const Words sizes{"--sizes", "100,1,2,3,5000,70001"};
    return sizes;
}

// The daemon records from each vendor, and serves the other one.
void expect_service(SecuredWorld& world) {
    const std::vector<Node> writers{{Vendor::cyclone, lower_enclave},
                                    {Vendor::fastdds, higher_enclave}};
    const std::vector<Node> readers{{Vendor::fastdds, lower_enclave},
                                    {Vendor::cyclone, higher_enclave}};
    world.start_daemon();
    world.record(writers, 6, all_sizes());
    CHECK(world.late_flaws(readers, writers, 6) == "");
}

void expect_service(const test::GovernanceSpec& governance) {
    SecuredWorld world(governance);
    expect_service(world);
}

test::GovernanceSpec governance_with(const std::string& message,
                                     const std::string& submessage,
                                     const std::string& payload) {
    return {.discovery = submessage,
            .liveliness = submessage,
            .message = message,
            .topics = {{.discovery_protection = submessage != "NONE",
                        .liveliness_protection = submessage != "NONE",
                        .submessage = submessage,
                        .payload = payload}}};
}

// How often the first sample of a writer of 100 octets is in the capture.
std::size_t copies_in(const std::string& capture) {
    std::array<std::uint8_t, 100> sample{};
    peer::fill_payload(sample, 1, 0, 1);
    const std::string text(sample.begin(), sample.end());
    std::size_t copies = 0;
    for (auto at = capture.find(text); at != std::string::npos; at = capture.find(text, at + 1))
        ++copies;
    return copies;
}

}  // namespace

TEST_CASE("secured late readers get everything, in both GUID orders and across vendors", "[late]") {
    SecuredWorld world;
    world.start_daemon();
    std::vector<Node> writers;
    for (const Vendor vendor : both_vendors) {
        for (const char* const enclave : both_enclaves)
            writers.push_back({vendor, enclave});
    }
    world.record(writers, 12, all_sizes());
    CHECK(world.late_flaws(writers, writers, 12) == "");
    CHECK(world.late_flaws({writers.rbegin(), writers.rend()}, writers, 12) == "");
    INFO(world.daemon().output());
    CHECK_FALSE(world.daemon().wait_line("event=AuthenticationFailed", 0ms));
    CHECK_FALSE(world.daemon().wait_line("event=MessageRejected", 0ms));
    world.stop_daemon();
}

TEST_CASE("secured late readers learn which instances are disposed", "[late]") {
    constexpr std::string_view ops = "w1 w2 w3 w1 d2";
    SecuredWorld world;
    world.start_daemon();
    Examination readers(world);
    for (const Vendor vendor : both_vendors) {
        const Node node{vendor};
        const auto writer =
            world.writer(node,
                         node.topic(),
                         {"--type", "IntKey", "--autodispose", "no", "--ops", std::string(ops)});
        REQUIRE(not_acknowledged(*writer) == "");
        meet(*writer, Fate::killed);
    }
    for (const Vendor vendor : both_vendors) {
        readers.add({std::string(name(vendor)),
                     vendor,
                     Node{vendor}.topic(),
                     "IntKey",
                     after(ops, false, vendor),
                     {"--enclave", world.keystore.folder(higher_enclave)}});
    }
    readers.finish("secured instances");
}

TEST_CASE("a capture shows no payload and no topic name under the governance of SROS 2") {
    SecuredWorld world;
    const Capture capture(world);
    expect_service(world);
    const std::string bytes = capture.bytes();
    CHECK(bytes.size() > 4 * 70'001);
    CHECK(copies_in(bytes) == 0);
    CHECK(bytes.find("latched_") == std::string::npos);
}

TEST_CASE("a capture shows the payload under a governance that only authenticates") {
    SecuredWorld world(governance_with("NONE", "NONE", "NONE"));
    const Capture capture(world);
    expect_service(world);
    const std::string bytes = capture.bytes();
    CHECK(copies_in(bytes) >= 4);
    CHECK(bytes.find("latched_") != std::string::npos);
}

TEST_CASE("encryption at one level alone hides the payload") {
    const auto governance = GENERATE(governance_with("ENCRYPT", "NONE", "NONE"),
                                     governance_with("NONE", "ENCRYPT", "NONE"),
                                     governance_with("NONE", "NONE", "ENCRYPT"));
    CAPTURE(governance.message, governance.topics[0].submessage, governance.topics[0].payload);
    SecuredWorld world(governance);
    const Capture capture(world);
    expect_service(world);
    CHECK(copies_in(capture.bytes()) == 0);
}

TEST_CASE("signatures at all levels are served") {
    expect_service(governance_with("SIGN", "SIGN", "SIGN"));
}

TEST_CASE("signatures with origin authentication are served") {
    const std::string kind = "SIGN_WITH_ORIGIN_AUTHENTICATION";
    expect_service(governance_with(kind, kind, "NONE"));
}

TEST_CASE("encryption with origin authentication is served") {
    const std::string kind = "ENCRYPT_WITH_ORIGIN_AUTHENTICATION";
    expect_service(governance_with(kind, kind, "ENCRYPT"));
}

TEST_CASE("identities with RSA keys are served") {
    SecuredWorld world({}, test::KeyType::rsa);
    expect_service(world);
}

TEST_CASE("a second secured daemon takes what it missed from the first, and serves in its place") {
    SecuredWorld world;
    world.secure("replay: { priority: 2 }\nshutdown: goodbye\n");
    world.keystore.add("/standby");
    const std::vector<Node> nodes{{Vendor::cyclone}, {Vendor::fastdds}};
    World standby(world.domain(), serve_latched, world.security_section("/standby"));
    make_members(world, standby);
    world.start_daemon();
    standby.start_daemon();
    world.event("PeerServiceFound");
    world.record(nodes, 2, {"--wait-matched", "2"});
    standby.kill_daemon();
    for (const Node& node : nodes) {
        const auto writer = world.writer(node, node.topic(), {"--count", "3", "--start-seq", "3"});
        REQUIRE(not_acknowledged(*writer) == "");
        meet(*writer, Fate::ended);
    }

    standby.start_daemon();
    for (const Node& node : nodes) {
        INFO(standby.daemon().output());
        REQUIRE(
            test::wait_until([&] { return kept_samples(standby, node.topic()) == 5; }, patience));
    }
    CHECK(world.late_flaws(nodes, nodes, 5) == "");
    world.stop_daemon();
    CHECK(world.late_flaws(nodes, nodes, 5) == "");
}

}  // namespace durability::interop::late_reader_test
