// How `history` and the page word a topic's versions. Pure but for the time zone of the process.
#pragma once

#include "model/topic_history.hpp"

#include <string>

namespace durability::ctl {

// "/slam_toolbox", "/a, /b and 3 more"; safe to print.
[[nodiscard]] std::string sources_text(const TopicVersion& version);
// "pinned", "same as current", "damaged", several of these, or nothing.
[[nodiscard]] std::string marks_text(const TopicVersion& version);
// "20.5 x 31.2 m, stood for 12 min", as far as that is known.
[[nodiscard]] std::string measures_text(const TopicVersion& version);
// "/slam_toolbox, 2024-05-01 12:00:00 +0200"
[[nodiscard]] std::string origin_text(const TopicVersion& version);
// A table of the current state and the versions, at most `width` wide (0: no limit).
[[nodiscard]] std::string history_text(const TopicHistory& history, std::size_t width);

}  // namespace durability::ctl
