#include "net/tcp/tcp_connection.hpp"

#include "wire/tcp_frame.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <tuple>
#include <utility>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

namespace durability::net {
namespace {

// Frames are gathered into buffers of about this size, each written with one system call.
constexpr std::size_t tcp_chunk_size = 128U << 10U;
// The kernel gives up on a silent peer after this time. A new connection then gets through sooner
// than the old one's exponential backoff would.
constexpr int tcp_silence_ms = 10'000;
constexpr std::size_t max_tcp_chunks = 1'024;
constexpr int max_tcp_reads = 16;  // for one wake-up

}  // namespace

std::shared_ptr<TcpConnection> TcpConnection::open(boost::asio::io_context& context,
                                                   const Locator& peer,
                                                   Handlers handlers) {
    UniqueFd fd(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!fd) return nullptr;
    // The connection also works without these two options.
    constexpr int on = 1;
    std::ignore = ::setsockopt(fd.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    std::ignore = ::setsockopt(
        fd.get(), IPPROTO_TCP, TCP_USER_TIMEOUT, &tcp_silence_ms, sizeof tcp_silence_ms);

    ::sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(peer.physical_port());
    address.sin_addr.s_addr = htonl(peer.ip().v4());
    auto* generic = reinterpret_cast<::sockaddr*>(&address);
    ::socklen_t length = sizeof address;
    if (::connect(fd.get(), generic, length) != 0 && errno != EINPROGRESS) return nullptr;
    if (::getsockname(fd.get(), generic, &length) != 0) return nullptr;
    // Fast DDS 3.1 refuses to bind a port that it still knows from an earlier connection, so the
    // request names the socket's own.
    const Locator own = Locator::tcp_v4(ntohl(address.sin_addr.s_addr), ntohs(address.sin_port), 0);
    Buffer request;
    wire::encode_tcp_bind(request, own);

    auto connection =
        std::make_shared<TcpConnection>(context, std::move(fd), peer, std::move(handlers));
    connection->arrival_.at = own.ip();
    connection->push(std::move(request));
    connection->await_writable();
    return connection;
}

TcpConnection::TcpConnection(boost::asio::io_context& context,
                             UniqueFd fd,
                             const Locator& peer,
                             Handlers handlers)
    : descriptor_(context, fd.release()), arrival_{peer}, handlers_(std::move(handlers)) {}

void TcpConnection::await_writable() {
    if (std::exchange(awaits_writable_, true)) return;
    descriptor_.async_wait(boost::asio::posix::stream_descriptor::wait_write,
                           [self = shared_from_this()](const boost::system::error_code& error) {
                               self->awaits_writable_ = false;
                               if (error) return;
                               self->finish_connecting();
                               self->flush();
                           });
}

void TcpConnection::await_readable() {
    descriptor_.async_wait(boost::asio::posix::stream_descriptor::wait_read,
                           [self = shared_from_this()](const boost::system::error_code& error) {
                               if (error || self->is_closed()) return;
                               self->read();
                               if (!self->is_closed()) self->await_readable();
                               self->handlers_.on_input_end();
                           });
}

void TcpConnection::finish_connecting() {
    if (state_ != State::connecting) return;
    ::pollfd ready{descriptor_.native_handle(), POLLOUT, 0};
    if (::poll(&ready, 1, 0) != 1) return await_writable();
    int error = 0;
    ::socklen_t length = sizeof error;
    if (::getsockopt(ready.fd, SOL_SOCKET, SO_ERROR, &error, &length) == 0 && error == 0) {
        state_ = State::connected;
        return await_readable();
    }
    close();
    if (error == ECONNREFUSED) handlers_.on_refused();
}

void TcpConnection::push(Buffer frames) {
    queued_bytes_ += frames.size();
    output_.push_back(std::move(frames));
}

bool TcpConnection::enqueue(std::uint16_t logical_port, ByteView message) {
    const std::size_t size = wire::tcp_header_size + message.size();
    if (queued_bytes_ + size > max_queued_bytes) return false;
    if (output_.empty() || output_.back().size() + size > tcp_chunk_size) output_.emplace_back();
    Buffer& chunk = output_.back();
    if (!chunk.empty() || size > tcp_chunk_size / 16) chunk.reserve(tcp_chunk_size);
    wire::encode_tcp_frame(chunk, {logical_port, message});
    queued_bytes_ += size;
    return true;
}

void TcpConnection::flush() {
    while (state_ == State::connected && !awaits_writable_ && !output_.empty()) {
        const ByteView rest = ByteView(output_.front()).subspan(written_);
        const ::ssize_t sent =
            ::send(descriptor_.native_handle(), rest.data(), rest.size(), MSG_NOSIGNAL);
        if (sent < 0) return errno == EAGAIN ? await_writable() : close();
        queued_bytes_ -= static_cast<std::size_t>(sent);
        written_ += static_cast<std::size_t>(sent);
        if (written_ < output_.front().size()) continue;
        output_.pop_front();
        written_ = 0;
    }
}

void TcpConnection::read() {
    std::array<std::uint8_t, 16U << 10U> part;  // written by the kernel
    for (int reads = 0; reads < max_tcp_reads && state_ == State::connected; ++reads) {
        const ::ssize_t got = ::recv(descriptor_.native_handle(), part.data(), part.size(), 0);
        if (got < 0 && errno == EAGAIN) break;
        if (got <= 0) return close();
        input_.insert(input_.end(), part.begin(), part.begin() + got);
        take_frames();
    }
    flush();
}

void TcpConnection::take_frames() {
    ByteView rest = input_;
    while (!is_closed()) {
        const auto decoded = wire::decode_tcp_frame(rest);
        if (!decoded) return reject(rest);
        const std::optional<wire::TcpFrame>& frame = *decoded;
        if (!frame) break;
        if (frame->logical_port == 0) {
            take_control(rest, frame->body);
        } else {
            handlers_.on_message({frame->body, arrival_});
        }
        rest = rest.subspan(wire::tcp_header_size + frame->body.size());
    }
    input_.erase(input_.begin(), input_.end() - std::ssize(rest));
}

void TcpConnection::take_control(ByteView frame, ByteView body) {
    Buffer answer;
    const auto control = wire::answer_tcp_control(body, answer);
    if (!control) return reject(frame);
    if (*control == wire::TcpControl::close) return close();
    was_bound_ = was_bound_ || *control == wire::TcpControl::bound;
    // A peer that sends requests and reads nothing must not grow the queue without bound.
    if (!answer.empty() && output_.size() < max_tcp_chunks) push(std::move(answer));
}

// A stream has no way to find the next frame after a bad one.
void TcpConnection::reject(ByteView frame) {
    handlers_.on_message({frame.first(wire::tcp_header_size), arrival_});
    close();
}

void TcpConnection::close() {
    state_ = State::closed;
    boost::system::error_code ignored;  // the descriptor is gone either way
    std::ignore = descriptor_.close(ignored);
    output_.clear();
    queued_bytes_ = 0;
}

}  // namespace durability::net
