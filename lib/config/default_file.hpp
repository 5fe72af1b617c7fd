// Where the programs look for their configuration when the command line names none.
#pragma once

#include <filesystem>
#include <string>

namespace durability::config {

// The folder above the one that holds the running program. Empty: unknown.
[[nodiscard]] std::filesystem::path program_prefix();
[[nodiscard]] bool is_under_opt(const std::filesystem::path& prefix);

// PREFIX/etc/durabilityd/durabilityd.yaml, if the running program is installed under a prefix that
// has this file; otherwise /etc/durabilityd/durabilityd.yaml, which need not exist. Under /usr and
// /usr/local, an existing /etc/durabilityd/durabilityd.yaml comes first.
[[nodiscard]] std::string default_file();

}  // namespace durability::config
