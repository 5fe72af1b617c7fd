#include "config/default_file.hpp"

#include <filesystem>

namespace durability::config {

std::string default_file() {
    using std::filesystem::path;
    const path name = "etc/durabilityd/durabilityd.yaml";
    const path system_file = "/" / name;
    std::error_code error;
    const path prefix =
        std::filesystem::read_symlink("/proc/self/exe", error).parent_path().parent_path();
    if (error) return system_file;

    const auto is_present = [&error](const path& file) {
        return std::filesystem::exists(std::filesystem::symlink_status(file, error));
    };
    if ((prefix == "/usr" || prefix == "/usr/local") && is_present(system_file)) return system_file;
    return is_present(prefix / name) ? prefix / name : system_file;
}

}  // namespace durability::config
