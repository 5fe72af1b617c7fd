// The file system as a store sees it. A protected name leads to `NAME.fallback`, so no part of the
// store can read or change what a newer release has left under it (LOG-FORMAT.md, section 11b).
#pragma once

#include "store/api/store_options.hpp"
#include "store/fs/file_system.hpp"

#include <map>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace durability::store {

[[nodiscard]] std::string fallback_of(std::string_view path);
// Returns any other name unchanged.
[[nodiscard]] std::string_view without_fallback(std::string_view name);

class FallbackView final : public FileSystem {
  public:
    FallbackView(FileSystem& real, const StoreOptions& options) : real_(real), options_(options) {}

    [[nodiscard]] FileSystem& real() const { return real_; }
    // `name` is an entry of the domain's disk and memory folders. A group's name also protects the
    // files that puts stage for the group.
    void protect(std::string name);
    void release(const std::string& name);
    [[nodiscard]] bool is_protected(std::string_view name) const;
    // The file stays listed, but opening and renaming it fail with Errc::version.
    void refuse(std::string path, std::string reason);

    Result<std::shared_ptr<File>> open(const std::string& path, OpenMode mode) override;
    Result<std::vector<DirectoryEntry>> list(const std::string& directory) override;
    Status make_directory(const std::string& path) override;
    Status rename(const std::string& from, const std::string& to) override;
    Status remove(const std::string& path) override;
    Status remove_directory(const std::string& path) override;
    Status sync_directory(const std::string& path) override;
    Result<std::uint64_t> free_bytes(const std::string& path) override;
    Result<std::unique_ptr<Lease>> lock(const std::string& path) override;
    void for_each(std::size_t count, const std::function<void(std::size_t)>& work) override;

  private:
    // The length of the path up to the end of its protected component; 0 if it has none.
    [[nodiscard]] std::size_t protected_length(std::string_view path) const;
    [[nodiscard]] std::string real_path(std::string path) const;
    [[nodiscard]] Status check(const std::string& path) const;

    FileSystem& real_;
    const StoreOptions& options_;
    mutable std::mutex mutex_;  // a group may become protected while a sync job runs
    std::set<std::string, std::less<>> names_;
    std::map<std::string, std::string> refusals_;
};

}  // namespace durability::store
