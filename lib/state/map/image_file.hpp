// Reads the image file that the YAML file of a Nav2 map names.
#pragma once

#include "durability/error.hpp"

#include <cstdint>
#include <filesystem>
#include <string>

namespace durability::state {

// Errors: resource_limit (by the header, if the grid would have too many cells, or more than
// `largest_message` bytes), corrupt (no pixels), and those of read_regular(). These name an image
// beside `yaml` that may be meant.
[[nodiscard]] Result<std::string> read_image_file(const std::filesystem::path& image,
                                                  const std::filesystem::path& yaml,
                                                  std::uint64_t largest_message);

}  // namespace durability::state
