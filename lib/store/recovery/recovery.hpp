// Reads the write-ahead log, the records and the group folders at the start, and knows what is
// still to be loaded.
#pragma once

#include "store/recovery/catalog.hpp"

#include <deque>
#include <optional>
#include <string>
#include <vector>

namespace durability::store {

class Recovery : private RecoveryParts {
  public:
    explicit Recovery(const RecoveryParts& parts) : RecoveryParts(parts) {}

    Status recover(const Progress& progress, Out& out);
    Status recover_group(Group& group, Out& out);
    [[nodiscard]] bool is_loading() const { return !loading_.empty(); }
    [[nodiscard]] bool has_failed() const { return load_failed_; }
    // The folder of a group may hold samples, and is not served.
    [[nodiscard]] bool has_unread_folders() const { return !unread_folders_.empty(); }
    // The folders that were left alone at the start, and that no group has opened since.
    [[nodiscard]] std::vector<std::string> unread_folders() const;
    // Reads one segment. Returns the group if that completed it, else null.
    [[nodiscard]] Group* load_slice(Out& out);
    void load_first(GroupHandle handle);
    // Reads the current group again from its start, as needed after a change of options.
    void restart_group() { loader_.reset(); }
    void check_invariants() const;

  private:
    Status recover_recent(Out& out);
    Status recover_records(Out& out);
    // Quarantines a file beside the group folders, and reports it. Returns its path now.
    std::string set_aside(std::string_view name, const Result<ScanResult>& scan, Out& out);
    // Reports a folder that cannot be read. Other errors are returned.
    Status leave_folder(const std::string& folder, const Error& error, Out& out);
    // For a write buffer whose group has no folder on disk.
    Status add_buffered_group(const GroupHash& hash, Out& out);
    Status load(std::unique_ptr<Group> group, Out& out);
    Status recover_folder(StorageKind storage, const Progress& progress, Out& out);
    Status add_found_group(const GroupHash& hash, StorageKind storage, Out& out);
    // Sets Group::meta from the group's folder. False if the folder is not to be served.
    Result<bool> find_meta(Group& group, Out& out);
    // The same from the segments. `own` is the scan of the meta file; empty if that is missing.
    Result<bool> restore_meta(Group& group, const std::optional<ScanResult>& own, Out& out);
    [[nodiscard]] bool remove_if_litter(const std::string& folder,
                                        const std::vector<DirectoryEntry>& entries);

    Patches patches_;
    std::vector<std::string> unread_folders_;
    std::deque<GroupHandle> loading_;  // the first is being read
    std::optional<GroupLoader> loader_;
    std::size_t found_groups_{0};
    bool load_failed_{false};
    bool folders_synced_{false};  // the names of the group folders are durable
};

}  // namespace durability::store
