// Keeps as versions the states that were replaced while the store could not read them.
#pragma once

#include "store/api/commands.hpp"
#include "store/log/checkpoint.hpp"
#include "store/log/record_file.hpp"
#include "store/log/version_file.hpp"

#include <set>
#include <string>

namespace durability::store {

// The record of an operator's purge of a withheld topic. A checkpoint does not tell such a purge
// from a put, which keeps the replaced state as a version.
[[nodiscard]] SaveRecord withheld_purge_record(const std::string& topic, const Purge& purge);
// After the topic's merge.
void erase_withheld_purges(RecordFile& records, const std::string& topic);

// Loads the store without its fallbacks, and writes a version file for each of `topics` that keeps
// versions. `date` has the date of the replacement. Rotation removes a version that repeats
// another. A state with a purged sample is not saved.
[[nodiscard]] Status save_withheld_versions(FileSystem& files,
                                            const StoreOptions& options,
                                            const RecordFile::Table& records,
                                            const std::set<std::string>& topics,
                                            const VersionSummary& date);

}  // namespace durability::store
