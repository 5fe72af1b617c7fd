#include "control/client.hpp"

#include "base/clock.hpp"
#include "base/unique_fd.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

namespace durability::control {
namespace {

// Waits until `events` or the deadline; io when it passes.
Status wait_for(int fd, short events, MonoTime deadline, const std::string& path) {
    for (;;) {
        const Duration left = deadline - system_now().mono;
        if (left <= Duration::zero())
            return fail(Errc::io, fmt::format("ask {}: no answer in time", path));
        const auto left_ms = std::chrono::ceil<std::chrono::milliseconds>(left).count();
        pollfd poll{fd, events, 0};
        const int ready =
            ::poll(&poll, 1, static_cast<int>(std::min<std::int64_t>(left_ms, 60'000)));
        if (ready > 0) return {};
        if (ready < 0 && errno != EINTR) return fail(Errc::io, fmt::format("ask {}", path), errno);
    }
}

Result<UniqueFd> connect_to(const std::string& path) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    if (path.size() >= sizeof address.sun_path) {
        return fail(
            Errc::invalid_argument,
            fmt::format(
                "connect {}: the path is longer than {} bytes", path, sizeof address.sun_path - 1));
    }
    std::copy(path.begin(), path.end(), std::begin(address.sun_path));
    UniqueFd socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    if (!socket) return fail(Errc::io, "create a socket", errno);
    // Local sockets connect at once or not at all; EAGAIN means that the daemon's queue is full.
    if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0)
        return socket;
    const int reason = errno;
    if (reason == ENOENT || reason == ECONNREFUSED || reason == ENOTDIR) {
        return fail(Errc::unavailable, fmt::format("connect {}: no daemon listens there", path));
    }
    const Errc code = reason == EACCES || reason == EPERM ? Errc::permission : Errc::unavailable;
    return fail(code, fmt::format("connect {}", path), reason);
}

tl::unexpected<Error> closed_by_daemon(const std::string& path) {
    return fail(Errc::unavailable, fmt::format("ask {}: the daemon closed the connection", path));
}

// After a call on the socket has set errno: waits if it may be repeated.
Status recover(int fd, short events, MonoTime deadline, const std::string& path) {
    if (errno == EINTR) return {};
    if (errno == EPIPE || errno == ECONNRESET) return closed_by_daemon(path);
    if (errno != EAGAIN) return fail(Errc::io, fmt::format("ask {}", path), errno);
    return wait_for(fd, events, deadline, path);
}

Status send_all(int fd,
                std::span<const std::byte> bytes,
                MonoTime deadline,
                const std::string& path) {
    while (!bytes.empty()) {
        const ssize_t sent = ::send(fd, bytes.data(), bytes.size(), MSG_NOSIGNAL);
        if (sent > 0) {
            bytes = bytes.subspan(static_cast<std::size_t>(sent));
        } else if (auto ready = recover(fd, POLLOUT, deadline, path); !ready) {
            return ready;
        }
    }
    return {};
}

// At least one byte.
Result<std::size_t> receive_some(int fd,
                                 std::span<std::byte> bytes,
                                 MonoTime deadline,
                                 const std::string& path) {
    for (;;) {
        const ssize_t count = ::recv(fd, bytes.data(), bytes.size(), 0);
        if (count > 0) return static_cast<std::size_t>(count);
        if (count == 0) return closed_by_daemon(path);
        if (auto ready = recover(fd, POLLIN, deadline, path); !ready)
            return tl::unexpected(ready.error());
    }
}

}  // namespace

Result<Connection> Connection::open(const std::string& socket_path, Duration timeout) {
    auto socket = connect_to(socket_path);
    if (!socket) return tl::unexpected(socket.error());
    // A put is faster with room for a whole piece; the kernel may grant less.
    constexpr int buffer_size = 1 << 20;
    std::ignore =
        ::setsockopt(socket->get(), SOL_SOCKET, SO_SNDBUF, &buffer_size, sizeof buffer_size);
    return Connection(*std::move(socket), socket_path, timeout);
}

Status Connection::send(const Request& request, ByteView bytes) {
    const MonoTime deadline = after(system_now().mono, timeout_);
    const std::string line = encode(request) + "\n";
    const Status sent = send_all(socket_.get(), std::as_bytes(std::span(line)), deadline, path_);
    return sent ? send_all(socket_.get(), std::as_bytes(bytes), deadline, path_) : sent;
}

Result<std::string> Connection::receive_line() {
    const MonoTime deadline = after(system_now().mono, timeout_);
    std::array<char, 16'384> buffer;
    for (std::size_t searched = 0;;) {
        if (const auto end = input_.find('\n', searched); end != std::string::npos) {
            std::string line = std::exchange(input_, input_.substr(end + 1));
            line.resize(end);
            return line;
        }
        searched = input_.size();
        if (searched > largest_reply)
            return fail(Errc::internal, fmt::format("ask {}: the reply is too long", path_));
        const auto count =
            receive_some(socket_.get(), std::as_writable_bytes(std::span(buffer)), deadline, path_);
        if (!count) return tl::unexpected(count.error());
        input_.append(buffer.data(), *count);
    }
}

Status Connection::receive(std::span<std::uint8_t> bytes) {
    const MonoTime deadline = after(system_now().mono, timeout_);
    std::size_t done = std::min(bytes.size(), input_.size());
    std::copy_n(input_.begin(), done, bytes.begin());
    input_.erase(0, done);
    while (done < bytes.size()) {
        const auto count = receive_some(
            socket_.get(), std::as_writable_bytes(bytes.subspan(done)), deadline, path_);
        if (!count) return tl::unexpected(count.error());
        done += *count;
    }
    return {};
}

Result<std::string> exchange(const std::string& socket_path,
                             const Request& request,
                             Duration timeout) {
    auto connection = Connection::open(socket_path, timeout);
    if (!connection) return tl::unexpected(connection.error());
    if (auto sent = connection->send(request); !sent) return tl::unexpected(sent.error());
    return connection->receive_line();
}

bool has_no_listener(const std::string& path) {
    const auto socket = connect_to(path);
    return !socket && socket.error().code == Errc::unavailable && socket.error().sys_errno == 0;
}

}  // namespace durability::control
