// The list of arrival numbers that were retained in a group at one moment. Written before frames
// that are no longer retained are removed from any log of the group, or when something other than
// an arriving sample decided what is retained; so recovery need not ask the retention rule about
// frames that are not there any more. Format: lib/store/LOG-FORMAT.md, section 9.
#pragma once

#include "durability/error.hpp"
#include "store/fs/file_system.hpp"
#include "store/log/log_format.hpp"
#include "store/log/log_scan.hpp"

#include <optional>
#include <string>
#include <vector>

namespace durability::store {

struct Checkpoint {
    Arrival as_of{0};               // the list speaks about samples up to here
    std::vector<Arrival> retained;  // ascending
};

// The whole file.
[[nodiscard]] Buffer encode_checkpoint(const Checkpoint& checkpoint, const GroupHash& group);

struct CheckpointFile {
    std::optional<Checkpoint> checkpoint;  // empty: `scan` says why, or the file is another group's
    ScanResult scan;
};
// Errc::not_found if the folder has no checkpoint.
[[nodiscard]] Result<CheckpointFile> read_checkpoint(FileSystem& files,
                                                     const std::string& folder,
                                                     const GroupHash& group);

}  // namespace durability::store
