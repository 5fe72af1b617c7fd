// Screens and moments, without a terminal.
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/formats/since.hpp"
#include "durabilityctl/views/rates.hpp"
#include "durabilityctl/views/status_view.hpp"
#include "durabilityctl/views/surroundings.hpp"
#include "durabilityctl/views/terminal.hpp"
#include "durabilityctl/views/top_view.hpp"

#include "tools/sample_daemon.hpp"

#include <catch2/catch.hpp>

#include <cstdlib>
#include <ctime>
#include <regex>

namespace view_test {

using namespace durability;
using namespace durability::ctl;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

ServiceStatus later(ServiceStatus status, std::uint64_t stored, std::uint64_t replayed) {
    status.uptime += 2s;
    status.domains[0].topics[0].stored += stored;
    status.domains[0].topics[0].replayed += replayed;
    return status;
}

constexpr std::int64_t second = 1'000'000'000;

}  // namespace

TEST_CASE("a line is cut at the edge of the screen, by characters, sequences kept") {
    CHECK(cut_to_width("größe", 3) == "grö");
    CHECK(cut_to_width("größe", 9) == "größe");
    CHECK(cut_to_width("\x1b[31mabc\x1b[0m", 2) == "\x1b[31mab\x1b[0m");
    CHECK(cut_to_width("abc", 0).empty());
    CHECK(lines_of("a\n\nb\n") == std::vector<std::string>{"a", "", "b"});
}

TEST_CASE("rates are of one run of the daemon only") {
    const ServiceStatus before = test::sample_status();
    CHECK(seconds_between(before, later(before, 0, 0)) == 2.0);
    CHECK_FALSE(seconds_between(before, before));
    ServiceStatus other = later(before, 0, 0);
    other.pid = 1;
    CHECK_FALSE(seconds_between(before, other));
    other = later(before, 0, 0);
    other.started += 1s;
    CHECK_FALSE(seconds_between(before, other));
    CHECK(per_second(10, 5, 1.0) == 0.0);
    CHECK(rate_text(12.34) == "12.3");
    CHECK(rate_text(std::nullopt) == "-");
}

TEST_CASE("top sums the groups of a topic and sorts by what was asked for") {
    set_colours(false);
    ServiceStatus before = test::sample_status();
    auto& topics = before.domains[0].topics;
    topics.push_back(topics[0]);
    topics.push_back(topics[0]);
    topics[2].topic = "rt/big";
    topics[2].disk_bytes = 1U << 30U;
    topics[3].topic = "rt/many";
    topics[3].writers = 9;
    const ServiceStatus now = later(before, 30, 10);
    const auto first = [&](TopOrder order) { return top_lines(before, now, order, 24, "").at(4); };
    CHECK_THAT(first(TopOrder::rate), Contains("/map") && Contains(" 15.0 ") && Contains(" 5.0 "));
    CHECK_THAT(first(TopOrder::bytes), Contains("/big") && Contains("1.0 GiB"));
    CHECK_THAT(first(TopOrder::writers), Contains("/many") && Contains(" 9 "));
    CHECK(order_by_key('b', TopOrder::rate) == TopOrder::bytes);
    CHECK(order_by_key('x', TopOrder::bytes) == TopOrder::bytes);
    CHECK(top_lines(before, now, TopOrder::rate, 5, "").size() == 5);
    CHECK(top_lines(before, now, TopOrder::rate, 1, "").size() == 1);
    CHECK(top_lines(before, now, TopOrder::rate, 24, "no answer").at(2) == "no answer");
    CHECK_THAT(top_lines(now, now, TopOrder::rate, 24, "").at(1), Contains("stored -/s"));
    // A foreign name cannot steer the terminal.
    for (const std::string& line : top_lines(before, now, TopOrder::rate, 24, ""))
        CHECK(line.find('\x1b') == std::string::npos);
}

TEST_CASE("status gives averages at first and rates of now when there was an earlier look") {
    set_colours(false);
    const ServiceStatus before = test::sample_status();
    const ServiceStatus now = later(before, 30, 10);
    CHECK_THAT(details_text(nullptr, before, {}),
               Contains("1.1 stored and 0.5 replayed per second, since the start"));
    CHECK_THAT(details_text(&before, now, {}),
               Contains("15.0 stored and 5.0 replayed per second\n"));
    std::vector<control::EventText> events(7);
    for (std::size_t i = 0; i < events.size(); ++i)
        events[i].line = "event=" + std::to_string(i);
    CHECK_THAT(details_text(nullptr, before, events),
               Contains("event=2\n") && Contains("event=6\n") && !Contains("event=1\n"));
}

