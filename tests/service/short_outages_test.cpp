#include "service/replay/short_outages.hpp"

#include <catch2/catch.hpp>

namespace short_outages_test {

using namespace durability;
using namespace durability::service;
using namespace std::chrono_literals;

constexpr MonoTime at(Duration time) {
    return MonoTime{time};
}

TEST_CASE("a short outage concerns only a writer that ends during it or before its repair") {
    ShortOutages outages;
    CHECK_FALSE(outages.unrepaired_since(at(10s)));
    outages.note(at(10s), at(10'500ms));
    outages.note(at(30s), at(30'500ms));

    CHECK_FALSE(outages.unrepaired_since(at(9'999ms)));
    CHECK(outages.unrepaired_since(at(10s)) == at(10s));
    CHECK(outages.unrepaired_since(at(14'499ms)) == at(10s));
    CHECK_FALSE(outages.unrepaired_since(at(14'500ms)));
    CHECK_FALSE(outages.unrepaired_since(at(29'999ms)));
    CHECK(outages.unrepaired_since(at(31s)) == at(30s));
    CHECK_FALSE(outages.unrepaired_since(MonoTime::max()));
}

TEST_CASE("many short outages are merged, and none is forgotten") {
    constexpr int count = 200;
    ShortOutages outages;
    for (int i = 1; i <= count; ++i)
        outages.note(at(i * 10s), at(i * 10s + 500ms));
    for (int i = 1; i <= count; ++i) {
        CAPTURE(i);
        CHECK(outages.unrepaired_since(at(i * 10s + 1s)).value_or(MonoTime::max()) <= at(i * 10s));
    }
}

}  // namespace short_outages_test
