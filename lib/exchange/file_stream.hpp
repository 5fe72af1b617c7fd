// Files as sources and sinks.
#pragma once

#include "base/unique_fd.hpp"
#include "exchange/stream.hpp"

#include <cstdint>
#include <memory>
#include <string>

namespace durability::exchange {

// A regular file. Reading fails once the file was modified, so what was checked is what is read.
class FileSource final : public Source {
  public:
    // Errors: not_found, permission, io, invalid_argument (not a regular file).
    [[nodiscard]] static Result<FileSource> open(const std::string& path);

    // `path` names the open file in errors.
    FileSource(std::string path, UniqueFd file);

    [[nodiscard]] std::uint64_t size() const override { return version_.size; }
    Status read(std::uint64_t offset, std::span<std::uint8_t> out) override;

  private:
    struct Version {
        std::uint64_t size{0};
        std::int64_t seconds{0};
        std::int64_t nanoseconds{0};
        friend bool operator==(const Version&, const Version&) = default;
    };
    [[nodiscard]] Version present_version() const;

    std::string path_;
    UniqueFd file_;
    Version version_;
};

enum class IfExists : std::uint8_t {
    refuse,
    replace
};

// A file that gets its name only when it is complete and on the disk. Without commit() nothing
// stays behind; on file systems with O_TMPFILE that also holds if the process is killed.
class NewFile final : public Sink {
  public:
    // Errors: in_use (the file exists), invalid_argument (something else has the name), not_found
    // (no such folder), permission, io.
    [[nodiscard]] static Result<std::unique_ptr<NewFile>> create(const std::string& path,
                                                                 IfExists if_exists);
    NewFile(const NewFile&) = delete;
    NewFile& operator=(const NewFile&) = delete;
    ~NewFile() override;

    Status write(ByteView bytes) override;
    Status overwrite(std::uint64_t offset, ByteView bytes) override;
    // Mode 0600 in place of 0666 less the umask.
    Status restrict_to_owner();
    Status commit() { return commit_as(path_); }
    // Under another name on the same file system.
    Status commit_as(const std::string& path);
    [[nodiscard]] std::uint64_t size() const { return size_; }

  private:
    NewFile(std::string path, IfExists if_exists);

    std::string path_;
    IfExists if_exists_;
    UniqueFd file_;
    std::string temporary_;  // the name that the file has meanwhile, if any
    std::uint64_t size_{0};
    std::uint64_t flushed_{0};  // the kernel was asked to write this much
};

// An unused hidden name in the folder of `path`.
[[nodiscard]] std::string temporary_beside(const std::string& path);

// Renames a file or folder, and syncs the folder that it is then in. Errors: those of NewFile.
[[nodiscard]] Status publish(const std::string& from, const std::string& to, IfExists if_exists);

// The error for a system call on `path` that just failed.
[[nodiscard]] tl::unexpected<Error> file_error(std::string_view action, const std::string& path);

}  // namespace durability::exchange
