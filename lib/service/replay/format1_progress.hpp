// Converts the reader progress of store format 1, which has one record per reader and replay writer
// (lib/store/LOG-FORMAT.md, section 10). Pure.
#pragma once

#include "service/core/identity.hpp"
#include "store/api/commands.hpp"

#include <span>
#include <vector>

namespace durability::service {

struct Format1Progress {
    // One for each reader. Format 1 knows no processes, so `process` is the reader's GUID prefix.
    std::vector<ProcessCovered> participants;
    std::vector<Buffer> obsolete_keys;  // of all old records, malformed ones included
};

// `records`: all records of the domain. A reader that also has a current record is left out.
[[nodiscard]] Format1Progress convert_format1_progress(std::span<const store::Record> records);

}  // namespace durability::service
