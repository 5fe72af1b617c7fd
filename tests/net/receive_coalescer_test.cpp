// Which traffic makes the loop wait before it reads.
#include "net/udp/receive_coalescer.hpp"

#include <catch2/catch.hpp>

namespace receive_coalescer_test {

using namespace durability;
using namespace std::chrono_literals;

namespace {

struct Loop {
    // How many of the wake-ups were delayed. Each brings one datagram, `gap` after the last.
    int wake(int times, Duration gap, std::size_t octets) {
        int delayed = 0;
        for (int i = 0; i < times; ++i) {
            now += gap;
            delayed += coalescer.on_wake_up(now) ? 1 : 0;
            coalescer.on_idle(1, octets, now);
        }
        return delayed;
    }
    net::ReceiveCoalescer coalescer;
    MonoTime now{1h};
};

}  // namespace

TEST_CASE("only a fast stream of small datagrams is coalesced, and only while it lasts") {
    Loop loop;
    CHECK(loop.wake(100, 200us, 200) == 0);
    CHECK(loop.wake(100, 5us, 14'000) == 0);
    CHECK(loop.wake(5, 5us, 200) == 0);
    CHECK(loop.wake(100, 5us, 200) > 90);
    CHECK(loop.wake(1, 1ms, 200) == 0);
    CHECK(loop.wake(1, 5us, 200) == 0);
}

}  // namespace receive_coalescer_test
