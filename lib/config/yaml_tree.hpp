// YAML text -> the tree of a Document, in bounded time and memory. The only user of yaml-cpp.
#pragma once

#include "config/document.hpp"

#include <vector>

namespace durability::config {

// Sets document.root from document.text. Expands aliases and merge keys, and puts the names of
// options into lower case.
void parse_yaml(Document& document, std::vector<Problem>& problems);

}  // namespace durability::config
