// Which records pass between a records.log of a newer format and its fallback (LOG-FORMAT.md,
// section 11b).
#pragma once

#include "store/log/record_file.hpp"

#include <string>

namespace durability::store {

// Begins a fallback with the records that every format keeps: the store's id, and the bound of the
// arrival numbers. `path` is the newer file.
void begin_fallback_records(FileSystem& files, const std::string& path, RecordFile& fallback);

// Adds the records of the file at `path` that still hold, and syncs the fallback. Can be repeated.
[[nodiscard]] Status merge_older_records(FileSystem& files,
                                         const std::string& path,
                                         RecordFile& fallback);

// For a writer whose value may have been replaced while the service could not see it.
void end_crash_cover(RecordFile& records, const Guid& writer);

}  // namespace durability::store
