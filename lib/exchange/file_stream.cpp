#include "exchange/file_stream.hpp"

#include "base/regular_file.hpp"
#include "base/replace_file.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <random>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace durability::exchange {
namespace {

// The disk works while the next bytes are compressed, and the last sync is short.
constexpr std::uint64_t writeback_step = 8U << 20U;

std::string folder_of(const std::string& path) {
    const std::string folder = std::filesystem::path(path).parent_path().string();
    return folder.empty() ? "." : folder;
}

tl::unexpected<Error> exists_already(const std::string& path) {
    return fail(Errc::in_use, fmt::format("{} exists already", path));
}

std::string proc_path_of(const UniqueFd& file) {
    return fmt::format("/proc/self/fd/{}", file.get());
}

// Empty where the file system cannot do that, or /proc is missing to name the file later.
UniqueFd open_unnamed(const std::string& folder) {
    UniqueFd file(::open(folder.c_str(), O_WRONLY | O_TMPFILE | O_CLOEXEC, 0666));
    if (file && ::access(proc_path_of(file).c_str(), F_OK) != 0) file.reset();
    return file;
}

int rename_if_free(const std::string& from, const std::string& to) {
    const int result = ::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE);
    if (result == 0 || errno != EINVAL) return result;
    // NFS and some FUSE file systems lack the flag.
    struct stat there {};
    if (::lstat(to.c_str(), &there) != 0) return ::rename(from.c_str(), to.c_str());
    errno = EEXIST;
    return -1;
}

}  // namespace

tl::unexpected<Error> file_error(std::string_view action, const std::string& path) {
    const int reason = errno;
    Errc code = Errc::io;
    if (reason == ENOENT || reason == ENOTDIR) code = Errc::not_found;
    if (reason == EACCES || reason == EPERM || reason == EROFS) code = Errc::permission;
    return fail(code, fmt::format("{} {}", action, path), reason);
}

std::string temporary_beside(const std::string& path) {
    std::random_device random;
    return fmt::format("{}/.durability-{:08x}{:08x}.tmp", folder_of(path), random(), random());
}

Status publish(const std::string& from, const std::string& to, IfExists if_exists) {
    const int result = if_exists == IfExists::replace ? ::rename(from.c_str(), to.c_str())
                                                      : rename_if_free(from, to);
    if (result != 0) return errno == EEXIST ? exists_already(to) : file_error("write", to);
    return sync_parent(to);
}

Result<FileSource> FileSource::open(const std::string& path) {
    auto file = open_regular(path, O_RDONLY);
    if (!file) return tl::unexpected(file.error());
    return FileSource(path, std::move(*file));
}

FileSource::FileSource(std::string path, UniqueFd file)
    : path_(std::move(path)), file_(std::move(file)), version_(present_version()) {}

FileSource::Version FileSource::present_version() const {
    struct stat info {};
    if (::fstat(file_.get(), &info) != 0) return {};
    return {static_cast<std::uint64_t>(info.st_size), info.st_mtim.tv_sec, info.st_mtim.tv_nsec};
}

Status FileSource::read(std::uint64_t offset, std::span<std::uint8_t> out) {
    while (!out.empty()) {
        const ssize_t got =
            ::pread(file_.get(), out.data(), out.size(), static_cast<off_t>(offset));
        if (got < 0 && errno == EINTR) continue;
        if (got < 0) return file_error("read", path_);
        if (got == 0) break;
        out = out.subspan(static_cast<std::size_t>(got));
        offset += static_cast<std::uint64_t>(got);
    }
    if (out.empty() && present_version() == version_) return {};
    return fail(Errc::io, "the file changed while it was read; is it still being recorded?");
}

NewFile::NewFile(std::string path, IfExists if_exists)
    : path_(std::move(path)), if_exists_(if_exists) {}

NewFile::~NewFile() {
    if (!temporary_.empty()) ::unlink(temporary_.c_str());
}

Result<std::unique_ptr<NewFile>> NewFile::create(const std::string& path, IfExists if_exists) {
    if (struct stat there{}; ::stat(path.c_str(), &there) == 0) {
        if (!S_ISREG(there.st_mode)) {
            return fail(Errc::invalid_argument,
                        fmt::format("{} is {}, not a file", path, name_of_kind(there.st_mode)));
        }
        if (if_exists == IfExists::refuse) return exists_already(path);
    }
    std::unique_ptr<NewFile> file(new NewFile(path, if_exists));
    file->file_ = open_unnamed(folder_of(path));
    if (file->file_) return file;
    std::string name = temporary_beside(path);
    file->file_ = UniqueFd(::open(name.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666));
    if (!file->file_) return file_error("write", path);
    file->temporary_ = std::move(name);
    return file;
}

Status NewFile::overwrite(std::uint64_t offset, ByteView bytes) {
    while (!bytes.empty()) {
        const ssize_t written =
            ::pwrite(file_.get(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
        if (written < 0 && errno == EINTR) continue;
        if (written < 0) return file_error("write", path_);
        bytes = bytes.subspan(static_cast<std::size_t>(written));
        offset += static_cast<std::uint64_t>(written);
    }
    return {};
}

Status NewFile::write(ByteView bytes) {
    if (auto written = overwrite(size_, bytes); !written) return written;
    size_ += bytes.size();
    if (size_ - flushed_ >= writeback_step) {
        // Only a hint: commit() reports errors.
        ::sync_file_range(file_.get(), static_cast<off_t>(flushed_), 0, SYNC_FILE_RANGE_WRITE);
        flushed_ = size_;
    }
    return {};
}

Status NewFile::restrict_to_owner() {
    // FAT, as on a USB stick, has no modes and says EPERM.
    if (::fchmod(file_.get(), 0600) == 0 || errno == EPERM) return {};
    return file_error("restrict access to", path_);
}

Status NewFile::commit_as(const std::string& path) {
    if (::fsync(file_.get()) != 0) return file_error("write", path_);
    if (temporary_.empty()) {
        std::string name = temporary_beside(path);
        const std::string unnamed = proc_path_of(file_);
        if (::linkat(AT_FDCWD, unnamed.c_str(), AT_FDCWD, name.c_str(), AT_SYMLINK_FOLLOW) != 0)
            return file_error("write", path_);
        temporary_ = std::move(name);
    }
    auto published = publish(temporary_, path, if_exists_);
    if (published) temporary_.clear();
    return published;
}

}  // namespace durability::exchange
