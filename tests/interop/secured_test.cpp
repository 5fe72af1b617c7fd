// Participants with DDS Security (SROS 2), beside a daemon that has no keystore.
#include "harness.hpp"

#include "support/places.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <filesystem>
#include <string>

namespace durability::interop::secured_test {
namespace {

using test::Launch;
using test::Process;

// Options of a Fast DDS peer that has an identity, made in the directory of the world.
Words identity(const World& world, std::string_view others_allowed) {
    const std::filesystem::path directory = world.directory() / "identity";
    std::filesystem::create_directory(directory);
    Process maker(Launch{test::source_path("tests/interop/make_identity.sh"),
                         {directory.string(), std::string(others_allowed)},
                         {}});
    const auto ended = maker.wait(patience);
    INFO(maker.output());
    REQUIRE(ended.has_value());
    REQUIRE(ended->status == 0);

    Words options;
    const auto set = [&](std::string_view name, const std::string& value) {
        options.insert(options.end(), {"--property", fmt::format("dds.sec.{}={}", name, value)});
    };
    const auto file = [&](std::string_view name) {
        return "file://" + (directory / name).string();
    };
    set("auth.plugin", "builtin.PKI-DH");
    set("auth.builtin.PKI-DH.identity_ca", file("ca.pem"));
    set("auth.builtin.PKI-DH.identity_certificate", file("certificate.pem"));
    set("auth.builtin.PKI-DH.private_key", file("key.pem"));
    set("access.plugin", "builtin.Access-Permissions");
    set("access.builtin.Access-Permissions.permissions_ca", file("ca.pem"));
    set("access.builtin.Access-Permissions.governance", file("governance.p7s"));
    set("access.builtin.Access-Permissions.permissions", file("permissions.p7s"));
    set("crypto.plugin", "builtin.AES-GCM-GMAC");
    return options;
}

std::unique_ptr<Process> publisher(const World& world, const Words& identity) {
    Words options{"--topic",
                  "latched_secret",
                  "--durability",
                  "transient_local",
                  "--history",
                  "keep_all",
                  "--count",
                  "5"};
    options.insert(options.end(), identity.begin(), identity.end());
    return world.publisher(Vendor::fastdds, options);
}

}  // namespace

TEST_CASE("a node with SROS 2 is named, with the reason why nothing of it is kept") {
    World world(serve_latched);
    world.start_daemon();
    const auto node = publisher(world, identity(world, "no"));
    const auto line = world.daemon().wait_line("event=ParticipantSecured", patience);
    INFO(node->output());
    REQUIRE(line.has_value());
    CHECK(line->find("SROS 2") != std::string::npos);
    CHECK(line->find("security.keystore") != std::string::npos);
    CHECK_FALSE(world.daemon().wait_line("latched_secret", 0ms));
}

// Fast DDS 2.9 takes no notice of what its governance file allows.
TEST_CASE("a node with SROS 2 that allows others is served like them", "[ros]") {
    World world(serve_latched);
    world.start_daemon();
    auto node = publisher(world, identity(world, "yes"));
    if (!has_fastdds_3()) {
        CHECK(world.daemon().wait_line("event=ParticipantSecured", patience));
        return;
    }
    const auto kept = node->wait_line("ACKED 5", patience);
    INFO(node->output());
    REQUIRE(kept.has_value());
    node.reset();
    const auto late = world.subscriber(Vendor::cyclone,
                                       {"--topic",
                                        "latched_secret",
                                        "--durability",
                                        "transient_local",
                                        "--history",
                                        "keep_all",
                                        "--expect",
                                        "5"});
    CHECK(flaws(*late, 5) == "");
    CHECK_FALSE(world.daemon().wait_line("event=ParticipantSecured", 0ms));
}

}  // namespace durability::interop::secured_test
