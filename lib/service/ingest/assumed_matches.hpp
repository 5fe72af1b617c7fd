// The first gaps of resumed writers that were taken for replaced values, because the writer seemed
// to have stayed matched through the daemon's restart. The announcement that shows a new match can
// be lost or overtaken, and makes such a gap a loss afterwards. Plain values.
#pragma once

#include "service/core/timing.hpp"
#include "service/ingest/loss.hpp"

#include <cstdint>
#include <map>
#include <vector>

namespace durability::service {

class AssumedMatches {
  public:
    struct Gap {
        Guid writer;
        Loss loss;               // if the match is new
        bool is_counted{false};  // as a loss with another cause
        std::uint64_t later{0};  // see SkippedRange::later_samples()
        Now noticed;
    };

    void add(const Gap& gap) { gaps_.insert_or_assign(gap.writer, gap); }

    // Returns the gaps of the writers that pass the test, each once.
    template <class Test>
    [[nodiscard]] std::vector<Gap> take_disproved(const Test& is_new_match, MonoTime now) {
        std::vector<Gap> disproved;
        std::erase_if(gaps_, [&](const auto& entry) {
            const Gap& gap = entry.second;
            if (now > after(gap.noticed.mono, Timing::periodic_repair)) return true;
            if (!is_new_match(gap.writer)) return false;
            disproved.push_back(gap);
            return true;
        });
        return disproved;
    }

  private:
    std::map<Guid, Gap> gaps_;  // the last of each writer
};

}  // namespace durability::service
