#include "store/log/directory_lock.hpp"

namespace durability::store {

namespace {

std::string parent_of(const std::string& path) {
    const std::size_t slash = path.find_last_of('/');
    if (slash == std::string::npos) return ".";
    return slash == 0 ? "/" : path.substr(0, slash);
}

// A folder that was just made is on disk before anything in it is relied on.
Status make_directories(FileSystem& files, const std::string& path) {
    const auto there = files.list(path);
    if (there || there.error().code != Errc::not_found) {
        return there ? Status{} : Status(tl::unexpected(there.error()));
    }
    const std::string parent = parent_of(path);
    if (parent != "." && parent != "/") {
        if (auto above = make_directories(files, parent); !above) return above;
    }
    if (auto made = files.make_directory(path); !made) return made;
    return files.sync_directory(parent);
}

}  // namespace

Status DirectoryLock::lock_both() {
    for (const std::string& folder : {options_.disk_directory, options_.memory_directory}) {
        if (auto made = make_directories(files_, folder); !made) return made;
    }
    if (auto locked = lock_disk(); !locked) return locked;
    auto memory = files_.lock(join(options_.memory_directory, layout::lease));
    if (!memory) return tl::unexpected(std::move(memory.error()));
    memory_lease_ = std::move(*memory);
    return {};
}

Status DirectoryLock::lock_disk() {
    auto disk = files_.lock(join(options_.disk_directory, layout::lease));
    if (!disk) return tl::unexpected(std::move(disk.error()));
    disk_lease_ = std::move(*disk);
    return {};
}

std::vector<std::shared_ptr<Lease>> DirectoryLock::leases() const {
    std::vector<std::shared_ptr<Lease>> held{disk_lease_, memory_lease_};
    std::erase(held, nullptr);
    return held;
}

const std::string* DirectoryLock::displaced_directory() const {
    if (disk_lease_ && !disk_lease_->is_in_place()) return &options_.disk_directory;
    if (memory_lease_ && !memory_lease_->is_in_place()) return &options_.memory_directory;
    return nullptr;
}

}  // namespace durability::store
