// Merges a group's fallback into the group's own folders, once all their files can be read
// (LOG-FORMAT.md, section 11b). After an interruption both steps can be repeated.
#pragma once

#include "store/api/store_options.hpp"
#include "store/log/checkpoint.hpp"

#include <string>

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
    // Renames and removes. After an error the group must not be loaded.
    [[nodiscard]] Status commit();

  private:
    [[nodiscard]] bool exists(const std::string& folder) const;
    [[nodiscard]] Status choose_place();
    [[nodiscard]] Status move_to_disk(const std::string& from, const std::string& to);
    [[nodiscard]] Status stage_checkpoint();
    [[nodiscard]] std::string staged_checkpoint() const;
    [[nodiscard]] Status empty_fallback_of(const std::string& folder);

    FileSystem& files_;
    const StoreOptions& options_;
    GroupHash group_;
    std::string folder_;
    bool has_checkpoint_{false};
    bool lists_samples_{false};
    bool was_used_{false};
};

}  // namespace durability::store
