// `durabilityctl web` beside a real daemon: what it answers over a connection, and what a browser
// makes of it.
#include "browser.hpp"
#include "harness.hpp"

#include "support/places.hpp"
#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstdlib>
#include <fstream>
#include <functional>
#include <random>
#include <thread>

#include <arpa/inet.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/utsname.h>

namespace durability::interop::web_test {
namespace {

using Catch::Contains;
using test::Process;

// A room with a table, as a node of ROS 2 sends it.
std::string occupancy_grid(std::uint32_t aisle) {
    constexpr std::uint32_t side = 40;
    std::string message{'\0', std::endian::native == std::endian::little, '\0', '\0'};
    const auto put = [&message](auto... values) {
        (message.append(reinterpret_cast<const char*>(&values), sizeof values), ...);
    };
    put(7, 0, 4, std::array{'m', 'a', 'p', '\0'}, 7, 0, 0.05F, side, side, 0);
    put(-1.0, -1.0, 0.0, 0.0, 0.0, 0.0, 1.0, side * side);
    for (std::uint32_t i = 0; i < side * side; ++i) {
        const auto from_wall =
            std::min({i % side, i / side, side - 1 - i % side, side - 1 - i / side});
        message += from_wall == 0 || from_wall > aisle ? '\x64' : '\0';
    }
    return message;
}

// The server of the page, on a machine without ROS 2. File modes hold for it also as root.
class Web {
  public:
    explicit Web(const World& world)
        : process_({"setpriv",
                    {"--bounding-set=-dac_override,-dac_read_search",
                     test::program_path("durabilityctl"),
                     "web",
                     "--listen",
                     "127.0.0.1:0",
                     "--socket",
                     (world.directory() / "run/control.sock").string()},
                    {"AMENT_PREFIX_PATH=" + world.directory().string()}}) {
        const auto line = process_.wait_line("http://127.0.0.1:", patience);
        REQUIRE(line);
        address_ = *line;
    }
    [[nodiscard]] const std::string& address() const { return address_; }
    [[nodiscard]] std::string port() const {
        return address_.substr(17, address_.find('/', 17) - 17);
    }
    // Without its last slash.
    [[nodiscard]] std::string path() const { return address_.substr(address_.find('/', 17), 33); }
    Process& process() { return process_; }

