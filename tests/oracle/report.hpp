// Text for people: the trace of one scenario, and the counts of many.
#pragma once

#include "oracle/judge.hpp"

#include <string>
#include <string_view>

namespace oracle {

[[nodiscard]] std::string_view name(Flaw flaw);
[[nodiscard]] std::string_view name(Cause cause);

// One line for each fault; empty without one.
[[nodiscard]] std::string faults(const Findings& findings);
// The QoS, the steps, what each reader received, the store, and the findings.
[[nodiscard]] std::string trace(const Scenario& scenario,
                                const Outcome& outcome,
                                const Findings& findings);

class Tally {
  public:
    void add(const Scenario& scenario, const Findings& findings);

    [[nodiscard]] std::size_t scenarios() const { return scenarios_; }
    [[nodiscard]] std::size_t scenarios_with(Flaw flaw, Cause cause) const;
    // The share of the matching pairs of a writer and a reader that have a duplicate.
    [[nodiscard]] double duplicate_rate() const;
    [[nodiscard]] std::string table() const;

  private:
    struct Count {
        std::size_t findings{0};
        std::vector<std::uint64_t> seeds{};
    };
    std::map<std::pair<Flaw, Cause>, Count> counts_;
    std::size_t scenarios_{0};
    std::size_t readers_{0};
    std::size_t pairs_{0};
    std::size_t duplicated_pairs_{0};
};

}  // namespace oracle
