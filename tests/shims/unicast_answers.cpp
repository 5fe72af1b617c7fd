// Makes a Fast DDS 2.9 program answer a new participant by unicast alone, as the releases of ROS 2
// Jazzy and later do. A thread that receives sends the answers. Other threads send the
// announcements at the start and the periodic ones, which pass.
#include "next_function.hpp"

#include <netinet/in.h>

namespace {

bool& is_receiving_thread() {
    thread_local bool has_received = false;
    return has_received;
}

bool is_multicast(const sockaddr* to) {
    return to != nullptr && to->sa_family == AF_INET &&
           IN_MULTICAST(ntohl(reinterpret_cast<const sockaddr_in*>(to)->sin_addr.s_addr));
}

}  // namespace

extern "C" ssize_t recvfrom(
    int fd, void* bytes, size_t size, int flags, sockaddr* from, socklen_t* from_size) {
    is_receiving_thread() = true;
    return next_function(recvfrom, "recvfrom")(fd, bytes, size, flags, from, from_size);
}

extern "C" ssize_t sendto(
    int fd, const void* bytes, size_t size, int flags, const sockaddr* to, socklen_t to_size) {
    if (is_receiving_thread() && is_multicast(to)) return static_cast<ssize_t>(size);
    return next_function(sendto, "sendto")(fd, bytes, size, flags, to, to_size);
}
