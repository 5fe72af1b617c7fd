// Finds the samples that have filled a gap in their writer's numbers, as another daemon's copies
// do. They have arrived behind later samples of that writer, and are to be sent before those. Pure.
#pragma once

#include "store/api/commands.hpp"

#include <algorithm>
#include <map>
#include <vector>

namespace durability::service {

class LateSamples {
  public:
    struct Entry {
        SampleId id;
        Arrival arrival{0};
        Arrival successor{0};  // the first arrival of the source with a higher number
    };

    // For each sample, in arrival order.
    void note(const store::ListedSample& sample) {
        Source& source = sources_[sample.id.writer];
        const SequenceNumber number = sample.id.number;
        if (number > next(source.last)) source.gaps.emplace(number, sample.arrival);
        source.last = std::max(source.last, number);
        if (const auto gap = source.gaps.upper_bound(number); gap != source.gaps.end())
            late_.push_back({sample.id, sample.arrival, gap->second});
    }
    [[nodiscard]] const std::vector<Entry>& all() const { return late_; }

  private:
    struct Source {
        SequenceNumber last{};
        std::map<SequenceNumber, Arrival> gaps;  // the sample that follows each
    };
    std::map<Guid, Source> sources_;
    std::vector<Entry> late_;
};

}  // namespace durability::service
