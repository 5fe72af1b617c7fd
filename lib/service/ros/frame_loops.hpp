// Finds the static transforms that would close a loop in a listener's tree of frames. Pure.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

namespace durability::service {

// Returns the child frames whose transforms must be left out, one for each loop: the one that
// `gives_way` to all others of the loop. `parents` has the newest transform of each child frame.
[[nodiscard]] std::set<std::string> frames_that_close_loops(
    const std::map<std::string, std::string>& parents,
    const std::function<bool(const std::string& frame, const std::string& other)>& gives_way);

}  // namespace durability::service
