// The duplicate filter against a model that knows what was written.
#include "durability/client_common.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <map>
#include <random>
#include <sstream>
#include <string>
#include <vector>

namespace durability::interop::client_filter {

struct Filter {
    explicit Filter(std::size_t capacity) { durability_filter_init(&state, capacity); }
    Filter(const Filter&) = delete;
    Filter& operator=(const Filter&) = delete;
    ~Filter() { durability_filter_fini(&state); }
    durability_verdict operator()(const durability_sample& sample) {
        return durability_filter_judge(&state, &sample);
    }
    durability_filter state{};
};

// A sample is its sender (w or d), its kind and its time. v: a value, t: one with another tag,
// x: a dispose, b: a value that is taken when its instance is disposed, u: an unregister.
std::string verdicts_of(const std::string& samples, std::size_t capacity = 100) {
    Filter filter(capacity);
    std::istringstream words(samples);
    std::string verdicts;
    for (std::string word; words >> word;) {
        const char kind = word[1];
        verdicts += "-NOR"[filter({7,
                                   std::stoll(word.substr(2)),
                                   kind == 't' ? 1U : 0U,
                                   word[0] == 'w' ? 1U : 2U,
                                   kind != 'x' && kind != 'u',
                                   kind == 'x' || kind == 'b'})];
    }
    return verdicts;
}

TEST_CASE("the filter follows a clock that was set back, and takes no old value for that") {
    constexpr std::int64_t second = 1'000'000'000;
    Filter filter(100);
    // Sender 1 is an application, and 2 the daemon. Times are in seconds.
    const auto verdict = [&](std::uint64_t sender, std::int64_t written, std::int64_t now) {
        const durability_sample sample{7, written * second, 0, sender, true, false};
        return durability_detail_judge(&filter.state, &sample, {sender == 1, now * second});
    };
    REQUIRE(verdict(1, 5'000, 5'000) == DURABILITY_NEW);
    SECTION("the writer's clock") {
        CHECK(verdict(1, 1'000, 5'001) == DURABILITY_NEW);
        CHECK(verdict(2, 5'000, 5'002) == DURABILITY_DUPLICATE);
        CHECK(verdict(1, 1'002, 5'003) == DURABILITY_NEW);
    }
    SECTION("the clock of all") {
        CHECK(verdict(2, 900, 1'000) == DURABILITY_OLDER);
        CHECK(verdict(2, 4'000, 1'000) == DURABILITY_OLDER);
        CHECK(verdict(2, 999, 1'000) == DURABILITY_NEW);
    }
    SECTION("no clock") {
        CHECK(verdict(2, 5'001, 5'001) == DURABILITY_NEW);
        CHECK(verdict(2, 4'999, 5'001) == DURABILITY_OLDER);
        CHECK(verdict(1, 4'998, 5'001) == DURABILITY_OLDER);
        CHECK(verdict(1, 4'997, 5'001) == DURABILITY_OLDER);
    }
}

TEST_CASE("the filter's verdicts on what the daemon can send") {
    CHECK(verdicts_of("wv1 wv2 dv1 dv2 dv2") == "NN---");
    CHECK(verdicts_of("wv3 wv4 dv1 dv2 dv3 dv4 dv4") == "NNOO-R-");
    CHECK(verdicts_of("wv1 wu1 dv1") == "NN-");
    // Equal timestamps, and none.
    CHECK(verdicts_of("wv1 wt1 dv1 dt1") == "NN--");
    CHECK(verdicts_of("wv0 wv0 wv-1 wv-1") == "NNNN");
    // Disposes.
    CHECK(verdicts_of("wv1 wx2 dv1 dx2") == "NN--");
    CHECK(verdicts_of("wx2 dv1 dx2") == "NOR");
    CHECK(verdicts_of("wv1 db1 db1") == "NR-");
    CHECK(verdicts_of("wv3 dx2 dv3") == "NOR");
    CHECK(verdicts_of("wb3 dv3") == "NR");
    CHECK(verdicts_of("wv1 wx1 wv1") == "NNR");
    // The newest value has the earliest timestamp.
    CHECK(verdicts_of("wv1 dv8 dv9 dv1") == "NNNR");
    CHECK(verdicts_of("wv9 wv1 wv2 dv9 dv1 dv2") == "NOOR-R");
    // The bound.
    CHECK(verdicts_of("wv1 wv2 wv3 dv2 dv1 dv3", 2) == "NNN-OR");
    CHECK(verdicts_of("wv1 wv1", 0) == "NN");
    CHECK(sizeof(durability_detail_slot) <= 104);
}

// Reads a log and a table through one filter. A sample is named by its place among those written.
class Model {
  public:
    Model(std::mt19937& random, std::size_t capacity) : capacity_(capacity), filter_(capacity) {
        std::map<std::uint64_t, std::int64_t> clocks;  // so that instances share timestamps
        const auto keys = 1 + random() % 20;
        for (std::size_t i = 0; i < samples; ++i) {
            const std::uint64_t key = random() % keys;
            const bool disposes = random() % 5 == 0;
            written_.push_back({key, ++clocks[key], 0, 0, !disposes, disposes});
        }
    }

    // Empty, or what the filter did wrong.
    std::string deliver(std::size_t index, std::uint64_t sender) {
        durability_sample sample = written_[index];
        sample.sender = sender;
        const durability_verdict verdict = filter_(sample);
        const bool is_distinct = !passed_at_.contains(index);
        const bool is_remembered = !is_distinct && passed_ - passed_at_[index] < capacity_;
        if (is_distinct && !durability_is_first(verdict)) return "a distinct sample is dropped";
        if (is_remembered && durability_is_first(verdict)) return "a duplicate passes";
        const std::size_t newest = newest_[sample.instance] =
            std::max(newest_[sample.instance], index);
        if (is_distinct && passed_ < capacity_ && (verdict == DURABILITY_NEW) != (index == newest))
            return "the order is misjudged";
        const std::int64_t state = sample.has_data ? sample.time : -1;
        std::int64_t& cell = table_[sample.instance];
        if (verdict == DURABILITY_RESTORE && cell == state) return "a repeat changes nothing";
        if (verdict != DURABILITY_DUPLICATE) {
            passed_at_[index] = ++passed_;
            cell = state;
        }
        return index == newest && cell != state ? "an older state is left last" : "";
    }

    static constexpr std::size_t samples = 80;

  private:
    std::size_t capacity_;
    Filter filter_;
    std::vector<durability_sample> written_;
    std::size_t passed_{0};
    std::map<std::size_t, std::size_t> passed_at_;
    std::map<std::uint64_t, std::size_t> newest_;
    std::map<std::uint64_t, std::int64_t> table_;
};

TEST_CASE("the filter keeps a log whole and a table current in any order of delivery") {
    const std::size_t capacity = GENERATE(1U, 2U, 7U, 64U, 1000U);
    for (unsigned seed = 1; seed <= 300; ++seed) {
        std::mt19937 random(seed);
        Model model(random, capacity);
        std::map<std::uint64_t, std::size_t> positions;  // by sender
        std::string fault;
        for (int step = 0; step < 400 && fault.empty(); ++step) {
            const std::uint64_t sender = 1 + random() % 3;
            if (random() % 10 == 0) positions[sender] = random();
            fault = model.deliver(positions[sender]++ % Model::samples, sender);
        }
        CAPTURE(capacity, seed);
        REQUIRE(fault == "");
    }
}

}  // namespace durability::interop::client_filter
