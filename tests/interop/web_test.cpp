// `durabilityctl web` beside a real daemon: what it answers over a connection, and what a browser
// makes of it.
#include "harness.hpp"

#include "support/file_content.hpp"
#include "support/places.hpp"
#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstdlib>
#include <fstream>
#include <initializer_list>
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

// The server of the page, on a machine without ROS 2.
class Web {
  public:
    explicit Web(const World& world)
        : process_({test::program_path("durabilityctl"),
                    {"web",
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
void publish_map(const World& world, std::uint32_t aisle = 15) {
    const std::string file = (world.directory() / "map.cdr").string();
    std::ofstream(file, std::ios::binary) << occupancy_grid(aisle);
    const auto node = world.publisher(Vendor::fastdds,
                                      {"--topic",
                                       "rt/map",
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
                                       "map_server"});
    CHECK(not_acknowledged(*node) == "");
    CHECK_THAT(run_tool_until(world, {"writers"}, {"/map_server"}), Contains("/map_server"));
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

// What a browser has after it loaded the page; or a picture of it, in a file.
std::string open_in_browser(const World& world, const std::string& address, Words options) {
    const std::string profile = (world.directory() / "profile").string();
    options.insert(options.end(),
                   {"--headless=new",
                    "--no-sandbox",
                    "--disable-gpu",
                    "--disable-dev-shm-usage",
                    "--disable-background-networking",
                    "--no-first-run",
                    "--hide-scrollbars",
                    "--virtual-time-budget=4000",
                    "--user-data-dir=" + profile,
                    address});
    Process browser({"chromium", std::move(options), {"HOME=" + profile}});
    return browser.wait(patience) ? browser.output() : "chromium does not end";
}

std::string browse(const World& world, const Web& web, const std::string& page, Words options) {
    return open_in_browser(world, web.address() + page, std::move(options));
}

// Lays out what the browser has drawn in a frame of 400 px, with a long name in place of /map.
// Reports each element that sticks out, and each pair of cells that overlap.
std::string layout_at_400_px(const World& world, std::string drawn) {
    drawn = drawn.substr(drawn.find("<body>"));
    drawn.resize(drawn.find("</body>"));
    drawn.replace(drawn.find(">/map<"), 6, ">/warehouse_north/robot_17/slam_toolbox/map_updates<");
    std::ofstream(world.directory() / "page.html")
        << "<!doctype html><meta charset=utf-8><style>"
        << test::content_of(test::source_path("tools/durabilityctl/web/page.css")) << "</style>"
        << drawn << R"(<script>
        const boxOf = one => { const r = new Range(); r.selectNodeContents(one); return r.getBoundingClientRect(); };
        const faults = [...document.querySelectorAll('main *:not(thead *)')]
            .filter(one => one.getBoundingClientRect().right > 400).map(one => one.tagName);
        const cells = [...document.querySelectorAll('td')].map(boxOf);
        cells.forEach((a, i) => cells.slice(0, i).forEach(b => {
            if (a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom) faults.push('overlap');
        }));
        parent.postMessage(`${innerWidth} px: ${faults.join(' ') || 'fits'}`, '*');</script>)";
    std::ofstream(world.directory() / "frame.html")
        << "<script>onmessage = event => { document.title = event.data; };</script>"
           "<iframe src=page.html width=400 height=2000></iframe>";
    return open_in_browser(
        world, "file://" + (world.directory() / "frame.html").string(), {"--dump-dom"});
}

TEST_CASE("a browser shows the versions of a map side by side", "[web][cpu:50]") {
    if (std::system("command -v chromium >/dev/null") != 0) {  // NOLINT(concurrency-mt-unsafe)
        test::skip_test("chromium is not installed");
        return;
    }
    World world(all_latched);
    world.start_daemon();
    const Web web(world);
    publish_map(world, 5);
    publish_map(world);
    CHECK_THAT(run_tool_until(world, {"history", "/map"}, {"\n1 "}), Contains("\n1 "));
    const std::string id = fmt::format("{}/rt/map", world.domain());
    CHECK_THAT(web.get_until("/api/messages?" + id, {"Version 1"}), Contains("rollback /map 1"));
    const std::string drawn = browse(world, web, "#/topic/" + id, {"--dump-dom"});
    REQUIRE_THAT(drawn, Contains("id=\"versions\""));
    const std::string cards = drawn.substr(drawn.find("id=\"versions\""));
    CHECK_THAT(cards.substr(0, cards.find("Version 1")),
               Contains("Current") && Contains("<canvas"));
    CHECK_THAT(cards.substr(cards.find("Version 1")), Contains("<canvas"));
    CHECK_THAT(layout_at_400_px(world, drawn), Contains("<title>400 px: fits</title>"));
}

TEST_CASE("a browser shows the topics, and one of them with its map", "[web][cpu:100]") {
    if (std::system("command -v chromium >/dev/null") != 0) {  // NOLINT(concurrency-mt-unsafe)
        test::skip_test("chromium is not installed");
        return;
    }
    World world(all_latched);
    world.start_daemon();
    const Web web(world);
    publish_map(world);
    const auto reader = read_map_late(world);
    const std::string id = fmt::format("{}/rt/map", world.domain());
    CHECK_THAT(web.get_until("/api/topic?" + id, {"got 1 of 1 message"}), Contains("got 1 of 1"));

    const std::string topics = browse(world, web, "", {"--dump-dom"});
    CHECK_THAT(
        topics,
        Contains("<h1 tabindex=\"-1\">/map_server crashed ") &&
            Contains(
                "<h2 aria-live=\"polite\" tabindex=\"-1\">1 latched topic: 1 survives a reboot") &&
            Contains("<a href=\"#/topic/" + id + "\">/map</a>"));
    utsname machine{};
    REQUIRE(::uname(&machine) == 0);
    const std::string topic = browse(world, web, "#/topic/" + id, {"--dump-dom"});
    CHECK_THAT(
        topic,
        Contains(fmt::format("<title>/map · What is kept on {}</title>", machine.nodename)) &&
            Contains("<canvas width=\"40\" height=\"40\"") &&
            Contains("<strong>/map_server</strong>") && Contains("got 1 of 1 message"));

    for (const std::string& drawn : {topics, topic})
        CHECK_THAT(layout_at_400_px(world, drawn), Contains("<title>400 px: fits</title>"));

    // A run with DURABILITYD_PICTURES=FOLDER leaves them there, to be looked at.
    const char* const folder =
        std::getenv("DURABILITYD_PICTURES");  // NOLINT(concurrency-mt-unsafe)
    const std::filesystem::path pictures = folder == nullptr ? world.directory() : folder;
    for (const auto& [form, size] :
         {std::pair{"phone", "390,844"}, std::pair{"desktop", "1200,900"}}) {
        for (const auto& [scheme, number] : {std::pair{"dark", 0}, std::pair{"light", 1}}) {
            for (const auto& [name, page] :
                 {std::pair{"topics", std::string()}, std::pair{"map", "#/topic/" + id}}) {
                const auto file = pictures / fmt::format("{}-{}-{}.png", name, form, scheme);
                CAPTURE(file.string());
                const std::string said =
                    browse(world,
                           web,
                           page,
                           {fmt::format("--window-size={}", size),
                            fmt::format("--blink-settings=preferredColorScheme={}", number),
                            "--screenshot=" + file.string()});
                CAPTURE(said);
                REQUIRE(std::filesystem::exists(file));
                // An empty page has less.
                CHECK(std::filesystem::file_size(file) > 15'000);
            }
        }
    }
    world.stop_daemon();
}

}  // namespace
}  // namespace durability::interop::web_test
