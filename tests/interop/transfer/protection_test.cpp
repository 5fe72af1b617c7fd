// Samples that were recorded under DDS Security are never served with less protection.
#include "content.hpp"
#include "interop/no_harm/scenario.hpp"

#include "support/keystore.hpp"
#include "support/places.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::transfer::protection_test {
namespace {

using namespace no_harm;
using enum PutOutcome::Kind;
using Catch::Contains;

constexpr std::string_view on_disk = "  - {topic: '/*', storage: disk}\n";

struct Secured : test::Keystore {
    explicit Secured(const test::GovernanceSpec& governance = {},
                     const test::EnclaveSpec& daemon = {})
        : Keystore(governance) {
        add("/durabilityd", daemon);
    }
    [[nodiscard]] std::string section() const {
        return fmt::format("security: {{keystore: {}, enclave: /durabilityd}}\n", path());
    }
};

void restart(World& world, const std::string& security) {
    if (world.has_daemon()) world.stop_daemon();
    world.configure(on_disk, security);
    world.start_daemon();
}

bool is_withheld(const World& world) {
    return run_tool(world, {"explain", "/map"}).find("durabilityctl adopt /map") !=
           std::string::npos;
}

// What `durabilityctl web` answers when its page asks for the messages of /map.
std::string messages_on_page(const World& world, Words words) {
    words.insert(words.begin(),
                 {"web", "--listen", "127.0.0.1:0", "--socket", address_of(world).socket_path});
    test::Process web({test::program_path("durabilityctl"), words, {}});
    const std::string url = web.wait_line("http://127.0.0.1:", patience).value_or(":0");
    const std::string script = fmt::format(
        "exec 3<>/dev/tcp/127.0.0.1/{}; printf 'GET {}api/messages?{}/rt/map HTTP/1.0\\r\\n"
        "Host: localhost\\r\\n\\r\\n' >&3; cat <&3; echo",
        std::stoi(url.substr(url.rfind(':') + 1)),
        url.substr(url.find('/', url.rfind(':'))),
        world.domain());
    std::string answer;
    // The server knows no store until the daemon has first answered it.
    const auto finds_store = [&] {
        test::Process client({"bash", {"-c", script}, {}});
        answer = client.wait(patience) ? client.output() : "";
        return answer.find("No such file") == std::string::npos;
    };
    REQUIRE(test::wait_until(finds_store, patience));
    return answer;
}

TEST_CASE(
    "after security is switched off, subscribers get a protected topic only once it is adopted") {
    for_each_vendor([](Site& site, Vendor vendor) {
        const Secured keystore;
        World& world = site.robot.world();
        restart(world, keystore.section());
        put_as(stored, world, latched("/map", {"secret"}));
        restart(world, "");
        site.robot.await_output({"events"}, "TopicWithheld");
        run_tool(world, {"reload"});
        expect(is_withheld(world), "explain names the fix");
        Node present(site.robot, vendor, "present");
        present.subscribe("/map");
        expect_late_subscribers(site.robot, {{"/map", {}}});
        present.expect_received("/map", {});
        run_tool(world, {"adopt", "/map"});
        site.robot.await_output({"events"}, "TopicAdopted");
        present.await_value("/map", "secret");
        // The new value is in another group, and must still have the last word.
        latch_and_end(site.robot, {site.robot, vendor, "server"}, "/map", "newer", Fate::ended);
        restart(world, "");
        expect(!is_withheld(world), "the adoption lasts");
        expect_late_subscribers(site.robot, {{"/map", {"newer"}}});
    });
}

TEST_CASE(
    "a stricter governance serves stored samples, a weaker one or another authority does not") {
    test::GovernanceSpec signing;
    signing.topics.front().payload = signing.topics.front().submessage = "SIGN";
    const Secured keystore(signing);
    World world;
    restart(world, keystore.section());
    put_as(stored, world, latched("/map", {"signed"}));
    CHECK(control::feed(address_of(world)).value().topics.at(0).is_protected);
    CHECK_THAT(run_tool(world, {"show", "/map"}), Contains("payload SIGN"));
    CHECK_THAT(ask_daemon(world, {"topics"}), Contains(R"("protected":true)"));
    keystore.set_governance(test::governance_xml({}));
    restart(world, keystore.section());
    CHECK_FALSE(is_withheld(world));
    CHECK_THAT(run_tool(world, {"adopt", "/map"}),
               Contains("no samples of the topic are withheld"));
    put_as(stored, world, get(world, "/map"));
    CHECK(get(world, "/map").description.groups.at(0).key.protection.payload ==
          ProtectionKind::encrypt);
    keystore.set_governance(test::governance_xml(signing));
    restart(world, keystore.section());
    CHECK(is_withheld(world));
    const Secured other;
    restart(world, other.section());
    CHECK_THAT(run_tool(world, {"explain", "/map"}), Contains("other certificate authorities"));
}

TEST_CASE("unprotected samples are withheld on a secured robot, also after an earlier adoption") {
    const Secured keystore;
    World world;
    restart(world, "");
    put_as(stored, world, latched("/map", {"anybody's"}));
    restart(world, keystore.section());
    CHECK(is_withheld(world));
    run_tool(world, {"adopt", "/map"});
    CHECK_FALSE(is_withheld(world));
    restart(world, "");
    CHECK_FALSE(is_withheld(world));
    restart(world, keystore.section());
    CHECK(is_withheld(world));
}

TEST_CASE("protected content keeps its protection in a put, and the web page hides it") {
    World world;
    restart(world, "");
    Content content = latched("/map", {"secret"});
    content.description.groups.front().key.protection = {.authorities = Buffer(32, 1),
                                                         .read_control = true};
    CHECK_THAT(put_as(stored, world, content).withheld, Contains("durabilityctl adopt /map"));
    CHECK(get(world, "/map").description.is_protected());
    CHECK_THAT(messages_on_page(world, {}),
               Contains("--show-protected") && Contains(R"("messages":[])"));
    CHECK_THAT(messages_on_page(world, {"--show-protected"}), Contains("received_ms"));
    CHECK(is_withheld(world));
}

TEST_CASE("a topic that the daemon's grant denies is neither served nor put") {
    const Secured keystore;
    World world;
    restart(world, keystore.section());
    put_as(stored, world, latched("/map", {"a"}));
    test::EnclaveSpec grant;
    (GENERATE(true, false) ? grant.publish : grant.subscribe) = {"rt/other"};
    keystore.set_permissions("/durabilityd", test::permissions_xml("/durabilityd", grant));
    restart(world, keystore.section());
    CHECK_THAT(run_tool(world, {"events"}),
               Contains("AccessDenied") && !Contains("ServedFromStoredMeta"));
    CHECK_THAT(run_tool(world, {"explain", "/map"}), Contains("permissions"));
    CHECK(put(world, latched("/map", {"b"})).error().code == Errc::permission);
    put_as(stored, world, latched("/other", {"b"}));
}

}  // namespace
}  // namespace durability::interop::transfer::protection_test
