// A stored sample in the form that the reader's vendor understands. Pure.
#pragma once

#include "rtps/replay_reader.hpp"
#include "service/core/served_groups.hpp"

#include <memory>
#include <vector>

namespace durability::service {

// What decides the inline QoS that goes with a sample.
struct SampleForm {
    bool is_from_fastdds{false};
    bool is_to_fastdds_3{false};
    bool omits_original_writer{false};  // no PID_ORIGINAL_WRITER_INFO (fact sheet 5.2)
};

// `bytes` owns the sample's payload. The result is not `available` when no such form exists.
[[nodiscard]] rtps::ReplaySample to_replay(const store::ReadSample& sample,
                                           const std::shared_ptr<const std::vector<Buffer>>& bytes,
                                           const ServedGroup& group,
                                           VendorId vendor,
                                           SampleForm form);

}  // namespace durability::service
