#include "store/fs/posix_file_system.hpp"

#include "base/regular_file.hpp"
#include "base/strings.hpp"
#include "base/unique_fd.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <mutex>
#include <system_error>
#include <thread>
#include <tuple>

#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

namespace durability::store {
namespace {

// For one system call, so that the meter moves within a second even on a slow card.
constexpr std::size_t max_transfer = 8U << 20U;

Errc code_of(int reason) {
    switch (reason) {
        case ENOENT:
        case ENOTDIR:
            return Errc::not_found;
        case EACCES:
        case EPERM:
        case EROFS:
            return Errc::permission;
        default:
            return Errc::io;
    }
}

tl::unexpected<Error> failed(std::string_view action, const std::string& path, int reason) {
    return fail(code_of(reason), fmt::format("{} {}", action, path), reason);
}

class PosixFile final : public File {
  public:
    PosixFile(UniqueFd fd, std::string path, PosixFileSystem::Meter meter)
        : fd_(std::move(fd)), path_(std::move(path)), meter_(std::move(meter)) {}

    Result<std::size_t> read(std::uint64_t offset, std::span<std::uint8_t> out) override {
        std::size_t done = 0;
        while (done < out.size()) {
            const std::size_t want = std::min(out.size() - done, max_transfer);
            const ssize_t got =
                ::pread(fd_.get(), out.data() + done, want, static_cast<off_t>(offset + done));
            if (got < 0 && errno == EINTR) continue;
            if (got < 0) return failed("read", path_, errno);
            if (got == 0) break;
            done += count(static_cast<std::size_t>(got));
        }
        return done;
    }

    Status write(std::uint64_t offset, ByteView bytes) override {
        std::size_t done = 0;
        while (done < bytes.size()) {
            const std::size_t want = std::min(bytes.size() - done, max_transfer);
            const ssize_t put =
                ::pwrite(fd_.get(), bytes.data() + done, want, static_cast<off_t>(offset + done));
            if (put < 0 && errno == EINTR) continue;
            if (put < 0) return failed("write", path_, errno);
            if (put == 0) return failed("write", path_, ENOSPC);
            done += count(static_cast<std::size_t>(put));
        }
        return {};
    }

    Status truncate(std::uint64_t size) override {
        while (::ftruncate(fd_.get(), static_cast<off_t>(size)) != 0) {
            if (errno != EINTR) return failed("truncate", path_, errno);
        }
        return {};
    }

    Status sync() override {
        if (auto written = write_back(); !written) return written;
        // Not repeated on EINTR or anything else: see File::sync.
        if (::fdatasync(fd_.get()) != 0) return failed("sync", path_, errno);
        return {};
    }

    void prepare_sync() override {
        // It only begins; what goes wrong is reported to fdatasync.
        std::ignore = ::sync_file_range(fd_.get(), 0, 0, SYNC_FILE_RANGE_WRITE);
    }

    Result<std::uint64_t> size() override {
        struct stat info {};
        if (::fstat(fd_.get(), &info) != 0) return failed("stat", path_, errno);
        return static_cast<std::uint64_t>(info.st_size);
    }

    Result<std::uint64_t> next_data(std::uint64_t offset) override {
        const off_t found = ::lseek(fd_.get(), static_cast<off_t>(offset), SEEK_DATA);
        if (found >= 0) return static_cast<std::uint64_t>(found);
        if (errno == ENXIO) return size();
        return offset;  // this file system does not tell
    }

    bool has_name() override {
        struct stat info {};
        return ::fstat(fd_.get(), &info) != 0 || info.st_nlink > 0;
    }

  private:
    std::size_t count(std::size_t bytes) const {
        if (meter_) meter_->transferred.fetch_add(bytes, std::memory_order_relaxed);
        return bytes;
    }

    // One fdatasync of a large new part would show no progress for as long as the disk takes.
    Status write_back() {
        if (!meter_) return {};
        const auto end = size();
        if (!end) return tl::unexpected(end.error());
        constexpr auto step = static_cast<off_t>(max_transfer);
        constexpr unsigned waits = SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
        const auto last = static_cast<off_t>(*end) - step;
        for (off_t at = synced_size_.exchange(static_cast<off_t>(*end)); at < last; at += step) {
            // The next step keeps the disk busy. A wait takes the error that fdatasync would
            // report.
            std::ignore = ::sync_file_range(fd_.get(), at, 2 * step, SYNC_FILE_RANGE_WRITE);
            if (::sync_file_range(fd_.get(), at, step, SYNC_FILE_RANGE_WAIT_BEFORE | waits) != 0)
                return failed("sync", path_, errno);
            meter_->synced += max_transfer;
        }
        return {};
    }

