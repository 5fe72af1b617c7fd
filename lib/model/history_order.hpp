// The order in which a history is sent. That is the order of arrival numbers, except for samples
// that were copied to another group with their writer, or have filled a gap. A copy has a new
// arrival number, but keeps the place of its original. Pure.
#pragma once

#include "base/bytes.hpp"
#include "model/guid.hpp"
#include "model/rtps_time.hpp"
#include "model/sample.hpp"

#include <compare>
#include <cstddef>
#include <limits>
#include <map>
#include <span>
#include <vector>

namespace durability {

// What the store knows of a topic after it has copied one writer's samples.
struct MovedSamples {
    struct Copy {
        Arrival arrival{0};
        Arrival original{0};
        Timestamp written{invalid_timestamp};
    };
    struct Other {
        Arrival arrival{0};
        Timestamp written{invalid_timestamp};
    };
    std::vector<Copy> copies;  // ascending
    // The samples of other writers that arrived between the first original and the last copy.
    std::vector<Other> others;
};

class HistoryOrder {
  public:
    // Of one writer, so that they fit into a record. Further copies rank by their arrival numbers.
    static constexpr std::size_t most_copies = 32'000;

    struct Rank {
        Arrival place{0};
        Arrival behind{0};  // 0: at `place`; else the order among the copies right behind it
        Arrival arrival{0};
        friend auto operator<=>(const Rank&, const Rank&) = default;
    };
    [[nodiscard]] Rank rank_of(Arrival arrival) const;
    // The rank of a sample that one replay sends after all others.
    [[nodiscard]] static Rank last_rank(Arrival arrival) {
        return {std::numeric_limits<Arrival>::max() - 1, 0, arrival};
    }
    // The order for sorted() in which these samples have that rank.
    [[nodiscard]] HistoryOrder with_last(std::span<const ArrivalRange> last) const;
    // Splits and reorders ascending ranges, so that the ranks of their samples ascend.
    [[nodiscard]] std::vector<ArrivalRange> sorted(std::span<const ArrivalRange> ranges) const;

    // Ranks the source's copies, and returns the value for restore(). Empty: no copy overtakes
    // another sample. A copy overtakes only samples that were both received and written after it,
    // so the newest value stays last, whichever of the two measures has chosen it.
    [[nodiscard]] Buffer add(const Guid& source, const MovedSamples& moved);
    // The sample has filled a gap, and goes before the next one of its source. This is not stored.
    void add_late(const SampleId& id, Arrival arrival, Arrival successor);
    void restore(const Guid& source, ByteView value);
    // False: the source had no ranked copies.
    bool forget(const Guid& source);
    [[nodiscard]] std::vector<Guid> sources() const;

  private:
    void insert(const Guid& source, const Rank& rank);

    std::map<Arrival, Rank> ranks_;  // of the copies
    std::map<Guid, std::vector<Arrival>> copies_;
};

}  // namespace durability
