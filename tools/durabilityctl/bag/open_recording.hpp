// Finds out what a path is, and checks all files that belong to it.
#pragma once

#include "durabilityctl/bag/recording.hpp"
#include "durabilityctl/views/progress.hpp"

#include <memory>
#include <string>

namespace durability::ctl {

// `path` is an MCAP file, a bag's folder, or its metadata.yaml. `at` is empty for the end of the
// recording, or valid for parse_moment(). Errors: corrupt (with file and offset), version,
// unsupported, not_found, permission, io.
[[nodiscard]] Result<std::unique_ptr<Recording>> open_recording(const std::string& path,
                                                                const std::string& at,
                                                                ProgressLine& progress);

}  // namespace durability::ctl
