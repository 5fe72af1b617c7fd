#include "service/replay/arrival_clock.hpp"

#include "service/core/timing.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace durability::service {

void ArrivalClock::note(Arrival last, MonoTime now) {
    // The newest note moves along until it is far enough from the one before.
    if (notes_.size() > 1 && now - std::prev(notes_.end(), 2)->time < precision) notes_.pop_back();
    notes_.push_back({now, last});
    if (now - notes_.front().time < Timing::unreachable) backlog_ = last;
    if (notes_.size() <= most_notes) return;
    // The longer ago, the fewer: each gap is a part of its age.
    constexpr int parts = 32;
    std::deque<Note> kept{notes_.front()};
    for (std::size_t i = 1; i + 1 < notes_.size(); ++i) {
        const MonoTime next = notes_[i + 1].time;
        if (next - kept.back().time > (now - next) / parts) kept.push_back(notes_[i]);
    }
    kept.push_back(notes_.back());
    notes_ = std::move(kept);
}

Arrival ArrivalClock::at(MonoTime time) const {
    if (notes_.empty()) return 0;
    const auto later = std::ranges::upper_bound(notes_, time, {}, &Note::time);
    return later == notes_.begin() ? later->last : std::prev(later)->last;
}

}  // namespace durability::service
