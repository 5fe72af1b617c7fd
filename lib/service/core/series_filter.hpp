// A Bloom filter of one word for the series of values that a reader was sent; see
// OrderingRule::series_of(). It is small enough for the reader's progress record. A plain value.
#pragma once

#include <cstdint>

namespace durability::service {

struct SeriesFilter {
    // The top bit is always set, which tells the stored word from an arrival number.
    std::uint64_t bits{1ULL << 63U};

    [[nodiscard]] static SeriesFilter any() { return {UINT64_MAX}; }
    void add(std::uint64_t series) { bits |= bit_of(series); }
    void add(SeriesFilter other) { bits |= other.bits; }
    [[nodiscard]] bool may_contain(std::uint64_t series) const {
        return (bits & bit_of(series)) != 0;
    }

    friend bool operator==(SeriesFilter, SeriesFilter) = default;

  private:
    [[nodiscard]] static std::uint64_t bit_of(std::uint64_t series) { return 1ULL << series % 61; }
};

}  // namespace durability::service
