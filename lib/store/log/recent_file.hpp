// When a little was appended to each of many logs, a sync of every log takes most of the time. Then
// this one file takes a copy of it all and is synced in their place. The logs are synced when the
// file is full; then it begins anew. After a power cut the next start puts back what the logs have
// lost. Format: LOG-FORMAT.md, section 10a.
#pragma once

#include "durability/error.hpp"
#include "store/fs/file_system.hpp"
#include "store/log/layout.hpp"
#include "store/log/log_scan.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <string>

namespace durability::store {

class RecentFile {
  public:
    // Where octets stand: in which log, in which of the files that had its name, how far in.
    struct Place {
        GroupHash group{};
        LogName log;
        std::uint32_t salt{0};
        std::uint64_t offset{0};
    };
    // What one job writes: the file does not change otherwise.
    struct Part {
        std::shared_ptr<File> file;
        std::uint64_t offset{0};
        Buffer frames;
        std::string new_in;  // the folder, where the file's name is not on disk yet
    };

    // Puts back what the logs in `folder` have lost of it, and removes the file. Before anything is
    // appended to a log. A new one grows to `most` octets, and keeps what a log lacks that cannot
    // be read.
    Result<ScanResult> open(FileSystem& files, const std::string& folder, std::uint64_t most);
    // Such a log is not to be used before a start has put back what it lacks. Null: it is another.
    [[nodiscard]] const Error* why_waiting(const std::string& log) const;
    // On the thread that waits for the disk.
    static Status write(FileSystem& files, const Part& part);

    [[nodiscard]] std::uint64_t size() const { return size_; }
    // The `logs` that it speaks about have to be synced, so that it can begin anew.
    [[nodiscard]] bool is_full(std::size_t logs) const;
    [[nodiscard]] bool is_there() const { return !file_ || file_->has_name(); }

    // Where a job's part is to begin. An error: the logs have to be synced instead.
    Status begin_part(Part& part);
    static void add(Part& part, const Place& place, ByteView octets);
    void end_part(Part& part);

    // Nothing more is written to the file: it takes nothing, or it was removed, or the store ends.
    void close() { closed_ = true; }
    // Every log that it speaks about was synced. One that was closed is removed, and made again
    // when it is needed.
    void begin_anew();

  private:
    Status keep(Buffer frames);
    void begin(Buffer& content);

    static constexpr std::uint64_t least = 1U << 20U;

    FileSystem* files_{nullptr};
    std::string folder_;
    std::uint64_t most_{0};
    std::shared_ptr<File> file_;
    std::uint32_t salt_{0};
    std::uint64_t size_{0};                 // what counts of it
    std::uint64_t kept_{0};                 // and of this, what waits for a log that cannot be read
    std::map<std::string, Error> waiting_;  // such logs, and why
    bool closed_{false};
};

}  // namespace durability::store