    UniqueFd fd_;
    std::string path_;
    PosixFileSystem::Meter meter_;  // may be null
    std::atomic<off_t> synced_size_{0};
};

// Trouble with the disk is no answer: then the path is taken for what it was.
bool leads_to(const std::string& path, int fd) {
    struct stat named {};
    struct stat held {};
    if (::stat(path.c_str(), &named) != 0) return errno != ENOENT && errno != ENOTDIR;
    return ::fstat(fd, &held) != 0 || (named.st_dev == held.st_dev && named.st_ino == held.st_ino);
}

std::string holder_of(int fd) {
    std::array<char, 24> text{};
    const ssize_t got = fd < 0 ? 0 : ::pread(fd, text.data(), text.size(), 0);
    const std::string_view line(text.data(), got > 0 ? static_cast<std::size_t>(got) : 0);
    const long pid = parse_integer<long>(trimmed(line)).value_or(0);
    return pid > 0 ? fmt::format("held by process {}", pid) : "held by another process";
}

// True: it is ours.
Result<bool> take_lock(int fd, const std::string& path) {
    if (::flock(fd, LOCK_EX | LOCK_NB) == 0) return true;
    if (errno == EWOULDBLOCK) return false;
    return failed("lock", path, errno);
}

Result<UniqueFd> lock_file(const std::string& path) {
    auto fd = open_regular(path, O_RDWR | O_CREAT | O_NOFOLLOW, 0640);
    if (!fd) return fd;
    const auto locked = take_lock(fd->get(), path);
    if (!locked) return tl::unexpected(locked.error());
    if (!*locked) return fail(Errc::in_use, fmt::format("lock {}: {}", path, holder_of(fd->get())));
    // The pid is only information for the refusal of others; the lock is what counts, also on a
    // full disk.
    const std::string pid = fmt::format("{}\n", ::getpid());
    const ssize_t put = ::pwrite(fd->get(), pid.data(), pid.size(), 0);
    std::ignore = ::ftruncate(fd->get(), std::max<ssize_t>(put, 0));
    return fd;
}

// The folder's own lock holds whatever becomes of the file; the file's keeps out builds that know
// no other, and says who holds it.
class PosixLease final : public Lease {
  public:
    PosixLease(std::string folder, UniqueFd folder_fd, std::string path, UniqueFd fd)
        : folder_(std::move(folder)),
          folder_fd_(std::move(folder_fd)),
          path_(std::move(path)),
          fd_(std::move(fd)) {}

    bool is_in_place() override {
        const std::lock_guard lock(mutex_);
        // The way to the file leads through the folder.
        if (fd_ && leads_to(path_, fd_.get())) return true;
        if (!leads_to(folder_, folder_fd_.get())) return false;
        auto again = lock_file(path_);
        if (!again) return again.error().code != Errc::in_use;
        fd_ = std::move(*again);
        return true;
    }