    // What comes back for a request, to its end.
    [[nodiscard]] std::string send(const std::string& request) const {
        const UniqueFd connection(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
        sockaddr_in server{};
        server.sin_family = AF_INET;
        server.sin_port = htons(static_cast<std::uint16_t>(std::stoi(port())));
        server.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        const timeval longest{60, 0};
        ::setsockopt(connection.get(), SOL_SOCKET, SO_RCVTIMEO, &longest, sizeof longest);
        REQUIRE(::connect(connection.get(),
                          reinterpret_cast<const sockaddr*>(&server),
                          sizeof server) == 0);
        REQUIRE(::send(connection.get(), request.data(), request.size(), MSG_NOSIGNAL) > 0);
        std::string answer;
        std::array<char, 4'096> part{};
        for (ssize_t size = 0; (size = ::recv(connection.get(), part.data(), part.size(), 0)) > 0;)
            answer.append(part.data(), static_cast<std::size_t>(size));
        return answer;
    }
    [[nodiscard]] std::string get(const std::string& target) const {
        return send(fmt::format("GET {} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n",
                                path() + target));
    }
    // The same once it contains all of that, or when patience ends.
    [[nodiscard]] std::string get_until(const std::string& target, const Words& expected) const {
        const auto deadline = std::chrono::steady_clock::now() + patience;
        while (true) {
            std::string answer = get(target);
            const bool is_whole = std::ranges::all_of(expected, [&](const std::string& text) {
                return answer.find(text) != std::string::npos;
            });
            if (is_whole || std::chrono::steady_clock::now() > deadline) return answer;
            std::this_thread::sleep_for(100ms);
        }
    }

  private:
    Process process_;
    std::string address_;
};

constexpr std::string_view all_latched = "  - { topic: /*, serve: transient_local }\n";

// A node that latches a map, and is killed when the daemon has it.
void publish_map(const World& world, std::uint32_t aisle = 15, const std::string& robot = "") {
    const std::string file = (world.directory() / "map.cdr").string();
    std::ofstream(file, std::ios::binary) << occupancy_grid(aisle);
    const auto node = world.publisher(Vendor::fastdds,
                                      {"--topic",
                                       robot.empty() ? "rt/map" : "rt/" + robot + "/map",
                                       "--type-name",
                                       "nav_msgs::msg::dds_::OccupancyGrid_",
                                       "--type-information",
                                       "no",
                                       "--durability",
                                       "transient_local",
                                       "--history",
                                       "keep_last:1",
                                       "--count",
                                       "1",
                                       "--payload",
                                       file,
                                       "--node",
                                       robot + "map_server"});
    CHECK(not_acknowledged(*node) == "");
    const std::string name = "/" + robot + "map_server";
    CHECK_THAT(run_tool_until(world, {"writers"}, {name}), Contains(name));
    meet(*node, Fate::killed);
}

std::unique_ptr<Process> read_map_late(const World& world) {
    auto reader = world.subscriber(Vendor::cyclone,
                                   {"--topic",
                                    "rt/map",
                                    "--type-name",
                                    "nav_msgs::msg::dds_::OccupancyGrid_",
                                    "--type-information",
                                    "no",
                                    "--durability",
                                    "transient_local",
                                    "--expect",
                                    "1",
                                    "--stay"});
    CHECK(reader->wait_line("COMPLETE", patience));
    return reader;
}

TEST_CASE("a page tells of a topic what it is, who published it and who got it late",
          "[web][quick][cpu:5]") {
    World world(all_latched);
    world.start_daemon();
    Web web(world);
    publish_map(world);
    const auto reader = read_map_late(world);

    const std::string id = fmt::format("{}/rt/map", world.domain());
    CHECK_THAT(web.get_until("/api/overview", {"\"late_readers\":1"}),
               Contains("HTTP/1.1 200 OK\r\n") &&
                   Contains("1 latched topic: 1 survives a reboot") &&
                   Contains(fmt::format(
                       "{{\"path\":\"{}\",\"name\":\"/map\",\"survives\":\"reboot\"", id)));
    CHECK_THAT(web.get_until("/api/topic?" + id, {"got 1 of 1 message", "\"is_there\":false"}),
               Contains("\"name\":\"/map_server\"") && Contains("got 1 of 1 message") &&
                   Contains("\"type\":\"nav_msgs/msg/OccupancyGrid\""));
    CHECK_THAT(web.get("/api/messages?" + id),
               Contains("frame_id: map\\n") && Contains("# 1600 elements") &&
                   Contains("\"grid\":{\"width\":40,\"height\":40,\"cells\":\"9999"));

    world.stop_daemon();
    CHECK_THAT(web.get_until("/api/overview", {"no daemon listens"}),
               Contains("no daemon listens") && Contains("/map"));
    world.start_daemon();
    const std::string back = web.get_until("/api/topic?" + id, {"\"trouble\":\"\""});
    CHECK_THAT(back, Contains("\"runs\":[{") && Contains("},{\"from_ms\""));
    world.stop_daemon();
}

TEST_CASE("the server of the page refuses what it is not for, and ends when it is told", "[web]") {
    const World world;
    Web web(world);
    CHECK_THAT(web.get("/"),
               Contains("Content-Security-Policy: default-src 'none'; script-src 'self'") &&
                   Contains("</html>"));
    CHECK_THAT(web.get_until("/api/overview", {"no daemon listens"}),
               Contains("no daemon listens"));
    CHECK_THAT(
        web.send("GET /api/overview HTTP/1.1\r\nHost: evil.example\r\nConnection: close\r\n\r\n"),
        Contains("HTTP/1.1 421 ") && !Contains("headline"));
    CHECK_THAT(web.send("HEAD " + web.path() +
                        "/ HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"),
               Contains("200 OK") && Contains("Content-Length: ") && !Contains("html>"));
    CHECK_THAT(web.send("DELETE / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"),
               Contains("HTTP/1.1 405 "));
    CHECK(web.send("GET / HTTP/1.1\r\nHost: " + std::string(20'000, 'x') + "\r\n\r\n") == "");

    Process second(
        {test::program_path("durabilityctl"), {"web", "--listen", "127.0.0.1:" + web.port()}, {}});
    REQUIRE(second.wait(patience));
    CHECK_THAT(
        second.output(),
        Contains("another program listens at 127.0.0.1:" + web.port() + "; name another port"));
    web.process().kill(SIGTERM);
    const auto ended = web.process().wait(patience);
    REQUIRE(ended);
    CHECK(ended->status == 0);
}

TEST_CASE("only the address that web has printed opens the page", "[web]") {
    const World world;
    const Web web(world);
    const Web other(world);
    CHECK_THAT(web.address(), Catch::Matches("http://127.0.0.1:[0-9]+/[0-9a-f]{32}/"));
    for (const std::string& path :
         {std::string(), other.path(), web.path().substr(0, 32), web.path() + "0"}) {
        for (const char* target : {"/", "/page.js", "/api/overview", "/api/messages?0/rt/map"}) {
            CHECK_THAT(
                web.send(fmt::format("GET {}{} HTTP/1.0\r\nHost: localhost\r\n\r\n", path, target)),
                Contains(" 403 ") && !Contains(web.path()));
        }
    }
}

bool lacks_browser() {
    const bool is_installed = Browser::is_installed();
    if (!is_installed) test::skip_test("chromium is not installed");
    return !is_installed;
}

std::string page_of(const World& world, const Web& web, std::string_view topic = "rt/map") {
    return fmt::format("{}#/topic/{}/{}", web.address(), world.domain(), topic);
}

// Both pages follow the server once a second, so they must meet.
void check_equals_fresh(Browser& browser, Browser::Page& open) {
    Browser::Page fresh(browser, open.evaluate("location.href"));
    const std::string all = "document.title + document.body.innerHTML";
    std::string ours;
    std::string theirs;
    std::ignore = test::wait_until(
        [&] { return (ours = open.evaluate(all)) == (theirs = fresh.evaluate(all)); }, patience);
    REQUIRE(ours == theirs);
}

// What sticks out of the window, the cells that overlap, the names that break within a word, and
// the pictures that are too high.
void check_layout(Browser::Page& page) {
    for (const int width : {390, 768, 1'200}) {
        page.resize(width, 900);
        CAPTURE(width);
        CHECK(page.evaluate(R"((() => {
            const all = (selector) => [...document.querySelectorAll(selector)];
            const range = (node) => { const one = new Range(); one.selectNodeContents(node); return one; };
            const cells = all('td').slice(0, 100).map((cell) => range(cell).getBoundingClientRect());
            const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
            return [
                document.documentElement.scrollWidth > innerWidth && 'scrolls sideways',
                cells.some((a, i) => cells.slice(0, i).some((b) => overlap(a, b))) && 'overlap',
                all('td a').some((a) => [...a.childNodes].some((part) => !/ /.test(part.data) && range(part).getClientRects().length > 1)) && 'broken name',
                all('img').some((picture) => picture.height > 500) && 'high picture',
            ].filter((fault) => fault).join() || 'fits';
        })())") == "fits");
    }
}

void import_map(const World& world, const std::string& topic, int width, int height, char shade) {
    std::ofstream(world.directory() / "m.pgm", std::ios::binary)
        << fmt::format("P5\n{} {}\n255\n", width, height)
        << std::string(static_cast<std::size_t>(width) * static_cast<std::size_t>(height), shade);
    std::ofstream(world.directory() / "m.yaml")
        << "{image: m.pgm, resolution: 0.05, origin: [0, 0, 0], negate: 0, occupied_thresh: 0.65, "
           "free_thresh: 0.2}";
    REQUIRE_THAT(run_tool(world,
                          {"import",
                           world.directory() / "m.yaml",
                           "--topic",
                           topic,
                           "--domain",
                           std::to_string(world.domain())}),
                 Contains("imported"));
}

TEST_CASE("a crashed publisher whose map was replaced has ended before its lease", "[web]") {
    World world(all_latched);
    world.start_daemon();
    publish_map(world, 1);
    publish_map(world, 2);
    nlohmann::json replaced;
    REQUIRE(test::wait_until(
        [&] {
            const auto status = nlohmann::json::parse(ask_daemon(world, {"writers"}));
            for (const nlohmann::json& writer : status.at("writers")) {
                if (writer.at("retained_samples") == 0) replaced = writer;
            }
            return !replaced.is_null();
        },
        patience));
    CAPTURE(replaced.dump());
    REQUIRE(replaced.at("alive") == true);  // the lease of Fast DDS lasts 20 s
    CHECK(replaced.contains("end_time_ns"));
    CHECK_THAT(run_tool(world, {"writers", "--wide"}), Contains(" away "));
}

TEST_CASE("an open page equals a fresh one after each event of a day", "[web][cpu:50]") {
    if (lacks_browser()) return;
    // NOLINTNEXTLINE(concurrency-mt-unsafe)
    const char* const seed = std::getenv("DURABILITYD_SIM_SEED");
    std::mt19937 random(seed == nullptr ? 1U : static_cast<unsigned>(std::stoul(seed)));
    World world(all_latched);
    world.start_daemon();
    const Web web(world);
    Browser browser;
    Browser::Page topics(browser, web.address());
    Browser::Page map(browser, page_of(world, web));
    std::uint32_t aisle = 1;
    const auto publish = [&] {
        const std::string newest = "document.querySelector('#messages img')?.src ?? ''";
        const std::string before = map.evaluate(newest);
        publish_map(world, ++aisle);
        const auto shows_another = [&] {
            const std::string now = map.evaluate(newest);
            return now.starts_with("data:") && now != before;
        };
        CHECK(test::wait_until(shows_another, patience));
    };
    publish();
    publish();
    std::vector<std::pair<std::string, std::function<void()>>> events{
        {"another run crashes", publish},
        {"pin",
         [&] {
             run_tool(world, {"pin", "/map"});
             CHECK_THAT(map.text_with("pinned"), Contains("pinned"));
         }},
        {"a short-lived subscriber",
         [&] {
             meet(*read_map_late(world), Fate::ended);
             CHECK_THAT(map.text_with("got 1 of 1"), Contains("got 1 of 1"));
         }},
        {"the daemon is down",
         [&] {
             world.stop_daemon();
             CHECK_THAT(map.text_with("no daemon listens"), Contains("is durabilityd running?"));
             check_equals_fresh(browser, map);
             CHECK_THAT(map.text_with("Version 1"),
                        Contains("Version 1") && Contains("frame_id: map"));
             world.start_daemon();
         }},
        {"a reboot, and another map",
         [&] {
             world.kill_daemon();
             std::filesystem::remove_all(world.directory() / "run");
             world.start_daemon();
             publish();
         }},
        {"a lost request", [&] {
             map.evaluate(R"((window.works = fetch, fetch = (url, options) =>
                 url.includes('messages') ? Promise.reject(new Error()) : works(url, options)))");
             CHECK_THAT(map.text_with("does not answer"), Contains("does not answer"));
             publish_map(world, ++aisle);
             map.evaluate("fetch = works");
         }}};
    std::ranges::shuffle(events, random);
    events.emplace_back("purge", [&] {
        run_tool(world, {"purge", "/map", "--pinned", "--yes"});
        CHECK_THAT(map.text_with("No message is stored"), !Contains("Version 1"));
    });
    for (const auto& [name, happen] : events) {
        CAPTURE(name);
        happen();
        check_equals_fresh(browser, map);
        check_equals_fresh(browser, topics);
    }
}

TEST_CASE("a browser shows a crashed node, its map, and who has got that", "[web][cpu:50]") {
    if (lacks_browser()) return;
    World world(all_latched);
    world.start_daemon();
    const Web web(world);
    Browser browser;
    Browser::Page page(browser, web.address());
    publish_map(world);
    const auto reader = read_map_late(world);
    CHECK_THAT(page.text_with("/map_server crashed "),
               Contains("1 latched topic: 1 survives a reboot") && Contains("To drop it"));
    check_layout(page);
    page.evaluate("document.querySelector('td a').click()");
    CHECK_THAT(page.text_with("got 1 of 1 message"),
               Contains("got 1 of 1 message") && Contains(" until "));
    CHECK(page.evaluate_until("document.querySelector('#messages img').naturalWidth", "40") ==
          "40");
    utsname machine{};
    REQUIRE(::uname(&machine) == 0);
    CHECK(page.evaluate("document.title") ==
          fmt::format("/map · What is kept on {}", machine.nodename));
    check_layout(page);

    const std::string contrast = R"((() => {
        const light = (colour) => colour.match(/\d+/g).slice(0, 3).reduce((sum, part) => sum + part / 3, 0);
        const style = getComputedStyle(document.body);
        const difference = light(style.color) - light(style.backgroundColor);
        return difference > 150 ? 'dark' : difference < -150 ? 'light' : 'unreadable';
    })())";
    for (const char* scheme : {"dark", "light"}) {
        page.call("Emulation.setEmulatedMedia",
                  {{"features", {{{"name", "prefers-color-scheme"}, {"value", scheme}}}}});
        CHECK(page.evaluate_until(contrast, scheme) == scheme);
    }
}

TEST_CASE("the page sums up many crashes, and names a missing permission", "[web][cpu:50]") {
    if (lacks_browser()) return;
    World world(all_latched);
    world.start_daemon();
    const Web web(world);
    Browser browser;
    Browser::Page page(browser, web.address());
    for (const char* const robot : {"a", "b", "c", "d", "e"})
        publish_map(world, 15, robot);
    CHECK_THAT(
        page.text_with("5 nodes have ended"),
        Contains("5 nodes have ended") && Contains(" and 2 more") && !Contains("To drop it"));
    page.evaluate("document.querySelector('#rescues summary').click()");
    CHECK_THAT(page.text_with("To drop it"), Contains("To drop it"));
    page.evaluate("document.querySelector('#rescues summary').click()");

    const std::filesystem::path socket = world.directory() / "run/control.sock";
    std::filesystem::permissions(socket, std::filesystem::perms::none);
    CHECK_THAT(page.text_with("Permission denied"), Contains("Permission denied"));
    std::filesystem::permissions(socket, std::filesystem::perms::owner_all);
    check_equals_fresh(browser, page);
}

TEST_CASE("every topic and key and version can be found on the page", "[web][cpu:50]") {
    if (lacks_browser()) return;
    World world("  - { topic: '*', serve: transient_local, storage: disk, versions: 20 }\n");
    world.add_daemon_options({"--domain", "99"});
    world.start_daemon();
    const std::string floor = "/warehouse_north/robot_17/slam_toolbox/floor_";
    for (int topic = 0; topic < 12; ++topic)
        import_map(world, fmt::format("{}{}/map", floor, topic), 10, 10, 0);
    for (int version = 1; version <= 15; ++version) {
        import_map(world, "/map", 20 + version, 6'000, 0);
        if (version == 2)
            run_tool(world, {"pin", "/map", "1", "--domain", std::to_string(world.domain())});
    }
    const auto table = world.publisher(Vendor::cyclone,
                                       {"--topic",
                                        "Table",
                                        "--type",
                                        "keyed",
                                        "--durability",
                                        "transient_local",
                                        "--keys",
                                        "5000",
                                        "--count",
                                        "5000",
                                        "--size",
                                        "1"});
    REQUIRE(not_acknowledged(*table).empty());
    const Web web(world);
    Browser browser;

    Browser::Page topics(browser, web.address());
    CHECK_THAT(topics.text_with("floor_11"), Contains("floor_11"));
    check_layout(topics);
    topics.type_into("#find", "FLOOR_7");
    CHECK(topics.evaluate("document.querySelectorAll('tbody tr').length") == "1");
    check_equals_fresh(browser, topics);

    Browser::Page keys(browser, page_of(world, web, "Table"));
    CHECK_THAT(keys.text_with("and 4990 older"), Contains("and 4990 older"));
    keys.evaluate("document.querySelector('#latest p a').click()");
    CHECK_THAT(keys.text_with("and 4890 older"), Contains("and 4890 older"));
    keys.type_into("#find", "id: 1234");
    CHECK(keys.evaluate_until("document.querySelectorAll('.message').length === 1", "true") ==
          "true");
    CHECK_THAT(keys.text_with("id: 1234"), Contains("id: 1234"));

    Browser::Page map(browser, page_of(world, web));
    const std::string command =
        fmt::format("durabilityctl --domain {} rollback /map 1\n", world.domain());
    CHECK_THAT(map.text_with(command),
               Contains(command) && Contains("Version 1 pinned") && Contains("Show the map"));
    check_layout(map);
    map.evaluate("document.querySelector('#versions li:last-child img').click()");
    CHECK(map.evaluate_until("document.querySelector('#picture img').naturalHeight", "2000") ==
          "2000");
    CHECK_THAT(
        run_tool(world, {"--domain", std::to_string(world.domain()), "rollback", "/map", "1"}),
        Contains("version 1"));
}

}  // namespace
}  // namespace durability::interop::web_test
