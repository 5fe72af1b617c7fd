// The HEARTBEATs that a reader has not answered yet, by how much had been sent before each.
//
// A HEARTBEAT may announce data that is sent after it. The answer then requests everything from the
// reader's position on, and only the part that was sent before the HEARTBEAT is lost. The rest is
// in flight.
#pragma once

#include "base/time.hpp"
#include "model/sequence_number.hpp"

#include <algorithm>
#include <compare>
#include <cstdint>
#include <deque>

namespace durability::rtps {

// A place in the stream of a replay writer. An unfragmented sample counts as fragment 1.
struct StreamPosition {
    SequenceNumber number{0};
    std::uint32_t fragment{1};
    friend auto operator<=>(const StreamPosition&, const StreamPosition&) = default;
};

class PollHistory {
  public:
    // `unsent`: the first position that had not been sent before the HEARTBEAT.
    void add(StreamPosition unsent, MonoTime now) {
        expire(now);
        if (polls_.empty() || polls_.back().unsent < unsent) polls_.push_back({unsent, now});
    }

    // The reader has everything before `position`, so it has seen the HEARTBEATs up to there.
    void confirm(StreamPosition position) {
        while (!polls_.empty() && polls_.front().unsent <= position)
            polls_.pop_front();
    }

    // Nothing before the result is still in flight, going by the time alone.
    [[nodiscard]] StreamPosition overdue(MonoTime now) {
        expire(now);
        return overdue_;
    }
    // The same when an answer has come, which is to the oldest open HEARTBEAT or to a later one.
    [[nodiscard]] StreamPosition answered(MonoTime now) {
        expire(now);
        return polls_.empty() ? overdue_ : std::max(overdue_, polls_.front().unsent);
    }

  private:
    // After this time a HEARTBEAT has arrived or is lost. Shorter than the 100 ms after which
    // Cyclone DDS repeats a request.
    static constexpr Duration transit_timeout = std::chrono::milliseconds{50};

    struct Poll {
        StreamPosition unsent;
        MonoTime sent;
    };

    void expire(MonoTime now) {
        for (; !polls_.empty() && now - polls_.front().sent >= transit_timeout; polls_.pop_front())
            overdue_ = std::max(overdue_, polls_.front().unsent);
    }

    std::deque<Poll> polls_;
    StreamPosition overdue_;
};

}  // namespace durability::rtps
