// TLS and rights as `server-config` sets them up, and what a member with a wrong set-up is told.
#include "../security/secured_world.hpp"
#include "computer.hpp"
#include "fleet/nats/jetstream.hpp"
#include "fleet/protocol/head.hpp"

#include "base/byte_strings.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <fstream>
#include <set>

#include <nats/nats.h>

namespace durability::interop::fleet_rights_test {

using Catch::Contains;

std::string changed(std::string text, const std::string& from, const std::string& to) {
    return text.replace(text.find(from), from.size(), to);
}

TEST_CASE("a robot's certificate gives no access to another robot or to the stream") {
    const NatsServers servers;
    servers.set_up();
    Computer robot(servers, "r1");
    robot.start_link();
    robot.publish({1});
    robot.await("event=TopicSent");
    CHECK_THAT(robot.run({"status"}).output, Contains("/map"));

    const std::string file = servers.path("r1.mcap");
    const auto as = [&](const std::string& name) {
        return changed(servers.settings_of("r2"), "name: r2", "name: " + name);
    };
    const test::Ran read = servers.run_with(as("r1"), {"export", "r1", file});
    CHECK(read.status == 77);
    CHECK_THAT(read.output, Contains("Permissions Violation") && Contains("'name' must be"));
    CHECK(!std::filesystem::exists(file));
    CHECK(servers.run_with(as("site"), {"forget", "r1"}).status == 77);
    CHECK(status_of(servers, "r1").at("topics").size() == 1);
}

// A member's connection to the test's own server.
struct Login {
    Login(const NatsServers& servers, const std::string& name)
        : settings(fleet::parse_settings(servers.path("fleet.yaml"), servers.settings_of(name))
                       .value()) {
        REQUIRE(stream.connect(0).has_value());
    }
    fleet::Stream::Message read(const std::string& subject) {
        return stream.read(subject).value().value();
    }

    // Has the server send its answer to `request` to the subject `reply`.
    void redirect(const std::string& request, const std::string& reply) const {
        natsOptions* options = nullptr;
        REQUIRE(natsOptions_Create(&options) == NATS_OK);
        natsOptions_SetURL(options, ("nats://" + settings.servers.front().text()).c_str());
        natsOptions_SetSecure(options, true);
        const fleet::TlsFiles& tls = settings.tls.value();
        natsOptions_LoadCATrustedCertificates(options, tls.ca.c_str());
        natsOptions_LoadCertificatesChain(options, tls.certificate.c_str(), tls.key.c_str());
        natsConnection* connection = nullptr;
        CHECK(natsConnection_Connect(&connection, options) == NATS_OK);
        CHECK(natsConnection_PublishRequest(connection, request.c_str(), reply.c_str(), "", 0) ==
              NATS_OK);
        CHECK(natsConnection_Flush(connection) == NATS_OK);
        natsConnection_Destroy(connection);
        natsOptions_Destroy(options);
    }

