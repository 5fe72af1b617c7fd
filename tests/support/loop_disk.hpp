// A new ext4 file system on a loop device. Mounting takes root.
#pragma once

#include "support/scratch_folder.hpp"

#include <cstdint>
#include <filesystem>
#include <string>

namespace durability::test {

// Only the thread that makes the disk, and its child processes, see it. Errors are thrown as
// std::runtime_error.
class LoopDisk {
  public:
    // Why this process cannot have such a disk; empty: it can.
    [[nodiscard]] static std::string obstacle();

    explicit LoopDisk(std::filesystem::path mount_point);
    LoopDisk(const LoopDisk&) = delete;
    LoopDisk& operator=(const LoopDisk&) = delete;
    ~LoopDisk();

    void sync() const;
    // From now on nothing reaches the device, not even the journal.
    void cut_power() const;
    // For after a power cut, when no process has a file open.
    void remount() const;
    // To the block device, since it was attached.
    [[nodiscard]] std::uint64_t bytes_written() const;

  private:
    void mount() const;

    ScratchFolder folder_;  // of the image
    std::filesystem::path mount_point_;
};

}  // namespace durability::test
