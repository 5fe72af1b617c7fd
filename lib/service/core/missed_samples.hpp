// The samples of a group that the daemon knows of but could not get. A reader may have them from
// their writers, and a stored value must not overwrite them. Plain values.
#pragma once

#include "base/time.hpp"
#include "discovery/location.hpp"
#include "model/sample.hpp"

#include <deque>

namespace durability::service {

class MissedSamples {
  public:
    struct Entry {
        SampleId last;  // of its source
        Now noticed;    // no writer held the samples after this
        discovery::Location location;
    };

    void add(const Entry& entry) {
        forget(entry.last.writer);
        if (entries_.size() == most_sources) entries_.pop_front();
        entries_.push_back(entry);
    }
    // The source sends its samples from that number on.
    void forget(const Guid& source, SequenceNumber from = {}) {
        std::erase_if(entries_, [&](const Entry& one) {
            return one.last.writer == source && one.last.number >= from;
        });
    }
    // Another daemon has sent the sample, and so all that it retains before that.
    void on_copy(const SampleId& id) {
        std::erase_if(entries_, [&](const Entry& one) { return one.last == id; });
    }
    [[nodiscard]] const std::deque<Entry>& all() const { return entries_; }

  private:
    // The oldest entry gives way, because a later one outdates the same stored values.
    static constexpr std::size_t most_sources = 16;

    std::deque<Entry> entries_;
};

}  // namespace durability::service
