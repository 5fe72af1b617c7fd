// Walks over the samples of a topic, group by group and within a group by arrival.
#pragma once

#include "state/state_source.hpp"

#include <cstddef>
#include <functional>
#include <string>

namespace durability::state {

struct TopicState {
    StateSource& source;
    std::string topic;
    std::uint64_t version{0};  // 0: the current state
};

// Valid during the call that gets it.
struct VisitedSample {
    const GroupMeta& group;
    const ContentWriter& writer;
    const ContentSample& sample;  // with its key, where the stored type gives that
    bool is_first_of_group;
};
// Returns false to end the walk.
using VisitSample = std::function<bool(const VisitedSample&)>;

// Errors: those of the source.
[[nodiscard]] Status for_each_sample(const TopicState& state, const VisitSample& visit);

// Only the messages that a late reader would get at `now`, and of each group the `newest`. Returns
// how many older ones it has left out.
[[nodiscard]] Result<std::size_t> for_each_message(const TopicState& state,
                                                   WallTime now,
                                                   std::size_t newest,
                                                   const VisitSample& visit);

}  // namespace durability::state
