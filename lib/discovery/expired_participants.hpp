// The participants whose leases have expired, and when each was heard afterwards. After an outage,
// a participant that still knows the daemon sends to it before it is discovered again. A plain
// value.
#pragma once

#include "base/time.hpp"
#include "model/guid.hpp"

#include <algorithm>
#include <cstddef>
#include <map>

namespace durability::discovery {

class ExpiredParticipants {
  public:
    void on_expired(const GuidPrefix& prefix, MonoTime now) {
        entries_[prefix].expired = now;
        if (entries_.size() <= most_participants) return;
        entries_.erase(std::ranges::min_element(
            entries_, {}, [](const auto& entry) { return entry.second.expired; }));
    }
    // A message has come from a participant that discovery does not know.
    void on_message(const GuidPrefix& prefix, MonoTime now) {
        if (const auto found = entries_.find(prefix); found != entries_.end())
            found->second.heard = now;
    }
    // The time of the last such message. min(): there was none.
    [[nodiscard]] MonoTime heard(const GuidPrefix& prefix) const {
        const auto found = entries_.find(prefix);
        return found == entries_.end() ? MonoTime::min() : found->second.heard;
    }

  private:
    struct Entry {
        MonoTime expired{};
        MonoTime heard{MonoTime::min()};
    };
    // The oldest entry gives way, because its participant is the least likely to be live.
    static constexpr std::size_t most_participants = 256;

    std::map<GuidPrefix, Entry> entries_;
};

}  // namespace durability::discovery
