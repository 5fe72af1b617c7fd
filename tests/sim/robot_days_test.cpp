// The differential test of crash cover: generated robot days, each played with and without daemons.
// Then the tests of its own parts: the simulated hosts, and the oracle.
#include "sim/days/generator.hpp"
#include "sim/days/report.hpp"
#include "sim/days/situations.hpp"
#include "sim/schedules.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <map>
#include <set>

namespace robot_days_test {

using namespace durability;
using namespace durability::test;
using namespace durability::test::days;

namespace {

std::set<std::string_view> fault_names(const std::vector<Finding>& findings) {
    std::set<std::string_view> names;
    for (const Finding& finding : findings)
        names.insert(fault_name(finding.fault));
    return names;
}

// A hand-written day, with made-up receptions. Each step takes a second.
struct Script {
    Plan plan;
    Trace without;
    Trace with;
    std::string topic{"/map"};

    // A new node publishes; returns the message.
    std::size_t latch(const RosNodeChoice& node = {},
                      const std::vector<std::string>& frames = {},
                      RosQos qos = {}) {
        return publish(plan.advertise(plan.start(node), topic, qos), frames);
    }
    std::size_t publish(std::size_t publisher, const std::vector<std::string>& frames = {}) {
        const std::size_t message = plan.publish(publisher, frames);
        plan.wait(1s);
        return message;
    }
    // Ends the node that published the message; returns the message.
    std::size_t end(std::size_t message, Action action = Action::crash) {
        plan.add(action, plan.publishers[plan.messages[message].publisher].node);
        plan.wait(1s);
        return message;
    }
    void subscribe(Placement placement = {}, RosQos qos = {}) {
        plan.subscribe(plan.start({.name = "listener", .placement = placement}), topic, qos);
        without.received.emplace_back();
        with.received.emplace_back();
        plan.wait(1s);
    }
    void from_publisher(std::size_t message) {
        for (Trace* trace : {&without, &with})
            trace->received.back().push_back({plan.length, plan.messages[message].content});
    }
    void from_daemon(std::size_t message, const std::vector<std::string>& frames = {}) {
        with.received.back().push_back(
            {plan.length, {static_cast<std::uint32_t>(message), frames}, 0});
    }
    std::string faults() {
        plan.wait(10s);
        without.steps = with.steps = plan.steps;
        std::string text;
        for (const std::string_view name : fault_names(judge(plan, without, with)))
            text += fmt::format("{}{}", text.empty() ? "" : " ", name);
        return text;
    }
    // The faults if a new subscriber gets the message from the daemon.
    std::string serve_late(std::size_t message, Placement placement = {}, RosQos qos = {}) {
        subscribe(placement, qos);
        from_daemon(message);
        return faults();
    }
    std::string serve_nothing() {
        subscribe();
        return faults();
    }
};

// The packaged rules after `durabilityctl keep` for every topic.
Config keeping_config() {
    Config config = covering_config();
    std::erase_if(config.topics, [](const TopicRule& rule) { return rule.kind != TopicKind::any; });
    for (TopicRule& rule : config.topics) {
        if (rule.serve != ServeKind::transient_local) continue;
        rule.after = ServeAfter::any_end;
        rule.readers = ReaderHosts::all;
        rule.storage = StorageChoice::disk;
    }
    return config;
}

constexpr std::uint64_t days_with_launchers = 200;

struct Tally {
    std::size_t played{0};
    std::map<std::string_view, std::size_t> situations;
    std::map<std::string_view, std::vector<std::uint64_t>> seeds_by_fault;
};

// Fails for every fault but the known limits.
Tally play_days(std::uint64_t usual,
                const Config& config,
                Rules rules,
                Plan (*generate)(std::uint64_t)) {
    Tally tally;
    run_schedules(usual, [&](std::uint64_t seed) {
        const Plan plan = generate(seed);
        const Trace without = play_without_daemons(plan);
        const Trace with = play_with_daemons(plan, config);
        std::vector<Finding> findings = judge(plan, without, with, rules);
        ++tally.played;
        for (const auto& [situation, occurs] : situations_of(plan, without))
            tally.situations[situation] += occurs ? 1U : 0U;
        for (const std::string_view fault : fault_names(findings))
            tally.seeds_by_fault[fault].push_back(seed);
        if (!findings.empty() && std::getenv("DURABILITYD_SIM_SEED") != nullptr)
            WARN(report(plan, without, with, findings));
        std::erase_if(findings, [](const Finding& one) { return is_known_limit(one.fault); });
        return report(plan, without, with, findings);
    });
    for (const auto& [fault, seeds] : tally.seeds_by_fault) {
        WARN(fmt::format("{} on {} of {} days, first with seed {}",
                         fault,
                         seeds.size(),
                         tally.played,
                         seeds.front()));
    }
    return tally;
}

// The known limits must stay as rare as they are.
void check_known_limits(std::size_t played, decltype(Tally::seeds_by_fault)& seeds_by_fault) {
    CHECK(seeds_by_fault["across_outage"].size() <= 1 + played / 300);
    CHECK(seeds_by_fault["unseen_newer"].size() <= 1 + played / 750);
    CHECK(seeds_by_fault["unseen_end"].size() <= 1 + played / 750);
    CHECK(seeds_by_fault["resent"].size() <= 1 + played / 2'000);
    CHECK(seeds_by_fault["followed_up"].size() <= 1 + played / 25);
}

}  // namespace

TEST_CASE("robot days: the packaged daemon covers crashes and does no harm", "[days][generator]") {
    auto [played, situations, seeds_by_fault] =
        play_days(1'000, covering_config(), Rules::crash_cover, generate_day_with_launches);
    check_known_limits(played, seeds_by_fault);
    // The rarest situation occurs on about one day in 30.
    for (const auto& [situation, count] : situations) {
        INFO(situation);
        CHECK(count >= played / 300);
    }
}

TEST_CASE("robot days: launchers, units and sessions, with and without process groups",
          "[days][generator]") {
    auto [played, situations, seeds_by_fault] = play_days(
        days_with_launchers, covering_config(), Rules::crash_cover, generate_day_with_launchers);
    check_known_limits(played, seeds_by_fault);
}

TEST_CASE("robot days: passing children, empty map servers, tools and containers",
          "[days][generator]") {
    auto [played, situations, seeds_by_fault] =
        play_days(150, covering_config(), Rules::crash_cover, generate_mapping_day);
    check_known_limits(played, seeds_by_fault);
}

TEST_CASE("robot days: each way of starting decides a cover, in both settings", "[days]") {
    std::map<bool, std::set<std::string_view>> found;
    for (std::uint64_t seed = 1; seed <= days_with_launchers; ++seed) {
        const Plan plan = generate_day_with_launchers(seed);
        found[plan.reveals_process_groups].merge(lone_situations(plan));
    }
    CHECK(found[true].size() == lone_situation_count);
    CHECK(found[false] == found[true]);
}

TEST_CASE("robot days: rare situations of crash cover beyond the usual seeds", "[days]") {
    const auto [situation, seed] = GENERATE(table<std::string_view, std::uint64_t>({
        {"a repeat must repair only what was replayed", 5706},
        {"a repeat must repair only what was replayed", 7107},
        {"a repeat must repair only what was replayed", 7820},
        {"the link drops while a round waits, and the launch ends in the outage", 740386191},
        {"the link drops while a round waits, after the publisher has answered", 577715368},
        {"a link that drops twice hides a subscriber that has met the publisher", 577713897},
        {"a publisher writes and crashes before the end of an outage is noticed", 771839043},
        {"a subscriber meets the publisher, and its lease expires before its round", 269349269},
        {"a replay writer that is hidden after a repeat must not repeat again", 905771081},
        {"a first frame is late on a slow link, and a tool then replaces it", 142270987},
        {"a confined subscriber starts just before a publisher of two messages crashes", 251418192},
        {"a frame is published anew while the old message crosses the link", 165413097},
        {"a remote broadcaster's lease expires after a restart of the daemon", 400842698},
        {"a subscriber finds a live publisher behind a returned link before the daemon", 195865142},
        {"a late backlog arrives after a live value that has replaced the daemon's", 182457157},
        {"a confined node publishes, and crashes before it has named its writer", 101225339},
        {"a confined node publishes, and exits before it has named its writer", 947241545},
        {"a node crashes before it has named its writers, and before the subscriber", 947240641},
        {"a subscriber that starts in an unseen outage looks like a new one", 195867760},
        {"the daemon stops before a subscriber has acknowledged its frame", 48520153},
    }));
    INFO(situation << ", DURABILITYD_SIM_SEED=" << seed);
    const Plan plan = generate_day_with_launches(seed);
    const Trace without = play_without_daemons(plan);
    const Trace with = play_with_daemons(plan, covering_config());
    std::vector<Finding> findings = judge(plan, without, with, Rules::crash_cover);
    std::erase_if(findings, [](const Finding& one) { return is_known_limit(one.fault); });
    CHECK(report(plan, without, with, findings) == "");
}

TEST_CASE("robot days: kept topics outlast every end, and the newest value comes last",
          "[days][generator]") {
    auto [played, situations, seeds_by_fault] =
        play_days(500, keeping_config(), Rules::keep, generate_day);
    CHECK(seeds_by_fault["unseen_newer"].size() <= 1 + played / 25);
    CHECK(seeds_by_fault["unseen_end"].size() <= 1 + played / 50);
    CHECK(seeds_by_fault["unverified_order"].size() <= 1 + played / 200);
    CHECK(seeds_by_fault["concurrent"].size() <= 1 + played / 1'000);
    CHECK(seeds_by_fault["overheard"].size() <= 1 + played / 5'000);
}

TEST_CASE("robot days: rare situations of kept topics beyond the usual seeds", "[days]") {
    const std::map<std::string_view, std::uint64_t> seeds{
        {"the value of a writer that still seems live is fetched after its reader starts", 368},
        {"a reader meets a writer that ends, both while the daemon is down", 3396},
        {"a purged writer returns from an outage with a delayed transform", 3724},
        {"a daemon restarts during a network partition", 3808},
        {"a subscriber starts beside a VOLATILE one just after two daemons' partition", 777226474},
        {"a remote reader meets a writer that crashes, both while the daemon is down", 6111},
        {"a repeat is due while a sibling reader waits for a live writer", 6954},
        {"a repeat is held for a sibling, which then has to decide again", 947244471},
        {"a reader meets a writer behind a link that is down", 7732},
        {"a confined node publishes the frame of a remote one", 8418},
        {"a publisher starts just before a repeat", 9471},
        {"a late backlog outranks newer frames until its clock is verified", 77164174},
        {"a resend is due while a sibling reader waits for a first map", 82058245},
        {"the wait for a first map begins while another daemon is cut off", 5026941},
        {"the link to a publisher drops just after the repeat of its map", 173870627},
        {"a new frame crosses the replay to the second subscriber of a process", 119138840},
        {"a remote node crashes between the probes of its two publishers of a map", 65305436},
        {"the publisher of the newer map falls silent in its window", 38857476},
        {"a frame crosses a repeat, and the publisher's next message omits it", 189420783},
        {"a repeat has a frame whose timestamp and arrival disagree", 165350619},
        {"a served process gets a second subscriber during an outage", 68034957},
        {"a publisher serves a confined subscriber, and crashes before the probe", 55397559},
        {"the link drops while a round waits for a crashed writer", 740385717},
        {"a remote publisher without a map has crashed, and still seems live", 706756911},
        {"a frame comes as a copy while its crashed publisher still seems live", 151883069},
        {"a new publisher's first frames wait for a fetch when a subscriber starts", 706757358},
        {"a node creates a VOLATILE subscriber while the link is down", 740386983},
        {"a map's publisher is silent behind a failed link, and another has no map yet", 577716377},
        {"only a copy has shown that the clock of a delayed frame is right", 577717277},
        {"a link hides a subscriber from the daemon while a tool reaches it", 771836863},
        {"after a restart, a subscriber with a remote frame seems confined", 771839361},
        {"a delayed frame comes first as a copy, and then from its publisher", 296830889},
        {"after two outages, subscribers are discovered before the publisher beside them",
         296832248},
        {"a map's node restarts confined, while an older map of another host remains", 95923223},
        {"the copy of a map arrives before its live publisher is discovered", 95925444},
        {"a crashed process does not answer the poll of its host", 269348880},
        {"an old backlog arrives after the copy of a newer command", 905660341},
        {"a publisher answers and crashes, and one with a newer map ends in the same round",
         905708924},
        {"a confined node outlives a confined tool of the other vendor", 2228226},
        {"the publishers of a map return from an outage one by one, the newest last", 783917559},
        {"a crashed publisher's frame waits for a fetch while a subscriber starts", 783918070},
        {"a map's publisher outlives a crashed remote one, and then crashes too", 550158429},
        {"after a restart, a subscriber that another daemon has served seems confined", 115722885},
        {"two subscribers of one process wait for a publisher's first map", 544941422},
        {"a subscriber starts just after a publisher's crash and its confined restart", 39726027},
        {"a node creates a VOLATILE subscriber while a resend is in flight", 39725858},
        {"a node inherits a frame from two of its earlier runs", 527874751},
        {"a silent publisher's map is older than one that a survivor has replaced", 527875059},
        {"a tool runs again confined, while an older frame of another host remains", 563369681},
        {"two publishers of one remote node place a frame, and the older arrives last", 619668438},
        {"a subscriber starts after an outage, and another daemon there returns", 136017023},
        {"a remote publisher's frame arrives after a newer one, whose publisher ends", 165409637},
        {"a link returns for a moment, in which only the subscriber gets a value", 165411991},
        {"the publisher of the newest map returns after the store has replaced that map",
         433090638},
        {"a fetched map is older than one that the store has dropped as outlived", 47565300},
        {"a short return of the link brings a newer command before a silent publisher's lease ends",
         28485519},
        {"a subscriber meets a publisher that crashes, in an outage that is shorter than a lease",
         53371996},
        {"a publisher's last packets arrive just after the probe that it never answers", 314526513},
        {"an outage outlasts the lease of only the publisher with the newest map", 314529219},
        {"a VOLATILE subscriber starts while its sibling's first history crosses the link",
         212096797},
        {"a subscriber waits for a crashed publisher, while its new sibling is served", 400845120},
        {"a subscriber's first round waits until a new sibling's, which has older values",
         253016988},
        {"the link returns just after the lease of the newest map's publisher has expired",
         398818560},
        {"a VOLATILE sibling prevents the repeat of a frame that the daemon finds late", 195866207},
    };
    for (const auto& [situation, seed] : seeds) {
        INFO(situation << ", DURABILITYD_SIM_SEED=" << seed);
        const Plan plan = generate_day(seed);
        const Trace without = play_without_daemons(plan);
        const Trace with = play_with_daemons(plan, keeping_config());
        std::vector<Finding> findings = judge(plan, without, with, Rules::keep);
        std::erase_if(findings, [](const Finding& one) { return is_known_limit(one.fault); });
        CHECK(report(plan, without, with, findings).empty());
    }
}

TEST_CASE("robot days: a repeated transform outdates a delayed one after a restart", "[days]") {
    Plan plan;
    const std::size_t local = plan.start({"driver", vendor::eclipse, {0}});
    const std::size_t remote = plan.start({"panel", vendor::eclipse, {1}});
    const std::size_t on_robot = plan.advertise(local, "/tf_static");
    const std::size_t on_laptop = plan.advertise(remote, "/tf_static");
    const auto then = [&](Action action, std::size_t subject = 0) {
        plan.wait(1s);
        plan.add(action, subject);
    };
    plan.wait(1s);
    plan.publish(on_robot, {"lidar"});
    plan.publish(on_laptop, {"camera"});
    then(Action::drop_link);
    plan.publish(on_laptop, {"lidar"});
    plan.wait(1s);
    const std::size_t newest = plan.publish(on_robot, {"lidar"});
    then(Action::exit, local);
    then(Action::kill_daemon);
    then(Action::start_daemon);
    then(Action::restore_link);
    plan.wait(10s);
    then(Action::exit, remote);
    plan.wait(1s);
    plan.subscribe(plan.start({"viewer", vendor::eclipse, {0}}), "/tf_static", {true, 100});
    plan.wait(5s);
    const Trace with = play_with_daemons(plan, keeping_config());
    REQUIRE(with.received.at(0).size() == 1);
    CHECK(with.received.at(0).at(0).message.value == newest);
}

TEST_CASE("robot days: an outage does not replace a remote map by one that it has outlived",
          "[days]") {
    Plan plan;
    const std::size_t server = plan.start({"map_server", vendor::eclipse, {1}});
    const std::size_t other = plan.start({"slam", vendor::eprosima, {1}});
    const std::size_t confined =
        plan.start({"editor", vendor::eprosima, {0, Confinement::localhost_only}});
    for (const std::size_t node : {server, other, confined}) {
        const std::size_t publisher = plan.advertise(node, "/map");
        plan.wait(1s);
        plan.publish(publisher);
    }
    plan.wait(1s);
    plan.add(Action::exit, confined);
    plan.wait(1s);
    plan.subscribe(plan.start({"viewer", vendor::eprosima, {0}}), "/map", {true, 100});
    plan.wait(150ms);
    plan.add(Action::drop_link);
    plan.wait(30s);
    const Trace with = play_with_daemons(plan, keeping_config());
    REQUIRE_FALSE(with.received.at(0).empty());
    for (const Reception& one : with.received.at(0))
        CHECK(one.message.value != 2);
}

TEST_CASE("robot days: a day repeats exactly, also beside daemons that serve nothing", "[days]") {
    Config idle = covering_config();
    for (TopicRule& rule : idle.topics)
        rule.serve = ServeKind::never;
    std::set<std::string_view> faults;
    for (std::uint64_t seed = 1; seed <= 30; ++seed) {
        CAPTURE(seed);
        const Plan plan = generate_day(seed);
        const Trace without = play_without_daemons(plan);
        const Trace with = play_with_daemons(plan, idle);
        CHECK(without == play_without_daemons(generate_day(seed)));
        CHECK(without == with);
        faults.merge(fault_names(judge(plan, without, with)));
    }
    CHECK(faults == std::set<std::string_view>{"missing"});
}

TEST_CASE("simulated hosts: a confined node meets only nodes of its own host", "[days]") {
    const VendorId writes = GENERATE(from_range(both_vendors));
    const VendorId reads = GENERATE(from_range(both_vendors));
    const Confinement confinement =
        GENERATE(Confinement::none, Confinement::localhost_only, Confinement::discovery_range);
    World world;
    world.use_hosts(2);
    RosProcess robot(world, {"robot", writes, {0, confinement}});
    RosProcess laptop(world, {"laptop", reads, {1}});
    robot.publish(robot.advertise("/map"), {1});
    laptop.publish(laptop.advertise("/cmd_vel"), {2});
    const AppReader& local =
        RosProcess(world, {"planner", reads, {0, confinement}}).subscribe("/map");
    const AppReader& outward = laptop.subscribe("/map");
    const AppReader& inward = robot.subscribe("/cmd_vel");
    world.run(5s);
    CHECK(heard_by(local) == "1");
    CHECK(heard_by(outward) + heard_by(inward) == (confinement == Confinement::none ? "12" : ""));
}

TEST_CASE("simulated hosts: a publisher repairs an outage only within its depth", "[days]") {
    const VendorId writes = GENERATE(from_range(both_vendors));
    const VendorId reads = GENERATE(from_range(both_vendors));
    World world;
    world.use_hosts(2);
    RosProcess robot(world, {"robot", writes});
    ModelWriter& map = robot.advertise("/map", {.depth = 2});
    const AppReader& remote = RosProcess(world, {"rviz", reads, {1}}).subscribe("/map");
    robot.publish(map, {1});
    world.run(1s);
    world.network.host_link.is_up = false;
    for (const std::uint32_t value : {2U, 3U, 4U})
        robot.publish(map, {value});
    const AppReader& late = RosProcess(world, {"planner", reads}).subscribe("/map");
    world.run(2s);
    CHECK(heard_by(late) == "3 4");
    CHECK(heard_by(remote) == "1");
    world.network.host_link.is_up = true;
    world.run(2s);
    CHECK(heard_by(remote) == "1 3 4");
}

TEST_CASE_METHOD(Script, "day oracle: only a crashed node's last values may be added", "[days]") {
    SECTION("crash") {
        CHECK(serve_late(end(latch())).empty());
    }
    SECTION("clean exit") {
        CHECK(serve_late(end(latch(), Action::exit)) == "without_crash");
    }
    SECTION("before the crash") {
        const std::size_t message = latch();
        subscribe();
        from_daemon(message);
        plan.wait(1s);
        end(message);
        CHECK(faults() == "without_crash");
    }
    SECTION("tool") {
        const std::string tool = GENERATE("_ros2cli_1", "rosbag2_player");
        CHECK(serve_late(end(latch({tool}))) == "of_tool");
    }
    SECTION("command") {
        topic = "/cmd_vel";
        CHECK(serve_late(end(latch())) == "of_command");
    }
    SECTION("volatile publisher") {
        CHECK(serve_late(end(latch({}, {}, {false}))) == "not_covered");
    }
    SECTION("host without a daemon") {
        CHECK(serve_late(end(latch({.placement = {1}}))) == "not_covered");
    }
    SECTION("unknown value") {
        CHECK(serve_late(malformed_value) == "invented");
    }
    SECTION("another topic") {
        const std::size_t message = end(latch());
        topic = "/estop";
        CHECK(serve_late(message) == "invented");
    }
    SECTION("depth") {
        const int depth = GENERATE(1, 2);
        const std::size_t first = latch({}, {}, {.depth = depth});
        const std::size_t second = end(publish(0));
        subscribe();
        from_daemon(first);
        from_daemon(second);
        CHECK(faults() == (depth == 1 ? "not_last" : ""));
    }
}

TEST_CASE_METHOD(Script, "day oracle: cover ends with the launch or the node's return", "[days]") {
    const std::size_t sibling = latch({.name = "driver", .launch = 1}, {}, {false});
    const std::size_t message = end(latch({.name = "server", .launch = 1}));
    SECTION("the launch runs") {
        CHECK(serve_late(message).empty());
    }
    SECTION("the launch has ended") {
        end(sibling, GENERATE(Action::crash, Action::exit));
        CHECK(serve_late(message) == "of_ended_launch");
    }
    SECTION("the node is back") {
        plan.advertise(plan.start({.name = "server", .launch = 1}), topic);
        plan.wait(1s);
        CHECK(serve_late(message) == "node_is_back");
    }
    SECTION("a command for another host") {
        topic = "/estop";
        CHECK(serve_late(end(latch()), {1}) == "to_other_host");
    }
}

TEST_CASE_METHOD(Script, "day oracle: a launcher's goodbye leaves only its child's map", "[days]") {
    const std::size_t launcher = plan.start({.name = "launch_ros_7", .launch = 1});
    topic = GENERATE("/map", "/estop");
    const Action action = GENERATE(Action::exit, Action::crash);
    const bool ends_first = GENERATE(false, true);
    const std::size_t message = latch({.name = "slam", .launch = 1});
    if (!ends_first) end(message);
    plan.add(action, launcher);
    plan.wait(1s);
    if (ends_first) end(message);
    if (topic == "/map" && action == Action::exit && !ends_first) {
        CHECK(serve_nothing() == "missing");
    } else {
        CHECK(serve_late(message) == "of_ended_launch");
    }
}

TEST_CASE_METHOD(Script, "day oracle: cover ends with the last companion", "[days]") {
    const std::size_t companion = latch({"slam"});
    topic = "/estop";
    const std::size_t message = end(latch({"guard"}));
    SECTION("it runs") {
        CHECK(serve_nothing() == "missing");
    }
    SECTION("it has gone") {
        end(companion, GENERATE(Action::crash, Action::exit));
        CHECK(serve_late(message) == "of_ended_launch");
    }
}

TEST_CASE_METHOD(Script, "day oracle: an exit long before a crash ends no cover", "[days]") {
    const std::uint32_t launch = GENERATE(0U, 1U);
    const Action action = GENERATE(Action::exit, Action::crash);
    const Duration pause = GENERATE(3s, 7s);
    const std::size_t message = latch({.name = "slam", .launch = 1});
    topic = "/mode";
    end(latch({.name = "passer", .launch = launch}), action);
    topic = "/map";
    plan.wait(pause);
    end(message);
    if (action == Action::exit && pause == 7s) {
        CHECK(serve_nothing() == "missing");
    } else {
        CHECK(serve_late(message) == "of_ended_launch");
    }
}

TEST_CASE_METHOD(Script, "day oracle: an old map waits for a live publisher's first", "[days]") {
    const std::size_t message = end(latch());
    plan.advertise(plan.start({"map_server"}), topic);
    plan.wait(1s);
    subscribe();
    plan.wait(GENERATE(5s, 15s, 600s));
    from_daemon(message);
    CHECK(faults() == "premature");
}

TEST_CASE_METHOD(Script, "day oracle: only latched subscribers within reach are served", "[days]") {
    const Confinement confined =
        GENERATE(Confinement::localhost_only, Confinement::discovery_range);
    SECTION("volatile") {
        CHECK(serve_late(end(latch()), {}, {false}) == "to_volatile");
    }
    SECTION("another host") {
        CHECK(serve_late(end(latch()), {1}).empty());
    }
    SECTION("confined subscriber") {
        CHECK(serve_late(end(latch()), {1, confined}) == "bridged");
    }
    SECTION("confined publisher") {
        CHECK(serve_late(end(latch({.placement = {0, confined}})), {1}) == "bridged");
    }
    SECTION("no link while the publisher lived") {
        plan.add(Action::drop_link);
        const std::size_t message = end(latch());
        plan.add(Action::restore_link);
        CHECK(serve_late(message, {1}) == "across_outage");
    }
}

TEST_CASE_METHOD(Script, "day oracle: a value comes once, and not after a newer one", "[days]") {
    subscribe();
    const std::size_t old = end(latch());
    SECTION("twice from the daemon") {
        from_daemon(old);
        from_daemon(old);
        CHECK(faults() == "duplicate");
    }
    SECTION("from the publisher and the daemon") {
        from_publisher(old);
        from_daemon(old);
        CHECK(faults() == "duplicate");
    }
    SECTION("after a newer value") {
        from_publisher(end(latch({"panel"}), Action::exit));
        from_daemon(old);
        CHECK(faults() == "outdated stale_end");
    }
    SECTION("after a newer value that comes once more") {
        const std::size_t newer = end(latch({"panel"}));
        from_publisher(newer);
        from_daemon(old);
        from_daemon(newer);
        CHECK(faults() == "followed_up outdated");
    }
    SECTION("before a newer value is published") {
        from_daemon(old);
        from_publisher(latch({"panel"}));
        CHECK(faults().empty());
    }
    SECTION("while a live publisher has a value") {
        latch({"panel"});
        CHECK(serve_late(old) == "superseded");
    }
}

TEST_CASE_METHOD(Script, "day oracle: the applications' own messages stay the same", "[days]") {
    subscribe();
    from_publisher(latch());
    from_publisher(publish(0));
    std::vector<Reception>& received = with.received.back();
    SECTION("lost") {
        received.pop_back();
    }
    SECTION("repeated") {
        received.push_back(received.back());
    }
    SECTION("reordered") {
        std::swap(received[0], received[1]);
    }
    CHECK(faults() == "changed");
}

TEST_CASE_METHOD(Script, "day oracle: on tf_static each frame is judged alone", "[days]") {
    using Frames = std::vector<std::string>;
    const auto [served, expected] =
        GENERATE(table<Frames, std::string>({{Frames{"camera"}, ""},
                                             {Frames{"camera", "lidar"}, "outdated stale_end"},
                                             {Frames{"camera", "imu"}, "invented"},
                                             {Frames{"lidar"}, "missing outdated stale_end"}}));
    topic = "/r1/tf_static";
    const std::size_t old = end(latch({}, {"camera", "lidar"}));
    const std::size_t newer = latch({"calibration"}, {"lidar"});
    subscribe();
    from_publisher(newer);
    from_daemon(old, served);
    CHECK(faults() == expected);
}

TEST_CASE_METHOD(Script,
                 "day oracle: a late subscriber must get a crashed node's value",
                 "[days]") {
    const std::size_t message = end(latch());
    SECTION("never sent") {
        CHECK(serve_nothing() == "missing");
    }
    SECTION("sent too late") {
        subscribe();
        plan.wait(5s);
        from_daemon(message);
        CHECK(faults() == "missing");
    }
    SECTION("unless a node or a tool wrote later") {
        end(latch({GENERATE(as<std::string>{}, "panel", "_ros2cli_1")}), Action::exit);
        CHECK(serve_nothing().empty());
    }
    SECTION("unless the daemon was down") {
        plan.add(Action::kill_daemon);
        plan.add(Action::start_daemon);
        CHECK(serve_nothing().empty());
    }
}

TEST_CASE_METHOD(Script, "day oracle: the report has the steps and both sequences", "[days]") {
    REQUIRE(serve_late(end(latch(), Action::exit)) == "without_crash");
    const std::string text = report(plan, without, with, judge(plan, without, with));
    CHECK_THAT(text, Catch::Contains("1.000 node#0 exits\n"));
    CHECK_THAT(text, Catch::Contains("without: nothing\n  with:    0 at 3.000 from daemon 0\n"));
}

}  // namespace robot_days_test
