#include "disk_sync.hpp"

#include "world.hpp"

#include "base/bytes.hpp"
#include "base/unique_fd.hpp"

#include <cerrno>
#include <system_error>

#include <fcntl.h>
#include <unistd.h>

namespace durability::bench {

std::vector<double> synced_append_times(const std::filesystem::path& path,
                                        std::uint32_t count,
                                        std::size_t bytes) {
    const UniqueFd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
    int reason = errno;
    if (!file) throw std::system_error(reason, std::generic_category(), path);
    const Buffer record(bytes, 0x5a);
    std::vector<double> times_us;
    for (std::uint32_t i = 0; i < count; ++i) {
        const auto started = Clock::now();
        const bool done = ::write(file.get(), record.data(), record.size()) ==
                              static_cast<ssize_t>(record.size()) &&
                          ::fdatasync(file.get()) == 0;
        reason = errno;
        if (!done) throw std::system_error(reason, std::generic_category(), path);
        times_us.push_back(
            std::chrono::duration<double, std::micro>(Clock::now() - started).count());
    }
    return times_us;
}

}  // namespace durability::bench
