// DURABILITYD_SIM_SEED and DURABILITYD_SIM_RUNS choose other stories. DURABILITYD_WITHOUT_DAEMON=1
// plays them without the daemon: a fault is a vendor's only if it occurs there too.
#include "interop/no_harm/host.hpp"
#include "interop/oracle/side_by_side.hpp"
#include "player.hpp"
#include "sim/schedules.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <cstdio>

namespace stories_test {

using namespace durability;
using namespace stories;
using namespace std::chrono_literals;

namespace {

struct Run {
    Story story;
    Result result{};
};

}  // namespace

TEST_CASE("stories: no lost sample, duplicate, wrong state or false status", "[seeds]") {
    if (const std::string reason = interop::no_harm::no_hosts(); !reason.empty())
        return test::skip_test(reason);
    std::vector<Run> runs;
    for (const std::uint64_t seed : test::chosen_seeds(2 * plot_count)) {
        runs.push_back({generate(seed)});
        runs.back().story.has_daemon =
            test::number_from_environment("DURABILITYD_WITHOUT_DAEMON", 0) == 0;
    }
    interop::side_by_side(runs, [](Run& run) {
        run.result = play(run.story);
        if (run.result.findings.empty()) return;
        // At once, because many stories take minutes.
        fmt::print(stderr,
                   "=== {}\n{}{}",
                   title(run.story),
                   describe(run.result.findings),
                   run.result.trace);
    });
    for (const auto& [story, result] : runs) {
        INFO(title(story));
        CHECK(describe(result.findings) == "");
    }
}

}  // namespace stories_test
