#pragma once

#include <string_view>

namespace durability {

// Such as "1.0.0"; set by CMake.
[[nodiscard]] std::string_view version();
// Whether this build can set the scheduling of its threads (Config::threads): the CMake option
// DURABILITYD_RT.
[[nodiscard]] bool has_realtime();
// The newest store format that this build reads and writes (lib/store/LOG-FORMAT.md).
inline constexpr unsigned store_format_version = 9;

}  // namespace durability
