// This computer's files and services, as root changes them.
#pragma once

#include "base/replace_file.hpp"
#include "durability/error.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace durability::fleet {

inline constexpr const char* link_user = "durability-fleet";

// For a private key that this service reads. Only for the caller, if that is not root or the
// service has no user.
[[nodiscard]] FileAccess secret_for_service(const char* user);
// For the user who called sudo.
[[nodiscard]] FileAccess secret_for_caller();

// A folder that exists keeps its mode.
[[nodiscard]] Status make_system_folder(const std::string& path, const FileAccess& access);

// Fails with `configuration` and the fix, unless the link's systemd unit could read the file.
[[nodiscard]] Status check_readable_by_link(const std::string& path);

// Writes a drop-in file of the unit unless it exists, or systemd is not installed.
[[nodiscard]] Status add_drop_in(const std::string& unit,
                                 const std::string& name,
                                 std::string_view text);
// False, with nothing done, if systemd does not run or lacks the unit.
[[nodiscard]] Result<bool> restart_unit(const std::string& unit);
// Sends SIGHUP. False if the unit does not run.
[[nodiscard]] Result<bool> reload_unit(const std::string& unit);

}  // namespace durability::fleet
