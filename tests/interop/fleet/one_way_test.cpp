// State travels one way, although the members' daemons also meet in one DDS domain.
#include "computer.hpp"
#include "interop/faults.hpp"
#include "sim/schedules.hpp"

#include "control/transfer_client.hpp"
#include "model/publisher.hpp"
#include "store/fs/posix_file_system.hpp"
#include "store/log/record_file.hpp"
#include "support/file_content.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <csignal>
#include <fstream>
#include <random>
#include <thread>

namespace durability::interop::one_way_test {
namespace {

constexpr const char* own_map = "rt/map";
constexpr const char* site_map = "rt/site_map";

control::DaemonAddress socket_of(Computer& computer) {
    return {computer.world().directory() / "run/control.sock"};
}

// A change is refused until the daemon has noticed the end of the topic's publisher.
void change_state(Computer& computer, Words words) {
    words.insert(words.end(), {"--socket", socket_of(computer).socket_path});
    test::Ran ran;
    const auto is_done = [&] {
        ran = test::run_program("durabilityctl", words, patience);
        return ran.status == 0;
    };
    if (!test::wait_until(is_done, patience)) FAIL(ran.output);
}

// A computer whose daemon copies from those of the others.
struct Redundant : Computer {
    Redundant(const NatsServers& servers, const std::string& name) : Computer(servers, name) {
        world().join_set(name, "site, r1, r2");
        change_state(*this, {"reload"});
    }
};

// Makes the files of maps, on a computer without a network. A later file has a later timestamp.
class MapFiles {
  public:
    explicit MapFiles(const NatsServers& servers)
        : desk_(servers, "desk", std::make_shared<World>(keep_maps)) {
        desk_.world().start_daemon();
    }

    void import(Computer& computer, const Map& map, const std::string& topic) {
        const std::string file = desk_.world().directory() / fmt::format("{}.mcap", map.seed);
        if (!std::filesystem::exists(file)) {
            desk_.publish(map, topic);
            REQUIRE(test::wait_until([&] { return kept_samples(desk_.world(), topic) == 1; },
                                     patience));
            run_tool(desk_.world(), {"export", file, "--topic", topic});
        }
        change_state(computer, {"import", file});
    }

