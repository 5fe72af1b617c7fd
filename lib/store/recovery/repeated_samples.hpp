// Finds the samples that stand in a group's logs twice, under different arrival numbers. A run that
// cannot read a log does not know its samples, and stores them again if their writer offers them.
#pragma once

#include "store/tables/segment_table.hpp"

#include <map>
#include <optional>
#include <span>
#include <tuple>

namespace durability::store {

class RepeatedSamples {
  public:
    // For each sample that recovery is about to add to `index`, in arrival order. True if the index
    // has the same one already.
    [[nodiscard]] bool is_repeat(const StoreContext& store,
                                 const SampleIndex& index,
                                 const SampleIndex::Entry& entry);
    // The same for several samples of one writer. False: one may be a repeat, and none was taken.
    [[nodiscard]] bool take_if_ascending(WriterIndex writer,
                                         std::span<const SampleIndex::Entry> row);

  private:
    // Of a candidate. The payload decides, because a writer may have restarted its numbers.
    using Identity = std::tuple<SequenceNumber, Timestamp, std::uint32_t>;
    struct Writer {
        SequenceNumber greatest{};
        // Built only when the writer's numbers first fail to ascend.
        std::optional<std::map<Identity, Arrival>> arrivals{};
    };
    [[nodiscard]] static Identity identity_of(const SampleIndex::Entry& entry) {
        return {entry.number, entry.source_timestamp, entry.payload_size};
    }

    std::map<WriterIndex, Writer> writers_;
};

}  // namespace durability::store
