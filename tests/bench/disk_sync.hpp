// What the disk itself takes to make data durable.
#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

namespace durability::bench {

// Microseconds of each of `count` appends of `bytes` to the file, each followed by fdatasync.
[[nodiscard]] std::vector<double> synced_append_times(const std::filesystem::path& path,
                                                      std::uint32_t count,
                                                      std::size_t bytes);

}  // namespace durability::bench
