// Keeps as versions the states that were replaced while the store could not read them.
#pragma once

#include "store/log/record_file.hpp"
#include "store/log/version_file.hpp"

#include <set>
#include <string>

namespace durability::store {

// Loads the store without its fallbacks, and writes a version file for each of `topics` that keeps
// versions. `date` has the date of the replacement. Rotation removes a version that repeats
// another.
[[nodiscard]] Status save_withheld_versions(FileSystem& files,
                                            const StoreOptions& options,
                                            const RecordFile::Table& records,
                                            const std::set<std::string>& topics,
                                            const VersionSummary& date);

}  // namespace durability::store