  private:
    Computer desk_;
};

// The hashes of the payloads that the daemon stores.
std::vector<std::size_t> stored(Computer& computer, const std::string& topic) {
    std::vector<std::size_t> hashes;
    const auto content = control::get(socket_of(computer), topic);
    if (!content) return hashes;
    for (auto sample = (*content)->next(); sample && *sample != nullptr;
         sample = (*content)->next()) {
        const ByteView payload = (*sample)->payload;
        hashes.push_back(std::hash<std::string>{}({payload.begin(), payload.end()}));
    }
    return hashes;
}

bool gets_count(Computer& computer, const std::string& topic, std::size_t samples) {
    return test::wait_until([&] { return stored(computer, topic).size() == samples; }, patience);
}

// Whether both come to store one sample, and the same.
bool agree(Computer& one, Computer& other, const std::string& topic) {
    const auto are_equal = [&] {
        const auto hashes = stored(one, topic);
        return hashes.size() == 1 && hashes == stored(other, topic);
    };
    return test::wait_until(are_equal, patience);
}

// Changes with each sample that is stored, and with each transfer of the link.
std::string activity_of(Computer& computer) {
    std::uintmax_t files = 0;
    std::error_code error;
    for (std::filesystem::recursive_directory_iterator
             at(computer.world().state_directory(), error),
         end;
         !error && at != end;
         at.increment(error))
        ++files;
    return fmt::format("{} {} {};",
                       control::feed(socket_of(computer)).value().state,
                       files,
                       computer.link_lines());
}

std::uint64_t bytes_received(Computer& computer) {
    const std::string table =
        test::content_of(fmt::format("/proc/{}/net/dev", computer.world().daemon().pid()));
    return std::stoull(table.substr(table.find("eth0:") + 5));
}

// Whether four upload periods pass in which no store changes, and no map crosses the switch.
bool comes_to_rest(const std::vector<Computer*>& computers) {
    const auto look = [&] {
        std::pair<std::string, std::uint64_t> all;
        for (Computer* const computer : computers)
            all = {all.first + activity_of(*computer), all.second + bytes_received(*computer)};
        return all;
    };
    const auto is_quiet = [&] {
        const auto before = look();
        std::this_thread::sleep_for(4s);
        const auto after = look();
        return after.first == before.first && after.second - before.second < Map{}.size;
    };
    return test::wait_until(is_quiet, patience);
}

std::unique_ptr<test::Process> subscribe(Computer& computer, const std::string& topic, Words more) {
    more.insert(more.end(), {"--topic", topic, "--durability", "transient_local"});
    return computer.world().subscriber(Vendor::cyclone, more);
}

// The number of the only sample that a late reader of the site's map gets.
std::uint64_t late_number(Computer& computer, const Map& map, bool is_confined = true) {
    const auto reader = subscribe(computer,
                                  site_map,
                                  {"--expect",
                                   "1",
                                   "--settle",
                                   "0.3",
                                   "--seed",
                                   std::to_string(map.seed),
                                   "--loopback",
                                   is_confined ? "yes" : "no"});
    REQUIRE(reader->wait(patience));
    REQUIRE(flaws(*reader, 1) == "");
    return summaries(*reader).at(0).highest;
}

// A reader on the network gets the map, and a confined one that was there before gets nothing.
void check_only_unconfined_get(Computer& computer, const Map& map, const std::string& topic) {
    const auto confined = subscribe(computer, topic, {"--stay"});
    REQUIRE(confined->wait_line("MATCHED", patience));
    CHECK(flaws(*subscribe(computer,
                           topic,
                           {"--expect",
                            "1",
                            "--settle",
                            "0.5",
                            "--seed",
                            std::to_string(map.seed),
                            "--loopback",
                            "no"}),
                1) == "");
    confined->write_line("exit");
    CHECK(summaries(*confined).at(0).valid == 0);
}

// Returns when the listener has stored the publisher's next sample.
void publish_again(test::Process& publisher, Computer& listener) {
    const auto before = stored(listener, site_map);
    publisher.write_line("write 1");
    const auto has_it = [&] {
        const auto now = stored(listener, site_map);
        return !now.empty() && now.back() != before.back();
    };
    REQUIRE(test::wait_until(has_it, patience));
}

// Whether a put has taken effect on the disk, and its marker is still there.
bool is_finishing_put(const World& world) {
    for (const auto& entry : std::filesystem::directory_iterator(world.state_directory() / "0")) {
        if (entry.is_directory() && std::filesystem::exists(entry.path() / "committed"))
            return true;
    }
    return false;
}

// Rewrites the records of a stopped daemon as 0.8.3 had them, which named no sender of copies.
void unname_senders(const World& world) {
    store::PosixFileSystem files;
    store::RecordFile records;
    REQUIRE(records.open(files, world.state_directory() / "0"));
    for (const auto& [key, value] : store::RecordFile::Table(records.table())) {
        auto publisher = decode_publisher(value);
        if (!source_of_key(store::RecordType::publisher, key.second) || !publisher ||
            publisher->origin != Publisher::Origin::copied)
            continue;
        publisher->program.clear();
        REQUIRE(records.set(key.first, key.second, encode(*publisher)));
    }
    REQUIRE(records.sync());
}

// A site and two robots, and the maps that their operators expect on them.
class Fleet {
  public:
    explicit Fleet(std::uint64_t seed) : random_(seed) {
        servers_.set_up();
        site_.start_link();
        import_at_site();
        for (Robot& robot : robots_) {
            switch_on(robot);
            change_map(robot, true);
        }
        REQUIRE(agree(site_, *robots_[0].computer, site_map));
        import_at_site();
    }

    // Each kind of step once, in a random order and for a random robot.
    void play() {
        std::vector<std::function<void(Robot&)>> steps{
            [this](Robot&) { import_at_site(); },
            [this](Robot&) { publish_at_site(); },
            [this](Robot&) { roll_back_at_site(); },
            [this](Robot&) { restart(site_); },
            [this](Robot& robot) { change_map(robot, true); },
            [this](Robot& robot) { change_map(robot, false); },
            [this](Robot& robot) { replace_card(robot); },
            [](Robot& robot) { restart(*robot.computer); }};
        std::shuffle(steps.begin(), steps.end(), random_);
        for (const auto& step : steps)
            step(robots_.at(random_() % robots_.size()));
    }

