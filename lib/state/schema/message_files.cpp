#include "state/schema/message_files.hpp"

#include "base/regular_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <string_view>

namespace durability::state {
namespace {

namespace fs = std::filesystem;

constexpr const char* releases = "/opt/ros";
// The largest that people have written has some kilobytes.
constexpr std::size_t longest_definition = 1U << 20U;

// "package/msg/Name": a type comes from the network, and names a file here.
bool is_type_name(std::string_view type) {
    return std::ranges::count(type, '/') == 2 && std::ranges::all_of(type, [](char c) {
               return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                      c == '_' || c == '/';
           });
}

}  // namespace

std::vector<std::string> package_folders(std::string_view prefix_path) {
    std::vector<std::string> folders;
    std::string_view rest = prefix_path;
    while (!rest.empty()) {
        const std::string_view folder = rest.substr(0, rest.find(':'));
        if (!folder.empty()) folders.emplace_back(folder);
        rest.remove_prefix(std::min(rest.size(), folder.size() + 1));
    }
    std::vector<std::string> installed;
    std::error_code none;
    for (const auto& entry : fs::directory_iterator(releases, none))
        installed.push_back(entry.path().string());
    std::ranges::sort(installed, std::greater<>());
    folders.insert(folders.end(), installed.begin(), installed.end());
    return folders;
}

Result<std::string> find_definition(const std::vector<std::string>& folders,
                                    const std::string& type) {
    if (!is_type_name(type)) return fail(Errc::not_found, fmt::format("{} is no message", type));
    for (const std::string& folder : folders) {
        const fs::path file = fs::path(folder) / "share" / (type + ".msg");
        std::error_code error;
        if (fs::is_regular_file(file, error))
            return read_whole_file(file.string(), longest_definition);
    }
    return fail(Errc::not_found,
                fmt::format("{0} is not installed here. To do: install {1}, or run 'source "
                            "install/setup.bash' in the workspace that has {1}, and try again",
                            type,
                            type.substr(0, type.find('/'))));
}

}  // namespace durability::state
