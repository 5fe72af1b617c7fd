// The first gaps of resumed writers that were taken for replaced values, because the writer seemed
// to have stayed matched through the daemon's restart. The announcement that shows a new match can
// be lost or overtaken, and makes such a gap a loss afterwards. Plain values.
#pragma once

#include "service/core/timing.hpp"
#include "service/ingest/loss.hpp"

#include <cstdint>
#include <vector>

namespace durability::service {

class AssumedMatches {
  public:
    struct Gap {
        Guid writer;
        Loss loss;               // if the match is new
        std::uint64_t later{0};  // samples that the writer has announced behind the gap
        Now noticed;
    };

    void add(const Gap& gap) { gaps_.push_back(gap); }

    // Returns the gaps of the participants that pass the test, each once.
    template <class Test>
    [[nodiscard]] std::vector<Gap> take_disproved(const Test& is_new_match, MonoTime now) {
        std::vector<Gap> disproved;
        std::erase_if(gaps_, [&](const Gap& gap) {
            if (now > after(gap.noticed.mono, Timing::periodic_repair)) return true;
            if (!is_new_match(gap.writer.prefix)) return false;
            disproved.push_back(gap);
            return true;
        });
        return disproved;
    }

  private:
    std::vector<Gap> gaps_;
};

}  // namespace durability::service
