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

// How many readers may have a finding of each kind. The store counts as a reader.
using Ceilings = std::map<std::pair<Flaw, Cause>, std::size_t>;

class Tally {
  public:
    void add(const Scenario& scenario, const Findings& findings);

    [[nodiscard]] std::size_t scenarios() const { return scenarios_; }
    [[nodiscard]] std::size_t readers_with_duplicates(bool are_late) const {
        return (are_late ? late_ : present_).with_duplicates;
    }
    // One line for each excuse that more readers have needed than its ceiling allows. An excuse
    // without a ceiling has one of 0.
    [[nodiscard]] std::string excess(const Ceilings& ceilings) const;
    [[nodiscard]] std::string table() const;

  private:
    struct Count {
        std::size_t findings{0};
        std::size_t readers{0};
        std::vector<std::uint64_t> seeds{};
    };
    struct Readers {
        std::size_t all{0};
        std::size_t with_duplicates{0};
    };

    std::map<std::pair<Flaw, Cause>, Count> counts_;
    std::size_t scenarios_{0};
    Readers present_;  // since before the first writer
    Readers late_;
};

}  // namespace oracle
