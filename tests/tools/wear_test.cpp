#include "durabilityctl/views/overview.hpp"

#include <catch2/catch.hpp>

namespace wear_test {

using namespace durability;
using namespace std::chrono_literals;
using Catch::Contains;

TEST_CASE("above 1 GB a day the overview names a command that brings the topic below") {
    ServiceStatus status;
    TopicStatus& map = status.domains.emplace_back().topics.emplace_back();
    map.topic = "rt/map";
    map.storage = StorageKind::disk;
    map.retained_bytes = 100;
    const auto concerns = [&] { return ctl::overview_of(status).concerns; };
    map.disk_written_per_day = 1'000'000'000;
    CHECK(concerns().empty());
    map.disk_written_per_day = 184'000'000'000;
    REQUIRE(concerns().size() == 1);
    CHECK(concerns()[0].about == "/map");
    CHECK_THAT(concerns()[0].text, Contains("171.4 GiB a day"));
    CHECK_THAT(concerns()[0].cure, Contains("sudo durabilityctl keep --flush 1min /map"));
    map.retained_bytes = 2'000'000;
    CHECK_THAT(concerns()[0].cure, Contains("--flush 5min /map"));
    map.flush = 5min;
    CHECK_THAT(concerns()[0].cure, Contains("--flush 15min /map"));
    map.restarting = "/slam";
    map.restart_period = 2'100ms;
    CHECK_THAT(concerns()[0].text, Contains("/slam restarts in a loop, about every 2s"));
    CHECK_THAT(concerns()[0].cure, Contains("respawn") && !Contains("--flush"));
    map.restart_period = 4min;
    map.retained_bytes = 100;
    CHECK_THAT(concerns()[0].cure, Contains("--flush"));
    map.contract.history = ContractHistory::keep_all;
    CHECK_THAT(concerns()[0].cure, Contains("keep --until-reboot /map"));
}

}  // namespace wear_test
