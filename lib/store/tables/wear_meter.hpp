// Estimates what a group writes to the block device.
#pragma once

#include "base/time.hpp"

#include <array>
#include <cstdint>

namespace durability::store {

class WearMeter {
  public:
    // A sync writes the file's last page again, and commits the file system's journal. This is its
    // cost on ext4.
    static constexpr std::uint64_t bytes_per_sync = 16U << 10U;

    void add(std::uint64_t bytes, MonoTime now);
    // Forgets the rate, but not the total.
    void restart() {
        WearMeter fresh;
        fresh.total_ = total_;
        *this = fresh;
    }

    [[nodiscard]] std::uint64_t total() const { return total_; }
    // The bytes of the last 24 hours. Younger writing is extrapolated if it is steady: a map that
    // is published once does not count as published all day.
    [[nodiscard]] std::uint64_t per_day(MonoTime now) const;

  private:
    static constexpr std::int64_t hours = 24;

    [[nodiscard]] std::int64_t hour_of(MonoTime time) const {
        return (time - first_) / std::chrono::hours{1};
    }

    std::uint64_t total_{0};
    std::array<std::uint64_t, hours + 1> by_hour_{};  // a ring, from first_ on
    MonoTime first_{};
    MonoTime last_{};
    MonoTime last_burst_{};
    std::int64_t bursts_{0};  // writes that began at least a second apart
};

}  // namespace durability::store
