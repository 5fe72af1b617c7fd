// Returns what the write-ahead log holds to the segments (LOG-FORMAT.md, section 10a). It knows
// files, and nothing of the store's tables.
#pragma once

#include "store/log/log_scan.hpp"
#include "store/log/patched_file.hpp"

#include <map>
#include <string>

namespace durability::store {

// By the path of the segment.
using Patches = std::map<std::string, std::shared_ptr<const Patch>>;

struct WriteAheadReplay {
    ScanResult scan;
    Patches patches{};       // for the segments that were not written
    bool is_complete{true};  // false: the log still has the only copy of something

    [[nodiscard]] bool is_damaged() const {
        return scan.verdict == TailVerdict::damaged || scan.verdict == TailVerdict::foreign;
    }
};

// Replays recent.log of the disk folder, and leaves that file as it is. Records that do not
// continue their segment become quarantined segments, for repair. With `read_only` no file is
// changed. The errors are those of reading recent.log.
[[nodiscard]] Result<WriteAheadReplay> replay_write_ahead_log(FileSystem& files,
                                                              const std::string& folder,
                                                              bool read_only);

// For a quarantined log at `path`: the records that no segment has become quarantined segments.
// Returns the number of intact records.
[[nodiscard]] Result<std::uint64_t> salvage_write_ahead_log(FileSystem& files,
                                                            const std::string& folder,
                                                            const std::string& path,
                                                            bool read_only);

}  // namespace durability::store
