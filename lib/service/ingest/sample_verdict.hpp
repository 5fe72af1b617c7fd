// What a received sample means for the store. Pure.
#pragma once

#include "model/group.hpp"
#include "rtps/received_sample.hpp"
#include "service/core/coherent_sets.hpp"

#include <cstdint>
#include <optional>

namespace durability::service {

struct SampleVerdict {
    enum class Kind : std::uint8_t {
        store,
        skip,       // an instance registration, a filtered sample, one for other readers
        malformed,  // not a payload that anybody could read; reported
        foreign_representation,  // not the representation its writer announced; reported
    };
    Kind kind{Kind::store};
    SampleMeta meta;
    std::optional<SetName> set;              // the coherent set it is of
    std::optional<std::int32_t> strength{};  // see wire::InlineQos::ownership_strength
};
[[nodiscard]] SampleVerdict judge_sample(const rtps::ReceivedSample& sample,
                                         const Guid& source,
                                         const GroupKey& group,
                                         const GuidPrefix& receiver = {});

}  // namespace durability::service
