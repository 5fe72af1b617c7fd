// FileSystem on the operating system.
#pragma once

#include "store/fs/disk_meter.hpp"
#include "store/fs/file_system.hpp"

#include <utility>

namespace durability::store {

class PosixFileSystem final : public FileSystem {
  public:
    using Meter = std::shared_ptr<DiskMeter>;  // counts for the files under one folder

    PosixFileSystem() = default;
    PosixFileSystem(std::string folder, Meter meter)
        : metered_folder_(std::move(folder)), meter_(std::move(meter)) {}

    Result<std::shared_ptr<File>> open(const std::string& path, OpenMode mode) override;
    Result<std::vector<DirectoryEntry>> list(const std::string& directory) override;
    Status make_directory(const std::string& path) override;
    Status rename(const std::string& from, const std::string& to) override;
    Status link(const std::string& from, const std::string& to) override;
    Status remove(const std::string& path) override;
    Status remove_directory(const std::string& path) override;
    Status sync_directory(const std::string& path) override;
    Result<std::uint64_t> free_bytes(const std::string& path) override;
    Result<std::unique_ptr<Lease>> lock(const std::string& path) override;
    void for_each(std::size_t count, const std::function<void(std::size_t)>& work) override;

  private:
    std::string metered_folder_;
    Meter meter_;
};

}  // namespace durability::store
