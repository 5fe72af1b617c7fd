// The network of a robot as it comes and goes: no address at the start, one that is added, changed,
// taken away, an interface that is pulled out and made anew. The daemon is in one network, the
// stock peers in another one and beside it. It follows without a restart, and works again within
// ten seconds.
#include "faults.hpp"
#include "harness.hpp"
#include "networks.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <functional>
#include <iterator>
#include <thread>

namespace durability::interop::network_test {
namespace {

using test::Process;
using Clock = std::chrono::steady_clock;

// "Works again within 10 s after addresses or interfaces change."
constexpr auto promised = 10s;

constexpr const char* field_address = "10.9.0.2";
const std::string first_address = "10.9.0.1";
const std::string second_address = "10.9.0.7";

// Whether the machine of the daemon has a loopback to fall back to.
enum class Loopback {
    down,
    up
};

class Site {
  public:
    Site(std::string_view network, Loopback loopback)
        : world_(
              "  - topic: chatter\n"
              "    contract: { history: keep_all, cleanup_delay: infinite }\n",
              network),
          loopback_(loopback) {
        if (loopback == Loopback::up) home_.ip({"link", "set", "lo", "up"});
        world_.use_daemon_interfaces({});
        world_.start_daemon_with(home_.entry());
        world_.start_peers_with(field_.entry());
        field_.ip({"link", "set", "lo", "up"});
    }

    World& world() { return world_; }
    [[nodiscard]] Loopback loopback() const { return loopback_; }
    Process& daemon() { return world_.daemon(); }

    // A cable and, at its other end, all that peers need.
    void plug() {
        connect(home_, "robot", field_, "field");
        field_.ip({"address", "add", fmt::format("{}/24", field_address), "dev", "field"});
        field_.ip({"link", "set", "field", "up"});
        field_.ip({"route", "add", "224.0.0.0/4", "dev", "field"});
        home_.ip({"link", "set", "robot", "up"});
    }
    // Nothing gets through, and again; both ends keep their addresses.
    void cut() {
        seen_ = daemon().line_count();
        field_.ip({"link", "set", "field", "down"});
    }
    void mend() {
        field_.ip({"link", "set", "field", "up"});
        field_.ip({"route", "add", "224.0.0.0/4", "dev", "field"});
    }
    void unplug() {
        seen_ = daemon().line_count();
        home_.ip({"link", "delete", "robot"});
    }
    void add(const std::string& address) {
        seen_ = daemon().line_count();
        home_.ip({"address", "add", address + "/24", "dev", "robot"});
    }
    void take_away(const std::string& address) {
        seen_ = daemon().line_count();
        home_.ip({"address", "delete", address + "/24", "dev", "robot"});
    }
    // A second way between the two machines.
    void join_by_radio() {
        seen_ = daemon().line_count();
        connect(home_, "radio", field_, "radio");
        for (const auto& [network, address] :
             {std::pair{&home_, "10.8.0.1/24"}, {&field_, "10.8.0.2/24"}}) {
            network->ip({"address", "add", address, "dev", "radio"});
            network->ip({"link", "set", "radio", "up"});
        }
        // Fast DDS uses interfaces that run. The kernel may take a second to say that one does.
        const auto is_running = [this] {
            return field_.ip({"link", "show", "radio"}).find("state UP") != std::string::npos;
        };
        REQUIRE(test::wait_until(is_running, patience));
    }
    // As a container engine makes one for its containers, and takes it away.
    void add_bridge(const std::string& address) {
        seen_ = daemon().line_count();
        home_.ip({"link", "add", "bridge", "type", "veth", "peer", "name", "container"});
        home_.ip({"link", "set", "container", "up"});
        home_.ip({"address", "add", address + "/16", "dev", "bridge"});
        home_.ip({"link", "set", "bridge", "up", "multicast", "on"});
    }
    void remove_bridge() {
        seen_ = daemon().line_count();
        home_.ip({"link", "delete", "bridge"});
    }
    // Where the daemon is, too.
    void start_peers_beside_the_daemon() { world_.start_peers_with(home_.entry()); }
    void start_peers_in_the_field() { world_.start_peers_with(field_.entry()); }

