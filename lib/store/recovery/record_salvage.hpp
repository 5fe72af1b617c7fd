// Which records of a damaged records.log are still of use (LOG-FORMAT.md, section 10).
#pragma once

#include "store/log/record_file.hpp"

namespace durability::store {

// Sets the intact records of the file at `path` that survive salvage (api/record_schema.hpp).
void salvage_records(FileSystem& files, const std::string& path, RecordFile& records);

// Notes for good that records were lost; see RecordType::records_lost.
void note_lost_records(RecordFile& records);
[[nodiscard]] bool has_lost_records(const RecordFile& records);

}  // namespace durability::store
