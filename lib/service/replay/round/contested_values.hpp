// The stored values that an EXCLUSIVE reader may reject. The daemon replays with strength 0, so a
// live standby that sends the reader an older value owns that instance there. Only a live writer
// can correct that. Pure.
#pragma once

#include "service/replay/round/round_input.hpp"

#include <algorithm>
#include <cstdint>
#include <map>

namespace durability::service {

class ContestedValues {
  public:
    // For each value of the round's group, in arrival order. See store::SamplesListed::overwritten.
    void survey(const store::ListedSample& sample,
                const RoundInput& input,
                const std::map<Guid, store::ReplacedInstances>& overwritten) {
        newest_.erase(sample.instance);
        const WriterShare* const own = input.share(sample.id.writer);
        if (own != nullptr && own->is_sent && own->held.contains(sample.id.number)) return;
        // A writer without a history still sends what some other reader has not acknowledged.
        const auto sends_older = [&](const auto& entry) {
            const WriterShare* const share = input.share(entry.first);
            return share != nullptr && share != own && share->outranks_daemon &&
                   !share->held.empty() && entry.second.may_contain(sample.instance);
        };
        if (input.reader.contested.contains(sample.arrival) ||
            (sample.arrival <= input.reader.contestable_through &&
             std::ranges::any_of(overwritten, sends_older)))
            newest_[sample.instance] = sample.arrival;
    }

    [[nodiscard]] ArrivalSet arrivals() const {
        std::vector<ArrivalRange> ranges;
        ranges.reserve(newest_.size());
        for (const auto& [instance, arrival] : newest_)
            ranges.push_back({arrival, arrival});
        return ArrivalSet(std::move(ranges));
    }

  private:
    std::map<std::uint64_t, Arrival> newest_;  // by instance
};

}  // namespace durability::service
