// The folders in which a put gathers its files, and how they reach the groups' folders all or not
// at all (LOG-FORMAT.md, section 10b). Files only; any thread.
#pragma once

#include "store/log/folders.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace durability::store {

class PutFolders {
  public:
    PutFolders(const StoreOptions& options, std::uint64_t id);
    // The id in the name of a put's folder.
    [[nodiscard]] static std::optional<std::uint64_t> parse_name(std::string_view name);

    // Makes the folder if necessary. Returns the path of the file that becomes `name` of the group.
    [[nodiscard]] Result<std::string> stage(FileSystem& files,
                                            StorageKind storage,
                                            const GroupHash& group,
                                            std::string_view name);
    // Makes the groups' folders, and all names durable. The staged files must be synced.
    [[nodiscard]] Status prepare(FileSystem& files) const;
    // The put takes effect. After an error it may have, unless withdraw() succeeds.
    [[nodiscard]] Status commit(FileSystem& files) const;
    // Undoes a failed commit(). A power cut can still bring it back until abandon() has succeeded.
    [[nodiscard]] Status withdraw(FileSystem& files) const;
    [[nodiscard]] Status abandon(FileSystem& files) const;
    [[nodiscard]] Result<bool> is_committed(FileSystem& files) const;
    // Moves the files of a committed put to their groups.
    [[nodiscard]] Status move_files(FileSystem& files) const;
    // Makes that durable, and removes the folders. Idempotent. Until it has succeeded, a power cut
    // can make the next start replace the groups' checkpoints again.
    [[nodiscard]] Status finish(FileSystem& files) const;
    // Both, for a put that an earlier process committed.
    [[nodiscard]] Status resume(FileSystem& files) const;
    // For a put that is not committed. What a failure leaves is removed at the next start.
    void discard(FileSystem& files) const;

  private:
    struct Place {
        std::string parent;
        std::string folder;
        bool is_durable{false};
        bool is_made{false};
        std::set<std::string> targets{};  // the folders of its groups
    };
    [[nodiscard]] const Place& deciding() const { return disk_.is_made ? disk_ : memory_; }
    [[nodiscard]] Status sync_targets(FileSystem& files) const;

    Place disk_;
    Place memory_;
};

// At the start: finishes the committed puts, and discards the others. A put whose folder may not be
// read is passed to `on_unreadable`, and stays.
[[nodiscard]] Status recover_puts(FileSystem& files,
                                  const StoreOptions& options,
                                  const std::function<void(const Error&)>& on_unreadable);
// Whether the groups' folders may hold only a part of a committed put.
[[nodiscard]] bool has_unfinished_put(FileSystem& files, const StoreOptions& options);

}  // namespace durability::store
