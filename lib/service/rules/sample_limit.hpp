// The size of the largest sample that a group receives. Pure.
#pragma once

#include "durability/config.hpp"
#include "service/core/served_groups.hpp"

#include <cstdint>
#include <string_view>

namespace durability::service {

struct SampleLimit {
    std::uint64_t bytes{0};
    std::string_view option;
};

// Nobody has asked for crash cover, so it does not even assemble a sample that it cannot keep.
[[nodiscard]] inline SampleLimit sample_limit(const Limits& limits, const ServedGroup& group) {
    if (group.policy.is_cover() && group.meta.storage == StorageKind::memory &&
        limits.total_bytes_memory < limits.sample_size)
        return {limits.total_bytes_memory, "limits.total_bytes_memory"};
    return {limits.sample_size, "limits.sample_size"};
}

}  // namespace durability::service
