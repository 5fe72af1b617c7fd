// Which sequence numbers of a process are meant for one of its readers.
//
// Each number up to high() is *owned* (the reader gets its sample), *open* (not decided yet) or
// irrelevant to the reader. Open numbers are above all owned ones.
#pragma once

#include "model/sequence_number.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace durability::rtps {

class ReaderShare {
  public:
    // Adds numbers above all that were owned before. `end` is above `owned` and `open`: an empty
    // DATA that ends a coherent set.
    void add(const std::vector<SequenceRange>& owned,
             std::vector<SequenceRange> open,
             SequenceNumber high,
             std::optional<SequenceNumber> end);
    // Of the open numbers, `owned` become owned and the others irrelevant.
    void close(const std::vector<SequenceRange>& owned);
    // The numbers up to `high` now exist; the new ones are irrelevant.
    void extend(SequenceNumber high) { high_ = high; }

    [[nodiscard]] SequenceNumber high() const { return high_; }
    [[nodiscard]] std::optional<SequenceNumber> end() const { return end_; }
    [[nodiscard]] const std::vector<SequenceRange>& open() const { return open_; }
    // The last number before the open ones.
    [[nodiscard]] SequenceNumber last_decided() const {
        return open_.empty() ? high_ : previous(open_.front().first);
    }
    [[nodiscard]] bool is_open(SequenceRange range) const;
    [[nodiscard]] bool owns(SequenceNumber number) const { return next_owned(number) == number; }
    [[nodiscard]] bool owns_any(SequenceRange range) const;
    // The first owned number at or above `from`.
    [[nodiscard]] std::optional<SequenceNumber> next_owned(SequenceNumber from) const;
    [[nodiscard]] std::vector<SequenceRange> owned_from(SequenceNumber from) const;
    // Both count owned numbers, without end().
    [[nodiscard]] std::uint64_t samples() const { return samples_; }
    [[nodiscard]] std::uint64_t samples_below(SequenceNumber limit) const;

  private:
    std::vector<SequenceRange> owned_;
    std::vector<SequenceRange> open_;
    std::optional<SequenceNumber> end_;  // in owned_, or in open_
    SequenceNumber high_{0};
    std::uint64_t samples_{0};
};

}  // namespace durability::rtps
