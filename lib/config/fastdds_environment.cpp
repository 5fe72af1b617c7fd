#include "config/fastdds_environment.hpp"

#include "base/regular_file.hpp"
#include "base/strings.hpp"
#include "config/document.hpp"

#include <fmt/format.h>

namespace durability::config {

Status apply_fastdds_environment(const std::string& path, RosEnvironment& environment) {
    constexpr std::size_t largest_file = 1U << 20U;
    auto text = read_whole_file(path, largest_file);
    if (!text) return tl::unexpected(text.error());
    // JSON is a subset of YAML.
    std::vector<Problem> problems;
    const Node root = read_document(path, *std::move(text), problems).root;
    if (has_error(problems) || (root.kind != Node::Kind::map && root.kind != Node::Kind::null))
        return fail(Errc::invalid_argument, fmt::format("{} is not a JSON object", path));
    for (std::size_t i = 0; i < root.keys.size(); ++i) {
        // The document has its keys in lower case.
        const std::string name = upper_case(root.keys[i].scalar.text);
        if (root.items[i].kind == Node::Kind::scalar &&
            (name == "ROS_DISCOVERY_SERVER" || name == "ROS2_EASY_MODE" ||
             name == "FASTDDS_BUILTIN_TRANSPORTS"))
            environment.insert_or_assign(name, RosVariable{root.items[i].scalar.text, path});
    }
    return {};
}

}  // namespace durability::config
