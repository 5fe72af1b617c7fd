// The files of a Nav2 map as a recording with one topic.
#pragma once

#include "state/recording.hpp"

#include <memory>
#include <string>

namespace durability::state {

// Null if the file at `path` is not about a map. Errors: those of parse_map_yaml(), of
// grid_of_map(), and of reading the two files.
[[nodiscard]] Result<std::unique_ptr<Recording>> open_map_recording(
    const std::string& path, const RecordingOptions& options);

}  // namespace durability::state
