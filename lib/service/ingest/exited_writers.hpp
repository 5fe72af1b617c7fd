// The writers that have just said goodbye. A goodbye can overtake the writer's last DATA, which is
// then not recorded, although readers may have it. Pure.
#pragma once

#include "participant/early_data.hpp"
#include "service/core/served_groups.hpp"
#include "service/core/timing.hpp"

#include <deque>
#include <utility>

namespace durability::service {

class ExitedWriters {
  public:
    struct Entry {
        GroupHandle group{0};
        SourceWriter writer;  // only its description
        SequenceNumber last;  // that the daemon knows of
        MonoTime exited;
    };

    void add(GroupHandle group, const SourceWriter& writer, SequenceNumber last, MonoTime now) {
        if (entries_.size() == most_writers) entries_.pop_front();
        SourceWriter& described =
            entries_.emplace_back(Entry{group, SourceWriter(), last, now}).writer;
        described.data = writer.data;
        described.source = writer.source;
        described.location = writer.location;
    }

    // Calls `on_late(entry, numbers)` once for the numbers that have followed a goodbye.
    template <class OnLate>
    void check(const participant::EarlyData& unmatched, MonoTime now, const OnLate& on_late) {
        while (!entries_.empty() && now > after(entries_.front().exited, Timing::unreachable))
            entries_.pop_front();
        for (Entry& entry : entries_) {
            const SequenceNumber last = unmatched.last_of(entry.writer.data.guid);
            if (last > entry.last)
                on_late(entry, SequenceRange{next(std::exchange(entry.last, last)), last});
        }
    }

  private:
    static constexpr std::size_t most_writers = 64;

    std::deque<Entry> entries_;  // oldest first
};

}  // namespace durability::service
