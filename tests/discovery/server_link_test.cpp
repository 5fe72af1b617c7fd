// When a link announces itself to a discovery server whose port opens and closes.
#include "discovery/server_link.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <string>

namespace durability::discovery::server_link_test {
namespace {

using namespace std::chrono_literals;

// A link, and a server that never answers.
class SilentServer {
  public:
    SilentServer() : link_(host_, {}) { link_.set_address(address_); }

    // Runs the link at its own deadlines. Returns the times at which it sent an announcement,
    // counted from the start of this call.
    std::vector<Duration> run(Duration length, bool is_port_open) {
        const MonoTime start = now_;
        std::vector<Duration> announcements;
        while (link_.next_deadline() < start + length) {
            now_ = std::max(now_, link_.next_deadline());
            link_.tick(now_);
            REQUIRE(link_.next_deadline() > now_);
            while (const auto transmit = link_.next_transmit()) {
                ++datagrams;
                const std::string text(transmit->datagram.begin(), transmit->datagram.end());
                if (text.find("durabilityd discovery") != std::string::npos)
                    announcements.push_back(now_ - start);
                if (!is_port_open) link_.on_refused(address_);
            }
        }
        now_ = start + length;
        return announcements;
    }

    int datagrams{0};

  private:
    Locator address_{Locator::udp_v4(0x7f00'0001, 11'811)};
    ParticipantData host_;
    ServerLink link_;
    MonoTime now_{1h};
};

TEST_CASE("a link announces itself between 250 ms and 1.25 s after the server's port has opened") {
    for (Duration closed = 0ms; closed < 6s; closed += 37ms) {
        CAPTURE(closed.count());
        SilentServer server;
        CHECK(server.run(closed, false).empty());
        for (int start = 0; start < 2; ++start) {
            const std::vector<Duration> announcements = server.run(5s, true);
            REQUIRE_FALSE(announcements.empty());
            CHECK(announcements.front() >= 250ms);
            CHECK(announcements.front() <= 1'250ms);
            // One announcement finds the port closed.
            CHECK(server.run(1'100ms + closed, false).size() == 1);
        }
    }
}

// Linux sends another host one ICMP error per second, after a burst of six.
TEST_CASE("a link probes a closed port once per second") {
    SilentServer server;
    server.run(60s, false);
    CHECK(server.datagrams >= 60);
    CHECK(server.datagrams <= 63);
}

}  // namespace
}  // namespace durability::discovery::server_link_test
