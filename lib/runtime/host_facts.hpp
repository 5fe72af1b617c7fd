// What the kernel says about this machine's file systems and clock.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string_view>

namespace durability::runtime {

// Whether a reboot empties the directory: it is on a tmpfs or ramfs, or on an overlay that writes
// to one. For a directory that does not exist, its nearest parent counts. False if in doubt.
[[nodiscard]] bool is_in_memory(const std::filesystem::path& directory);

enum class ClockState : std::uint8_t {
    synchronized,
    unsynchronized,
    unknown,  // a sandbox forbids adjtimex(2), and no time service has left its file
};
[[nodiscard]] ClockState clock_state();
[[nodiscard]] std::string_view clock_state_name(ClockState state);

}  // namespace durability::runtime
