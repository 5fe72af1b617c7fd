// Finds out how the running program is installed, for the wording of its advice.
#pragma once

#include "base/advice.hpp"
#include "config/installed_sources.hpp"

namespace durability::config {

// A program that is not installed, as in a build folder, counts as the Debian package.
[[nodiscard]] Installation find_installation(Caller caller);

}  // namespace durability::config
