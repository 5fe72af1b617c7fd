// The numbers of each writer's DATA that arrived while the writer was not matched. They show since
// when the writer has been sending to this participant, and what has followed its goodbye.
#pragma once

#include "model/guid.hpp"
#include "model/sequence_number.hpp"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <optional>
#include <unordered_map>

namespace durability::participant {

class EarlyData {
  public:
    void note(const Guid& writer, SequenceNumber number) {
        const auto [known, is_new] = numbers_.try_emplace(writer, SequenceRange{number, number});
        known->second.last = std::max(known->second.last, number);
        if (!is_new) return;
        order_.push_back(writer);
        if (order_.size() <= most_writers) return;
        numbers_.erase(order_.front());
        order_.pop_front();
    }
    // Nothing: no DATA came early, or too many other writers have followed.
    [[nodiscard]] std::optional<SequenceNumber> first_of(const Guid& writer) const {
        const auto found = numbers_.find(writer);
        return found == numbers_.end() ? std::nullopt : std::optional(found->second.first);
    }
    // The highest number, or 0.
    [[nodiscard]] SequenceNumber last_of(const Guid& writer) const {
        const auto found = numbers_.find(writer);
        return found == numbers_.end() ? SequenceNumber{} : found->second.last;
    }

  private:
    static constexpr std::size_t most_writers = 1'024;
    std::unordered_map<Guid, SequenceRange> numbers_;
    std::deque<Guid> order_;  // the keys of numbers_, oldest first
};

}  // namespace durability::participant
