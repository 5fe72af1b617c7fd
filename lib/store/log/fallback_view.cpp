#include "store/log/fallback_view.hpp"

#include "store/log/put_folder.hpp"

#include <algorithm>

namespace durability::store {

std::string fallback_of(std::string_view path) {
    return std::string(path).append(layout::fallback_suffix);
}

std::string_view without_fallback(std::string_view name) {
    if (name.ends_with(layout::fallback_suffix)) name.remove_suffix(layout::fallback_suffix.size());
    return name;
}

void FallbackView::protect(std::string name) {
    const std::lock_guard guard(mutex_);
    names_.insert(std::move(name));
}

void FallbackView::release(const std::string& name) {
    const std::lock_guard guard(mutex_);
    names_.erase(name);
}

bool FallbackView::is_protected(std::string_view name) const {
    const std::lock_guard guard(mutex_);
    return names_.contains(name);
}

void FallbackView::refuse(std::string path, std::string reason) {
    const std::lock_guard guard(mutex_);
    refusals_.emplace(std::move(path), std::move(reason));
}

std::size_t FallbackView::protected_length(std::string_view path) const {
    const std::lock_guard guard(mutex_);
    if (names_.empty()) return 0;
    for (const std::string* root : {&options_.disk_directory, &options_.memory_directory}) {
        if (root->empty() || !path.starts_with(*root + '/')) continue;
        const std::string_view rest = path.substr(root->size() + 1);
        const std::string_view entry = rest.substr(0, rest.find('/'));
        if (names_.contains(entry)) return root->size() + 1 + entry.size();
        if (entry == rest || !PutFolders::parse_name(entry)) continue;
        const auto staged = PutFolders::parse_staged_name(rest.substr(entry.size() + 1));
        if (staged && names_.contains(group_folder_name(staged->group))) return path.size();
    }
    return 0;
}

std::string FallbackView::real_path(std::string path) const {
    if (const std::size_t length = protected_length(path); length > 0)
        path.insert(length, layout::fallback_suffix);
    return path;
}

Status FallbackView::check(const std::string& path) const {
    const std::lock_guard guard(mutex_);
    const auto refusal = refusals_.find(path);
    if (refusal == refusals_.end()) return {};
    return fail(Errc::version, path + ": " + refusal->second);
}

Result<std::shared_ptr<File>> FallbackView::open(const std::string& path, OpenMode mode) {
    if (auto allowed = check(path); !allowed) return tl::unexpected(allowed.error());
    return real_.open(real_path(path), mode);
}

Result<std::vector<DirectoryEntry>> FallbackView::list(const std::string& directory) {
    auto entries = real_.list(real_path(directory));
    if (!entries) return entries;
    const auto is_redirected = [&](std::string_view name) {
        const std::string path = join(directory, name);
        return protected_length(path) == path.size();
    };
    std::erase_if(*entries, [&](const DirectoryEntry& entry) { return is_redirected(entry.name); });
    for (DirectoryEntry& entry : *entries) {
        const std::string_view name = without_fallback(entry.name);
        if (name != entry.name && is_redirected(name)) entry.name.resize(name.size());
    }
    std::ranges::sort(*entries, {}, &DirectoryEntry::name);
    return entries;
}

Status FallbackView::make_directory(const std::string& path) {
    return real_.make_directory(real_path(path));
}

Status FallbackView::rename(const std::string& from, const std::string& to) {
    if (auto allowed = check(from); !allowed) return tl::unexpected(allowed.error());
    return real_.rename(real_path(from), real_path(to));
}

Status FallbackView::remove(const std::string& path) {
    return real_.remove(real_path(path));
}

Status FallbackView::remove_directory(const std::string& path) {
    return real_.remove_directory(real_path(path));
}

Status FallbackView::sync_directory(const std::string& path) {
    return real_.sync_directory(real_path(path));
}

Result<std::uint64_t> FallbackView::free_bytes(const std::string& path) {
    return real_.free_bytes(real_path(path));
}

Result<std::unique_ptr<Lease>> FallbackView::lock(const std::string& path) {
    return real_.lock(path);
}

void FallbackView::for_each(std::size_t count, const std::function<void(std::size_t)>& work) {
    real_.for_each(count, work);
}

}  // namespace durability::store
