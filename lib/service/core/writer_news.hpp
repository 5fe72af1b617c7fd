// The values by which ingest tells replay about writers and their samples.
#pragma once

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "service/core/served_groups.hpp"

#include <cstdint>
#include <limits>
#include <optional>

namespace durability::service {

// A sample that a live writer has just delivered, and that does not lose by OWNERSHIP.
struct LiveSample {
    const ServedGroup* group{nullptr};
    SampleId id;
    std::uint64_t instance{0};  // see store::instance_number()
    Timestamp source_timestamp{};
    // See WriteOrder::received. 0: the sample was written long ago, so its timestamp orders it.
    std::uint64_t received{std::numeric_limits<std::uint64_t>::max()};
    Buffer transforms{};  // the payload, on a topic with frames
};

// Another daemon has sent samples of the writer `source`, from the time `since` on.
struct CopiedSource {
    GroupHandle group{0};
    Guid source;
    GuidPrefix daemon;  // its replay participant
    MonoTime since{};
    SequenceNumber last_missed{};  // 0: the copies have only overtaken those of the live writer
};

// A recorded writer said goodbye, closed its port, or let its lease expire.
struct EndedWriter {
    const ServedGroup* group{nullptr};
    Guid writer;
    Guid source;
    MonoTime last_heard{};
    bool has_exited{false};       // cleanly
    SequenceNumber first_held{};  // the writer had dropped its samples below this
    // Set: the store disposes the writer's instances, under the numbers after this.
    std::optional<SequenceNumber> disposes_after{};
    bool relies_on_service{false};  // see discovery/meeting.hpp
    bool is_unheard{false};         // see has_all_samples()
    discovery::Location location{};
};

}  // namespace durability::service
