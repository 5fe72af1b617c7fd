// A group's samples with a LIFESPAN, in this run. One that has expired may have taken older values
// along, which their writers still hold. Plain values.
#pragma once

#include "base/time.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <map>

namespace durability::service {

class ExpiringSamples {
  public:
    void note(WallTime written, Duration lifespan, Now now) {
        const auto ticks = static_cast<std::uint64_t>(lifespan.count());
        Entry& entry = by_magnitude_[std::bit_width(ticks)];
        entry.last_written = std::max(entry.last_written, written);
        const Duration age = std::min(std::max(now.wall - written, Duration{}), lifespan);
        entry.first_expiry = std::min(entry.first_expiry, after(now.mono, lifespan - age));
    }

    // No sample that has expired by then has a later source timestamp.
    [[nodiscard]] WallTime last_expired(MonoTime by) const {
        WallTime last = WallTime::min();
        for (const auto& [magnitude, entry] : by_magnitude_) {
            if (entry.first_expiry <= by) last = std::max(last, entry.last_written);
        }
        return last;
    }

  private:
    struct Entry {
        WallTime last_written{WallTime::min()};
        MonoTime first_expiry{MonoTime::max()};
    };
    // Lifespans within a factor of two share an entry, which bounds the memory.
    std::map<std::uint64_t, Entry> by_magnitude_;
};

}  // namespace durability::service
