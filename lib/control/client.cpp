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
Result<short> wait_for(int fd, short events, MonoTime deadline, const std::string& path) {
    for (;;) {
        const Duration left = deadline - system_now().mono;
        if (left <= Duration::zero())
            return fail(Errc::io, fmt::format("ask {}: no answer in time", path));
        const auto left_ms = std::chrono::ceil<std::chrono::milliseconds>(left).count();
        pollfd poll{fd, events, 0};
        const int ready =
            ::poll(&poll, 1, static_cast<int>(std::min<std::int64_t>(left_ms, 60'000)));
        if (ready > 0) return poll.revents;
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

}  // namespace

Result<Connection> Connection::open(const std::string& socket_path,
                                    Duration timeout,
                                    OnProgress on_progress) {
    auto socket = connect_to(socket_path);
    if (!socket) return tl::unexpected(socket.error());
    // A put is faster with room for a whole piece; the kernel may grant less.
    constexpr int buffer_size = 1 << 20;
    std::ignore =
        ::setsockopt(socket->get(), SOL_SOCKET, SO_SNDBUF, &buffer_size, sizeof buffer_size);
    return Connection(*std::move(socket), socket_path, timeout, std::move(on_progress));
}

// After a call on the socket has set errno: waits if it may be repeated.
Result<short> Connection::recover(short events) {
    if (errno == EINTR) return short{0};
    if (errno == EPIPE || errno == ECONNRESET) return closed_by_daemon(path_);
    if (errno != EAGAIN) return fail(Errc::io, fmt::format("ask {}", path_), errno);
    return wait_for(socket_.get(), events, after(system_now().mono, timeout_), path_);
}

void Connection::note_progress(std::uint64_t bytes) const {
    if (on_progress_ && bytes > 0) on_progress_(bytes);
}

Status Connection::send_all(std::span<const std::byte> bytes) {
    while (!bytes.empty()) {
        const ssize_t sent = ::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
        if (sent > 0) {
            bytes = bytes.subspan(static_cast<std::size_t>(sent));
            continue;
        }
        // A daemon that waits for its disk takes nothing, and reports progress instead.
        const auto ready = recover(POLLOUT | POLLIN);
        if (!ready) return tl::unexpected(ready.error());
        if ((*ready & POLLIN) == 0) continue;
        if (auto received = receive_text(); !received) return received;
    }
    return {};
}

Result<std::size_t> Connection::receive_some(std::span<std::byte> bytes) {
    for (;;) {
        const ssize_t count = ::recv(socket_.get(), bytes.data(), bytes.size(), 0);
        if (count > 0) return static_cast<std::size_t>(count);
        if (count == 0) return closed_by_daemon(path_);
        if (auto ready = recover(POLLIN); !ready) return tl::unexpected(ready.error());
    }
}

Status Connection::receive_text() {
    if (input_.size() > largest_reply)
        return fail(Errc::internal, fmt::format("ask {}: the reply is too long", path_));
    std::array<char, 16'384> buffer;
    const auto count = receive_some(std::as_writable_bytes(std::span(buffer)));
    if (!count) return tl::unexpected(count.error());
    input_.append(buffer.data(), *count);
    const std::size_t spaces = std::min(input_.find_first_not_of(' '), input_.size());
    input_.erase(0, spaces);
    note_progress(spaces * bytes_per_space);
    return {};
}

Status Connection::send(const Request& request, ByteView bytes) {
    const std::string line = encode(request) + "\n";
    Status sent = send_all(std::as_bytes(std::span(line)));
    if (sent) sent = send_all(std::as_bytes(bytes));
    note_progress(bytes.size());
    return sent;
}

Result<std::string> Connection::receive_line() {
    for (std::size_t searched = 0;;) {
        if (const auto end = input_.find('\n', searched); end != std::string::npos) {
            std::string line = std::exchange(input_, input_.substr(end + 1));
            line.resize(end);
            return line;
        }
        // Spaces that were read with the last reply are about to be removed.
        searched = input_.starts_with(' ') ? 0 : input_.size();
        if (auto received = receive_text(); !received) return tl::unexpected(received.error());
    }
}

Status Connection::receive(std::span<std::uint8_t> bytes) {
    std::size_t done = std::min(bytes.size(), input_.size());
    std::copy_n(input_.begin(), done, bytes.begin());
    input_.erase(0, done);
    while (done < bytes.size()) {
        const auto count = receive_some(std::as_writable_bytes(bytes.subspan(done)));
        if (!count) return tl::unexpected(count.error());
        done += *count;
    }
    note_progress(done);
    return {};
}

Result<std::string> exchange(const std::string& socket_path,
                             const Request& request,
                             Duration timeout,
                             OnProgress on_progress) {
    auto connection = Connection::open(socket_path, timeout, std::move(on_progress));
    if (!connection) return tl::unexpected(connection.error());
    if (auto sent = connection->send(request); !sent) return tl::unexpected(sent.error());
    return connection->receive_line();
}

bool has_no_listener(const std::string& path) {
    const auto socket = connect_to(path);
    return !socket && socket.error().code == Errc::unavailable && socket.error().sys_errno == 0;
}

}  // namespace durability::control
