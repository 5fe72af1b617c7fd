// Where the copies of a moved writer's samples stand in a history.
#include "model/history_order.hpp"

#include <catch2/catch.hpp>

namespace history_order_test {

using namespace durability;
using Arrivals = std::vector<Arrival>;

constexpr Guid first{{{1}}, EntityId{0x103}};
constexpr Guid second{{{2}}, EntityId{0x103}};

constexpr Timestamp at(std::int32_t seconds) {
    return {seconds, 0};
}

Arrivals sent(const HistoryOrder& order, const std::vector<ArrivalRange>& ranges) {
    Arrivals arrivals;
    for (const ArrivalRange& range : order.sorted(ranges)) {
        for (Arrival one = range.first; one <= range.last; ++one)
            arrivals.push_back(one);
    }
    return arrivals;
}

TEST_CASE("a copy keeps the place of its original, also in the next run") {
    HistoryOrder order;
    const Buffer value =
        order.add(first, {{{6, 1, at(1)}, {7, 3, at(3)}, {8, 5, at(5)}}, {{2, at(2)}, {4, at(4)}}});
    HistoryOrder next;
    next.restore(first, value);
    for (const HistoryOrder* one : {&order, &next})
        CHECK(sent(*one, {{2, 2}, {4, 4}, {6, 9}}) == Arrivals{6, 2, 7, 4, 8, 9});
    CHECK(next.forget(first));
    CHECK(sent(next, {{2, 2}, {6, 6}}) == Arrivals{2, 6});
    next.restore(first, ByteView(value).first(2));
    CHECK(next.sources().empty());
}

TEST_CASE("a copy does not overtake a backlog that was written before it") {
    HistoryOrder order;
    CHECK(order.add(first, {{{4, 1, at(5)}}, {{2, at(1)}}}).empty());
    CHECK_FALSE(order.add(first, {{{4, 1, at(5)}}, {{2, at(1)}, {3, at(6)}}}).empty());
    CHECK(sent(order, {{2, 4}}) == Arrivals{2, 4, 3});
}

TEST_CASE("the samples of two writers that move one after the other stay interleaved") {
    HistoryOrder order;
    CHECK_FALSE(
        order.add(first, {{{6, 1, at(1)}, {7, 3, at(3)}, {8, 5, at(5)}}, {{2, at(2)}, {4, at(4)}}})
            .empty());
    CHECK_FALSE(
        order.add(second, {{{9, 2, at(2)}, {10, 4, at(4)}}, {{6, at(1)}, {7, at(3)}, {8, at(5)}}})
            .empty());
    CHECK(sent(order, {{6, 10}}) == Arrivals{6, 9, 7, 10, 8});
}

}  // namespace history_order_test
