#include "base/text.hpp"

#include <catch2/catch.hpp>

#include <array>
#include <limits>

namespace text_test {

using namespace durability;
using namespace std::chrono_literals;

TEST_CASE("a rounded size says its unit, and never a thousand and more of one") {
    CHECK(rounded_size(0) == "0 B");
    CHECK(rounded_size(1'023) == "1023 B");
    CHECK(rounded_size(1'024) == "1.0 KiB");
    CHECK(rounded_size(1'536) == "1.5 KiB");
    CHECK(rounded_size((1ULL << 20U) - 1) == "1.0 MiB");
    CHECK(rounded_size(5ULL << 30U) == "5.0 GiB");
    CHECK(rounded_size(UINT64_MAX) == "16777216.0 TiB");
}

TEST_CASE("one is counted as one") {
    CHECK(counted(0, "sample") == "0 samples");
    CHECK(counted(1, "sample") == "1 sample");
    CHECK(counted(2, "sample") == "2 samples");
}

}  // namespace text_test
