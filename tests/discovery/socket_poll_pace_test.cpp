// How long a new node without multicast can wait for the daemon.
#include "discovery/socket_poll_pace.hpp"

#include <catch2/catch.hpp>

namespace durability::discovery::socket_poll_pace_test {

using namespace std::chrono_literals;

TEST_CASE("the socket table is polled rarely only on a quiet host whose nodes all have multicast") {
    const MonoTime start{1h};
    SocketPollPace pace(start);
    CHECK(pace.period(start) == 100ms);
    CHECK(pace.period(start + 5s) == 500ms);
    CHECK(pace.period(start + 24h) == 1s);

    pace.on_change(start + 24h);
    CHECK(pace.period(start + 24h + 1s) == 100ms);
    CHECK(pace.period(start + 25h) == 1s);

    pace.on_node_without_multicast();
    CHECK(pace.period(start + 48h) == 100ms);
}

}  // namespace durability::discovery::socket_poll_pace_test
