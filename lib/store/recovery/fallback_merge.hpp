// Merges a group's fallback into the group's own folders, once all their files can be read
// (LOG-FORMAT.md, section 11b). A fallback is used whole or not at all, because a part of it may
// lack the newest value.
#pragma once

#include "store/api/store_options.hpp"
#include "store/log/checkpoint.hpp"

#include <string>
#include <vector>

namespace durability::store {

class FallbackMerge {
  public:
    FallbackMerge(FileSystem& files, const StoreOptions& options, const GroupHash& group)
        : files_(files), options_(options), group_(group) {}

    // Does all that needs free space. After an error the fallback is still usable.
    [[nodiscard]] Status prepare();
    // These two follow prepare(). Whether the fallback has had samples, or a purge.
    [[nodiscard]] bool was_used() const { return was_used_; }
    // Whether its checkpoint lists samples, which then replace the older ones without a version.
    [[nodiscard]] bool lists_samples() const { return lists_samples_; }

  private:
    [[nodiscard]] bool exists(const std::string& folder) const;
    [[nodiscard]] Status choose_place();
    [[nodiscard]] Status move_to_disk(const std::string& from, const std::string& to);
    [[nodiscard]] Status stage_checkpoint();

    FileSystem& files_;
    const StoreOptions& options_;
    GroupHash group_;
    std::string folder_;
    bool lists_samples_{false};
    bool was_used_{false};
};

// Decides the merges of prepared groups, all at once. Their fallbacks are never used again.
[[nodiscard]] Status commit_merges(FileSystem& files,
                                   const StoreOptions& options,
                                   const std::vector<GroupHash>& groups);
// Moves the files of committed merges, if there are any; fails instead if `is_read_only`. Needs no
// free space. After an error no group may be loaded.
[[nodiscard]] Status finish_merges(FileSystem& files,
                                   const StoreOptions& options,
                                   bool is_read_only);

}  // namespace durability::store
