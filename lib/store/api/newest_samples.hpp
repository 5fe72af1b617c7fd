// The samples of a writer from which the status tells whether a late reader gets a value.
#pragma once

#include "model/availability.hpp"
#include "model/sample.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace durability::store {

struct NewestSamples {
    // See ListedSample.
    struct Sample {
        Arrival arrival{0};
        SequenceNumber number{};
        Timestamp source_timestamp{};
        Lifecycle lifecycle{Lifecycle::data};
        std::uint64_t instance{0};
        WallTime expires{WallTime::max()};  // by its LIFESPAN; the store's own time may lag
    };
    // The newest value that has neither expired nor been disposed.
    std::optional<Sample> value{};
    // The newest dispose, if it follows `value`.
    std::optional<Sample> dispose{};
    Availability why_no_value{Availability::empty};
    // Its values and disposes of the instances that other writers of the topic have too, and its
    // newest other value. Empty: `value` and `dispose` stand for all.
    std::vector<Sample> compared{};
};

}  // namespace durability::store
