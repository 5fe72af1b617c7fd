// The JSON file of FASTDDS_ENVIRONMENT_FILE, whose members override variables for Fast DDS.
#pragma once

#include "config/ros_variables.hpp"
#include "durability/error.hpp"

#include <string>

namespace durability::config {

// Sets those variables of the file that decide on discovery. Errors: the file cannot be read, or
// does not hold a JSON object.
[[nodiscard]] Status apply_fastdds_environment(const std::string& path,
                                               RosEnvironment& environment);

}  // namespace durability::config
