// The ceilings against random runs whose true rate is known.
#include "oracle/rate.hpp"

#include <catch2/catch.hpp>

#include <random>

namespace oracle_rate_test {

namespace {

// A seed has events with this probability: one, or up to `most` with falling probabilities.
struct Source {
    double probability;
    std::size_t most;
};

oracle::EventCount play(const Source& source, std::size_t seeds, std::mt19937_64& random) {
    oracle::EventCount count;
    std::geometric_distribution<std::size_t> more(0.5);
    const std::size_t affected =
        std::binomial_distribution<std::size_t>(seeds, source.probability)(random);
    for (std::size_t seed = 0; seed < affected; ++seed)
        count.add_seed(std::min(1 + more(random), source.most));
    return count;
}

// In how many of `runs` runs of `played` the ceiling that was measured for `measured` is exceeded.
int alarms(const Source& measured, const Source& played, std::size_t seeds, int runs) {
    constexpr std::size_t measured_seeds = 10'000;
    std::mt19937_64 random(seeds);
    int found = 0;
    for (int run = 0; run < runs; ++run) {
        const oracle::Rate rate = play(measured, measured_seeds, random).rate(measured_seeds);
        found += play(played, seeds, random).excess(rate, seeds).empty() ? 0 : 1;
    }
    return found;
}

}  // namespace

TEST_CASE("an unchanged rate stays below its ceiling, however rare and however long the run") {
    const Source source{GENERATE(0.00005, 0.001, 0.02, 0.2), GENERATE(std::size_t{1}, 5U)};
    const std::size_t seeds = GENERATE(std::size_t{1}, 100U, 5'000U, 30'000U);
    CAPTURE(source.probability, source.most, seeds);
    CHECK(alarms(source, source, seeds, 500) <= 1);
}

TEST_CASE("a higher rate exceeds the ceiling in 5,000 seeds") {
    CHECK(alarms({0.5, 5}, {0.6, 5}, 5'000, 100) >= 95);
    CHECK(alarms({0.03, 5}, {0.06, 5}, 5'000, 100) >= 95);
    CHECK(alarms({0.001, 5}, {0.012, 5}, 5'000, 100) >= 95);
}

TEST_CASE("a count gives its rate and its dispersion") {
    oracle::EventCount count;
    count.add_seed(1);
    count.add_seed(3);
    // The counts 0, 0, 1 and 3 have the mean 1 and the variance 1.5.
    CHECK(oracle::text_of(count.rate(4)) == "rate {1000.00, 1.50, 4}");
}

}  // namespace oracle_rate_test
