// Reads and replaces the main configuration file, which belongs to the operator.
#pragma once

#include "durability/error.hpp"

#include <string>

namespace durability::ctl {

// A file that does not exist is empty.
[[nodiscard]] Result<std::string> read_config_file(const std::string& path);

// Atomic, also across a power cut. Keeps owner, mode and access control list, and follows a
// symbolic link. Fails if the content is no longer `before`.
[[nodiscard]] Status replace_config_file(const std::string& path,
                                         const std::string& before,
                                         const std::string& after);

}  // namespace durability::ctl
