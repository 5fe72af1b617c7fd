// Small persistent key and value pairs: all of them in memory, and a log of changes on disk in
// which the last value wins. The log is rewritten when most of it is outdated. Format:
// LOG-FORMAT.md, section 10.
#pragma once

#include "durability/error.hpp"
#include "store/api/commands.hpp"
#include "store/api/store_options.hpp"
#include "store/fs/file_system.hpp"
#include "store/log/log_scan.hpp"

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace durability::store {

// The change a record frame describes; `value` is empty for an erased one. Nothing when the body is
// not well-formed.
[[nodiscard]] std::optional<Record> decode_record(const FrameHeader& header, ByteView body);
// The frame that says it; without `value` that the record is erased.
void encode_record(RecordKind kind, ByteView key, std::optional<ByteView> value, Buffer& out);

class RecordFile {
  public:
    using Key = std::pair<RecordKind, Buffer>;
    using Table = std::map<Key, Buffer>;

    // Reads the file in `folder`, and cuts a torn tail. After an error, or any other verdict than
    // clean and torn, the table is empty, and the next sync replaces the file.
    Result<ScanResult> open(FileSystem& files, const std::string& folder);
    // After open(). The empty file `marker` exists while the records on disk lack a GUID prefix or
    // an entity id that peers may know. If an earlier run has left it, the stored identity becomes
    // void: peers would wait for readers that this run does not know.
    void guard_identity(std::string marker);

    [[nodiscard]] const Table& table() const { return table_; }
    [[nodiscard]] std::string path() const { return join(folder_, layout::records); }
    [[nodiscard]] std::uint64_t size() const { return size_; }

    // The table changes whatever happens to the file: what could not be written is with the next
    // successful rewrite. An unchanged value writes nothing.
    Status set(RecordKind kind, Buffer key, Buffer value);
    Status erase(RecordKind kind, const Buffer& key);
    // Everything set so far is on disk when it succeeds. For when nobody else works on the store.
    Status sync();
    // For syncing elsewhere; null when there is nothing to sync or only a rewrite can help.
    [[nodiscard]] std::shared_ptr<File> file_to_sync() const {
        return dirty_ && !broken_ ? file_ : nullptr;
    }
    // Appends a commit frame for the first `size` bytes.
    void on_synced(std::uint64_t size);
    void on_sync_failed() { broken_ = true; }

    // The file is mostly outdated, or is not to be trusted: somebody writes the content that
    // begin_rewrite() gives to a new file and renames it over this one. What is set meanwhile goes
    // to both.
    [[nodiscard]] bool rewrite_due() const;
    [[nodiscard]] Buffer begin_rewrite();
    void end_rewrite(const Status& outcome);
    // What was set last does not stand in the file yet.
    [[nodiscard]] bool is_behind() const { return broken_; }
    // A rewrite has failed; none is due before try_again().
    [[nodiscard]] bool on_hold() const { return held_; }
    void try_again() { held_ = false; }
    // False when somebody has removed the file.
    [[nodiscard]] bool is_there() const {
        return rewriting_ || broken_ || !file_ || file_->has_name();
    }
    // Nothing is written any more.
    void give_up() { broken_ = held_ = true; }

  private:
    Status write(Buffer frame);
    Status rewrite();
    // Continues in the rewritten file, if `outcome` says that it has its name.
    Status adopt_rewrite(const Status& outcome);
    void create_marker();
    void remove_marker();

    FileSystem* files_{nullptr};
    std::string folder_;
    std::shared_ptr<File> file_;
    Table table_;
    std::uint32_t salt_{0};
    std::uint64_t size_{0};
    std::uint64_t live_{0};
    bool dirty_{false};
    bool broken_{false};  // the file is not to be trusted any more: rewrite before anything else
    bool held_{false};
    bool rewriting_{false};
    std::uint32_t new_salt_{0};
    std::uint64_t new_size_{0};
    Buffer since_;        // frames that the file being written does not have, without salt
    std::string marker_;  // empty without guard_identity()
    bool has_marker_{false};
};

// Applies record frames to a table, which ends with the last value of each key.
[[nodiscard]] OnFrame record_sink(RecordFile::Table& table);

}  // namespace durability::store
