// The findings of many scenarios.
#pragma once

#include "oracle/judge.hpp"
#include "oracle/rate.hpp"

#include <map>
#include <string>

namespace oracle {

class Tally {
  public:
    struct Count {
        std::size_t findings{0};
        EventCount readers{};  // the store counts as a reader
        std::vector<std::uint64_t> seeds{};
    };
    using Counts = std::map<std::pair<Flaw, Cause>, Count>;
    struct Readers {
        std::size_t all{0};
        EventCount with_duplicates{};
    };

    void add(const Scenario& scenario, const Outcome& outcome, const Findings& findings);

    [[nodiscard]] std::size_t scenarios() const { return scenarios_; }
    [[nodiscard]] const Counts& counts() const { return counts_; }
    // The readers that started before the first writer, and the others.
    [[nodiscard]] const Readers& present() const { return present_; }
    [[nodiscard]] const Readers& late() const { return late_; }
    // The readers that end better off than without the daemon.
    [[nodiscard]] std::size_t better_off() const { return better_off_.total(); }
    [[nodiscard]] std::string table() const;

  private:
    void count_duplicates(const Scenario& scenario, const Findings& findings);

    Counts counts_;
    std::size_t scenarios_{0};
    EventCount better_off_;
    std::size_t worse_off_{0};
    Readers present_;
    Readers late_;
};

}  // namespace oracle
