// Changes list options in the text of a configuration file, and keeps everything else: comments,
// layout, line ends and encoding. Pure.
#pragma once

#include "durability/error.hpp"

#include <span>
#include <string>
#include <vector>

namespace durability::config {

struct ListEdit {
    std::string path;  // "domains" or "network.peers": at most one section deep
    std::vector<std::string> values;
    bool is_single{false};  // the option is not a list, and `values` has its one value
};

// The list as a YAML flow sequence: [7] or ["robot.local", "192.0.2.7"].
[[nodiscard]] std::string flow_list(const std::vector<std::string>& values);

// The value of the option as it is written into the file.
[[nodiscard]] std::string written_value(const ListEdit& edit);

// The content of `file` after the edits. The result is loaded and compared with `content`: it is
// valid, has the new values, and differs in no other option. Errors: configuration.
[[nodiscard]] Result<std::string> edit_lists(const std::string& file,
                                             const std::string& content,
                                             std::span<const ListEdit> edits);

}  // namespace durability::config