    fleet::Settings settings;
    fleet::JetStream stream{settings};
};

TEST_CASE("a member cannot replace the state of another one, or of the site") {
    const std::string owner = GENERATE("r1", "site");
    const std::string source = GENERATE("dur.r2.head", "dur.r2.absent", "dur.site.head");
    CAPTURE(owner, source);
    const NatsServers servers;
    servers.set_up();
    const std::string subject = fleet::head_subject(owner);
    Login site(servers, "site");
    Login victim(servers, owner);
    Login other(servers, "r2");
    REQUIRE(site.stream.write("dur.site.head", bytes_of("of the site"), {}).has_value());
    const std::uint64_t own = victim.stream.write(subject, bytes_of("own"), {}).value();
    REQUIRE(other.stream.write("dur.r2.head", bytes_of("forged"), {}).has_value());
    REQUIRE(Login(servers, "site").read(subject).bytes.size() == 3);

    other.redirect(fmt::format("$JS.API.DIRECT.GET.{}.{}", fleet::stream_name, source), subject);
    // A server that checks reply subjects leaves the message as it is.
    const bool is_overwritten =
        test::wait_until([&] { return site.read(subject).sequence != own; }, 5s);
    CHECK((is_overwritten || !servers.is_version_2_9()));
    const fleet::Stream::Message found = Login(servers, "site").read(subject);
    CHECK(found.bytes.size() == (is_overwritten ? 0 : 3));
    // The owner can write its state again.
    CHECK(victim.stream.write(subject, bytes_of("own"), found.sequence).has_value());
    CHECK(site.read(subject).bytes.size() == 3);
}

TEST_CASE("a signature holds only for its subject, its bytes and its owner") {
    using Verdict = fleet::Signer::Verdict;
    const NatsServers servers;
    const auto signer_of = [&](const std::string& name) {
        return fleet::Signer::load({servers.path("ca.pem"),
                                    servers.path(name + ".pem"),
                                    servers.path(name + ".key")})
            .value();
    };
    const auto check =
        [&](const std::string& signer, const std::string& subject, std::string_view text) {
            return signer_of("r2").check(
                "dur.r1.head", bytes_of("head"), signer_of(signer).sign(subject, bytes_of(text)));
        };
    CHECK(check("r1", "dur.r1.head", "head") == Verdict::valid);
    CHECK(check("site", "dur.r1.head", "head") == Verdict::valid);
    CHECK(check("r2", "dur.r1.head", "head") == Verdict::forged);
    CHECK(check("r1", "dur.r1.rival", "head") == Verdict::forged);
    CHECK(check("r1", "dur.r1.head", "other") == Verdict::forged);
    CHECK(check("foreign", "dur.r1.head", "head") == Verdict::unknown);
}

TEST_CASE("a wrong TLS set-up is refused with its fix") {
    const NatsServers servers;
    servers.set_up();
    const auto status_with = [&](const std::string& settings) {
        const test::Ran ran = servers.run_with(settings, {"status"});
        CHECK(ran.status != 0);
        return ran.output;
    };
    const std::string sound = servers.settings_of("r1");
    CHECK_THAT(status_with(changed(sound, "ca.pem", "foreign.pem")), Contains("tls.ca must be"));
    CHECK_THAT(status_with(changed(sound, "127.0.0.1", "localhost")),
               Contains("must have the name"));
    CHECK_THAT(status_with(changed(sound, "r1.key", "r2.key")), Contains("tls: "));
    CHECK_THAT(status_with(changed(sound, "r1.key", "absent.key")), Contains("absent.key"));
    CHECK_THAT(
        status_with(changed(changed(sound, "r1.pem", "foreign.pem"), "r1.key", "foreign.key")),
        Contains("tls.certificate"));
    CHECK_THAT(status_with(servers.settings_of("stranger")), Contains("CN=stranger"));
    CHECK_THAT(status_with("name: r1\nservers: 127.0.0.1\ntls: none\n"), Contains("set up 'tls'"));
}

TEST_CASE("a secured topic leaves the robot only with consent, and keeps its protection") {
    const NatsServers servers;
    servers.set_up();
    const SecuredWorld keys;
    const Node node;
    const auto secure = [&](World& host) {
        host.stop_daemon();
        host.configure(serve_latched, keys.security_section("/durabilityd"));
        host.start_daemon();
    };
    const auto as_node = [&](Words more) {
        more.insert(more.end(),
                    {"--topic",
                     node.topic(),
                     "--durability",
                     "transient_local",
                     "--enclave",
                     keys.keystore.folder(node.enclave)});
        return more;
    };
    Computer neighbour(servers, "r2");
    secure(neighbour.world());
    neighbour.send(node.topic());
    neighbour.send_secured(node.topic());
    neighbour.start_link();
    Computer robot(servers, "r1");
    World& world = robot.world();
    secure(world);
    const auto writer = world.publisher(
        node.vendor,
        as_node(
            {"--count", "3", "--durability-service", "keep_all", "--cleanup-delay", "infinite"}));
    REQUIRE(not_acknowledged(*writer) == "");
    meet(*writer, Fate::ended);
    REQUIRE(kept_samples(world, node.topic()) == 3);
    robot.send(node.topic());
    robot.start_link();
    robot.await("event=TopicNotSent");
    CHECK(status_of(servers, "r1").at("topics").empty());
    CHECK(robot.has_said("send_secured"));
    robot.kill_link();
    robot.send_secured(node.topic());
    robot.start_link();
    robot.await("event=TopicSent");

    const std::string file = servers.path("r1.mcap");
    CHECK_THAT(servers.run({"export", "r1", file}).output, Contains("is not encrypted"));
    CHECK(std::filesystem::status(file).permissions() == std::filesystem::perms{0600});

    // The store is replaced under the running link, first without DDS Security.
    world.stop_daemon();
    std::filesystem::remove_all(world.state_directory());
    world.configure(serve_latched, "");
    world.start_daemon();
    robot.await("event=TopicWithheld");
    secure(world);
    REQUIRE(world.daemon().wait_line("event=PeerServiceFound", patience));
    CHECK(flaws(*world.subscriber(node.vendor, as_node({"--expect", "3"})), 3) == "");
    CHECK(kept_samples(neighbour.world(), node.topic()) == 0);
    CHECK(!neighbour.has_said("event=TopicSent"));
}

TEST_CASE("check and run refuse a TLS file that is unusable, and name it") {
    const NatsServers servers;
    const std::string sound = servers.settings_of("r1");
    std::ofstream(servers.path("empty.pem")) << "";
    const auto [from, to] = GENERATE(table<std::string, std::string>({{"r1.key", "absent.key"},
                                                                      {"r1.key", "r2.key"},
                                                                      {"r1.key", "empty.pem"},
                                                                      {"r1.pem", "empty.pem"},
                                                                      {"ca.pem", "r2.key"}}));
    for (const Words& command :
         {Words{"check"}, Words{"run", "--state-dir", servers.path("link")}}) {
        const test::Ran ran = servers.run_with(changed(sound, from, to), command);
        CHECK(ran.status == 78);
        CHECK_THAT(ran.output, Contains(servers.path(to)));
    }
    CHECK(servers.run_with(sound, {"check"}).status == 0);
}

TEST_CASE("one thread reads and writes the TLS session") {
    const NatsServers servers;
    servers.set_up();
    std::ofstream(servers.path("site.yaml")) << servers.settings_of("site");
    const std::string trace = servers.path("trace");
    need_success({"strace",
                  {"-f",
                   "-yy",
                   "-e",
                   "trace=read,write",
                   "-o",
                   trace,
                   test::program_path("durability-fleet"),
                   "status",
                   "--config",
                   servers.path("site.yaml")},
                  {}});
    std::set<std::string> threads;
    std::ifstream lines(trace);
    for (std::string line; std::getline(lines, line);) {
        if (line.find("<TCP") != line.npos || line.find("<socket:") != line.npos)
            threads.insert(line.substr(0, line.find(' ')));
    }
    CHECK(threads.size() == 1);
}

}  // namespace durability::interop::fleet_rights_test
