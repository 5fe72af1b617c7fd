// A stored sample in the form that the reader's vendor understands. Pure.
#pragma once

#include "rtps/replay_reader.hpp"
#include "service/core/served_groups.hpp"

#include <memory>
#include <vector>

namespace durability::service {

// What decides the key hash that goes with a sample.
struct HashForm {
    bool is_from_fastdds{false};
    bool is_to_fastdds_3{false};
};

// `bytes` owns the sample's payload. The result is not `available` when no such form exists.
[[nodiscard]] rtps::ReplaySample to_replay(const store::ReadSample& sample,
                                           const std::shared_ptr<const std::vector<Buffer>>& bytes,
                                           const ServedGroup& group,
                                           VendorId vendor,
                                           HashForm form);

}  // namespace durability::service
