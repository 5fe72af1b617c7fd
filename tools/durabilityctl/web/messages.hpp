// A topic's messages and its versions, as JSON for the page.
#pragma once

#include "state/state_source.hpp"

#include "base/time.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace durability::ctl {

struct MessagesQuery {
    std::string topic;
    std::string find{};                      // only messages whose text has this, in any case
    std::size_t count{10};                   // of the newest
    std::optional<std::uint64_t> picture{};  // the version whose map is also drawn large
    // From the last answer to the same query. If it still holds, the answer has nothing else.
    std::string stamp{};
    std::optional<std::uint32_t> domain{};  // for commands to name
    bool shows_protected{false};            // messages that were recorded under DDS Security
};

// Reads the topic, which may take long.
[[nodiscard]] std::string messages_json(state::StateSource& source,
                                        const MessagesQuery& query,
                                        WallTime now);

}  // namespace durability::ctl
