#include "base/regular_file.hpp"

#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <string_view>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace durability {
namespace {

tl::unexpected<Error> failed(std::string_view action, const std::string& path, int reason) {
    Errc code = Errc::io;
    if (reason == ENOENT || reason == ENOTDIR) code = Errc::not_found;
    if (reason == EACCES || reason == EPERM || reason == EROFS) code = Errc::permission;
    return fail(code, fmt::format("{} {}", action, path), reason);
}

tl::unexpected<Error> not_a_file(const std::string& path, unsigned mode) {
    return fail(Errc::invalid_argument,
                fmt::format("open {}: this is {}, not a file", path, name_of_kind(mode)));
}

}  // namespace

std::string_view name_of_kind(unsigned mode) {
    if (S_ISREG(mode)) return "a file";
    if (S_ISDIR(mode)) return "a folder";
    if (S_ISFIFO(mode)) return "a pipe";
    if (S_ISSOCK(mode)) return "a socket";
    return "a device";
}

Result<UniqueFd> open_regular(const std::string& path, int flags, unsigned mode) {
    int fd = -1;
    do {
        // Without O_NONBLOCK a pipe waits for somebody at its other end.
        fd = ::open(path.c_str(), flags | O_CLOEXEC | O_NONBLOCK | O_NOCTTY, mode);
    } while (fd < 0 && errno == EINTR);
    const int reason = errno;
    UniqueFd file(fd);
    struct stat info {};
    if (!file) {
        // These say nothing else than that it is no file.
        const bool is_other = reason == ENXIO || reason == EISDIR;
        if (is_other && ::stat(path.c_str(), &info) == 0) return not_a_file(path, info.st_mode);
        return failed("open", path, reason);
    }
    if (::fstat(file.get(), &info) != 0) return failed("look at", path, errno);
    if (!S_ISREG(info.st_mode)) return not_a_file(path, info.st_mode);
    return file;
}

Result<std::string> read_regular(const std::string& path, std::size_t most) {
    const auto file = open_regular(path, O_RDONLY);
    if (!file) return tl::unexpected(file.error());
    std::string text;
    char buffer[16'384];
    while (text.size() < most) {
        const ssize_t got =
            ::read(file->get(), buffer, std::min(sizeof buffer, most - text.size()));
        if (got < 0 && errno == EINTR) continue;
        if (got < 0) return failed("read", path, errno);
        if (got == 0) break;
        text.append(buffer, static_cast<std::size_t>(got));
    }
    return text;
}

Result<std::string> read_whole_file(const std::string& path, std::size_t most) {
    auto text = read_regular(path, most + 1);
    if (!text || text->size() <= most) return text;
    return fail(Errc::resource_limit,
                fmt::format("read {}: the file is larger than {}", path, rounded_size(most)));
}

}  // namespace durability
