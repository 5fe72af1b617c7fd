// The request of an application or of another daemon for all that is stored. Such a reader drops
// duplicates and orders values itself, so its round leaves nothing to live writers. Plain values.
#pragma once

#include "base/time.hpp"
#include "model/source_numbers.hpp"
#include "service/core/arrival_set.hpp"

#include <cstdint>
#include <optional>
#include <utility>

namespace durability::service {

struct HistoryRequest {
    std::uint64_t ticket{0};    // a request with another ticket replaces this one
    SourceNumbers held{};       // the reader needs none of these
    bool has_restarted{false};  // so the reader may have lost what it has acknowledged
};

enum class HistoryAnswer : std::uint8_t {
    pending,
    complete,  // the reader has acknowledged everything
    unable,    // the daemon cannot send this reader its history, or cannot know that it arrives
};

// How far a delivery has come with a request.
struct RequestProgress {
    enum class Phase : std::uint8_t {
        open,
        in_round,
        contested,  // the answer waits for a live writer; see ContestedValues
        served
    };

    HistoryRequest request;
    Phase phase{Phase::open};
    bool is_unable{false};
    // A sample of the round was evicted before it was read, so its replacement is still owed.
    bool has_evicted{false};
    int rounds{0};
    std::optional<ArrivalSet> contested{};  // by the reader's last requested round
    // When a new sample or a live writer's history may have ended the contest.
    MonoTime review_at{MonoTime::max()};

    void begin_round() {
        phase = Phase::in_round;
        review_at = MonoTime::max();
    }
    void note_contested(ArrivalSet values, MonoTime next_review) {
        contested = std::move(values);
        review_at = std::min(review_at, next_review);
    }
    // Returns when the next review is due.
    MonoTime review(MonoTime now) {
        if (phase == Phase::contested && now >= review_at) phase = Phase::open;
        return phase == Phase::contested ? review_at : MonoTime::max();
    }
    // A busy topic has evictions in every round. `is_settled`: its live writers reach the reader.
    void end_round(bool is_settled) {
        constexpr int most_rounds = 3;
        if (phase != Phase::in_round) return;
        const bool goes_on =
            std::exchange(has_evicted, false) && (++rounds < most_rounds || !is_settled);
        const Phase ended = contested && !contested->empty() ? Phase::contested : Phase::served;
        phase = goes_on ? Phase::open : ended;
    }
};

}  // namespace durability::service