  private:
    std::mutex mutex_;
    std::string folder_;
    UniqueFd folder_fd_;  // the locks live exactly as long as the descriptors
    std::string path_;
    UniqueFd fd_;
};

FileKind kind_of(const struct dirent& entry, int directory_fd) {
    if (entry.d_type == DT_REG) return FileKind::regular;
    if (entry.d_type == DT_DIR) return FileKind::directory;
    if (entry.d_type != DT_UNKNOWN) return FileKind::other;
    struct stat info {};
    if (::fstatat(directory_fd, entry.d_name, &info, AT_SYMLINK_NOFOLLOW) != 0)
        return FileKind::other;
    if (S_ISREG(info.st_mode)) return FileKind::regular;
    return S_ISDIR(info.st_mode) ? FileKind::directory : FileKind::other;
}

}  // namespace

bool is_unreadable(const Error& error) {
    return error.sys_errno == EACCES || error.sys_errno == EPERM || error.sys_errno == EIO ||
           error.sys_errno == ELOOP || error.code == Errc::invalid_argument;
}

Result<std::shared_ptr<File>> PosixFileSystem::open(const std::string& path, OpenMode mode) {
    int flags = O_NOFOLLOW;
    switch (mode) {
        case OpenMode::read_only:
            flags |= O_RDONLY;
            break;
        case OpenMode::read_write:
            flags |= O_RDWR;
            break;
        case OpenMode::create:
            flags |= O_RDWR | O_CREAT | O_TRUNC;
            break;
    }
    auto fd = open_regular(path, flags, 0640);
    if (!fd) return tl::unexpected(std::move(fd.error()));
    return std::make_shared<PosixFile>(
        std::move(*fd), path, path.starts_with(metered_folder_) ? meter_ : nullptr);
}

Result<std::vector<DirectoryEntry>> PosixFileSystem::list(const std::string& directory) {
    DIR* const stream = ::opendir(directory.c_str());
    if (stream == nullptr) return failed("list", directory, errno);
    std::vector<DirectoryEntry> entries;
    errno = 0;
    // One stream, one thread: the thread-safety note on readdir is about shared streams.
    // NOLINTNEXTLINE(concurrency-mt-unsafe)
    while (const struct dirent* entry = ::readdir(stream)) {
        const std::string_view name = entry->d_name;
        if (name != "." && name != "..") {
            entries.push_back({std::string(name), kind_of(*entry, ::dirfd(stream))});
        }
        errno = 0;
    }
    const int reason = errno;
    ::closedir(stream);
    if (reason != 0) return failed("list", directory, reason);
    std::ranges::sort(entries, {}, &DirectoryEntry::name);
    return entries;
}

Status PosixFileSystem::make_directory(const std::string& path) {
    if (::mkdir(path.c_str(), 0750) == 0) return {};
    const int reason = errno;
    struct stat info {};
    if (reason == EEXIST && ::stat(path.c_str(), &info) == 0 && S_ISDIR(info.st_mode)) return {};
    return failed("make directory", path, reason == EEXIST ? ENOTDIR : reason);
}

Status PosixFileSystem::rename(const std::string& from, const std::string& to) {
    if (::rename(from.c_str(), to.c_str()) != 0) return failed("rename " + from + " to", to, errno);
    return {};
}

Status PosixFileSystem::link(const std::string& from, const std::string& to) {
    if (::link(from.c_str(), to.c_str()) != 0) return failed("link " + from + " to", to, errno);
    return {};
}

Status PosixFileSystem::remove(const std::string& path) {
    if (::unlink(path.c_str()) != 0) return failed("remove", path, errno);
    return {};
}

Status PosixFileSystem::remove_directory(const std::string& path) {
    if (::rmdir(path.c_str()) != 0) return failed("remove directory", path, errno);
    return {};
}

Status PosixFileSystem::sync_directory(const std::string& path) {
    const UniqueFd fd(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!fd) return failed("open directory", path, errno);
    if (::fsync(fd.get()) != 0) return failed("sync directory", path, errno);
    return {};
}

Result<std::uint64_t> PosixFileSystem::free_bytes(const std::string& path) {
    struct statvfs found {};
    if (::statvfs(path.c_str(), &found) != 0) return failed("look at", path, errno);
    return std::uint64_t{found.f_bavail} * found.f_frsize;
}

Result<std::unique_ptr<Lease>> PosixFileSystem::lock(const std::string& path) {
    const std::size_t slash = path.find_last_of('/');
    std::string folder = slash == std::string::npos ? "." : path.substr(0, slash + 1);
    UniqueFd folder_fd(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!folder_fd) return failed("open", folder, errno);
    // Some network file systems lock files only.
    const auto locked = take_lock(folder_fd.get(), folder);
    if (locked && !*locked) {
        const auto file = open_regular(path, O_RDONLY | O_NOFOLLOW);
        return fail(Errc::in_use,
                    fmt::format("lock {}: {}", path, holder_of(file ? file->get() : -1)));
    }
    auto fd = lock_file(path);
    // The folder's lock suffices where only the file is unusable.
    if (!fd && fd.error().code != Errc::in_use && locked &&
        ::faccessat(folder_fd.get(), ".", W_OK, AT_EACCESS) == 0)
        fd = UniqueFd{};
    if (!fd) return tl::unexpected(std::move(fd.error()));
    return std::unique_ptr<Lease>(std::make_unique<PosixLease>(
        std::move(folder), std::move(folder_fd), path, std::move(*fd)));
}

void PosixFileSystem::for_each(std::size_t count, const std::function<void(std::size_t)>& work) {
    // Files that are synced at the same time share the disk's flushes and one commit of the file
    // system's journal. More threads gain little.
    constexpr std::size_t most_threads = 4;
    std::atomic<std::size_t> next{0};
    const auto take = [&] {
        for (std::size_t i = next++; i < count; i = next++)
            work(i);
    };
    std::vector<std::jthread> helpers;
    try {
        while (helpers.size() + 1 < std::min(count, most_threads))
            helpers.emplace_back(take);
    } catch (const std::system_error&) {
        // No thread is to be had: those that there are do all of it.
    }
    take();
}

}  // namespace durability::store
