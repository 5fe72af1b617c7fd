// Ceilings for what happens at random, such as an excused duplicate. A ceiling follows from a
// measured rate, and holds for any range of seeds.
#pragma once

#include <cstddef>
#include <string>

namespace oracle {

struct Rate {
    double per_thousand{0};  // events in 1,000 seeds
    // The variance of one seed's events, divided by their mean: 1 for independent events, and more
    // where a seed has several at once.
    double dispersion{1};
    std::size_t seeds{0};  // that were measured
};

// The most events that `seeds` seeds may have. If the rate has not changed, they have more in about
// one of 100,000 runs.
[[nodiscard]] std::size_t ceiling(const Rate& rate, std::size_t seeds);

// The events of one kind in a run.
class EventCount {
  public:
    // All events of one seed. Seeds without any may be left out.
    void add_seed(std::size_t events) {
        affected_seeds_ += events > 0 ? 1 : 0;
        total_ += events;
        squares_ += events * events;
    }

    [[nodiscard]] std::size_t total() const { return total_; }
    [[nodiscard]] Rate rate(std::size_t seeds) const;
    // Says by how much the events of `seeds` seeds exceed their ceiling; empty if they do not.
    [[nodiscard]] std::string excess(const Rate& allowed, std::size_t seeds) const;

  private:
    std::size_t affected_seeds_{0};
    std::size_t total_{0};
    std::size_t squares_{0};
};

// "rate {PER_THOUSAND, DISPERSION, SEEDS}", as the tables of ceilings have it.
[[nodiscard]] std::string text_of(const Rate& rate);

}  // namespace oracle
