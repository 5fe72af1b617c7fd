// Discovery servers, dropped output and stalled endpoints in each view of the program, and requests
// to the web page as browsers send them.
#include "base/unique_fd.hpp"
#include "control/metrics.hpp"
#include "support/exposition.hpp"
#include "support/fake_daemon.hpp"
#include "support/run_tool.hpp"

#include <catch2/catch.hpp>

#include <array>
#include <sstream>

#include <netinet/in.h>
#include <sys/socket.h>

namespace network_views_test {

using namespace durability;
using namespace durability::test;
using Catch::Contains;
using Catch::StartsWith;

ServiceStatus troubled_status() {
    ServiceStatus status;
    status.version = "1.2.3";
    status.log_lines_dropped = 12;
    DomainStatus& domain = status.domains.emplace_back();
    domain.participants = 5;
    domain.datagrams_dropped = 34;
    domain.discovery_servers = {{"robot:11811", true, 5}, {"192.0.2.8", false, 0}};
    TopicStatus& topic = domain.topics.emplace_back();
    topic.topic = "rt/map";
    topic.state = TopicState::stalled;
    topic.reason = "a writer's samples do not arrive";
    topic.cure = "check the link";
    ReaderStatus& reader = domain.readers.emplace_back();
    reader.topic = "rt/map";
    reader.owner.node = "/rviz";
    reader.state = "stalled";
    reader.reason = "no acknowledgement";
    return status;
}

std::string troubled_answer(const control::Request& request) {
    if (request.command == control::Command::events)
        return control::encode_reply(
            control::encode_data(control::event_page(std::vector<Event>{}, "1")));
    return control::encode_reply(control::encode_data(request.command, troubled_status()));
}

// As one line, however the program has wrapped it.
std::string shown(std::vector<std::string> words) {
    const FakeDaemon daemon(troubled_answer);
    words.insert(words.end(), {"--socket", daemon.socket()});
    const Ran ran = run_tool(words);
    CHECK(ran.status == 0);
    std::string line;
    std::istringstream text(ran.output);
    for (std::string word; text >> word;)
        line += word + " ";
    return line;
}

class WebPage {
  public:
    WebPage()
        : process_({program_path("durabilityctl"),
                    {"web", "--listen", "127.0.0.1:0", "--socket", daemon_.socket()},
                    {}}) {
        const auto url = process_.wait_line("http://127.0.0.1:", patience);
        REQUIRE(url);
        port_ = static_cast<std::uint16_t>(std::stoi(url->substr(url->rfind(':') + 1)));
        path_ = url->substr(url->find('/', url->rfind(':')), 33);
    }

