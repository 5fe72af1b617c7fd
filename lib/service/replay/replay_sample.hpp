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
    bool is_to_daemon{false};
};

// Another fraction of the same nanosecond, which applications cannot tell from the original. Each
// `variant` from 1 to 3 gives a different one, and 0 the original.
[[nodiscard]] Timestamp vary_timestamp(Timestamp original, unsigned variant);

// `bytes` owns the sample's payload. The result is not `available` when no such form exists.
[[nodiscard]] rtps::ReplaySample to_replay(const store::ReadSample& sample,
                                           const std::shared_ptr<const std::vector<Buffer>>& bytes,
                                           const ServedGroup& group,
                                           VendorId vendor,
                                           SampleForm form);

}  // namespace durability::service
