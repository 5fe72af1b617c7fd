// When a little was appended to each of many logs, a sync of every log takes most of the time. Then
// this one file takes a copy of it all and is synced in their place. The logs are synced when the
// file is full; then it begins anew. After a power cut the next start puts back what the logs have
// lost. Format: LOG-FORMAT.md, section 10a.
#pragma once

#include "durability/error.hpp"
#include "store/fs/file_system.hpp"
#include "store/log/layout.hpp"

#include <cstdint>
#include <memory>
#include <optional>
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
    static constexpr std::size_t key_size = 48;  // of an encoded Place
    // What one job writes: the file does not change otherwise.
    struct Part {
        std::shared_ptr<File> file;
        std::uint64_t offset{0};
        Buffer frames;
        std::string new_in;  // the folder, where the file's name is not on disk yet
        Buffer commit;       // covers the frames, and follows them once they are synced
    };

    // A new file grows to `most` bytes. With `is_kept`, the file of an earlier run is still needed,
    // and this run does without one.
    void open(FileSystem& files, const std::string& folder, std::uint64_t most, bool is_kept);
    // Nothing for a key of another form.
    [[nodiscard]] static std::optional<Place> place_of(ByteView key);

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
    static constexpr std::uint64_t least = 1U << 20U;

    FileSystem* files_{nullptr};
    std::string folder_;
    std::uint64_t most_{0};
    std::shared_ptr<File> file_;
    std::uint32_t salt_{0};
    std::uint64_t size_{0};  // what counts of it
    bool is_kept_{false};
    bool closed_{false};
};

}  // namespace durability::store
