#include "base/replace_file.hpp"

#include "base/unique_fd.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstdio>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace durability {
namespace {

tl::unexpected<Error> failed(const char* what, const std::string& path) {
    const int reason = errno;
    const Errc code =
        reason == EACCES || reason == EPERM || reason == EROFS ? Errc::permission : Errc::io;
    return fail(code, fmt::format("{} {}", what, path), reason);
}

Status write_and_rename(const std::string& path, std::string_view text, unsigned mode, bool syncs) {
    const std::string beside = path + ".tmp";
    UniqueFd file(::open(
        beside.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, mode));
    if (!file) return failed("write", beside);
    Status status;
    if (::fchmod(file.get(), mode) != 0) status = failed("write", beside);
    while (status && !text.empty()) {
        const ssize_t written = ::write(file.get(), text.data(), text.size());
        if (written < 0 && errno == EINTR) continue;
        if (written < 0) status = failed("write", beside);
        if (written > 0) text.remove_prefix(static_cast<std::size_t>(written));
    }
    if (status && syncs && ::fsync(file.get()) != 0) status = failed("write", beside);
    if (status && ::rename(beside.c_str(), path.c_str()) != 0) status = failed("write", path);
    if (!status) ::unlink(beside.c_str());
    return status;
}

}  // namespace

Status replace_file(const std::string& path, std::string_view text, unsigned mode) {
    return write_and_rename(path, text, mode, false);
}

Status replace_file_durably(const std::string& path, std::string_view text) {
    const Status renamed = write_and_rename(path, text, 0644, true);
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
