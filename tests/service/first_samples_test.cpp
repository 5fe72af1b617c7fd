#include "service/core/first_samples.hpp"

#include <catch2/catch.hpp>

namespace first_samples_test {

using namespace durability;
using namespace std::chrono_literals;
using service::FirstSamples;

namespace {

constexpr MonoTime opened{1h};

FirstSamples with_sample(Duration written, Duration arrived, bool is_late = true) {
    FirstSamples samples;
    samples.note(SequenceNumber{7}, WallTime{written}, is_late, opened + arrived);
    return samples;
}

}  // namespace

TEST_CASE("first samples: a backlog yields to another host only at the start") {
    const FirstSamples newer = with_sample(20s, 1ms);
    CHECK(with_sample(10s, 2ms).yields_to(newer, false, opened));
    CHECK_FALSE(with_sample(30s, 2ms).yields_to(newer, false, opened));
    CHECK_FALSE(with_sample(10s, 1s).yields_to(newer, false, opened));
    CHECK(with_sample(10s, 2ms).yields_to(with_sample(20s, 1ms, false), false, opened));
    CHECK_FALSE(with_sample(10s, 2ms, false).yields_to(newer, false, opened));
    CHECK_FALSE(with_sample(10s, 2ms).yields_to({}, false, opened));
}

TEST_CASE("first samples: a backlog yields within its host, unless that may have rebooted") {
    const FirstSamples newer = with_sample(20s, 60s, false);
    CHECK_FALSE(with_sample(10s, 75s).yields_to(newer, true, opened));
    FirstSamples older = with_sample(10s, 61s);
    CHECK(older.yields_to(newer, true, opened));

    older.note(SequenceNumber{8}, WallTime{11s}, true, opened + 66s);
    CHECK_FALSE(older.yields_to(newer, true, opened));
    CHECK(older.first_number() == SequenceNumber{7});
}

}  // namespace first_samples_test
