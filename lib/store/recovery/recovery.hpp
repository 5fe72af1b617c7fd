// Reads the write-ahead log, the records and the group folders at the start, and knows what is
// still to be loaded.
#pragma once

#include "store/recovery/catalog.hpp"
#include "store/tables/arrival_counter.hpp"
#include "store/tables/evictor.hpp"

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace durability::store {

// What the segments of a folder say about its metadata.
struct MetaSearch {
    std::optional<GroupMeta> restored;
    bool any_log{false};        // a segment may hold samples of the group
    bool any_misplaced{false};  // a segment belongs elsewhere
};

class Recovery : private RecoveryParts {
  public:
    Recovery(const RecoveryParts& parts, RecordFile& records)
        : RecoveryParts(parts), records_(records) {}

    Status recover(const Progress& progress, Out& out);
    Status recover_group(Group& group, Out& out);
    [[nodiscard]] bool is_loading() const { return !loading_.empty(); }
    [[nodiscard]] bool has_failed() const { return load_failed_; }
    // Reads one segment. Returns the group if that completed it, else null.
    [[nodiscard]] Group* load_slice(Out& out);
    void load_first(GroupHandle handle);
    // Reads the current group again from its start, as needed after a change of options.
    void restart_group() { loader_.reset(); }
    void check_invariants() const;

  private:
    Status recover_recent(Out& out);
    Status recover_records(Out& out);
    Status recover_folder(const std::string& parent,
                          StorageKind storage,
                          const Progress& progress,
                          Out& out);
    void inspect_other_entry(const DirectoryEntry& entry, const std::string& path, Out& out);
    Status add_found_group(const std::string& path,
                           const GroupHash& hash,
                           StorageKind storage,
                           Out& out);
    Result<std::optional<GroupMeta>> find_meta(const std::string& folder,
                                               const GroupHash& hash,
                                               Out& out);
    Result<std::optional<GroupMeta>> skip_unlisted_folder(const std::string& folder,
                                                          const Error& error,
                                                          Out& out) const;
    [[nodiscard]] bool remove_if_litter(const std::string& folder,
                                        const std::vector<DirectoryEntry>& entries);
    [[nodiscard]] MetaSearch search_segments(const std::string& folder,
                                             const GroupHash& hash,
                                             const std::vector<DirectoryEntry>& entries);
    // Refuses files of a newer version by their headers, before anything is changed.
    Status check_versions(const std::string& folder);
    [[nodiscard]] std::unique_ptr<GroupLoader> make_loader(Group& group);

    RecordFile& records_;
    std::deque<GroupHandle> loading_;  // the first is being read
    std::unique_ptr<GroupLoader> loader_;
    std::size_t found_groups_{0};
    bool load_failed_{false};
    bool folders_synced_{false};  // the names of the group folders are durable
};

}  // namespace durability::store
