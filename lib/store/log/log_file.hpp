// One writer's log, or one segment of it: append, sync, truncate. Knows frames, not samples; what
// to keep is decided in retention.hpp. Owned by the store's thread. Format:
// lib/store/LOG-FORMAT.md.
#pragma once

#include "durability/error.hpp"
#include "store/fs/file_system.hpp"
#include "store/log/log_format.hpp"
#include "store/log/patched_file.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

namespace durability::store {

using LogId = std::uint32_t;

// How bytes of a log become safe.
enum class Safety : std::uint8_t {
    synced,   // by fdatasync
    written,  // by write(): memory folder, where a power cut takes everything anyway
    none,     // never known: disk folder under SyncPolicy::none
};

// What stands there. After a sync that failed, the next one leaves out what the first had to write,
// and succeeds.
Status write_again(File& file, std::uint64_t from, std::uint64_t end);

class LogFile {
  public:
    // Bytes handed over but not known to be safe: kept to be written again elsewhere.
    struct Pending {
        std::uint64_t offset{0};
        Buffer bytes;
    };

    // Where the log stands
    //   safe_     bytes known to be on disk (to Safety), always a frame boundary
    //   backed_   bytes that a power cut leaves: behind safe_ a copy of them is in recent.log
    //   written_  bytes in the file, always a frame boundary; safe_, backed_ <= written_
    //   size_     written_, and what could not be written because the log has failed
    //   batch_    frames being encoded; they follow at size_
    //   front_    where the frames begin that no other file repeats: behind what every log begins
    //             with
    // pending_ holds the bytes from safe_ or front_, whichever is greater, to size_ (nothing with
    // Safety::none).
    LogFile(std::string folder, LogName name, Safety safety);

    [[nodiscard]] const std::string& folder() const { return folder_; }
    [[nodiscard]] const std::string& path() const { return path_; }
    [[nodiscard]] const LogName& name() const { return name_; }
    [[nodiscard]] Safety safety() const { return safety_; }
    [[nodiscard]] std::uint64_t size() const { return size_; }
    [[nodiscard]] std::uint64_t safe() const { return safe_; }
    // The bytes that the file itself keeps through a power cut.
    [[nodiscard]] std::uint64_t durable() const { return std::min(safe_, synced_); }
    [[nodiscard]] std::uint64_t end() const { return size_ + batch_.size(); }
    [[nodiscard]] bool failed() const { return failed_; }
    [[nodiscard]] bool exists() const { return exists_; }
    // Its name is on disk.
    [[nodiscard]] bool is_named() const { return named_; }
    void set_named() { named_ = true; }
    // This process has synced it. Of a file that was found, the last commit frame may lie in the
    // page cache only.
    [[nodiscard]] bool was_synced() const { return was_synced_; }
    // There are written bytes that an fdatasync would make safe.
    [[nodiscard]] bool needs_sync() const { return !failed_ && unsynced_; }
    // And its topic's samples are not safe before.
    [[nodiscard]] bool waits_for_sync() const { return needs_sync() && safety_ == Safety::synced; }
    [[nodiscard]] std::span<const Pending> pending() const { return pending_; }
    // Of these, the ones that a power cut would take.
    [[nodiscard]] std::span<const Pending> unbacked() const;
    [[nodiscard]] std::uint64_t pending_bytes() const { return pending_bytes_; }
    // Where pending() begins: what would have to be written again elsewhere.
    [[nodiscard]] std::uint64_t pending_begin() const { return std::max(safe_, front_); }

    // The open file; null while closed. Whoever opens it sets it (the store bounds open files).
    std::shared_ptr<File> file;
    std::uint64_t last_used{0};
    // Set for a file that is only read: it cannot be written, or lacks the bytes of the patch.
    std::shared_ptr<const Patch> patch;

    // Takes over a file whose first `size` bytes were found good, of which `covered` are vouched
    // for.
    void adopt(std::uint32_t salt, std::uint64_t size, std::uint64_t covered);
    // After adopt(), for a file whose uncommitted tail could not be synced: the log has failed, and
    // the tail is pending. Errors are those of reading `found`.
    Status hold_tail(File& found);
    [[nodiscard]] bool holds_tail() const { return holds_tail_; }
    // Writes that tail again in place, and syncs it. Unlike other pending frames it may have been
    // acknowledged, so it must not be cut off in favour of a copy that is not durable yet.
    Status sync_tail(FileSystem& files, const std::string& store_folder);
    // A file just written and synced as a whole.
    void adopt_synced(std::uint32_t salt, std::uint64_t size, std::uint64_t covered);
    // Its file was copied to that folder, and synced. What the log never wrote stays pending.
    void go_on_in(const std::string& folder, Safety safety);
    // A file just made, not synced: `front` octets that every log begins with, then `content`.
    void adopt_written(std::uint32_t salt, std::uint64_t front, Buffer content);
    // Of the frames that read() and pending() give.
    [[nodiscard]] std::uint32_t salt() const { return salt_; }
    // There is no file and there will be none: what is appended waits in memory.
    void fail_from_start() { failed_ = true; }

    // Where to encode the next frame, without salt. Begins with a commit frame when enough has
    // become safe since the last one.
    [[nodiscard]] Buffer& batch();
    // Writes the batch. After an error the log has failed: bytes stay pending, the file was cut
    // back to a frame boundary as far as possible.
    Status write_batch();
    // A commit frame for what is safe and not vouched for; true when there is one to write.
    bool add_commit_frame();
    // A later sync will leave something for a commit frame to cover.
    [[nodiscard]] bool awaits_commit_frame() const {
        return waits_for_sync() && written_ > covered_ + commit_frame_size;
    }

    // The outcome of an fdatasync that began when the file had `length` bytes; also when a write
    // has failed since.
    void on_synced(std::uint64_t length);
    void on_sync_failed() { failed_ = true; }
    // The same of recent.log, which had a copy of everything unbacked().
    void on_backed(std::uint64_t length);
    // Bytes are needed that only recent.log has for certain.
    [[nodiscard]] bool is_backed() const { return backed_ > safe_; }

    // From the file, or from memory for what is not in it. False when it is in neither.
    Result<std::size_t> read(std::uint64_t offset, std::span<std::uint8_t> out);

    // After its pending bytes went to another log: ends at what is safe.
    void give_up_pending();

  private:
    std::string folder_;
    LogName name_;
    std::string path_;
    Safety safety_;
    std::uint32_t salt_{0};
    std::uint64_t written_{0};
    std::uint64_t front_{0};
    std::uint64_t safe_{0};
    std::uint64_t backed_{0};
    std::uint64_t size_{0};
    std::uint64_t covered_{0};  // what the last commit frame vouches for
    std::uint64_t synced_{0};   // what a power cut leaves for certain
    Buffer batch_;
    std::size_t last_batch_{0};  // octets
    std::vector<Pending> pending_;
    std::uint64_t pending_bytes_{0};
    bool unsynced_{false};
    bool failed_{false};
    bool exists_{false};
    bool named_{false};
    bool was_synced_{false};
    bool holds_tail_{false};
    bool is_as_found_{false};  // nothing was appended to it since
};

}  // namespace durability::store