TEST_CASE("the numbers of the headline add up") {
    // Each bit adds a topic that survives something else.
    const unsigned kinds = GENERATE(range(1U, 32U));
    ServiceStatus status;
    auto& topics = status.domains.emplace_back().topics;
    for (unsigned kind = 0; kind < 5; ++kind) {
        for (unsigned copy = 0; (kinds >> kind & 1U) != 0 && copy <= kind; ++copy) {
            TopicStatus& topic = topics.emplace_back();
            topic.topic = "rt/t" + std::to_string(topics.size());
            topic.retained_samples = kind == 0 ? 0 : 1;
            topic.crash_cover = kind == 1 || kind == 2;
            topic.until_launch_ends = kind == 2;
            topic.storage = kind == 4 ? StorageKind::disk : StorageKind::memory;
        }
    }
    const std::string headline = overview_of(status).headline;
    CAPTURE(headline);
    CHECK(std::stoul(headline) == topics.size());
    const std::regex part("([0-9]+) survive");
    std::size_t sum = 0;
    for (std::sregex_iterator one(headline.begin(), headline.end(), part), end; one != end; ++one)
        sum += std::stoul((*one)[1]);
    CHECK(sum == topics.size());
}

TEST_CASE("the screen begins with what counts, and fits every terminal") {
    set_colours(false);
    ServiceStatus status = test::sample_status();
    Overview overview = overview_of(status);
    CHECK(overview.headline ==
          "4 latched topics: 2 survive a reboot, 1 survives any node exit but no reboot, 1 "
          "survives nothing.");
    REQUIRE(overview.concerns.size() == 1);
    CHECK(overview.concerns[0].about == "/odd \\x1b[2J");
    status.config_in_force = false;
    status.domains[0].readers[0].cure = "request less";
    status.domains[0].topics[0].topic = "rt/" + std::string(100, 'x');
    overview = overview_of(status);
    CHECK(overview.concerns.size() == 3);
    // The daemon's own word: it may not read what root may.
    CHECK_THAT(overview.concerns[0].cure, Contains("sudo durabilityctl reload"));
    CHECK(overview.concerns[2].text == "/rviz gets nothing: ");
    for (const std::string& line : lines_of(overview_text(overview))) {
        CAPTURE(line);
        CHECK((line.size() <= screen_width || line.find(' ') == std::string::npos));
    }
    status = {};
    CHECK(overview_text(overview_of(status)) == "No latched topic has been seen yet.\n");
}

TEST_CASE("a topic survives what a late reader would still get it after") {
    TopicStatus topic;
    topic.topic = "rt/map";
    topic.retained_samples = 1;
    const auto survives = [&](TopicState state) {
        topic.state = state;
        return survival_of(topic);
    };
    for (const TopicState state : {TopicState::ok, TopicState::gone, TopicState::degraded})
        CHECK(survives(state) == Survival::reboot);
    for (const TopicState state : {TopicState::stored, TopicState::failed, TopicState::not_kept})
        CHECK(survives(state) == Survival::nothing);
    // The disk has taken nothing of it.
    topic.synced = false;
    CHECK(survives(TopicState::degraded) == Survival::node);
    topic.storage = StorageKind::memory;
    CHECK(survives(TopicState::ok) == Survival::node);
    topic.retained_samples = 0;
    CHECK(survives(TopicState::ok) == Survival::nothing);
}

TEST_CASE("each topic counts once, and has one line where the rules leave it out") {
    ServiceStatus status;
    DomainStatus& domain = status.domains.emplace_back();
    TopicStatus topic;
    topic.topic = "rt/map";
    topic.retained_samples = 1;
    domain.topics = {topic, topic};
    domain.topics[1].type = "another";
    topic.topic = "rt/costmap";
    topic.state = TopicState::stored;
    domain.topics.push_back(topic);
    topic.state = TopicState::not_kept;
    topic.retained_samples = 0;
    topic.publishers = 2;
    domain.not_kept = {topic};
    const Overview overview = overview_of(status);
    CHECK(overview.headline == "2 latched topics: 1 survives a reboot, 1 survives nothing.");
    REQUIRE(overview.topics.size() == 3);
    CHECK(overview.topics[0].state == TopicState::stored);
    CHECK(overview.topics[0].kept == "1");
    CHECK(overview.topics[0].publishers == 2);
}

