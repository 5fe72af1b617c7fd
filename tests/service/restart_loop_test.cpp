#include "service/core/restart_loop.hpp"

#include <catch2/catch.hpp>

namespace restart_loop_test {

using namespace durability;
using namespace std::chrono_literals;

TEST_CASE("a publisher whose end has no time does not count as a run of a restart loop") {
    const MonoTime begin{1h};
    const int unheard_before = GENERATE(0, 2);
    service::RestartLoop loop;
    for (int run = 0; run < 4; ++run) {
        const MonoTime start = begin + run * 10s;
        if (run == unheard_before) loop.note_run("unheard", start, MonoTime::min());
        CHECK(loop.period(start) == Duration{});
        loop.note_run("mapper", start, start + 8s);
    }
    CHECK(loop.period(begin + 40s) == 10s);
    CHECK(loop.name() == "mapper");
}

}  // namespace restart_loop_test
