#include "durabilityctl/sources/config_file.hpp"

#include "base/advice.hpp"
#include "base/regular_file.hpp"
#include "base/replace_file.hpp"
#include "base/unique_fd.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <tuple>

#include <fcntl.h>
#include <linux/limits.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

namespace durability::ctl {
namespace {

tl::unexpected<Error> cannot_write_config(const std::string& path, int reason) {
    const bool needs_root = reason == EACCES || reason == EPERM;
    const Error error{
        needs_root || reason == EROFS ? Errc::permission : Errc::io, reason, "write " + path};
    if (error.code == Errc::permission && installation().is_image) {
        return fail(error.code,
                    error.text() +
                        "; the container takes these settings from its environment at each start");
    }
    return fail(error.code,
                error.text() + (needs_root ? format_advice("; run this command with sudo") : ""));
}

// False with errno set, as in the functions below.
bool copy_permissions(const std::string& from, int to) {
    struct stat original {};
    if (::stat(from.c_str(), &original) != 0) return errno == ENOENT && ::fchmod(to, 0644) == 0;
    if (::fchown(to, original.st_uid, original.st_gid) != 0) return false;
    if (::fchmod(to, original.st_mode & ALLPERMS) != 0) return false;
    constexpr const char* acl_name = "system.posix_acl_access";
    std::string acl(XATTR_SIZE_MAX, '\0');
    const ssize_t size = ::getxattr(from.c_str(), acl_name, acl.data(), acl.size());
    return size <= 0 ||
           ::fsetxattr(to, acl_name, acl.data(), static_cast<std::size_t>(size), 0) == 0;
}

bool write_and_sync(int file, std::string_view text) {
    while (!text.empty()) {
        const ssize_t written = ::write(file, text.data(), text.size());
        if (written < 0 && errno != EINTR) return false;
        if (written > 0) text.remove_prefix(static_cast<std::size_t>(written));
    }
    return ::fsync(file) == 0;
}

}  // namespace

Result<std::string> read_config_file(const std::string& path) {
    constexpr std::size_t largest_config = 1U << 20U;
    auto text = read_regular(path, largest_config + 1);
    if (!text && text.error().code == Errc::not_found) return std::string();
    if (text && text->size() > largest_config)
        return fail(Errc::configuration, path + " is larger than 1 MiB");
    return text;
}

Status replace_config_file(const std::string& path,
                           const std::string& before,
                           const std::string& after) {
    namespace fs = std::filesystem;
    std::error_code error;
    const fs::path target = fs::weakly_canonical(fs::current_path(error) / path, error);
    if (error) return cannot_write_config(path, error.value());
    // Only a link without a target is still a link here.
    if (fs::is_symlink(target, error)) return cannot_write_config(path, ENOENT);
    const fs::path directory = target.parent_path();
    // The daemon's user has to enter a new directory, whatever the umask of root is.
    const bool is_new = fs::create_directory(directory, error);
    if (is_new) fs::permissions(directory, fs::perms{0755}, error);
    if (error) return cannot_write_config(path, error.value());

    const auto current = read_config_file(target);
    if (!current) return tl::unexpected(current.error());
    if (*current != before)
        return fail(Errc::io, path + " has changed meanwhile; run this command again");

    std::string temporary = directory / ("." + target.filename().string() + ".XXXXXX");
    const UniqueFd file(::mkostemp(temporary.data(), O_CLOEXEC));
    if (!file) return cannot_write_config(path, errno);
    if (!copy_permissions(target, file.get()) || !write_and_sync(file.get(), after) ||
        ::rename(temporary.c_str(), target.c_str()) != 0) {
        const int reason = errno;
        ::unlink(temporary.c_str());
        return cannot_write_config(path, reason);
    }
    const Status synced = sync_parent(target);
    return synced && is_new ? sync_parent(directory) : synced;
}

}  // namespace durability::ctl
