// Finds out what a path is, and checks all files that belong to it.
#pragma once

#include "state/recording.hpp"

#include <memory>
#include <string>

namespace durability::state {

// `path` is a state file, a bag's folder, its metadata.yaml or one of its files, or the YAML file
// of a Nav2 map. A bag that a crash has cut short is no error: see Recording::cut(). Errors:
// corrupt (with file and place), version, unsupported, resource_limit, not_found, permission, io.
[[nodiscard]] Result<std::unique_ptr<Recording>> open_recording(const std::string& path,
                                                                const RecordingOptions& options);

}  // namespace durability::state
