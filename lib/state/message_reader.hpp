// Decodes the messages of a group.
#pragma once

#include "types/value_plan.hpp"

#include "model/group.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace durability::state {

// Reads the messages of one type: by its description, where that has names; else by the definition
// that was imported with them, or that is installed here; else by a description without names.
class MessageReader {
  public:
    // `packages`: the folders in which ROS 2 packages are installed.
    MessageReader(const GroupMeta& meta, const std::vector<std::string>& packages);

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

}  // namespace durability::state
