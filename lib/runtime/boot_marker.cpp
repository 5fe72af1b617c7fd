#include "runtime/boot_marker.hpp"

#include "base/unique_fd.hpp"
#include "runtime/machine_id.hpp"

#include <cerrno>
#include <filesystem>

#include <fcntl.h>

namespace durability::runtime {
namespace {

// Empty if the boot id cannot be read.
std::string current_boot_marker(const std::string& directory) {
    const std::string id = boot_id();
    return id.empty() ? id : directory + ".boot-" + id;
}

// Empty if the directory is unmarked.
std::filesystem::path find_boot_marker(const std::filesystem::path& directory) {
    const std::string prefix = directory.filename().string() + ".boot-";
    std::error_code error;
    for (std::filesystem::directory_iterator entry(directory.parent_path(), error), end;
         entry != end;
         entry.increment(error)) {
        if (entry->path().filename().string().starts_with(prefix)) return entry->path();
    }
    return {};
}

}  // namespace

Status retire_if_of_earlier_boot(const std::string& directory) {
    const std::string current = current_boot_marker(directory);
    std::error_code error;
    if (current.empty() || std::filesystem::exists(current, error)) return {};
    const std::filesystem::path earlier = find_boot_marker(directory);
    if (earlier.empty()) return {};

    const std::string retired = directory + ".previous-boot";
    if (std::filesystem::exists(directory, error)) {
        std::filesystem::remove_all(retired, error);
        if (!error) std::filesystem::rename(directory, retired, error);
    }
    if (!error) std::filesystem::remove(earlier, error);
    if (!error) return {};
    return tl::unexpected(Error{Errc::io, error.value(), "rename " + directory + " to " + retired});
}

Status mark_with_boot(const std::string& directory) {
    const std::string path = current_boot_marker(directory);
    if (path.empty()) return {};
    const UniqueFd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0640));
    if (file || errno == EEXIST) return {};
    return tl::unexpected(Error{Errc::io, errno, "create " + path});
}

}  // namespace durability::runtime
