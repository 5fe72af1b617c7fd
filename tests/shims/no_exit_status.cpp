// Makes the daemon's kernel look like one before Linux 6.13, in which a pidfd answers no ioctl.
#include "next_function.hpp"

#include <cerrno>
#include <cstdarg>

#include <sys/ioctl.h>

// NOLINTNEXTLINE(cert-dcl50-cpp): the signature is that of the C library
extern "C" int ioctl(int fd, unsigned long request, ...) {
    constexpr unsigned pidfd_requests = 0xFF;
    if (_IOC_TYPE(request) == pidfd_requests) {
        errno = ENOTTY;
        return -1;
    }
    std::va_list arguments;
    va_start(arguments, request);
    void* const argument = va_arg(arguments, void*);
    va_end(arguments);
    using Ioctl = int(int, unsigned long, ...);
    return next_function(static_cast<Ioctl*>(nullptr), "ioctl")(fd, request, argument);
}
