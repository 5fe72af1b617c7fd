#include "service/ros/frame_loops.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

namespace durability::service {

std::set<std::string> frames_that_close_loops(
    const std::map<std::string, std::string>& parents,
    const std::function<bool(const std::string& frame, const std::string& other)>& gives_way) {
    std::set<std::string> closing;
    std::set<std::string_view> visited;
    for (const auto& [start, its_parent] : parents) {
        std::vector<std::string> path;
        auto at = parents.find(start);
        for (; at != parents.end() && visited.insert(at->first).second;
             at = parents.find(at->second))
            path.push_back(at->first);
        // A path that meets itself ends in a loop, and one that meets an earlier path adds none.
        const auto loop = at == parents.end() ? path.end() : std::ranges::find(path, at->first);
        if (loop != path.end()) closing.insert(*std::min_element(loop, path.end(), gives_way));
    }
    return closing;
}

}  // namespace durability::service
