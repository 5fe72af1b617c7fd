// Finds topic rules that never apply because an earlier rule matches first.
#pragma once

#include "config/loader.hpp"

#include <vector>

namespace durability::config {

// Only rules whose element of `valid` is true are compared.
void check_rule_order(const Loaded& loaded,
                      const std::vector<bool>& valid,
                      std::vector<Problem>& problems);

}  // namespace durability::config
