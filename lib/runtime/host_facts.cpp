#include "runtime/host_facts.hpp"

#include "base/unique_fd.hpp"

#include <cerrno>
#include <cstdlib>
#include <string>

#include <fcntl.h>
#include <linux/fiemap.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <sys/ioctl.h>
#include <sys/statfs.h>
#include <sys/timex.h>
#include <unistd.h>

namespace durability::runtime {
namespace {

// The path of an overlay's upper layer is often unreachable, as after an initramfs or in a
// container. But the overlay passes on that layer's figures, and the requests on a new file.
bool has_upper_layer_in_memory(const std::filesystem::path& directory, const struct statfs& facts) {
    // Some disks have no extent maps either: ZFS has larger blocks, UBIFS and JFFS2 count no
    // inodes.
    if (facts.f_bsize != ::sysconf(_SC_PAGESIZE) || facts.f_bfree != facts.f_bavail ||
        (facts.f_files == 0 && facts.f_blocks != 0))
        return false;
    std::string path = directory / ".durabilityd-XXXXXX";
    const UniqueFd file(::mkostemp(path.data(), O_CLOEXEC));
    if (!file) return false;
    ::unlink(path.c_str());
    auto extents = fiemap();  // with braces, clang warns of its array of length zero
    extents.fm_length = 1;
    return ::ioctl(file.get(), FS_IOC_FIEMAP, &extents) != 0 && errno == EOPNOTSUPP;
}

}  // namespace

bool is_in_memory(const std::filesystem::path& directory) {
    std::error_code ignored;
    std::filesystem::path path = std::filesystem::absolute(directory, ignored);
    struct statfs facts {};
    while (::statfs(path.c_str(), &facts) != 0) {
        if (!path.has_relative_path()) return false;
        path = path.parent_path();
    }
    if (facts.f_type == OVERLAYFS_SUPER_MAGIC) return has_upper_layer_in_memory(path, facts);
    return facts.f_type == TMPFS_MAGIC || facts.f_type == RAMFS_MAGIC;
}

ClockState clock_state() {
    timex query{};  // without modes, the call changes nothing
    const int state = ::adjtimex(&query);
    if (state != -1)
        return state == TIME_ERROR ? ClockState::unsynchronized : ClockState::synchronized;
    // The unit's ProtectClock= forbids the call. The second file is from
    // durabilityd-chrony.service.
    for (const char* mark :
         {"/run/systemd/timesync/synchronized", "/run/durabilityd-clock/synchronized"}) {
        if (::access(mark, F_OK) == 0) return ClockState::synchronized;
    }
    return ClockState::unknown;
}

std::string_view clock_state_name(ClockState state) {
    if (state == ClockState::unknown) return "unknown";
    return state == ClockState::synchronized ? "synchronized" : "unsynchronized";
}

}  // namespace durability::runtime
