// A library for LD_PRELOAD that caps socket buffers as Ubuntu's default net.core.rmem_max and
// wmem_max do. A network namespace cannot have its own values of these.
#include <algorithm>
#include <cstring>

#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

extern "C" int setsockopt(
    int fd, int level, int name, const void* value, socklen_t length) noexcept {
    constexpr int limit = 212'992;
    int size = 0;
    if (level == SOL_SOCKET && (name == SO_RCVBUF || name == SO_SNDBUF) && length == sizeof size) {
        std::memcpy(&size, value, sizeof size);
        size = std::min(size, limit);
        value = &size;
    }
    return static_cast<int>(::syscall(SYS_setsockopt, fd, level, name, value, length));
}
