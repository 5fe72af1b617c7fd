// Which records of a damaged records.log are still of use (LOG-FORMAT.md, section 10).
#pragma once

#include "store/log/record_file.hpp"

namespace durability::store {

// Whether the record holds, even if a later change of it or of another one is lost. The daemon's
// identity, its counters and its readers' progress hold only together.
[[nodiscard]] bool stands_alone(const RecordFile::Key& key);

// Sets the intact records of the file at `path` that stand alone.
void salvage_records(FileSystem& files, const std::string& path, RecordFile& records);

// Notes for good that records were lost; see records_lost_key.
void note_lost_records(RecordFile& records);
[[nodiscard]] bool has_lost_records(const RecordFile& records);

}  // namespace durability::store
