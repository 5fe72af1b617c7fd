// The sources whose samples another daemon has sent lately. A copy can overtake an older sample
// that is still on its way from its writer, so timestamps decide between the two. Pure.
#pragma once

#include "service/core/served_groups.hpp"
#include "service/core/timing.hpp"

namespace durability::service {

class RecentCopies {
  public:
    void note(const SampleMeta& copy, Now now) {
        if (now.mono > std::exchange(until_, after(now.mono, Timing::rediscovery))) {
            sources_.clear();
            latest_ = WallTime::min();
        }
        const Guid& source = copy.id.writer;
        if (!copy.source_timestamp.valid() ||
            (sources_.size() == most_sources && !sources_.contains(source)))
            return;
        const WallTime written = to_wall_time(copy.source_timestamp);
        bool& is_ahead = sources_[source];
        is_ahead = is_ahead || written > now.wall;
        if (!is_ahead) latest_ = std::max(latest_, written);
    }

    // Adds the sources that may outdate a sample of the writer; see
    // store::AppendBatch::Entry::rivals. Only a backlog from an unverified clock can lose to a
    // clock that is ahead. `is_verified`: the sample is late by a clock that agrees with the
    // daemon's.
    void add_rivals(const ServedGroup& group,
                    const SourceWriter& writer,
                    WallTime written,
                    bool is_verified,
                    MonoTime now,
                    std::vector<SampleId>& rivals) const {
        if (now > until_) return;
        const bool is_backlog = writer.first_samples.is_catching_up();
        if (!is_backlog && (writer.clock != WriterClock::synchronized || written >= latest_))
            return;
        for (const Guid& author : group.authors) {
            const auto found = sources_.find(author);
            if (found != sources_.end() && ((is_backlog && !is_verified) || !found->second))
                rivals.push_back({author, {}});
        }
    }

  private:
    static constexpr std::size_t most_sources = 4'096;

    std::map<Guid, bool> sources_;      // true: its clock is ahead
    WallTime latest_{WallTime::min()};  // the latest timestamp that was not ahead
    MonoTime until_{MonoTime::min()};
};

}  // namespace durability::service