    [[nodiscard]] std::string get(const std::string& target,
                                  const std::string& fields = "Host: localhost\r\n") const {
        const UniqueFd connection(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
        sockaddr_in server{};
        server.sin_family = AF_INET;
        server.sin_port = htons(port_);
        server.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        const timeval longest{patience.count(), 0};
        ::setsockopt(connection.get(), SOL_SOCKET, SO_RCVTIMEO, &longest, sizeof longest);
        REQUIRE(::connect(connection.get(),
                          reinterpret_cast<const sockaddr*>(&server),
                          sizeof server) == 0);
        const std::string request =
            "GET " + path_ + target + " HTTP/1.1\r\n" + fields + "Connection: close\r\n\r\n";
        REQUIRE(::send(connection.get(), request.data(), request.size(), MSG_NOSIGNAL) > 0);
        std::string response;
        std::array<char, 4'096> part{};
        for (ssize_t size = 0; (size = ::recv(connection.get(), part.data(), part.size(), 0)) > 0;)
            response.append(part.data(), static_cast<std::size_t>(size));
        return response;
    }

  private:
    FakeDaemon daemon_{troubled_answer};
    Process process_;
    std::string path_;
    std::uint16_t port_{0};
};

TEST_CASE("status lists a silent discovery server and stalled endpoints as problems") {
    const std::string text = shown({"status"});
    const std::size_t table = text.find("NAME");
    REQUIRE(table != std::string::npos);
    CHECK_THAT(text.substr(0, table),
               Contains("Needs attention Discovery server 192.0.2.8 does not answer") &&
                   Contains("To do: start the server") &&
                   Contains("/map: a writer's samples do not arrive To do: check the link") &&
                   Contains("/map: /rviz makes no progress: no acknowledgement"));
    CHECK_THAT(
        text.substr(table),
        Contains(" stalled ") &&
            Contains("Discovery server robot:11811 answers and has announced 5 participants") &&
            Contains("dropped 34 outgoing datagrams") && Contains("dropped 12 log lines"));
    CHECK_THAT(shown({"readers"}), Contains(" stalled ") && Contains("no acknowledgement"));
}

TEST_CASE("JSON has the discovery servers and the dropped output") {
    // With --domain the program decodes the reply and encodes it again.
    CHECK_THAT(
        shown({"topics", "--json", "--domain", "0"}),
        Contains(R"("log_lines_dropped":12)") && Contains(R"("datagrams_dropped":34)") &&
            Contains(
                R"("discovery_servers":[{"address":"robot:11811","connected":true,"participants":5},)"
                R"({"address":"192.0.2.8","connected":false,"participants":0}])") &&
            Contains(R"("state":"stalled")"));
}

TEST_CASE("metrics have the discovery servers, the dropped output and the stalled state") {
    control::CounterMemory counters;
    const Exposition page = read_exposition(
        control::metrics_text(troubled_status(), counters, control::MetricsFormat::openmetrics),
        true);
    CHECK(page.complaints.empty());
    const auto value = [&](const std::string& name) {
        return page.samples.at("durabilityd_" + name);
    };
    CHECK(value("log_lines_dropped_total") == 12);
    CHECK(value(R"(datagrams_dropped_total{domain="0"})") == 34);
    CHECK(value(R"(discovery_server_connected{domain="0",server="robot:11811"})") == 1);
    CHECK(value(R"(discovery_server_connected{domain="0",server="192.0.2.8"})") == 0);
    CHECK(value(R"(discovery_server_participants{domain="0",server="robot:11811"})") == 5);
    CHECK(value(R"(topics{domain="0",state="stalled"})") == 1);
    CHECK(value(R"(readers{domain="0",state="stalled"})") == 1);
}

TEST_CASE("the web page gets the same problems and notes") {
    const WebPage page;
    REQUIRE(wait_until([&] { return page.get("/api/overview").find("1.2.3") != std::string::npos; },
                       patience));
    CHECK_THAT(page.get("/api/overview"),
               Contains("192.0.2.8 does not answer") && Contains("/rviz makes no progress") &&
                   Contains(R"("notes":["Discovery server robot:11811 answers)") &&
                   Contains("34 outgoing datagrams") && Contains("12 log lines") &&
                   Contains(R"("is_trouble":true)"));
}

TEST_CASE("the web page is served with a query, any letter case and many cookies") {
    const WebPage page;
    const auto cookies = [](std::size_t size) {
        return "Host: localhost\r\nCookie: a=" + std::string(size, 'x') + "\r\n";
    };
    const std::string title = "<title>What is kept</title>";
    CHECK_THAT(page.get("/?x=1"), Contains(title));
    CHECK_THAT(page.get("/page.js?v=2"), StartsWith("HTTP/1.1 200 "));
    CHECK_THAT(page.get("/api/overview?t=3"), Contains("headline"));
    CHECK_THAT(page.get("/", "Host: LOCALHOST\r\n"), Contains(title));
    CHECK_THAT(page.get("/", cookies(8U << 10U)), Contains(title));
    CHECK_THAT(page.get("/", cookies(59U << 10U)), Contains(title));
    CHECK_THAT(page.get("/", cookies(200U << 10U)), StartsWith("HTTP/1.1 431 "));
    CHECK_THAT(page.get("/?x=1", "Host: LOCALHOST.other.example\r\n"), StartsWith("HTTP/1.1 421 "));
}

}  // namespace network_views_test
