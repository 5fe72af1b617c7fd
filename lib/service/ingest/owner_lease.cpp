#include "service/ingest/owner_lease.hpp"

#include <algorithm>

namespace durability::service {
namespace {

// Bounds how often a lease is checked.
constexpr Duration shortest_owner_lease = std::chrono::milliseconds{10};
// By so much another reader may get a message before the daemon.
constexpr Duration reception_spread = std::chrono::milliseconds{100};
// For an assertion that has arrived to be read from the socket.
constexpr Duration socket_delay = std::chrono::milliseconds{50};
// For queued and repeated messages to be read, after a pause of the daemon.
constexpr Duration stale_input = std::chrono::milliseconds{200};

}  // namespace

OwnerLease::OwnerLease(Duration duration, bool is_own, MonoTime now)
    : duration_(std::max(duration, shortest_owner_lease)),
      is_own_(is_own),
      alive_at_(now),
      due_(after(now, certain_for())) {}

// Cyclone DDS asserts after four fifths of the lease, which must not raise a doubt.
Duration OwnerLease::certain_for() const {
    return duration_ - std::min(duration_ / 8, reception_spread);
}

void OwnerLease::distrust(MonoTime now) {
    if (!is_own_) return;
    state_ = State::in_doubt;
    due_ = alive_at_ = asserted_from_ = after(now, stale_input);
    renewed_from_ = after(asserted_from_, duration_);
}

bool OwnerLease::update(const Signs& signs, MonoTime now) {
    const bool has_paused = now > after(due_, std::max(duration_ / 2, stale_input));
    if (has_paused) distrust(now);
    if (state_ == State::alive || signs.asserted >= asserted_from_) {
        state_ = State::alive;
        alive_at_ = std::max(alive_at_, signs.asserted);
    } else if (signs.renewed >= renewed_from_) {
        state_ = State::alive;
        alive_at_ = signs.renewed;
    }
    if (state_ == State::alive) {
        due_ = after(alive_at_, certain_for());
        if (now < due_) return false;
        state_ = State::in_doubt;
        asserted_from_ = renewed_from_ = now;
    }
    // Soon enough for the lease that a sign of life would start.
    due_ = after(now, certain_for());
    if (state_ == State::expired) return false;
    const MonoTime end = after(std::max(alive_at_, signs.renewed), duration_);
    const MonoTime expiry =
        is_own_ ? after(std::max(end, asserted_from_), socket_delay) : MonoTime::max();
    if (now >= expiry) {
        state_ = State::expired;
        asserted_from_ = renewed_from_ = now;
        return true;
    }
    due_ = std::min(due_, expiry);
    if (is_awaited(now)) due_ = std::min(due_, after(asserted_from_, longest_wait));
    return false;
}

}  // namespace durability::service
