// `setup`, and the texts that `init`, `enroll` and `join` write. tests/package/fleet_setup.sh runs
// those commands.
#include "fleet/nats/connection.hpp"
#include "fleet/pki/authority.hpp"
#include "fleet/provisioning/bundle.hpp"
#include "fleet/provisioning/server_config.hpp"
#include "nats_server.hpp"

#include "base/byte_strings.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

namespace durability::interop::setup_test {

using Catch::Contains;

// As an operator would with the site's certificate. Returns the stream's configuration.
nlohmann::json ask_stream(const NatsServers& servers,
                          const std::string& verb,
                          const std::string& body = {}) {
    const auto connection = fleet::Connection::open(
        fleet::parse_settings("site", servers.settings_of("site")).value(), 0);
    REQUIRE(connection);
    const auto reply =
        (*connection)->request("$JS.API.STREAM." + verb + ".DUR", bytes_of(body), {}, patience);
    REQUIRE(reply);
    return nlohmann::json::parse(std::string(reply->bytes.begin(), reply->bytes.end()))
        .at("config");
}

TEST_CASE("setup may be repeated, and refuses replicas that the server cannot keep", "[servers]") {
    NatsServers servers;
    servers.set_up({"--max-bytes", "100MiB"});
    CHECK_THAT(servers.run({"setup", "--replica", "3"}).output,
               Contains("did you mean --replicas?"));
    const test::Ran replicated = servers.run({"setup", "--replicas", "3"});
    CHECK(replicated.status == 78);
    CHECK_THAT(replicated.output,
               Contains(servers.is_version_2_9() ? "older than 2.10.27" : "is in no cluster"));
    servers.kill(0);
    servers.start(0);
    const test::Ran again = servers.run({"setup"});
    CHECK(again.status == 0);
    CHECK_THAT(again.output, Contains("1 replica, 0 B of 100.0 MiB") && !Contains("the stream's"));
}

TEST_CASE("setup refuses a size on a server whose limit follows the free disk", "[servers]") {
    NatsServers servers;
    servers.reconfigure("  max_file_store:", "#");
    servers.reconfigure("mappings {", "#");
    const test::Ran refused = servers.run({"setup", "--max-bytes", "100MiB"});
    CHECK(refused.status == 78);
    CHECK_THAT(refused.output, Contains("max_file_store"));
    servers.set_up();
    servers.set_up({"--max-bytes", "100MiB", "--force"});
}

TEST_CASE("setup leaves an operator's settings of the stream, and warns of harmful ones",
          "[servers]") {
    const NatsServers servers;
    servers.set_up();
    nlohmann::json config = ask_stream(servers, "INFO");
    config["description"] = "by the operator";
    config["max_msg_size"] = 2'000'000;
    config["max_age"] = 86'400'000'000'000;
    config = ask_stream(servers, "UPDATE", config.dump());
    const test::Ran ran = servers.run({"setup", "--max-bytes", "100MiB"});
    CHECK(ran.status == 0);
    CHECK_THAT(ran.output, Contains("max_age is 86400000000000 instead of 0"));
    config["max_bytes"] = 100 * 1024 * 1024;
    CHECK(ask_stream(servers, "INFO") == config);
}

TEST_CASE(
    "the fleet and its robots are added to a server's configuration, and nothing else changes") {
    const std::string own =
        "server_name: a # {\r\n"
        "cluster {\r\n"
        "  host: 127.0.0.1\r\n"
        "  tls { cert_file: \"/etc/nats/}.pem\" }\r\n"
        "  routes: [nats://b.example:6222]\r\n"
        "}\r\n"
        "// { user: \"CN=r1\" }";
    const auto with_site = fleet::with_fleet("host: 127.0.0.1\nport: 4222\n" + own, {});
    REQUIRE(with_site);
    CHECK(with_site->starts_with(own + '\n'));
    CHECK(fleet::with_fleet(*with_site, {}).value() == *with_site);

    const std::string first = fleet::with_robot(*with_site, {"r10"}).value();
    const std::string second = fleet::with_robot(first, {"r1"}).value();
    const std::size_t site = first.find("    { user: \"CN=site\"");
    CHECK(second.starts_with(first.substr(0, site) + "    { user: \"CN=r1\""));
    CHECK(second.ends_with(first.substr(site)));
    CHECK(fleet::with_robot(second, {"r10"}).value() == second);

    CHECK_THAT(fleet::with_fleet(own + "\nJetStream: enabled\n", {}).error().text(),
               Contains(":8: the server has its own 'jetstream'"));
    CHECK_THAT(fleet::with_robot(own, {"r1"}).error().text(), Contains("by hand"));
}

TEST_CASE("a revoked user is renamed however an operator has written it") {
    fleet::Revocations revocations;
    revocations.revoke("r1", 100);
    const auto changed = [&](const char* text) {
        return fleet::with_current_subjects(text, revocations);
    };
    CHECK(changed("\t[{user:'CN=r10'},{user='CN=r1'}] # 'CN=r1'\r\n") ==
          "\t[{user:'CN=r10'},{user='CN=r1,OU=100'}] # 'CN=r1'\r\n");
    CHECK(changed("{\n user: \"CN=r1,OU=7\"\n}") == "{\n user: \"CN=r1,OU=100\"\n}");
    CHECK(changed("'CN=r1,OU=other' 'CN=r1,O=7'") == "'CN=r1,OU=other' 'CN=r1,O=7'");
}

TEST_CASE("neither an older record nor a clock that goes back undoes a revocation") {
    fleet::Revocations revocations;
    revocations.revoke("r1", 100);
    const std::string older = revocations.text();
    revocations.enroll("r1");
    REQUIRE(revocations.merge("older", older));
    CHECK(!revocations.is_revoked("r1"));
    revocations.revoke("r1", 0);
    REQUIRE(revocations.merge("older", older));
    CHECK(revocations.is_revoked("r1"));
    CHECK(revocations.revoked_subjects("r1") ==
          std::vector<fleet::Subject>{{"r1", 0}, {"r1", 100}});
    CHECK(revocations.current("r10").text() == "CN=r10");
    for (const char* line :
         {"CN=r1 issued", "CN=r1,OU=-1 issued", "CN=r1,OU=5", "CN=R,OU=5 unused"})
        CHECK(!revocations.merge("damaged", line));
}

TEST_CASE("a bundle that is cut short anywhere is refused") {
    const fleet::Identity authority = fleet::make_authority().value();
    const fleet::Identity member = fleet::issue_for_member(authority, {"r1"}).value();
    const std::string text = fleet::encode_bundle(
        {"name: r1\n", {authority.certificate, member.certificate, member.key}});
    CHECK(fleet::parse_bundle("b", text).value().credentials.key == member.key);
    for (std::size_t size = 0; size < text.size() - 1; size += 7)
        CHECK(!fleet::parse_bundle("b", text.substr(0, size)));
}

}  // namespace durability::interop::setup_test
