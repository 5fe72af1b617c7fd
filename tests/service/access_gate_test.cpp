#include "service/peers/access_gate.hpp"

#include "support/service_context.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <string>

namespace access_gate_test {

using namespace durability;
using namespace durability::service;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

struct Bench : test::ServiceContext {
    explicit Bench(AccessRule rule) { config.access = {std::move(rule)}; }

    [[nodiscard]] bool admits(std::uint32_t address) {
        return gate.admits(Locator::udp_v4(address, 7410), now);
    }
    void wait(Duration duration) {
        now.mono += duration;
        now.wall += duration;
        events.tick(now);
    }
    [[nodiscard]] std::string field(std::string_view name) const {
        const Event last = events.latest().back();
        for (const auto& [key, value] : last.fields) {
            if (key == name) return value;
        }
        return "";
    }

    AccessGate gate{context, {}};
};

constexpr std::uint32_t foe = 0x0a000042U;  // 10.0.0.66

}  // namespace

TEST_CASE("what is refused is told of at once, and each hour with the number of datagrams") {
    Bench bench({{}, {}, {"10.0.0.66"}, ""});
    bench.gate.follow();
    CHECK(bench.admits(foe + 1));
    CHECK(bench.events.latest().empty());
    for (int i = 0; i < 3'600; ++i) {
        CHECK_FALSE(bench.admits(foe));
        bench.wait(1s);
    }
    REQUIRE(bench.events.latest().size() == 1);
    CHECK(bench.field("address") == "10.0.0.66");
    CHECK(bench.field("datagrams") == "1");
    CHECK_FALSE(bench.admits(foe));
    REQUIRE(bench.events.latest().size() == 2);
    CHECK(bench.field("datagrams") == "3600");
}

TEST_CASE("who is refused for another reason than before is told of anew") {
    Bench bench({{}, {}, {"10.0.0.66"}, ""});
    bench.gate.follow();
    CHECK_FALSE(bench.admits(foe));
    bench.wait(20s);
    bench.config.access = {{0, {"10.0.0.1"}, {}, ""}};
    bench.gate.follow();
    CHECK_FALSE(bench.admits(foe));
    REQUIRE(bench.events.latest().size() == 2);
    CHECK(bench.field("reason") == "the address is not in access[].allow");
    bench.gate.set_own_addresses({foe});
    CHECK(bench.admits(foe));
}

TEST_CASE("whoever forges addresses fills neither the memory nor the log") {
    Bench bench({{}, {"192.0.2.7"}, {}, ""});
    bench.gate.follow();
    for (std::uint32_t i = 0; i < 100'000; ++i)
        CHECK_FALSE(bench.admits(foe + i));
    CHECK(bench.events.latest().size() == 65);
    const auto remarks = bench.gate.remarks(bench.now.mono);
    REQUIRE(remarks.size() == 1);
    CHECK_THAT(remarks[0], Contains("10.0.0.66 and at 63 other addresses"));
    // Those that are silent make room.
    bench.wait(2min);
    CHECK(bench.gate.remarks(bench.now.mono).empty());
    CHECK_FALSE(bench.admits(foe - 1));
    REQUIRE(bench.gate.remarks(bench.now.mono).size() == 1);
    CHECK_THAT(bench.gate.remarks(bench.now.mono)[0], Contains("at 10.0.0.65 are ignored"));
}

}  // namespace access_gate_test
