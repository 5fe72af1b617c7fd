#include "base/replace_file.hpp"

#include "base/unique_fd.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

namespace durability {
namespace {

tl::unexpected<Error> failed(const char* what, const std::string& path) {
    const int reason = errno;
    const Errc code =
        reason == EACCES || reason == EPERM || reason == EROFS ? Errc::permission : Errc::io;
    return fail(code, fmt::format("{} {}", what, path), reason);
}

// Both return false with errno set.
bool write_text(int file, std::string_view text) {
    while (!text.empty()) {
        const ssize_t written = ::write(file, text.data(), text.size());
        if (written < 0 && errno != EINTR) return false;
        if (written > 0) text.remove_prefix(static_cast<std::size_t>(written));
    }
    return true;
}

bool set_access(int file, const FileAccess& access) {
    const FileAccess as_made;
    // The daemon's unit forbids the call.
    const bool has_owner = access.user != as_made.user || access.group != as_made.group;
    return (!has_owner || ::fchown(file, access.user, access.group) == 0) &&
           ::fchmod(file, access.mode) == 0 &&
           (access.acl.empty() ||
            ::fsetxattr(file, acl_attribute, access.acl.data(), access.acl.size(), 0) == 0);
}

Status write_and_rename(const std::string& path,
                        std::string_view text,
                        const FileAccess& access,
                        bool syncs) {
    std::string beside = path.substr(0, path.rfind('/') + 1) + ".durability-XXXXXX";
    const UniqueFd file(::mkostemp(beside.data(), O_CLOEXEC));
    if (!file) return failed("write", path);
    if (set_access(file.get(), access) && write_text(file.get(), text) &&
        (!syncs || ::fsync(file.get()) == 0) && ::rename(beside.c_str(), path.c_str()) == 0)
        return {};
    auto error = failed("write", path);
    ::unlink(beside.c_str());
    return error;
}

}  // namespace

Status replace_file(const std::string& path, std::string_view text, const FileAccess& access) {
    return write_and_rename(path, text, access, false);
}

Status replace_file_durably(const std::string& path,
                            std::string_view text,
                            const FileAccess& access) {
    const Status renamed = write_and_rename(path, text, access, true);
    return renamed ? sync_parent(path) : renamed;
}

Status sync_parent(const std::string& path) {
    const std::size_t slash = path.rfind('/');
    const std::string parent = slash == std::string::npos ? "." : path.substr(0, slash + 1);
    // A directory may be writable but not readable, and some file systems cannot sync one.
    const UniqueFd directory(::open(parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (directory && ::fsync(directory.get()) != 0 && errno != EINVAL)
        return failed("sync", parent);
    return {};
}

}  // namespace durability
