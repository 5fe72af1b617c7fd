// Reads the files and XML fragments of CYCLONEDDS_URI into one tree.
#pragma once

#include "config/profile_reader.hpp"

#include <string_view>

namespace durability::config {

// An element with the sections (General, Discovery and so on) that apply to the domain, in the
// order of their sources. Names that matter for discovery have the manual's spelling. Errors: a
// file cannot be read, or the XML is malformed.
[[nodiscard]] Result<ProfileElement> read_cyclone_sources(std::string_view uri,
                                                          ProfileReader& reader);

}  // namespace durability::config
