// A stored sample in the form that the reader's vendor understands. Pure.
#pragma once

#include "rtps/replay_reader.hpp"
#include "service/core/served_groups.hpp"

#include <memory>
#include <vector>

namespace durability::service {

// `bytes` owns the sample's payload. The result is not `available` when no such form exists.
[[nodiscard]] rtps::ReplaySample to_replay(const store::ReadSample& sample,
                                           const std::shared_ptr<const std::vector<Buffer>>& bytes,
                                           const ServedGroup& group,
                                           VendorId vendor,
                                           bool to_fastdds_3);

}  // namespace durability::service
