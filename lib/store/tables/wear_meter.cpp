#include "store/tables/wear_meter.hpp"

#include <algorithm>

namespace durability::store {

void WearMeter::add(std::uint64_t bytes, MonoTime now) {
    if (bursts_ == 0) first_ = last_ = now;
    if (bursts_ == 0 || now - last_burst_ >= std::chrono::seconds{1}) {
        ++bursts_;
        last_burst_ = now;
    }
    now = std::max(now, last_);
    const std::int64_t hour = hour_of(now);
    const auto slot = [this](std::int64_t of) -> std::uint64_t& {
        return by_hour_.at(static_cast<std::size_t>(of % (hours + 1)));
    };
    for (std::int64_t past = std::max(hour_of(last_) + 1, hour - hours); past <= hour; ++past)
        slot(past) = 0;
    slot(hour) += bytes;
    total_ += bytes;
    last_ = now;
}

std::uint64_t WearMeter::per_day(MonoTime now) const {
    if (bursts_ == 0) return 0;
    now = std::max(now, last_);
    const std::int64_t oldest = std::max<std::int64_t>(0, hour_of(now) - hours);
    std::uint64_t bytes = 0;
    for (std::int64_t hour = oldest; hour <= hour_of(last_); ++hour)
        bytes += by_hour_.at(static_cast<std::size_t>(hour % (hours + 1)));

    constexpr std::int64_t steady_bursts = 10;
    constexpr std::chrono::duration<double> day = std::chrono::hours{hours};
    const Duration gap = (last_burst_ - first_) / std::max<std::int64_t>(1, bursts_ - 1);
    const Duration span = std::max(now, last_burst_ + gap) - (first_ + std::chrono::hours{oldest});
    const bool is_steady = bursts_ >= steady_bursts && now - last_ <= 3 * gap;
    if (!is_steady && span < day) return bytes;
    return static_cast<std::uint64_t>(static_cast<double>(bytes) * (day / span));
}

}  // namespace durability::store
