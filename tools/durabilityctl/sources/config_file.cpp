#include "durabilityctl/sources/config_file.hpp"

#include "base/advice.hpp"
#include "base/regular_file.hpp"
#include "base/replace_file.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <filesystem>

#include <linux/limits.h>
#include <sys/stat.h>
#include <sys/xattr.h>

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
                error.text() + (needs_root ? format_advice("; run this command {as_root}") : ""));
}

// The default for a file that does not exist.
FileAccess access_of(const std::string& path) {
    struct stat file {};
    if (::stat(path.c_str(), &file) != 0) return {};
    std::string acl(XATTR_SIZE_MAX, '\0');
    const ssize_t size = ::getxattr(path.c_str(), acl_attribute, acl.data(), acl.size());
    acl.resize(size > 0 ? static_cast<std::size_t>(size) : 0);
    return {file.st_mode & ALLPERMS, file.st_uid, file.st_gid, std::move(acl)};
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

    if (const Status written = replace_file_durably(target, after, access_of(target)); !written)
        return cannot_write_config(path, written.error().sys_errno);
    return is_new ? sync_parent(directory) : Status{};
}

}  // namespace durability::ctl
