#include "config/default_file.hpp"

#include <filesystem>

namespace durability::config {

std::filesystem::path program_prefix() {
    std::error_code ignored;
    return std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path().parent_path();
}

bool is_under_opt(const std::filesystem::path& prefix) {
    return prefix.string().starts_with("/opt/");
}

std::string default_file() {
    using std::filesystem::path;
    const path name = "etc/durabilityd/durabilityd.yaml";
    const path system_file = "/" / name;
    const path prefix = program_prefix();
    if (prefix.empty()) return system_file;

    const auto is_present = [](const path& file) {
        std::error_code ignored;
        return std::filesystem::exists(std::filesystem::symlink_status(file, ignored));
    };
    if ((prefix == "/usr" || prefix == "/usr/local") && is_present(system_file)) return system_file;
    return is_present(prefix / name) ? prefix / name : system_file;
}

}  // namespace durability::config
