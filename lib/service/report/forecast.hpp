// What a reader that started now would get of a group. The verdicts are those of replay: an
// imaginary reader is put through DomainFacts and judge(), with the store's NewestSamples.
#pragma once

#include "service/report/report.hpp"

#include <map>
#include <string_view>

namespace durability::service {

struct Forecast {
    struct Outcome {
        Availability availability{Availability::empty};
        std::string_view reason{};  // for people; empty if the value is served
    };
    std::map<Guid, Outcome> sources;  // those with samples
    Outcome group;                    // `served` if any source is, else that of the newest value
    Availability for_confined{Availability::empty};  // for a reader confined to localhost
};

// The reader is reliable, TRANSIENT_LOCAL and on this machine, has the group's type and partitions,
// and uses the writer's transport and discovery servers. `stored` is the status of `group`.
[[nodiscard]] Forecast forecast_for(const DomainSnapshot& domain,
                                    const ServedGroup& group,
                                    const store::GroupStatus& stored);

}  // namespace durability::service