    // Whether the daemon says so from the latest change on.
    bool says(const std::string& text) {
        if (daemon().wait_line(text, patience, seen_)) return true;
        UNSCOPED_INFO("no " << text << " from the daemon, which said:\n" << daemon().output());
        return false;
    }
    // It has seen that there is no network any more.
    bool is_cut_off() {
        return says(loopback_ == Loopback::up ? "uses=\"lo 127.0.0.1\"" : "event=NoNetwork");
    }
    std::size_t descriptors() {
        const std::filesystem::directory_iterator all(fmt::format("/proc/{}/fd", daemon().pid()));
        return static_cast<std::size_t>(std::distance(begin(all), end(all)));
    }

  private:
    Network home_;
    Network field_;
    World world_;
    Loopback loopback_;
    std::size_t seen_{0};
};

Words chatter(const std::string& durability, const std::string& address) {
    return {"--topic",
            "chatter",
            "--durability",
            durability,
            "--history",
            "keep_all",
            "--address",
            address};
}

std::unique_ptr<Process> join(Site& site,
                              Vendor vendor,
                              std::uint64_t expect,
                              const std::string& from) {
    Words options = chatter("transient_local", from);
    options.insert(options.end(), {"--expect", std::to_string(expect), "--quiet"});
    return site.world().subscriber(vendor, options);
}

// The daemon runs before there is a network.
void start_with_network(Site& site) {
    site.world().start_daemon();
    site.plug();
    site.add(first_address);
    CHECK(site.says("event=NetworkChanged"));
}

// Late readers in the field are given everything, and soon after the change.
void check_served(Site& site, std::uint64_t expect) {
    std::vector<std::unique_ptr<Process>> readers;
    for (const Vendor vendor : both_vendors)
        readers.push_back(join(site, vendor, expect, field_address));
    for (const auto& reader : readers) {
        const bool complete = reader->wait_line("COMPLETE ", patience).has_value();
        CAPTURE(reader->output());
        CHECK(complete);
        CHECK(flaws(*reader, expect) == "");
    }
}

// One that lives through everything, told over its input to write more.
std::unique_ptr<Process> start_writer(Site& site) {
    Words options = chatter("transient", field_address);
    options.insert(options.end(), {"--count", "20", "--durability-service", "keep_all"});
    return site.world().publisher(Vendor::cyclone, options);
}

void check_stored(Site& site, std::uint64_t total) {
    const std::string stored = fmt::format("\"retained_samples\":{}", total);
    const std::string told = run_tool_until(site.world(), {"topics", "--json"}, {stored});
    INFO(told);
    CHECK(told.find(stored) != std::string::npos);
}

// What a living peer writes is recorded again: it and the daemon have found each other.
void write_more(Site& site, Process& writer, std::uint64_t total) {
    const std::size_t seen = writer.line_count();
    writer.write_line("write 5");
    writer.write_line("wait_acks");
    CHECK(writer.wait_line("ACKED ", patience, seen).has_value());
    check_stored(site, total);
}

// A peer beside the daemon goes by the same address.
void check_local(Site& site, const std::string& address, std::uint64_t expect) {
    site.start_peers_beside_the_daemon();
    for (const Vendor vendor : both_vendors) {
        CAPTURE(name(vendor));
        CHECK(flaws(*join(site, vendor, expect, address), expect) == "");
    }
    site.start_peers_in_the_field();
}

bool comes_to(Site& site, std::size_t descriptors) {
    const auto deadline = Clock::now() + patience;
    while (Clock::now() < deadline) {
        if (site.descriptors() == descriptors) return true;
        std::this_thread::sleep_for(50ms);
    }
    return false;
}

// A reader names itself behind the number.
bool says_matches(const std::string& line, int matches) {
    return (line + " ").starts_with(fmt::format("MATCHED {} ", matches));
}

bool comes_to_one_match(const Process& writer) {
    const auto deadline = Clock::now() + patience;
    while (Clock::now() < deadline) {
        std::string last;
        for (const std::string& line : writer.lines()) {
            if (line.starts_with("MATCHED ")) last = line;
        }
        if (says_matches(last, 1)) return true;
        std::this_thread::sleep_for(20ms);
    }
    return false;
}

// The writer has met a reader since line `seen`; it may have heard first that the old one has gone.
bool is_met_anew(const Process& writer, std::size_t seen) {
    const auto deadline = Clock::now() + patience;
    while (Clock::now() < deadline) {
        const auto lines = writer.lines();
        for (std::size_t i = seen; i < lines.size(); ++i) {
            if (says_matches(lines[i], 1) || says_matches(lines[i], 2)) return true;
        }
        std::this_thread::sleep_for(20ms);
    }
    return false;
}

// The address becomes another one: what peers know of the daemon is void, and they find it all the
// same. Then it goes, and comes back.
void check_addresses(Site& site, Process& writer) {
    // Late readers have gone; only the daemon is left.
    CHECK(comes_to_one_match(writer));
    const std::size_t seen = writer.line_count();
    site.take_away(first_address);
    site.add(second_address);
    CHECK(site.says("event=IdentityReplaced"));
    // A TRANSIENT writer of Cyclone DDS gives a reader nothing of what it wrote before they met.
    CHECK(is_met_anew(writer, seen));
    write_more(site, writer, 25);
    check_served(site, 25);

    site.take_away(second_address);
    CHECK(site.is_cut_off());
    site.add(second_address);
    CHECK(site.says("event=NetworkChanged"));
    write_more(site, writer, 30);
    check_served(site, 30);
}

// The way between the two is cut, for less and for more than the writer's lease.
void check_cuts(Site& site, Process& writer) {
    site.cut();
    std::size_t seen = writer.line_count();
    writer.write_line("write 5");
    CHECK(writer.wait_line("WRITTEN ", patience, seen).has_value());
    site.mend();
    check_stored(site, 35);
    check_served(site, 35);

    site.cut();
    CHECK(site.says("event=WriterRetired"));
    site.mend();
    write_more(site, writer, 40);
    check_served(site, 40);
}

// The interface goes, and another one of its name comes.
void check_interface(Site& site) {
    site.unplug();
    CHECK(site.is_cut_off());
    site.plug();
    site.add(second_address);
    CHECK(site.says("event=NetworkChanged"));
    check_served(site, 40);
}

// What all of it costs does not last.
void check_descriptors(Site& site, std::size_t before) {
    // Who is there has to find the daemon each time; without anybody it would stay who it is.
    const auto guest = join(site, Vendor::cyclone, 1'000, field_address);
    REQUIRE(guest->wait_line("MATCHED ", patience));
    for (int round = 0; round < 5; ++round) {
        CAPTURE(round);
        const bool even = round % 2 == 0;
        // The good-bye of the participants before these has come.
        REQUIRE(comes_to_one_match(*guest));
        const std::size_t seen = guest->line_count();
        site.take_away(even ? second_address : first_address);
        site.add(even ? first_address : second_address);
        REQUIRE(site.says("event=IdentityReplaced"));
        REQUIRE(is_met_anew(*guest, seen));
    }
    guest->kill(SIGKILL);
    check_served(site, 40);
    CAPTURE(before, site.descriptors());
    CHECK(comes_to(site, before));
}

void check_site(Site& site) {
    site.world().start_daemon();
    if (site.loopback() == Loopback::down) CHECK(site.is_cut_off());
    site.plug();
    site.add(first_address);
    CHECK(site.says("event=NetworkChanged"));
    const auto writer = start_writer(site);
    REQUIRE(not_acknowledged(*writer) == "");
    check_served(site, 20);
    // The way to an address of one's own machine is through its loopback.
    if (site.loopback() == Loopback::up) check_local(site, first_address, 20);
    const std::size_t descriptors = site.descriptors();

    check_addresses(site, *writer);
    check_cuts(site, *writer);
    meet(*writer, Fate::ended);
    check_interface(site);
    if (site.loopback() == Loopback::up) check_local(site, second_address, 40);
    check_descriptors(site, descriptors);
    site.world().stop_daemon();
}

// Every time a container engine starts, and for somebody with a VPN.
void check_bridges(Site& site, Process& writer) {
    const std::size_t begin = site.daemon().line_count();
    for (const char* address : {"172.17.0.1", "172.18.0.1"}) {
        site.add_bridge(address);
        CHECK(site.says(fmt::format("bridge {}", address)));
        site.remove_bridge();
        CHECK(site.says("event=NetworkChanged"));
    }
    write_more(site, writer, 25);
    CHECK_FALSE(site.daemon().wait_line("event=IdentityReplaced", 0ms, begin));
}

// The address changes, the bridge keeps its own, and the disk has stopped answering: what is
// written meanwhile is not lost, and the daemon does not need to be started again.
void check_move_on_stuck_disk(Site& site, Process& writer) {
    site.add_bridge("172.17.0.1");
    CHECK(site.says("bridge 172.17.0.1"));
    std::unique_ptr<Injection> fault;
    if (can_inject()) {
        fault = std::make_unique<Injection>(site.daemon().pid(),
                                            "fdatasync,fsync:delay_enter=20000000");
    }
    std::size_t seen = writer.line_count();
    writer.write_line("write 5");
    CHECK(writer.wait_line("WRITTEN ", patience, seen).has_value());
    seen = writer.line_count();
    site.take_away(first_address);
    site.add(second_address);
    CHECK(site.says("event=IdentityReplaced"));
    CHECK(is_met_anew(writer, seen));
    if (fault) fault->lift();
    write_more(site, writer, 35);
    check_served(site, 35);
}

bool can_run() {
    const std::string reason = no_networks();
    if (!reason.empty()) test::skip_test("no network namespaces: " + reason);
    return reason.empty();
}

TEST_CASE("a daemon found by multicast follows addresses and interfaces that come and go",
          "[network][cpu:5]") {
    if (!can_run()) return;
    Site site("", Loopback::up);
    check_site(site);
}

TEST_CASE("a daemon that started without any interface is found by multicast once there is one",
          "[network][cpu:5]") {
    if (!can_run()) return;
    Site site("", Loopback::down);
    check_site(site);
}

TEST_CASE("a daemon found by unicast follows addresses and interfaces that come and go",
          "[network][cpu:5]") {
    if (!can_run()) return;
    Site site(fmt::format("network: {{ multicast: false, peers: [{}] }}\n", field_address),
              Loopback::down);
    check_site(site);
}

TEST_CASE("interfaces that nobody uses change nothing, and an address that somebody uses does",
          "[network]") {
    if (!can_run()) return;
    Site site("", Loopback::up);
    start_with_network(site);
    const auto writer = start_writer(site);
    REQUIRE(not_acknowledged(*writer) == "");
    check_bridges(site, *writer);
    check_move_on_stuck_disk(site, *writer);
    meet(*writer, Fate::ended);
    site.world().stop_daemon();
}

// A robot has more interfaces than the one that leads to the laptop: a lidar, containers.
TEST_CASE("peers that reach the daemon in one of its networks are recorded and served there",
          "[network]") {
    if (!can_run()) return;
    for (const std::string& network :
         {std::string(),
          fmt::format("network: {{ multicast: false, peers: [{}] }}\n", field_address)}) {
        CAPTURE(network);
        Site site(network, Loopback::up);
        start_with_network(site);
        // Cyclone DDS 0.10 sends to the lowest address that it is told.
        site.add_bridge("10.1.0.1");
        CHECK(site.says("bridge 10.1.0.1"));
        const auto writer = start_writer(site);
        REQUIRE(not_acknowledged(*writer) == "");
        write_more(site, *writer, 25);
        meet(*writer, Fate::killed);
        check_served(site, 25);
        site.world().stop_daemon();
    }
}

std::unique_ptr<Process> start_latched(Site& site, const Words& more) {
    Words options = chatter("transient", first_address);
    options.insert(options.end(), more.begin(), more.end());
    return site.world().publisher(Vendor::cyclone, options);
}

std::size_t times(const Process& reader, const std::string& sample) {
    return static_cast<std::size_t>(
        std::ranges::count_if(reader.lines(), [&](const std::string& line) {
            return line.starts_with("SAMPLE ") && line.find(sample) != std::string::npos;
        }));
}

// As ROS_LOCALHOST_ONLY=1 has it up to ROS 2 Humble.
Words localhost_only(const Words& more) {
    Words options = chatter("transient", "");
    const auto address = std::ranges::find(options, "--address");
    options.erase(address, address + 2);
    options.insert(options.end(), more.begin(), more.end());
    return options;
}

TEST_CASE("nodes that keep to localhost are served beside a network, which hears nothing of them",
          "[network]") {
    if (!can_run()) return;
    Site site("", Loopback::up);
    start_with_network(site);
    for (const Vendor vendor : both_vendors) {
        CAPTURE(name(vendor));
        site.start_peers_beside_the_daemon();
        const auto writer = site.world().publisher(
            vendor, localhost_only({"--count", "5", "--durability-service", "keep_all"}));
        REQUIRE(not_acknowledged(*writer) == "");
        meet(*writer, Fate::ended);
        for (const Vendor reader : both_vendors) {
            const auto late =
                site.world().subscriber(reader, localhost_only({"--expect", "5", "--quiet"}));
            CHECK(flaws(*late, 5) == "");
        }
        CHECK(run_tool(site.world(), {"purge", "chatter"}).starts_with("5 samples"));
    }
    site.start_peers_beside_the_daemon();
    const auto local = site.world().publisher(
        Vendor::cyclone, localhost_only({"--count", "5", "--durability-service", "keep_all"}));
    REQUIRE(not_acknowledged(*local) == "");
    meet(*local, Fate::killed);
    site.start_peers_in_the_field();
    const auto writer = start_writer(site);
    REQUIRE(not_acknowledged(*writer) == "");
    meet(*writer, Fate::killed);
    check_served(site, 20);
    site.world().stop_daemon();
}

// Fast DDS on every interface, as it is when nobody configures it.
Words everywhere(const Words& more) {
    Words options = localhost_only({"--loopback", "no"});
    options.insert(options.end(), more.begin(), more.end());
    return options;
}

// A node of Fast DDS writes before and after the change, and a late reader has all of it.
void check_through(Site& site, const std::function<void()>& change) {
    const auto writer = site.world().publisher(
        Vendor::fastdds, everywhere({"--count", "20", "--durability-service", "keep_all"}));
    REQUIRE(not_acknowledged(*writer) == "");
    change();
    write_more(site, *writer, 25);
    // It began later, and where an address is gone the two do not find each other.
    const auto late =
        site.world().subscriber(Vendor::fastdds, everywhere({"--expect", "25", "--quiet"}));
    CHECK(flaws(*late, 25) == "");
    meet(*writer, Fate::ended);
    site.world().stop_daemon();
}

TEST_CASE("a node of Fast DDS that runs on while the address changes is recorded and served",
          "[network]") {
    if (!can_run()) return;
    Site site("", Loopback::up);
    start_with_network(site);
    site.start_peers_beside_the_daemon();
    check_through(site, [&] {
        site.take_away(first_address);
        site.add(second_address);
        REQUIRE(site.says(fmt::format("robot {}", second_address)));
    });
}

TEST_CASE("a robot that leaves its dock is recorded and served by radio", "[network][cpu:5]") {
    if (!can_run()) return;
    Site site("", Loopback::up);
    start_with_network(site);
    site.join_by_radio();
    REQUIRE(site.says("radio 10.8.0.1"));
    check_through(site, [&] { site.take_away(first_address); });
}

TEST_CASE("the map changes while the robot is in the lift", "[network]") {
    if (!can_run()) return;
    Site site("", Loopback::up);
    start_with_network(site);
    std::vector<std::unique_ptr<Process>> robots;
    for (const Vendor vendor : both_vendors) {
        Words options = chatter("transient_local", field_address);
        options.insert(options.end(), {"--expect", "3", "--stay", "--timeout", "180"});
        robots.push_back(site.world().subscriber(vendor, options));
    }
    site.start_peers_beside_the_daemon();
    const auto first = start_latched(site, {"--count", "0"});
    const Words everybody{"\"readers\":2"};
    REQUIRE(run_tool_until(site.world(), {"topics", "--json"}, everybody).find(everybody.front()) !=
            std::string::npos);
    REQUIRE(first->wait_line("MATCHED 3", patience));
    first->write_line("write 3");
    for (const auto& robot : robots)
        REQUIRE(robot->wait_line("COMPLETE ", patience));
    first->write_line("wait_acks");
    REQUIRE(first->wait_line("ACKED 3", patience));
    meet(*first, Fate::ended);
    // After a cut in the middle of a resend, the newest sample would come twice.
    REQUIRE(site.daemon().wait_line("event=WriterRetired", patience));
    REQUIRE(test::wait_until([&] { return has_settled(site.world(), "chatter"); }, patience));

    site.cut();
    const Words nobody{"\"readers\":0"};
    const std::string lost = run_tool_until(site.world(), {"topics", "--json"}, nobody);
    INFO(lost);
    REQUIRE(lost.find(nobody.front()) != std::string::npos);
    const auto second = start_latched(site, {"--count", "2", "--start-seq", "101"});
    check_stored(site, 5);
    meet(*second, Fate::ended);
    site.mend();
    for (const auto& robot : robots) {
        // Cyclone DDS still knows the daemon, whose lease is longer, and so does not answer it. The
        // daemon rediscovers Cyclone DDS by its periodic announcement (fact sheet 1.3).
        constexpr auto announcement_period = 8s;
        const bool complete =
            robot->wait_line(" seq=102 ", announcement_period + promised).has_value();
        CAPTURE(robot->output(), site.daemon().output());
        CHECK(complete);
        CHECK(times(*robot, " seq=101 ") == 1);
        CHECK(times(*robot, " seq=102 ") == 1);
    }
    site.world().stop_daemon();
}

}  // namespace
}  // namespace durability::interop::network_test
