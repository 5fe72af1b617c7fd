// A segment whose writes have failed, as a file that also has the frames which wait in memory.
#pragma once

#include "store/log/log_file.hpp"

namespace durability::store {

// Copies the pending frames, so the view outlasts their move to another segment. Writes fail.
[[nodiscard]] std::shared_ptr<File> view_of_failed(const LogFile& log);

}  // namespace durability::store
