// The messages that are kept of a topic, and what is in them.
#pragma once

#include "durabilityctl/sources/stored_topic.hpp"
#include "types/value_plan.hpp"

#include "base/time.hpp"

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace durability::ctl {

// Calls `each` for every message that a late reader would be given now, in the order of arrival,
// until it says false; of more than `newest`, for those. Answers how many it left out so.
std::size_t for_each_message(const StoredGroup& group,
                             WallTime now,
                             std::size_t newest,
                             const std::function<bool(const store::ReadSample&)>& each);

// Reads the messages of one type: by its description, where that has names; else by the definition
// that is installed here; else by a description without names.
class MessageReader {
  public:
    explicit MessageReader(const GroupMeta& meta);

    // Empty when the sink was told, else why not. `longest`: as in types::ValuePlan::read().
    [[nodiscard]] std::string read(ByteView payload,
                                   std::size_t longest,
                                   types::ValueSink& sink) const;

  private:
    struct Plan {
        types::ValuePlan plan;
        std::string_view by;  // who says that the type is read so
    };
    void add(Result<types::ValuePlan> plan, std::string_view by);

    std::vector<Plan> plans_;  // the best first
    std::string problem_;      // why there are no others
};

}  // namespace durability::ctl
