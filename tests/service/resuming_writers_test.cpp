// What is kept of a writer until the store has said where to resume it.
#include "service/ingest/resuming_writers.hpp"

#include "participant/held_data.hpp"

#include <catch2/catch.hpp>

namespace resuming_writers_test {

using namespace durability;
using participant::HeldData;

constexpr Guid first{{{1}}, EntityId{0x103}};
constexpr Guid second{{{2}}, EntityId{0x103}};

TEST_CASE("a writer's names outlast its match only if its end is deferred") {
    service::ResumingWriters writers;
    writers.note(first, {.node = "/node"});
    writers.note(first, {});
    writers.defer({first, Publisher::End::exit});
    const bool has_returned = GENERATE(false, true);
    if (has_returned) CHECK(writers.cancel_end(first));
    writers.on_matched(first);
    Publisher seen;
    writers.complete(first, seen);
    CHECK(seen.node == (has_returned ? "" : "/node"));
    writers.erase(first);
    CHECK_FALSE(writers.cancel_end(first));
}

TEST_CASE("the newest held samples of a KEEP_ALL writer make space for a KEEP_LAST writer") {
    HeldData held;
    held.expect(first, HistoryKind::keep_all);
    held.expect(second, HistoryKind::keep_last);
    const Buffer payload(HeldData::max_bytes / 8 - sizeof(HeldData::Copy));
    const auto send = [&](const Guid& writer, int count) {
        wire::Data data;
        data.payload = payload;
        for (data.number.value = 1; data.number.value <= count; ++data.number.value)
            held.add(writer, data, {});
    };
    send(first, 10);
    send(second, 3);
    send(first, 1);
    CHECK(held.take(second).size() == 3);
    const HeldData::Copies rest = held.take(first);
    REQUIRE(rest.size() == 5);
    CHECK(std::get<wire::Data>(rest.back().submessage).number.value == 5);
}

}  // namespace resuming_writers_test
