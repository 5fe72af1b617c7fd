// The name of this host, by which other daemons know it.
#pragma once

#include <string>

namespace durability {

[[nodiscard]] std::string host_name();

}  // namespace durability
