// The folder of a group on its way to the other storage, and folders that go. Work for jobs
// (chore.hpp): it knows files, and nothing of what is in them.
//
// A folder with the file `incomplete` in it counts for nothing, whatever else is there: it is being
// filled, or removed. So a topic comes and goes as a whole.
#pragma once

#include "store/fs/file_system.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace durability::store {

[[nodiscard]] Result<bool> is_incomplete(FileSystem& files, const std::string& folder);

// What is incomplete there goes.
Status remove_incomplete(FileSystem& files, const std::string& folder);

// Files that are not the store's stay, and the folder with them. That there is none is as good.
Status remove_folder(FileSystem& files, const std::string& folder);

// Copies what the store has in one folder to another, which is incomplete until somebody says
// otherwise. Nothing changes in the first one meanwhile.
class FolderCopy {
  public:
    // With `durable` a power cut leaves what was copied.
    FolderCopy(std::string from, std::string to, bool durable)
        : from_(std::move(from)), to_(std::move(to)), durable_(durable) {}

    // Copies about a megabyte more.
    Status go_on(FileSystem& files);
    [[nodiscard]] bool is_complete() const { return begun_ && names_.empty(); }

  private:
    Status begin(FileSystem& files);
    Status copy_part(FileSystem& files, std::uint64_t& octets);

    std::string from_;
    std::string to_;
    bool durable_;
    bool begun_{false};
    std::vector<std::string> names_;  // still to be copied, the last one first
    std::shared_ptr<File> source_;    // of that one
    std::shared_ptr<File> target_;
    std::uint64_t copied_{0};
};

}  // namespace durability::store