    void check() {
        REQUIRE(comes_to_rest({&site_, robots_[0].computer.get(), robots_[1].computer.get()}));
        for (Robot& robot : robots_) {
            INFO(robot.name);
            Computer& computer = *robot.computer;
            CHECK(agree(site_, computer, site_map));
            CHECK(gets_count(computer, own_map, 1));
            CHECK(computer.flaws_of(site_maps_.back(), site_map) == "");
            CHECK(computer.flaws_of(robot.map) == "");
            replace_card(robot);
            CHECK(robot.computer->flaws_of(robot.map) == "");
        }
    }

  private:
    struct Robot {
        std::string name;
        std::unique_ptr<Computer> computer{};
        Map map{};
    };

    static void restart(Computer& computer) {
        computer.world().kill_daemon();
        computer.world().start_daemon();
    }
    void switch_on(Robot& robot) {
        robot.computer.reset();
        robot.computer = std::make_unique<Computer>(servers_, robot.name);
        robot.computer->start_link();
    }
    void replace_card(Robot& robot) {
        switch_on(robot);
        robot.computer->await("event=TopicRestored topic=/map");
    }
    void change_map(Robot& robot, bool by_import) {
        robot.map = {++last_seed_};
        if (by_import) files_.import(*robot.computer, robot.map, own_map);
        if (!by_import) robot.computer->publish(robot.map);
        robot.computer->await("event=TopicSent topic=/map");
    }
    void end_site_publisher() {
        if (const auto publisher = std::move(publisher_)) meet(*publisher, Fate::ended);
    }
    void import_at_site() {
        end_site_publisher();
        files_.import(site_, site_maps_.emplace_back(Map{++last_seed_}), site_map);
    }
    void publish_at_site() {
        publisher_ = site_.start_publisher(site_maps_.emplace_back(Map{++last_seed_}), site_map);
    }
    void roll_back_at_site() {
        end_site_publisher();
        change_state(site_, {"rollback", site_map});
        site_maps_.pop_back();
    }

