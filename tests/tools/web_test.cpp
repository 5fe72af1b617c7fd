// The parts of `durabilityctl web` that know no socket: what is answered to a request, what is
// remembered of a topic, and how a value is shown.
#include "durabilityctl/web/brief_value.hpp"
#include "durabilityctl/web/grid_picture.hpp"
#include "durabilityctl/web/server.hpp"
#include "durabilityctl/web/site.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <array>
#include <initializer_list>
#include <string>
#include <utility>

namespace web_test {

using namespace durability;
using namespace durability::ctl;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

constexpr WallTime noon{1'700'000'000s};

Guid guid(std::uint8_t number) {
    return {GuidPrefix{{1, 2, number}}, EntityId{0x103}};
}

WriterStatus publisher(std::uint8_t number, const std::string& topic, bool alive) {
    WriterStatus writer;
    writer.topic = topic;
    writer.guid = guid(number);
    writer.alive = alive;
    writer.owner.node = "/map_server";
    writer.retained_samples = 1;
    return writer;
}

ReaderStatus late_reader(std::uint8_t number, const std::string& topic) {
    ReaderStatus reader;
    reader.topic = topic;
    reader.guid = guid(number);
    reader.owner.program = "rviz2";
    reader.owed = reader.sent = 1;
    reader.state = "complete";
    return reader;
}

control::StatusReply reply_about(const std::string& topic) {
    control::StatusReply reply;
    reply.data.version = "1.2.3";
    reply.data.started = 1'699'999'000s;
    DomainStatus& domain = reply.data.domains.emplace_back();
    TopicStatus& status = domain.topics.emplace_back();
    status.topic = topic;
    status.type = "nav_msgs::msg::dds_::OccupancyGrid_";
    status.retained_samples = 1;
    domain.writers = {publisher(1, topic, true)};
    domain.readers = {late_reader(9, topic)};
    return reply;
}

WebAnswer answer(const Site& site,
                 const std::string& target,
                 const std::string& host = "localhost:7480",
                 const std::string& method = "GET") {
    auto given = site.answer({method, target, host}, noon);
    if (auto* later = std::get_if<Site::Later>(&given)) return (*later)();
    return std::get<WebAnswer>(given);
}

void learn(Site& site, const Result<control::StatusReply>& reply, WallTime now) {
    site.learn(reply, reply ? overview_of(reply->data) : Overview{}, {}, now);
}

std::string brief(const std::function<void(types::ValueSink&)>& tell) {
    std::string text;
    BriefValue value(text, SIZE_MAX);
    tell(value);
    return text;
}

void tell_numbers(types::ValueSink& sink, std::initializer_list<const char*> names) {
    sink.begin_members();
    for (const char* name : names) {
        sink.member(name);
        sink.scalar(1.5);
    }
    sink.end_members();
}

GridPicture draw(std::uint32_t width,
                 std::uint32_t height,
                 const Buffer& cells,
                 float resolution = 0.05F) {
    return picture_of({.frame = "map",
                       .resolution = resolution,
                       .width = width,
                       .height = height,
                       .cells = cells});
}

}  // namespace

TEST_CASE("a page of others that reaches this machine by name gets nothing") {
    const Site local(true);
    for (const char* host : {"localhost",
                             "LOCALHOST",
                             "LocalHost.:7480",
                             "localhost:7480",
                             "127.0.0.1:7480",
                             "127.1.2.3",
                             "[::1]:7480"}) {
        CAPTURE(host);
        CHECK(answer(local, "/", host).status == 200);
    }
    for (const char* host : {"",
                             ".",
                             "LOCALHOST.evil.example.",
                             "evil.example:7480",
                             "127.0.0.1.evil.example",
                             "localhost.evil.example",
                             "[::2]"}) {
        CAPTURE(host);
        CHECK(answer(local, "/", host).status == 421);
        CHECK(answer(local, "/api/overview", host).status == 421);
    }
    CHECK(answer(Site(false), "/", "robot7.local:7480").status == 200);
}

TEST_CASE("the page is for reading") {
    const Site site(true);
    CHECK_THAT(answer(site, "/").body, Contains("<title>What is kept</title>"));
    CHECK(answer(site, "/page.js").type == "text/javascript; charset=utf-8");
    CHECK(answer(site, "/", "localhost", "HEAD").status == 200);
    CHECK(answer(site, "/", "localhost", "POST").status == 405);
    for (const char* target :
         {"/../etc/passwd", "/api/", "/api/topic?", "/api/topic?0", "/api/topic?0/%4"})
        CHECK(answer(site, target).status == 404);
}

TEST_CASE("a topic is found by its path, whatever its name is") {
    std::string every_octet;
    for (int octet = 1; octet < 256; ++octet)
        every_octet += static_cast<char>(octet);
    for (const std::string& topic : {std::string("rt/map"), every_octet}) {
        Site site(true);
        learn(site, reply_about(topic), noon);
        const std::string path = path_of({0, topic});
        CHECK_THAT(answer(site, "/api/overview").body, Contains("\"path\":\"" + path + '"'));
        CHECK_THAT(answer(site, "/api/topic?" + path).body,
                   Contains("\"text\":\"got 1 of 1 message\""));
        CHECK_THAT(answer(site, "/api/topic?7" + path.substr(1)).body, Contains("\"groups\":[]"));
    }
    CHECK(path_of({0, "rt/map"}) == "0/rt/map");
}

TEST_CASE("the page suggests a command that is quoted once, for the shell") {
    control::StatusReply reply = reply_about("rt/it's;date");
    TopicStatus& topic = reply.data.domains.front().topics.front();
    topic.state = TopicState::gone;
    topic.crash_cover = topic.withheld = true;
    topic.availability = Availability::crash_cover;
    topic.type = "nav_msgs::msg::dds_::OccupancyGrid_";
    Site site(true);
    learn(site, reply, noon);
    const std::string in_json = R"(sudo durabilityctl keep '/it'\\''s;date')";
    CHECK_THAT(answer(site, "/api/topic?" + path_of({0, topic.topic})).body,
               Contains("run " + in_json + " to serve") && Contains("across reboots: " + in_json));
}

TEST_CASE("a daemon that is away leaves what was seen, and says why") {
    Site site(true);
    CHECK_THAT(answer(site, "/api/overview").body, Contains("The daemon has not answered yet."));
    learn(site, reply_about("rt/map"), noon);
    learn(site, fail(Errc::unavailable, "no daemon answers"), noon + 5s);
    CHECK_THAT(
        answer(site, "/api/overview").body,
        Contains("\"trouble\":\"no daemon answers\",\"at_ms\":1700000000000") && Contains("/map"));
}

TEST_CASE("who came and went is remembered, and what nobody saw is not made up") {
    Attendance attendance;
    ServiceStatus status = reply_about("rt/map").data;
    DomainStatus& domain = status.domains.front();
    domain.writers = {
        publisher(1, "rt/map", true), publisher(2, "rt/map", false), publisher(3, "rt/map", false)};
    control::EventText retired;
    retired.name = "WriterRetired";
    retired.wall_ns = (noon - 60s).time_since_epoch().count();
    retired.line = "event=WriterRetired topic=rt/map writer=" + to_string(guid(2)) + " retained=1";
    attendance.learn(status, {retired}, noon);
    domain.writers.front().alive = false;
    domain.readers = {late_reader(8, "rt/map")};
    status.started += 100s;
    attendance.learn(status, {}, noon + 9s);

    const auto publishers = attendance.publishers(0, "rt/map");
    REQUIRE(publishers.size() == 3);
    CHECK(publishers.at(guid(1)).from == std::nullopt);
    CHECK(publishers.at(guid(1)).until == noon);
    CHECK(publishers.at(guid(2)).until == noon - 60s);
    CHECK(publishers.at(guid(3)).until == std::nullopt);
    const auto readers = attendance.late_readers(0, "rt/map");
    REQUIRE(readers.size() == 2);
    CHECK(readers.at(guid(8)).from == noon + 9s);
    CHECK(readers.at(guid(8)).is_there);
    CHECK_FALSE(readers.at(guid(9)).is_there);
    CHECK(readers.at(guid(9)).until == noon);
    CHECK(attendance.runs().size() == 2);
    CHECK(attendance.publishers(0, "rt/ma").empty());
    CHECK(attendance.publishers(1, "rt/map").empty());
}

TEST_CASE("a crashed publisher and a short-lived reader have their true times") {
    Attendance attendance;
    ServiceStatus status = reply_about("rt/map").data;
    attendance.learn(status, {}, noon);
    DomainStatus& domain = status.domains.front();
    domain.writers.front().owner.end = "crash";
    domain.writers.front().owner.end_time = (noon + 1s).time_since_epoch();
    ReaderStatus& reader = domain.departed_readers.emplace_back(late_reader(8, "rt/map"));
    reader.match_time = (noon + 2s).time_since_epoch();
    reader.owner.end_time = (noon + 3s).time_since_epoch();
    attendance.learn(status, {}, noon + 9s);

    const Visit publisher = attendance.publishers(0, "rt/map").at(guid(1));
    CHECK_FALSE(publisher.is_there);
    CHECK(publisher.until == noon + 1s);
    const Visit departed = attendance.late_readers(0, "rt/map").at(guid(8));
    CHECK_FALSE(departed.is_there);
    CHECK(departed.from == noon + 2s);
    CHECK(departed.until == noon + 3s);
}

TEST_CASE("of those that are gone the latest are remembered") {
    Attendance attendance;
    ServiceStatus status = reply_about("rt/map").data;
    for (int i = 0; i < Attendance::most_gone + 100; ++i) {
        ReaderStatus reader = late_reader(9, "rt/map");
        reader.guid.entity = EntityId{static_cast<std::uint32_t>(i)};
        status.domains.front().readers = {reader};
        attendance.learn(status, {}, noon + std::chrono::seconds{i});
    }
    const auto readers = attendance.late_readers(0, "rt/map");
    CHECK(readers.size() == Attendance::most_gone + 1);
    CHECK(readers.begin()->second.until == noon + 99s);
}

TEST_CASE("numbers that belong together stand in one line, and what is long is cut") {
    const std::string pose = brief([](types::ValueSink& sink) {
        sink.begin_members();
        sink.member("header");
        sink.begin_members();
        sink.member("stamp");
        tell_numbers(sink, {"sec", "nanosec"});
        sink.member("frame_id");
        sink.scalar("map");
        sink.end_members();
        sink.member("parts");
        sink.begin_elements();
        tell_numbers(sink, {"x", "yes"});
        tell_numbers(sink, {"x", "yes"});
        sink.end_elements();
        sink.member("data");
        sink.begin_elements();
        for (std::int64_t i = 0; i < 100; ++i)
            sink.scalar(i);
        sink.end_elements();
        sink.member("none");
        sink.begin_elements();
        sink.end_elements();
        sink.member("text");
        sink.scalar("<a>\n  <b/>\x1b");
        sink.end_members();
    });
    CHECK(pose ==
          "header:\n"
          "  stamp: {sec: 1.5, nanosec: 1.5}\n"
          "  frame_id: map\n"
          "parts:\n"
          "- {x: 1.5, 'yes': 1.5}\n"
          "- {x: 1.5, 'yes': 1.5}\n"
          "data: [0, 1, 2, 3, 4, 5, 6, 7, ...]  # 100 elements\n"
          "none: []\n"
          "text: |\n"
          "  <a>\n"
          "    <b/>\n");
    const std::string wide = brief([](types::ValueSink& sink) {
        sink.begin_members();
        sink.member("many");
        tell_numbers(sink, {"a", "b", "c", "d", "e", "f", "g", "h", "i"});
        sink.member("text");
        sink.scalar(std::string(100'000, 'x'));
        sink.end_members();
    });
    CHECK_THAT(wide,
               Contains("many:\n  a: 1.5\n  b: 1.5\n") && Contains("  i: 1.5\ntext: |\n  xxx"));
    CHECK(wide.size() < 5'000);
}

TEST_CASE("a map is drawn as small as a page needs it") {
    constexpr std::uint8_t unknown = 255;
    const GridPicture small = draw(3, 2, {unknown, 0, 100, 50, 99, 9, 100, 100});
    CHECK(small.width == 3);
    CHECK(small.cells == " 09590");
    const GridPicture large = draw(800, 2, {0, 100, unknown, unknown, unknown, 40});
    CHECK(large.width == 400);
    CHECK(large.height == 1);
    CHECK(large.cells.substr(0, 4) == "9 4 ");
    // Whatever a message claims to be.
    CHECK(draw(0, 5, {1}).cells.empty());
    CHECK(draw(UINT32_MAX, UINT32_MAX, {1}).cells.size() == 400 * 400);
}

TEST_CASE("the pictures of versions share one scale, and keep a wall of one cell") {
    const std::size_t wall = GENERATE(0U, 1U, 777U, 1'599U);
    Buffer floor(1'600 * 800, 0);
    for (std::size_t row = 0; row < 800; ++row)
        floor[row * 1'600 + wall] = 100;
    // 80 m, 20 m in finer cells, 20 m in coarser ones, and no map.
    std::array pictures{draw(1'600, 800, floor),
                        draw(800, 800, {}, 0.025F),
                        draw(80, 80, {}, 0.25F),
                        GridPicture{}};
    share_scale(pictures);
    CHECK(pictures[0].width == 160);
    CHECK(std::ranges::count(pictures[0].cells, '9') == 80);
    CHECK(pictures[1].width == 40);
    CHECK(pictures[2].width == 40);
    CHECK(pictures[3].cells.empty());
}

TEST_CASE("where to listen is an address, with a port if wanted") {
    for (const auto& [text, address, port] :
         std::initializer_list<std::tuple<std::string, std::string, int>>{
             {"127.0.0.1", "127.0.0.1", 7'480},
             {"0.0.0.0:80", "0.0.0.0", 80},
             {"[::1]", "::1", 7'480},
             {"[::]:0", "::", 0}}) {
        CAPTURE(text);
        const auto at = parse_listen(text);
        REQUIRE(at);
        CHECK(at->address == address);
        CHECK(at->port == port);
        CHECK(is_loopback(*at) == (address == "127.0.0.1" || address == "::1"));
    }
    for (const char* text :
         {"robot7", "127.0.0.1:", "127.0.0.1:99999", "127.0.0.1:80x", "[::1]80", "7480"}) {
        CAPTURE(text);
        const auto at = parse_listen(text);
        REQUIRE_FALSE(at);
        CHECK_THAT(at.error().text(), Contains(text) && Contains("127.0.0.1:7480"));
    }
}

}  // namespace web_test
