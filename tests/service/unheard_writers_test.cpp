// Which writers may have given a reader values that the daemon never gets.
#include "service/replay/unheard_writers.hpp"

#include "service/round_fixture.hpp"

#include <catch2/catch.hpp>

namespace unheard_writers_test {

using namespace round_fixture;
using namespace std::chrono_literals;

constexpr MonoTime returned{100s};

TEST_CASE("an outage counts until each writer beside the reader has answered") {
    service::UnheardWriters writers;
    writers.suspect(source(1));
    writers.suspect(source(2));
    writers.on_outage(returned);
    writers.on_answer(source(1), source(1));
    CHECK((writers.link_returned() == returned));
    writers.on_answer(source(2), source(2));
    CHECK((writers.link_returned() == MonoTime::min()));
}

TEST_CASE("a writer that has ended before an outage was not cut off") {
    service::UnheardWriters writers;
    writers.suspect(source(1));
    writers.on_no_outage();
    writers.suspect(source(2), returned - 2s);
    writers.on_outage(returned, 1s);
    CHECK((writers.link_returned() == MonoTime::min()));
}

}  // namespace unheard_writers_test
