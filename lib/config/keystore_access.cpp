#include "config/keystore_access.hpp"

#include "base/quoting.hpp"

#include <fmt/format.h>

#include <filesystem>

namespace durability::config {

std::string enclave_folder(const Config::Security& options) {
    const std::filesystem::path folder = options.keystore + "/enclaves" + options.enclave + "/";
    return folder.lexically_normal().parent_path().string();
}

std::string create_enclave_advice(const Config::Security& options) {
    return "create the enclave with " + cited(fmt::format("ros2 security create_enclave {} {}",
                                                          shell_word(options.keystore),
                                                          shell_word(options.enclave)));
}

std::string file_access_advice(const std::string& path) {
    std::error_code ignored;
    return access_advice(path, std::filesystem::is_directory(path, ignored) ? "x" : "r");
}

std::optional<std::string> first_closed_path(const Config::Security& options,
                                             const Account& account) {
    for (const char* const name : enclave_file_names) {
        const std::string file = enclave_folder(options) + "/" + name;
        if (auto closed = first_closed_directory(account, file)) return closed;
        if (!is_readable_by(account, file)) return file;
    }
    return std::nullopt;
}

}  // namespace durability::config
