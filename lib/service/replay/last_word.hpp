// A newer value has the last word: rule H2 of durabilityd-guarantees(7). Collects the newest value
// of each instance and writer that one reader can get, and says which stored samples must not
// follow these. Pure.
#pragma once

#include "model/sample.hpp"
#include "service/core/publisher.hpp"

#include <cstdint>
#include <map>
#include <utility>

namespace durability::service {

class LastWord {
  public:
    struct Value {
        enum class Writer : std::uint8_t {
            ended,
            live,
            overriding  // live under crash cover: its value counts however old it is
        };
        WriteOrder order;
        Writer writer{Writer::ended};
        // The value's arrival, when the same replay writer sends it in arrival order. Else 0.
        Arrival replayed_as{0};
    };

    // Instance 0, which is not known, is ignored.
    void note(std::uint64_t instance, const Guid& writer, const Value& value);
    // Notes a value that a live writer has just published.
    void note_live(std::uint64_t instance, const Guid& writer);
    // Whether another writer's value outdates the sample of the ended `writer`.
    [[nodiscard]] bool outdates(std::uint64_t instance,
                                const Guid& writer,
                                Arrival arrival,
                                const WriteOrder& order) const;

  private:
    std::map<std::pair<std::uint64_t, Guid>, Value> values_;
};

}  // namespace durability::service
