// ArrivalSet against a model of bit masks.
#include "service/core/arrival_set.hpp"

#include <catch2/catch.hpp>

#include <bit>

namespace arrival_set_test {

using namespace durability;
using service::ArrivalSet;

constexpr unsigned arrivals = 6;

std::vector<ArrivalRange> ranges_of(unsigned bits) {
    std::vector<ArrivalRange> ranges;
    for (unsigned bit = 0; bit < arrivals; ++bit) {
        if ((bits >> bit & 1U) != 0) append(ranges, bit + 1);
    }
    return ranges;
}

TEST_CASE("sets of arrivals are joined and subtracted as bit masks are") {
    for (unsigned one = 0; one < 1U << arrivals; ++one) {
        const ArrivalSet set(ranges_of(one));
        REQUIRE(set.count() == static_cast<unsigned>(std::popcount(one)));
        for (unsigned bit = 0; bit < arrivals; ++bit)
            REQUIRE(set.contains(bit + 1) == ((one >> bit & 1U) != 0));
        for (unsigned other = 0; other < 1U << arrivals; ++other) {
            REQUIRE(set.without(ArrivalSet(ranges_of(other))).ranges() == ranges_of(one & ~other));
            ArrivalSet at_once = set;
            at_once.add(ArrivalSet(ranges_of(other)));
            REQUIRE(at_once.ranges() == ranges_of(one | other));
            ArrivalSet by_range = set;
            for (const ArrivalRange& range : ranges_of(other))
                by_range.add(range);
            REQUIRE(by_range == at_once);
        }
    }
}

TEST_CASE("a set of arrivals is bounded by filling holes or by dropping ranges") {
    ArrivalSet filled{{1, 1}, {3, 3}, {5, 6}};
    ArrivalSet cut = filled;
    filled.fill_last_holes(2);
    cut.drop_first_ranges(2);
    CHECK(filled == ArrivalSet{{1, 1}, {3, 6}});
    CHECK(cut == ArrivalSet{{3, 3}, {5, 6}});
}

}  // namespace arrival_set_test
