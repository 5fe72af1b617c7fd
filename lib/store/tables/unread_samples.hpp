// The samples of a group that may lie in files which this run has not read. Each checkpoint passes
// on what is known about them, so that none is taken for evicted, and none outlives a purge.
#pragma once

#include "store/log/checkpoint.hpp"

namespace durability::store {

class UnreadSamples {
  public:
    UnreadSamples() = default;
    // `listed` are the arrival numbers of the last checkpoint that no file had, ascending.
    // `seen_through` is the greatest one of that checkpoint and of the files.
    UnreadSamples(std::vector<UnreadSegment> segments,
                  std::vector<Arrival> listed,
                  std::vector<Purge> purges,
                  Arrival seen_through)
        : segments_(std::move(segments)),
          listed_(std::move(listed)),
          purges_(std::move(purges)),
          seen_through_(seen_through) {}

    [[nodiscard]] bool has_segments() const { return !segments_.empty(); }
    [[nodiscard]] bool has_segment_of(const Guid& writer) const;
    // Retained samples whose files are gone.
    [[nodiscard]] std::size_t missing() const { return segments_.empty() ? listed_.size() : 0; }
    // A checkpoint speaks no further unless the group has got samples: a tool does not see those
    // in the write buffer of a daemon that was killed.
    [[nodiscard]] Arrival seen_through() const { return seen_through_; }

    // With `spares_some`, samples that match the purge stay, and the checkpoint lists them.
    void note_purge(const Purge& purge, bool spares_some);
    // The quarantined segments are dealt with.
    void forget_quarantined();

    // `retained` are the arrival numbers that were read, in any order.
    [[nodiscard]] Checkpoint checkpoint(Arrival as_of, std::vector<Arrival> retained) const;

  private:
    std::vector<UnreadSegment> segments_;
    std::vector<Arrival> listed_;
    std::vector<Purge> purges_;
    Arrival seen_through_{0};
};

}  // namespace durability::store
