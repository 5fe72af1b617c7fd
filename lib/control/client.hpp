// One question to a running daemon over its control socket. Blocking, bounded in time and size;
// used by durabilityctl. The only file outside lib/net with sockets, because they are local and not
// the network's.
#pragma once

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "base/unique_fd.hpp"
#include "control/protocol.hpp"

#include <functional>
#include <string>

namespace durability::control {

// Gets the bytes that a transfer or the daemon's disk has moved since the last call.
using OnProgress = std::function<void(std::uint64_t bytes)>;

// A connection for more than one line each way. A call fails as exchange() does.
class Connection {
  public:
    [[nodiscard]] static Result<Connection> open(const std::string& socket_path,
                                                 Duration timeout,
                                                 OnProgress on_progress = {});

    // The request's line, and `bytes` behind it.
    [[nodiscard]] Status send(const Request& request, ByteView bytes = {});
    [[nodiscard]] Result<std::string> receive_line();
    // Fills all of `bytes`.
    [[nodiscard]] Status receive(std::span<std::uint8_t> bytes);

  private:
    Connection(UniqueFd socket, std::string path, Duration timeout, OnProgress on_progress)
        : socket_(std::move(socket)),
          path_(std::move(path)),
          timeout_(timeout),
          on_progress_(std::move(on_progress)) {}

    // Returns the events that have occurred.
    [[nodiscard]] Result<short> recover(short events);
    [[nodiscard]] Status send_all(std::span<const std::byte> bytes);
    // At least one byte.
    [[nodiscard]] Result<std::size_t> receive_some(std::span<std::byte> bytes);
    // Appends to `input_`, except for the spaces before a line.
    [[nodiscard]] Status receive_text();
    void note_progress(std::uint64_t bytes) const;

    UniqueFd socket_;
    std::string path_;
    Duration timeout_;
    OnProgress on_progress_;
    std::string input_;  // read behind the last line
};

// The line of the reply. Errors are those of the way there and back: unavailable (no daemon answers
// at `socket_path`), permission, io (also after `timeout` without any progress).
[[nodiscard]] Result<std::string> exchange(const std::string& socket_path,
                                           const Request& request,
                                           Duration timeout,
                                           OnProgress on_progress = {});

// The same, decoded. Errors: unavailable (no daemon answers at `socket_path`), permission, io
// (time-out included), version, or what the daemon answered.
template <class Data = NoData>
[[nodiscard]] Result<Reply<Data>> ask(const std::string& socket_path,
                                      const Request& request,
                                      Duration timeout = std::chrono::seconds{10}) {
    return decode_reply<Data>(request.command, exchange(socket_path, request, timeout));
}

// False also for a daemon that is busy, or closed to this user.
[[nodiscard]] bool has_no_listener(const std::string& path);

}  // namespace durability::control
