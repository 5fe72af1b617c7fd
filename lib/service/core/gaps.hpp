// The gaps that ingest has seen in a group: last samples of a writer that the daemon knows of and
// could not get. See replay/veto.hpp for their effect. Plain values.
#pragma once

#include "base/time.hpp"
#include "discovery/location.hpp"
#include "model/sample.hpp"

#include <deque>

namespace durability::service {

struct Gap {
    SampleId last;  // of its source
    Now noticed;    // no writer held the samples after this
    discovery::Location location;
};

class Gaps {
  public:
    void add(const Gap& gap) {
        forget(gap.last.writer);
        if (gaps_.size() == most_sources) gaps_.pop_front();
        gaps_.push_back(gap);
    }
    // The source sends its samples from that number on.
    void forget(const Guid& source, SequenceNumber from = {}) {
        std::erase_if(gaps_, [&](const Gap& gap) {
            return gap.last.writer == source && gap.last.number >= from;
        });
    }
    // Another daemon has sent the sample, and so all that it retains before that.
    void on_copy(const SampleId& id) {
        std::erase_if(gaps_, [&](const Gap& gap) { return gap.last == id; });
    }
    [[nodiscard]] const std::deque<Gap>& all() const { return gaps_; }

  private:
    // The oldest gap gives way, because a later one outdates the same stored values.
    static constexpr std::size_t most_sources = 16;

    std::deque<Gap> gaps_;
};

}  // namespace durability::service
