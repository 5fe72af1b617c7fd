#include "store/tables/arrival_counter.hpp"

#include <tuple>

namespace durability::store {

namespace {

// Arrival numbers are set aside in blocks, so that they go on above the greatest ever used whatever
// was lost with the files that held it.
constexpr std::uint64_t arrival_block = 1U << 20U;

}  // namespace

void ArrivalCounter::reserve(std::size_t count) {
    // Early, so that the disk has half a block's time to take the record.
    if (next_ + count + arrival_block / 2 <= ceiling_) return;
    ceiling_ = next_ + count + arrival_block;
    Buffer key{'a'};
    Buffer value(8);
    for (unsigned i = 0; i < 8; ++i) {
        value[i] = static_cast<std::uint8_t>(ceiling_ >> (8 * i));
    }
    // A disk that refuses this refuses the samples too, and they are what is reported. Until it
    // works again the numbers are only as durable as the frames that hold them.
    std::ignore = records_.set(RecordKind::store, std::move(key), std::move(value));
}

void ArrivalCounter::restore_ceiling() {
    const auto ceiling = records_.table().find({RecordKind::store, Buffer{'a'}});
    if (ceiling != records_.table().end() && ceiling->second.size() == 8) {
        for (unsigned i = 0; i < 8; ++i) {
            ceiling_ |= std::uint64_t{ceiling->second[i]} << (8 * i);
        }
        next_ = std::max(next_, ceiling_);
    }
}

}  // namespace durability::store
