#include "support/loop_disk.hpp"

#include "base/unique_fd.hpp"
#include "support/process.hpp"

#include <fmt/format.h>

#include <fstream>
#include <stdexcept>

#include <fcntl.h>
#include <linux/major.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

namespace durability::test {
namespace {

void run_disk_tool(const std::string& program, std::vector<std::string> arguments) {
    Process process({program, std::move(arguments), {}});
    const auto ended = process.wait(std::chrono::minutes{1});
    if (!ended || ended->signal != 0 || ended->status != 0)
        throw std::runtime_error(program + " failed: " + process.output());
}

// Refuses any file system but one that is mounted on the folder from a loop device.
dev_t loop_device_of(const std::filesystem::path& mount_point) {
    struct stat inside {};
    struct stat outside {};
    if (::stat(mount_point.c_str(), &inside) != 0 ||
        ::stat(mount_point.parent_path().c_str(), &outside) != 0 ||
        inside.st_dev == outside.st_dev || major(inside.st_dev) != LOOP_MAJOR)
        throw std::runtime_error("no loop device is mounted on " + mount_point.string());
    return inside.st_dev;
}

UniqueFd open_root(const std::filesystem::path& mount_point) {
    loop_device_of(mount_point);
    return UniqueFd(::open(mount_point.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
}

}  // namespace

std::string LoopDisk::obstacle() {
    try {
        const ScratchFolder folder;
        const LoopDisk disk(folder.path());
        return {};
    } catch (const std::exception& error) {
        return fmt::format("ext4 cannot be mounted from a loop device: {}", error.what());
    }
}

LoopDisk::LoopDisk(std::filesystem::path mount_point) : mount_point_(std::move(mount_point)) {
    // A copy of the mount in another test's namespace would keep the file system shut down.
    if (::unshare(CLONE_NEWNS) != 0 || ::mount("", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0)
        throw std::runtime_error("no mount namespace can be made");
    // A lazy initialization would write in the background.
    run_disk_tool("/sbin/mkfs.ext4",
                  {"-q",
                   "-b4096",
                   "-Elazy_itable_init=0,lazy_journal_init=0",
                   folder_.path("image"),
                   "512M"});
    mount();
}

// The loop device is freed with the mount.
LoopDisk::~LoopDisk() {
    ::umount2(mount_point_.c_str(), MNT_DETACH);
}

void LoopDisk::mount() const {
    run_disk_tool("mount", {"-text4", "-oloop", folder_.path("image"), mount_point_.string()});
}

void LoopDisk::sync() const {
    if (::syncfs(open_root(mount_point_).get()) != 0) throw std::runtime_error("syncfs failed");
}

void LoopDisk::cut_power() const {
    constexpr unsigned long shutdown = _IOR('X', 125, std::uint32_t);  // EXT4_IOC_SHUTDOWN
    std::uint32_t without_log_flush = 2;
    if (::ioctl(open_root(mount_point_).get(), shutdown, &without_log_flush) != 0)
        throw std::runtime_error("the file system cannot be shut down");
}

void LoopDisk::remount() const {
    run_disk_tool("umount", {mount_point_.string()});
    mount();
}

std::uint64_t LoopDisk::bytes_written() const {
    const dev_t device = loop_device_of(mount_point_);
    std::ifstream statistics(
        fmt::format("/sys/dev/block/{}:{}/stat", major(device), minor(device)));
    constexpr int sectors_written = 7;  // the place of that field
    std::uint64_t value = 0;
    for (int field = 0; field < sectors_written; ++field)
        statistics >> value;
    if (!statistics) throw std::runtime_error("the kernel has no statistics of the loop device");
    return value * 512;
}

}  // namespace durability::test
