// The number of the first DATA of each writer that arrived before the writer was matched. It shows
// since when the writer has been sending to this participant.
#pragma once

#include "model/guid.hpp"
#include "model/sequence_number.hpp"

#include <cstddef>
#include <deque>
#include <optional>
#include <unordered_map>

namespace durability::participant {

class EarlyData {
  public:
    void note(const Guid& writer, SequenceNumber number) {
        if (!first_.try_emplace(writer, number).second) return;
        order_.push_back(writer);
        if (order_.size() <= most_writers) return;
        first_.erase(order_.front());
        order_.pop_front();
    }
    // Nothing: no DATA came early, or too many other writers have followed.
    [[nodiscard]] std::optional<SequenceNumber> first_of(const Guid& writer) const {
        const auto found = first_.find(writer);
        return found == first_.end() ? std::nullopt : std::optional(found->second);
    }

  private:
    static constexpr std::size_t most_writers = 1'024;
    std::unordered_map<Guid, SequenceNumber> first_;
    std::deque<Guid> order_;  // the keys of first_, oldest first
};

}  // namespace durability::participant
