// Who gets nothing from a secured daemon, and how the operator learns why.
#include "secured_world.hpp"

#include <catch2/catch.hpp>

namespace durability::interop::rights_test {
namespace {

using Catch::Contains;

bool has_sample(test::Process& reader) {
    return reader.wait_line(" valid=1", 0ms).has_value();
}

void expect_report(const World& world, const Words& command, const Words& texts) {
    const std::string report = run_tool_until(world, command, texts);
    for (const std::string& text : texts)
        CHECK_THAT(report, Contains(text));
}

// A whole round of recording and replay: what a refused peer was to get, it has by then.
void serve_others(const SecuredWorld& world, const Node& node) {
    world.record({node}, 5);
    CHECK(world.late_flaws({node}, {node}, 5) == "");
}

}  // namespace

TEST_CASE("a topic that the daemon's grant denies is not recorded, and explained") {
    SecuredWorld world;
    const Node node;
    world.keystore.add("/durabilityd", {.subscribe = {node.topic()}});
    world.start_daemon();
    const auto writer =
        world.writer(node, "latched_denied", {"--count", "5", "--wait-matched", "0"});
    CHECK_THAT(world.event("AccessDenied", "latched_denied"), Contains("permissions.p7s"));
    expect_report(world, {"explain", "latched_denied"}, {"permissions.p7s", "create_permission"});
    serve_others(world, node);
    CHECK(kept_samples(world, "latched_denied") == 0);
}

// A stock peer checks its own grant, unless its copy of the governance has no access control.
TEST_CASE("a peer without a grant for the topic is neither recorded nor served") {
    SecuredWorld world;
    const Node node;
    const Node guest{Vendor::cyclone, "/guest"};
    world.keystore.add(guest.enclave, {.publish = {"other"}, .subscribe = {"other"}});
    const std::string governance = world.keystore.path(guest.enclave, "governance.p7s");
    std::filesystem::remove(governance);
    std::ofstream(governance) << world.keystore.sign(
        test::governance_xml({.topics = {{.read_control = false, .write_control = false}}}));
    world.start_daemon();
    const auto writer = world.writer(guest, guest.topic(), {"--count", "5", "--wait-matched", "0"});
    const auto reader = world.reader(guest, node.topic(), {"--stay"});
    world.event("AccessDenied", "CN=/guest to publish");
    serve_others(world, node);
    world.event("AccessDenied", "CN=/guest to subscribe");
    expect_report(world, {"explain", guest.topic()}, {"CN=/guest"});
    CHECK(kept_samples(world, guest.topic()) == 0);
    CHECK_FALSE(has_sample(*reader));
}

TEST_CASE("a revoked peer is refused by name") {
    const Node node{GENERATE(Vendor::cyclone, Vendor::fastdds), lower_enclave};
    const Node revoked{node.vendor, higher_enclave};
    SecuredWorld world;
    world.keystore.revoke(revoked.enclave);
    world.start_daemon();
    const auto writer =
        world.writer(revoked, revoked.topic(), {"--count", "5", "--wait-matched", "0"});
    CHECK_THAT(world.event("AuthenticationFailed", "CN=/node4"), Contains("revoked"));
    expect_report(world, {"status"}, {"CN=/node4", "revoked"});
    expect_report(world, {"explain", revoked.topic()}, {"CN=/node4", "revoked"});
    serve_others(world, node);
    CHECK(kept_samples(world, revoked.topic()) == 0);
}

// Fast DDS does not start with an expired certificate, but goes on with one.
TEST_CASE("a peer whose certificate has expired is refused by name") {
    SecuredWorld world;
    const Node node{Vendor::fastdds};
    ProcessPtr writer;
    std::string end;
    for (auto lifetime = 3s; !writer; lifetime *= 2) {
        REQUIRE(lifetime < patience);
        end = date_in(lifetime);
        world.keystore.add(node.enclave, {.certificate = {.not_after = end}});
        writer = world.writer(node, node.topic(), {"--count", "5", "--wait-matched", "0"});
        if (!not_acknowledged(*writer).empty()) writer.reset();
    }
    REQUIRE(test::wait_until([&] { return date_in(0s) > end; }, patience));
    world.start_daemon();
    CHECK_THAT(world.event("AuthenticationFailed", "CN=/talker"), Contains("expired"));
    expect_report(world, {"status"}, {"CN=/talker", "expired"});
    CHECK(kept_samples(world, node.topic()) == 0);
}

TEST_CASE("a daemon whose certificate is not yet valid stays ready and silent") {
    SecuredWorld world;
    world.keystore.add("/durabilityd", {.certificate = {.not_before = "2090-01-01T00:00:00"}});
    const Capture capture(world);
    world.start_daemon();
    CHECK_THAT(world.event("SecurityUnavailable"), Contains("cert.pem") && Contains("clock"));
    expect_report(world, {"status"}, {"2090-01-01", "clock"});
    world.stop_daemon();
    CHECK(capture.bytes().find("RTPS") == std::string::npos);
}

TEST_CASE("a daemon serves by itself once its certificate is valid") {
    SecuredWorld world;
    world.keystore.add("/durabilityd", {.certificate = {.not_before = date_in(3s)}});
    world.start_daemon();
    serve_others(world, {});
}

TEST_CASE("unauthenticated peers get only the open topics of a governance that admits them") {
    const Node stranger{Vendor::cyclone, ""};
    const Node member;
    SecuredWorld world(
        {.allow_unauthenticated = true,
         .join_control = false,
         // An unsecured Fast DDS ignores a participant that protects these.
         .discovery = "NONE",
         .liveliness = "NONE",
         .message = "NONE",
         .topics = {{member.topic(), false, false}, test::TopicRuleSpec::open("*")}});
    world.start_daemon();
    world.record({member}, 5);
    const auto reader = world.reader(stranger, member.topic(), {"--stay"});
    world.record({stranger}, 5);
    CHECK(world.late_flaws({stranger, {Vendor::fastdds, ""}, member, member},
                           {stranger, stranger, stranger, member},
                           5) == "");
    CHECK_FALSE(has_sample(*reader));
}

TEST_CASE("a peer without DDS Security gets nothing, and nothing of it is recorded") {
    const Node stranger{Vendor::cyclone, ""};
    const Node member;
    SecuredWorld world;
    world.start_daemon();
    const auto writer =
        world.writer(stranger, stranger.topic(), {"--count", "5", "--wait-matched", "0"});
    const auto reader = world.reader(stranger, member.topic(), {"--stay"});
    REQUIRE(not_acknowledged(*writer) == "");
    serve_others(world, member);
    CHECK(kept_samples(world, stranger.topic()) == 0);
    CHECK_FALSE(has_sample(*reader));
}

TEST_CASE("what was recorded under security is withheld without it, until it is adopted") {
    const Node stranger{Vendor::cyclone, ""};
    const Node member;
    SecuredWorld world;
    world.start_daemon();
    world.record({member}, 5);
    world.stop_daemon();

    world.configure(serve_latched, "");
    world.start_daemon();
    world.event("TopicWithheld", member.topic());
    const auto reader = world.reader(stranger, member.topic(), {"--expect", "5"});
    serve_others(world, stranger);
    expect_report(world, {"explain", member.topic()}, {"adopt"});
    CHECK_FALSE(has_sample(*reader));

    INFO(run_tool(world, {"adopt", member.topic()}));
    CHECK(flaws(*reader, 5) == "");
}

}  // namespace durability::interop::rights_test
