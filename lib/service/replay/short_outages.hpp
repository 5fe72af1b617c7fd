// Outages of the link to one reader that end before it counts as unreachable. A live writer repairs
// their losses with its next HEARTBEAT; one that ends before then leaves a doubt. Pure.
#pragma once

#include "base/invariant.hpp"
#include "service/core/timing.hpp"

#include <algorithm>
#include <optional>
#include <vector>

namespace durability::service {

class ShortOutages {
  public:
    // The reader has answered now, after a silence.
    void note(MonoTime silent_since, MonoTime now) {
        invariant(silent_since <= now, "a silence precedes its answer");
        outages_.push_back({silent_since, after(now, Timing::periodic_repair)});
        if (outages_.size() <= most_outages) return;
        outages_[1].since = outages_[0].since;
        outages_.erase(outages_.begin());
    }

    // The reader may lack what an ended writer has written since this time. Nothing: the writer has
    // outlived each outage, or ended before it.
    [[nodiscard]] std::optional<MonoTime> unrepaired_since(MonoTime writer_last_heard) const {
        const auto first =
            std::ranges::upper_bound(outages_, writer_last_heard, {}, &Outage::repaired);
        if (first == outages_.end() || first->since > writer_last_heard) return std::nullopt;
        return first->since;
    }

  private:
    // A crash may show only after a lease. Older outages are merged, which costs duplicates.
    static constexpr std::size_t most_outages = 64;
    struct Outage {
        MonoTime since;
        MonoTime repaired;
    };
    std::vector<Outage> outages_;  // ascending
};

}  // namespace durability::service