    std::mt19937_64 random_;
    NatsServers servers_;
    MapFiles files_{servers_};
    Computer site_{servers_, "site"};
    std::array<Robot, 2> robots_{{{"r1"}, {"r2"}}};
    std::unique_ptr<test::Process> publisher_;
    std::vector<Map> site_maps_;  // the last one is current
    unsigned last_seed_{0};
};

}  // namespace

TEST_CASE("a fleet on one network comes to rest, with one copy of each map", "[seeded]") {
    for (const std::uint64_t seed : test::chosen_seeds(2)) {
        INFO("DURABILITYD_SIM_SEED=" << seed);
        Fleet fleet(seed);
        fleet.play();
        fleet.check();
    }
}

TEST_CASE("robots that have copied each other's imports heal, and each gets its own map back") {
    const NatsServers servers;
    servers.set_up();
    MapFiles files(servers);
    Redundant r2(servers, "r2");
    {
        Redundant r1(servers, "r1");
        files.import(r1, {1}, own_map);
        files.import(r2, {2}, own_map);
        REQUIRE(gets_count(r1, own_map, 2));
        CHECK(r1.flaws_of({1}) == "");
        r1.start_link();
        r1.await("event=TopicSent");
        CHECK(gets_count(r1, own_map, 1));
    }
    CHECK(flaws_after_new_card(servers, {1}) == "");
}

TEST_CASE("samples that another daemon has replayed are served, but not uploaded") {
    const NatsServers servers;
    servers.set_up();
    MapFiles files(servers);
    Redundant site(servers, "site");
    {
        Redundant robot(servers, "r1");
        files.import(robot, {1}, own_map);
        robot.world().stop_daemon();
        site.publish({2}, own_map);
        robot.world().start_daemon();
        REQUIRE(gets_count(robot, own_map, 2));
        if (GENERATE(false, true)) {
            robot.world().stop_daemon();
            unname_senders(robot.world());
            robot.world().start_daemon();
        }
        robot.start_link();
        robot.await("event=TopicSent");
        CHECK(stored(robot, own_map).size() == 2);
    }
    CHECK(flaws_after_new_card(servers, {1}) == "");
}

TEST_CASE("a site map that a robot has also heard is stored once, and reaches its confined nodes") {
    const NatsServers servers;
    servers.set_up();
    Redundant site(servers, "site");
    Redundant robot(servers, "r1");
    const auto publisher = site.start_publisher({1}, site_map);
    REQUIRE(agree(site, robot, site_map));
    const auto present = robot.world().subscriber(
        Vendor::cyclone,
        {"--topic", site_map, "--durability", "transient_local", "--expect", "1", "--seed", "1"});
    REQUIRE(present->wait_line("MATCHED", patience));
    site.start_link();
    robot.start_link();
    robot.await("event=TopicReceived");
    CHECK(flaws(*present, 1) == "");
    CHECK(stored(robot, site_map).size() == 1);
    robot.world().stop_daemon();
    robot.world().start_daemon();
    CHECK(robot.flaws_of({1}, site_map) == "");
    CHECK(test::wait_until(
        [&] {
            return servers.run({"status", "--check"}).status == 0;
        },
        patience));
}

TEST_CASE(
    "confined nodes keep the delivered map until the fleet delivers what the site publishes") {
    const NatsServers servers;
    servers.set_up();
    MapFiles files(servers);
    Redundant site(servers, "site");
    Redundant robot(servers, "r1");
    robot.start_link();
    const auto deliver = [&] {
        site.start_link();
        robot.await("event=TopicReceived");
        site.await("event=TopicSent");
        site.kill_link();
        REQUIRE(agree(site, robot, site_map));
    };
    const auto await_heard = [&] {
        const auto is_heard = [&] {
            const auto hashes = stored(robot, site_map);
            return !hashes.empty() && std::vector{hashes.back()} == stored(site, site_map);
        };
        REQUIRE(test::wait_until(is_heard, patience));
    };
    robot.await("event=NewIncarnation");
    SECTION("new publishers, after an import and after a publisher") {
        files.import(site, {1}, site_map);
        deliver();
        for (unsigned seed = 2; seed <= 3; ++seed) {
            const auto publisher = site.start_publisher({seed}, site_map);
            await_heard();
            late_number(robot, {seed - 1});
            meet(*publisher, Fate::ended);
            site.world().stop_daemon();
            late_number(robot, {seed}, false);
            site.world().start_daemon();
            deliver();
            late_number(robot, {seed});
        }
    }
    SECTION("updates of one publisher, and a restart") {
        const auto publisher = site.start_publisher({1}, site_map);
        await_heard();
        deliver();
        const std::uint64_t first = late_number(robot, {1});
        const auto present = subscribe(robot, site_map, {"--expect", "2", "--seed", "1"});
        REQUIRE(present->wait_line("SAMPLE", patience));
        publish_again(*publisher, robot);
        publish_again(*publisher, robot);
        await_heard();
        CHECK(late_number(robot, {1}) == first);
        deliver();
        CHECK(flaws(*present, 2) == "");
        publish_again(*publisher, robot);
        robot.world().stop_daemon();
        robot.world().start_daemon();
        CHECK(late_number(robot, {1}) == first + 2);
        CHECK(late_number(robot, {1}, false) == first + 3);
        await_heard();
        deliver();
        CHECK(late_number(robot, {1}) == first + 3);
    }
}

TEST_CASE("a site map that a robot hears only after its delivery is stored once, for all nodes") {
    const NatsServers servers;
    servers.set_up();
    Redundant site(servers, "site");
    const auto publisher = site.start_publisher({1}, site_map);
    site.start_link();
    site.await("event=TopicSent");
    site.world().stop_daemon();
    publisher->kill(SIGSTOP);
    Redundant robot(servers, "r1");
    robot.start_link();
    robot.await("event=TopicReceived");
    const auto revision = [&] {
        return control::feed(socket_of(robot)).value().topics.at(0).revision;
    };
    const Revision delivered = revision();
    publisher->kill(SIGCONT);
    REQUIRE(test::wait_until([&] { return revision() != delivered; }, patience));
    REQUIRE(gets_count(robot, site_map, 1));
    late_number(robot, {1});
    CHECK(test::wait_until([&] { return status_of(servers, "r1").at("problems").empty(); },
                           patience));
}

TEST_CASE("a map that is published while a delivery is being committed succeeds that delivery") {
    if (!can_inject()) return;
    const bool is_at_site = GENERATE(true, false);
    INFO("published at the site: " << is_at_site);
    const NatsServers servers;
    servers.set_up();
    MapFiles files(servers);
    Redundant site(servers, "site");
    Redundant robot(servers, "r1");
    site.start_link();
    robot.start_link();
    files.import(site, {1}, site_map);
    robot.await("event=TopicReceived");

    Injection stuck(robot.world().daemon().pid(), "unlink,unlinkat:delay_enter=600000000");
    files.import(site, {2}, site_map);
    REQUIRE(test::wait_until([&] { return is_finishing_put(robot.world()); }, patience));
    const auto before = stored(robot, site_map);
    const auto publisher = (is_at_site ? site : robot).launch_publisher({3}, site_map);
    REQUIRE(test::wait_until([&] { return stored(robot, site_map) != before; }, patience));
    stuck.lift();
    robot.await("event=TopicReceived");

    REQUIRE(gets_count(robot, site_map, 1));
    if (!is_at_site) meet(*publisher, Fate::killed);
    late_number(robot, {3});
}

TEST_CASE("a delivery follows one from a node of another name, while the publisher lives",
          "[cpu:50]") {
    const std::string name = GENERATE("/map", "/site_map");
    const std::string topic = "rt" + name;
    const bool is_imported = GENERATE(true, false);
    INFO(name << ", the first map is imported: " << is_imported);
    const NatsServers servers;
    servers.set_up();
    MapFiles files(servers);
    Redundant site(servers, "site");
    Redundant robot(servers, "r1");
    site.send(name);
    robot.send("[]");
    robot.receive(name);
    robot.start_link();
    const Map first{.seed = 1, .node = "slam"};
    if (is_imported) {
        files.import(site, first, topic);
    } else {
        site.publish(first, topic);
        REQUIRE(site.world().daemon().wait_line("event=WriterRetired", patience));
    }
    site.start_link();
    robot.await("event=TopicReceived");

    site.kill_link();
    const auto publisher = site.start_publisher({2}, topic);
    const auto is_heard = [&] {
        const auto hashes = stored(robot, topic);
        return !hashes.empty() && hashes.back() == stored(site, topic).back();
    };
    REQUIRE(test::wait_until(is_heard, patience));
    site.start_link();
    robot.await("event=TopicReceived");
    CHECK(test::wait_until([&] { return stored(robot, topic) == stored(site, topic); }, patience));
    // Only a map is replaced by that of another node, so other topics keep both values.
    const bool is_map = name == "/map";
    CHECK(stored(robot, topic).size() == (is_map ? 1 : 2));
    const auto confined =
        subscribe(robot, topic, {"--expect", "1", "--settle", "0.3", "--seed", "2"});
    REQUIRE(confined->wait(patience));
    Words samples = confined->lines();
    std::erase_if(samples, [](const std::string& line) { return !line.starts_with("SAMPLE"); });
    REQUIRE(samples.size() == 1);
    CHECK_THAT(samples.back(), Catch::Contains("ok=1"));
    if (is_map && is_imported)
        CHECK(robot.world().daemon().wait_line("event=VersionSaved", patience));
}

TEST_CASE("a put of a live publisher's value leaves the later value of an ended one") {
    const NatsServers servers;
    Redundant site(servers, "site");
    const auto publisher = site.start_publisher({1}, site_map);
    const std::string file = site.world().directory() / "first.mcap";
    run_tool(site.world(), {"export", file, "--topic", site_map});
    site.publish({.seed = 2, .node = "slam"}, site_map);
    REQUIRE(site.world().daemon().wait_line("event=WriterRetired", patience));
    const auto both = stored(site, site_map);
    REQUIRE(both.size() == 2);
    const test::Ran ran = test::run_program(
        "durabilityctl", {"import", file, "--socket", socket_of(site).socket_path}, patience);
    CHECK(ran.status != 0);
    CHECK_THAT(ran.output, Catch::Contains("/map_server"));
    CHECK(stored(site, site_map) == both);
}

TEST_CASE("a delivery that stored nothing outlasts the loss of the records") {
    const NatsServers servers;
    servers.set_up();
    Redundant site(servers, "site");
    Redundant robot(servers, "r1");
    const auto publisher = site.start_publisher({1}, site_map);
    REQUIRE(agree(site, robot, site_map));
    site.start_link();
    robot.start_link();
    robot.await("event=TopicReceived");
    robot.kill_link();
    World& world = robot.world();
    world.stop_daemon();
    const std::string path = world.state_directory() / "0/records.log";
    std::filesystem::rename(path, path + ".corrupt");
    world.start_daemon();
    late_number(robot, {1});
}

TEST_CASE("a copy that a failing disk could not drop is not uploaded") {
    const NatsServers servers;
    servers.set_up();
    MapFiles files(servers);
    Redundant r2(servers, "r2");
    const auto backup_digest = [&]() -> std::string {
        const auto history = nlohmann::json::parse(servers.run({"history", "r1", "--json"}).output);
        return history.at("topics").at(0).at("current").at("sha256");
    };
    std::string sent_while_failing;
    {
        Redundant r1(servers, "r1");
        const auto limit_files = [&](const std::string& size) {
            need_success(
                {"prlimit",
                 {"--pid", std::to_string(r1.world().daemon().pid()), "--fsize=" + size + ':'},
                 {}});
        };
        files.import(r1, {1}, own_map);
        limit_files("50000");
        files.import(r2, {2}, own_map);
        REQUIRE(r1.world().daemon().wait_line("event=StoreDegraded", patience));
        r1.start_link();
        r1.await("event=TopicSent");
        sent_while_failing = backup_digest();
        limit_files("unlimited");
        REQUIRE(gets_count(r1, own_map, 1));
        CHECK(r1.flaws_of({1}) == "");
        CHECK(status_of(servers, "r1").at("versions") == 0);
    }
    CHECK(backup_digest() == sent_while_failing);
    CHECK(flaws_after_new_card(servers, {1}) == "");
}

TEST_CASE("a restore gives confined nodes nothing of a publisher on another host") {
    const NatsServers servers;
    servers.set_up();
    {
        Redundant neighbour(servers, "site");
        Redundant robot(servers, "r1");
        const auto publisher = neighbour.start_publisher({2}, own_map);
        robot.start_link();
        robot.await("event=TopicSent");
    }
    Redundant robot(servers, "r1");
    robot.start_link();
    robot.await("event=TopicRestored");
    check_only_unconfined_get(robot, {2}, own_map);

    // An operator can still give it to them.
    const std::string file = servers.path("r1.mcap");
    REQUIRE(servers.run({"export", "r1", file}).status == 0);
    change_state(robot, {"import", file});
    CHECK(robot.flaws_of({2}) == "");
}

TEST_CASE("two daemons without links share an import, and keep one copy of it") {
    const NatsServers servers;
    MapFiles files(servers);
    Redundant first(servers, "r1");
    Redundant second(servers, "r2");
    files.import(first, {1}, own_map);
    files.import(second, {1}, own_map);
    REQUIRE(comes_to_rest({&first, &second}));
    REQUIRE(agree(first, second, own_map));

    // The second daemon keeps its own import, for the nodes that are confined to its host.
    for (const unsigned seed : {2U, 3U, 2U}) {
        files.import(first, {seed}, own_map);
        const auto has_copy = [&] {
            const auto hashes = stored(second, own_map);
            return hashes.size() == 2 && std::vector{hashes.back()} == stored(first, own_map);
        };
        REQUIRE(test::wait_until(has_copy, patience));
    }
    CHECK(second.flaws_of({1}) == "");
}

}  // namespace durability::interop::one_way_test
