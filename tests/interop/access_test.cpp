// Who may take part in a domain: machines by their address, participants by their domain tag.
#include "harness.hpp"
#include "networks.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <fstream>
#include <memory>
#include <string>

namespace durability::interop::access_test {
namespace {

using test::Process;

// A machine at the other end of a cable to the daemon's.
class Machine {
  public:
    Machine(const Network& home, const std::string& cable, int network)
        : address_(fmt::format("10.9.{}.2", network)) {
        connect(home, cable, network_, "robot");
        network_.ip({"link", "set", "lo", "up"});
        network_.ip({"address", "add", address_ + "/24", "dev", "robot"});
        network_.ip({"link", "set", "robot", "up"});
        network_.ip({"route", "add", "224.0.0.0/4", "dev", "robot"});
        const std::string daemon = fmt::format("10.9.{}.1", network);
        home.ip({"address", "add", daemon + "/24", "dev", cable});
        home.ip({"link", "set", cable, "up"});
        // Cyclone DDS sends to the first address that the daemon announces.
        network_.ip({"route", "add", "default", "via", daemon});
    }
    [[nodiscard]] const std::string& address() const { return address_; }
    [[nodiscard]] Words entry() const { return network_.entry(); }

  private:
    Network network_;
    std::string address_;
};

Words options_for(const std::string& topic, Words more) {
    Words options{
        "--topic", topic, "--durability", "transient_local", "--history", "keep_all", "--quiet"};
    options.insert(options.end(), more.begin(), more.end());
    return options;
}

std::unique_ptr<Process> publish(const World& world,
                                 Vendor vendor,
                                 const std::string& topic,
                                 Words more = {}) {
    more.insert(more.end(), {"--count", "5", "--timeout", "180"});
    return world.publisher(vendor, options_for(topic, std::move(more)));
}

std::unique_ptr<Process> late_reader(const World& world,
                                     Vendor vendor,
                                     const std::string& topic,
                                     Words more = {}) {
    more.insert(more.end(), {"--expect", "5"});
    return world.subscriber(vendor, options_for(topic, std::move(more)));
}

// A configuration of Cyclone DDS on loopback; without a tag where that is empty.
Words with_tag(const std::string& tag) {
    return {"env",
            "CYCLONEDDS_URI=<CycloneDDS><Domain Id=\"any\"><General><Interfaces>"
            "<NetworkInterface name=\"lo\" multicast=\"true\"/></Interfaces></General>"
            "<Discovery><ParticipantIndex>none</ParticipantIndex>" +
                (tag.empty() ? "" : "<Tag>" + tag + "</Tag>") +
                "</Discovery></Domain></CycloneDDS>"};
}

}  // namespace

TEST_CASE("a machine that may not take part is not served, until a reload lets it in") {
    if (const std::string reason = no_networks(); !reason.empty()) {
        test::skip_test(reason);
        return;
    }
    const Vendor vendor = GENERATE(Vendor::cyclone, Vendor::fastdds);
    CAPTURE(name(vendor));
    const Network home;
    home.ip({"link", "set", "lo", "up"});
    const Machine friendly(home, "friend", 1);
    const Machine foe(home, "foe", 2);
    World world(serve_latched, "access:\n  - allow: [10.9.1.0/24]\n");
    world.use_daemon_interfaces({});
    world.start_daemon_with(home.entry());
    world.start_daemon();

    world.start_peers_with(foe.entry());
    const auto refused = publish(world, vendor, "latched_foe", {"--address", foe.address()});
    const auto line = world.daemon().wait_line("event=PeerRefused", patience);
    REQUIRE(line.has_value());
    CHECK(line->find("address=" + foe.address()) != std::string::npos);
    CHECK(line->find("not in access[].allow") != std::string::npos);

    world.start_peers_with(friendly.entry());
    auto served = publish(world, vendor, "latched_friend", {"--address", friendly.address()});
    CHECK(not_acknowledged(*served) == "");
    meet(*served, Fate::killed);
    CHECK(flaws(*late_reader(world, vendor, "latched_friend", {"--address", friendly.address()}),
                5) == "");
    // Beside the daemon, at an address that is not in the list.
    world.start_peers_with(home.entry());
    auto beside = publish(world, vendor, "latched_home", {"--address", "10.9.2.1"});
    CHECK(not_acknowledged(*beside) == "");
    meet(*beside, Fate::killed);
    CHECK(flaws(*late_reader(world, vendor, "latched_home", {"--address", "10.9.2.1"}), 5) == "");
    // It was there all the time.
    CHECK(run_tool(world, {"topics"}).find("latched_foe") == std::string::npos);

    world.configure(serve_latched, "access:\n  - allow: [10.9.0.0/16]\n");
    const std::string reloaded = run_tool(world, {"reload"});
    CAPTURE(reloaded);
    CHECK(reloaded.find("access[].allow of domain") != std::string::npos);
    CHECK(not_acknowledged(*refused) == "");
}

TEST_CASE("a participant of Cyclone DDS is served where it has the domain tag of the daemon") {
    World world(serve_latched, "access:\n  - tag: fleet-a\n");
    world.start_daemon();
    for (const std::string other : {"fleet-b", ""}) {
        CAPTURE(other);
        world.start_peers_with(with_tag(other));
        // Fast DDS announces none.
        const Vendor vendor = other.empty() ? Vendor::fastdds : Vendor::cyclone;
        const auto stranger = publish(world, vendor, "latched_other");
        const std::string said = other.empty() ? "no domain tag" : "the domain tag '" + other;
        const std::string status = run_tool_until(world, {"status", "--json"}, {said});
        INFO(status);
        CHECK(status.find(said) != std::string::npos);
    }
    world.start_peers_with(with_tag("fleet-a"));
    auto writer = publish(world, Vendor::cyclone, "latched_own");
    CHECK(not_acknowledged(*writer) == "");
    meet(*writer, Fate::killed);
    CHECK(flaws(*late_reader(world, Vendor::cyclone, "latched_own"), 5) == "");
    CHECK(run_tool(world, {"topics"}).find("latched_other") == std::string::npos);
}

}  // namespace durability::interop::access_test
