#include "store/tables/arrival_counter.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"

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
    Buffer value;
    ByteWriter(value).u64(ceiling_);
    // A disk that refuses this refuses the samples too, and they are what is reported. Until it
    // works again the numbers are only as durable as the frames that hold them.
    std::ignore = records_.set(
        RecordKind::store, Buffer{letter_of(RecordType::arrival_ceiling)}, std::move(value));
}

// A store uses less than a block in a second, so the date also exceeds an earlier such leap.
void ArrivalCounter::skip_lost(WallTime now) {
    constexpr std::chrono::seconds before_any_store{1'735'689'600 - (1 << 20)};
    const auto seconds = (now.time_since_epoch() - before_any_store) / std::chrono::seconds{1};
    note_recovered(static_cast<Arrival>(std::max<std::int64_t>(seconds, 1 << 20)) * arrival_block);
}

void ArrivalCounter::restore_ceiling() {
    const auto ceiling =
        records_.table().find({RecordKind::store, Buffer{letter_of(RecordType::arrival_ceiling)}});
    if (ceiling != records_.table().end() && ceiling->second.size() == 8) {
        ceiling_ = ByteReader(ceiling->second).u64();
        next_ = std::max(next_, ceiling_);
    }
}

}  // namespace durability::store
