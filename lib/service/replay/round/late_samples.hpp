// Finds the samples that have filled a gap in their writer's numbers, as another daemon's copies
// do. They have arrived behind later samples of that writer, and are to be sent before those. Pure.
#pragma once

#include "store/api/commands.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

namespace durability::service {

class LateSamples {
  public:
    struct Entry {
        SampleId id;
        Arrival arrival{0};
        Arrival successor{0};  // the first arrival of the source with a higher number
    };

    // For each sample, in arrival order. `precedes_restart`: its writer has begun its numbers anew.
    void note(const store::ListedSample& sample, bool precedes_restart) {
        Source& source = sources_[{sample.id.writer, precedes_restart}];
        const SequenceNumber number = sample.id.number;
        if (number > next(source.last))
            source.gaps.push_back({number, sample.arrival, sample.source_timestamp});
        source.last = std::max(source.last, SequenceNumber{number.value + sample.run - 1});
        if (source.gaps.empty() || source.gaps.back().number <= number) return;
        const GapEnd& successor =
            *std::ranges::upper_bound(source.gaps, number, {}, &GapEnd::number);
        // A writer that has restarted uses the lower numbers for later samples.
        if (sample.source_timestamp > successor.written) return;
        for (std::uint32_t nth = 0; nth < sample.run; ++nth)
            late_.push_back({{sample.id.writer, {number.value + nth}},
                             sample.arrival + nth,
                             successor.arrival});
    }
    [[nodiscard]] const std::vector<Entry>& all() const { return late_; }

  private:
    struct GapEnd {  // the sample that follows a gap
        SequenceNumber number;
        Arrival arrival{0};
        Timestamp written{invalid_timestamp};
    };
    struct Source {
        SequenceNumber last{};
        std::vector<GapEnd> gaps;  // ascending
    };
    std::map<std::pair<Guid, bool>, Source> sources_;
    std::vector<Entry> late_;
};

}  // namespace durability::service