TEST_CASE("programs in other domains of this machine are told from the ports they listen on") {
    const auto domains_of = [](std::initializer_list<std::uint16_t> ports) {
        std::vector<net::BoundSocket> sockets;
        for (const std::uint16_t port : ports)
            sockets.push_back({.port = port});
        return domains_in_use(sockets, "32768\t60999\n");
    };
    CHECK(domains_of({7400, 7410, 9150, 68}) == std::set<std::uint32_t>{0, 7});
    CHECK(domains_of({}).empty());
    // Domains 101, 102, 214 and 215: any program may have got the ports of the middle two.
    CHECK(domains_of({32650, 32900, 60900, 61150}) == std::set<std::uint32_t>{101, 215});

    ServiceStatus daemon;
    daemon.domains.emplace_back();
    const auto other = concerns_of({{0, 7}, ""}, daemon);
    REQUIRE(other.size() == 1);
    CHECK(other[0].text ==
          "A program on this machine uses DDS domain 7; the daemon serves domain 0.");
    CHECK_THAT(other[0].cure, Contains("`domains: [0, 7]`"));
    const auto own = concerns_of({{0}, "42"}, daemon);
    REQUIRE(own.size() == 1);
    CHECK(own[0].text == "ROS_DOMAIN_ID is 42 here; the daemon serves domain 0.");
    // It is stronger than the file.
    daemon.domains_origin = "command line";
    CHECK_THAT(concerns_of({{0, 7}, ""}, daemon)[0].cure,
               Contains("add `--domain 7` to the command line"));
    daemon.domains.emplace_back().domain = 7;
    CHECK(concerns_of({{0, 7}, "7"}, daemon).empty());
}

TEST_CASE("colours mark what is wrong and do not widen columns") {
    set_colours(true);
    Table table({{"A"}, {"B"}});
    table.add({"x", "y"}, Colour::red);
    CHECK(table.to_text() == "\x1b[1mA  B\x1b[0m\n\x1b[31mx  y\x1b[0m\n");
    set_colours(false);
    CHECK(table.to_text() == "A  B\nx  y\n");
}

TEST_CASE("moments are read as people write them") {
    REQUIRE(::setenv("TZ", "XST-2", 1) == 0);
    ::tzset();
    constexpr std::int64_t now = 1'700'000'000 * second;  // 2023-11-15 00:13:20 +0200
    CHECK(parse_since("10min", now) == now - 600 * second);
    for (const char* text : {"90 min", "1.5h", "1h30min", "5400sec"})
        CHECK(parse_since(text, now) == now - 5'400 * second);
    CHECK(parse_since("infinite", now) == 0);
    CHECK(parse_since("@1699999999", now) == 1'699'999'999 * second);
    CHECK(parse_since("2023-11-15 00:13:20", now) == now);
    CHECK(parse_since("2023-11-15T00:13:20", now) == now);
    CHECK(parse_since("2023-11-14T22:13:20Z", now) == now);
    CHECK(parse_since("2023-11-15", now) == now - 800 * second);
    CHECK(parse_since("00:13", now) == now - 20 * second);
    CHECK(parse_since("00:13:20", now) == now);
    for (const char* text : {"",
                             "soon",
                             "-1s",
                             "@",
                             "@-1",
                             "@99999999999999999999",
                             "@9999999999999",
                             "2023-13-01",
                             "2023-11-31",
                             "24:61",
                             "2023-11-15 ",
                             "2023-11-15 00:13:20 x"}) {
        CAPTURE(text);
        CHECK_FALSE(parse_since(text, now));
    }
    REQUIRE(::unsetenv("TZ") == 0);
    ::tzset();
}

TEST_CASE("a topic without a publisher is shown as kept, or as withheld with the keep command") {
    ServiceStatus status;
    TopicStatus& topic = status.domains.emplace_back().topics.emplace_back();
    topic.topic = "rt/map";
    topic.retained_samples = 1;
    topic.storage = StorageKind::memory;
    topic.state = TopicState::gone;
    topic.crash_cover = true;
    const auto screen = [&] { return overview_text(overview_of(status)); };
    const auto top = [&] { return top_lines(status, status, TopOrder::rate, 24, "").back(); };
    CHECK_THAT(screen(),
               Contains("kept, no publisher") && Contains("1 survives only a node crash"));
    CHECK_THAT(top(), Contains("kept, no publisher"));

    topic.withheld = true;
    topic.availability = Availability::crash_cover;
    topic.reason = "its publisher exited cleanly";
    CHECK_THAT(screen(),
               Contains("  withheld\n") &&
                   Contains("Withheld (/map): its publisher exited cleanly\n") &&
                   Contains("durabilityctl keep /map\n"));
    CHECK_THAT(top(), Contains("withheld"));
    CHECK_THAT(advice_for(topic), Contains("durabilityctl keep /map"));

    topic.topic = GENERATE(
        "rt/robot_description", "rt/r1/robot_description", "rt/emergency_stop", "rt/tf_static");
    topic.withheld = GENERATE(false, true);
    CHECK_THAT(screen() + advice_for(topic), !Contains("durabilityctl keep"));
}

}  // namespace view_test
