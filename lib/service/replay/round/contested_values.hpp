// The stored values that an EXCLUSIVE reader may reject. The daemon replays with strength 0, so a
// live standby that sends the reader an older value owns that instance there. Only a live writer
// can correct that. Pure.
#pragma once

#include "service/replay/round/round_input.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>

namespace durability::service {

class ContestedValues {
  public:
    // Whether the source's writer holds a value of the instance that the store has replaced.
    using Eviction = std::function<bool(const Guid& source, std::uint64_t instance)>;

    // For each value of the round's group, in arrival order.
    void survey(const store::ListedSample& sample, const RoundInput& input) {
        newest_.erase(sample.instance);
        const WriterShare* const own = input.share(sample.id.writer);
        if (own != nullptr && sample.id.number <= own->held.first)
            holds_from_[sample.id.writer] = sample.arrival;
        if (own != nullptr && own->is_sent && own->held.contains(sample.id.number)) return;
        // A writer that had matched the reader holds the sample until the reader has it.
        const auto receipt = input.reader.receipts.find(sample.id.writer);
        if (own != nullptr && receipt != input.reader.receipts.end() &&
            receipt->second.from <= to_wall_time(sample.source_timestamp) &&
            sample.id.number < own->held.first)
            return;
        if (input.reader.contested.contains(sample.arrival) ||
            sample.arrival <= input.reader.contestable_through)
            newest_[sample.instance] = {sample.id.writer, sample.arrival};
    }

    // After the survey. A restarted daemon knows only which values may be evicted.
    // `has_reached_reader`: the source has written such a value while the reader existed.
    [[nodiscard]] ArrivalSet arrivals(const RoundInput& input,
                                      const Eviction& is_evicted,
                                      const Eviction& may_be_evicted,
                                      const Eviction& has_reached_reader) const {
        std::vector<ArrivalRange> ranges;
        for (const auto& newest : newest_) {
            const Value& value = newest.second;
            // A writer without a history still sends what some other reader has not acknowledged.
            const auto sends_older = [&](const auto& entry) {
                const auto& [source, share] = entry;
                const auto oldest = holds_from_.find(source);
                const bool holds_older =
                    oldest == holds_from_.end() || oldest->second < value.arrival;
                const bool sends_held =
                    !share.held.empty() &&
                    (holds_older ? may_be_evicted : is_evicted)(source, newest.first);
                return source != value.source && share.outranks_daemon &&
                       (sends_held || has_reached_reader(source, newest.first));
            };
            if (input.reader.contested.contains(value.arrival) ||
                std::ranges::any_of(input.shares, sends_older))
                ranges.push_back({value.arrival, value.arrival});
        }
        return ArrivalSet(std::move(ranges));
    }

  private:
    struct Value {
        Guid source;
        Arrival arrival{0};
    };

    std::map<std::uint64_t, Value> newest_;  // by instance
    std::map<Guid, Arrival> holds_from_;     // by source: its writer holds no earlier arrival
};

}  // namespace durability::service
