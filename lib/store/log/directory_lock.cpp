#include "store/log/directory_lock.hpp"

#include <filesystem>

namespace durability::store {

namespace {

// A folder that was just made is on disk before anything in it is relied on.
Status make_directories(FileSystem& files, const std::string& path) {
    const auto there = files.list(path);
    if (there) return {};
    if (there.error().code != Errc::not_found) return tl::unexpected(there.error());
    const auto parent = std::filesystem::path(path).parent_path();
    if (parent.has_relative_path() && parent != ".") {
        if (auto above = make_directories(files, parent); !above) return above;
    }
    if (auto made = files.make_directory(path); !made) return made;
    return files.sync_directory(parent.empty() ? "." : parent.string());
}

}  // namespace

Status DirectoryLock::lock_both() {
    for (const std::string& folder : {options_.disk_directory, options_.memory_directory}) {
        if (auto made = make_directories(files_, folder); !made) return made;
    }
    if (auto locked = lock(options_.disk_directory); !locked) return locked;
    return lock(options_.memory_directory);
}

Status DirectoryLock::lock(const std::string& directory) {
    auto lease = files_.lock(join(directory, layout::lease));
    if (!lease) return tl::unexpected(std::move(lease.error()));
    directories_.push_back(directory);
    leases_.emplace_back(std::move(*lease));
    return {};
}

const std::string* DirectoryLock::displaced_directory() const {
    for (std::size_t i = 0; i < leases_.size(); ++i) {
        if (!leases_[i]->is_in_place()) return &directories_[i];
    }
    return nullptr;
}

}  // namespace durability::store
