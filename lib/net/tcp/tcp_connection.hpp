// One outgoing TCP connection to a Fast DDS participant, with its queue. It never blocks, and is
// not reused once it has closed. Loop thread only.
#pragma once

#include "base/unique_fd.hpp"
#include "net/asio.hpp"
#include "net/transport.hpp"

#include <deque>
#include <memory>

namespace durability::net {

class TcpConnection : public std::enable_shared_from_this<TcpConnection> {
  public:
    // Holds a sample of 16 MiB and its retransmission.
    static constexpr std::size_t max_queued_bytes = 32U << 20U;

    struct Handlers {
        // Also gets the header of a bad frame, so that the participant counts it as malformed.
        std::function<void(const Incoming&)> on_message;
        std::function<void()> on_refused;
        std::function<void()> on_input_end;
    };

    // Null when the connection cannot be begun, for lack of a route or a descriptor.
    [[nodiscard]] static std::shared_ptr<TcpConnection> open(boost::asio::io_context& context,
                                                             const Locator& peer,
                                                             Handlers handlers);
    TcpConnection(boost::asio::io_context& context,
                  UniqueFd fd,
                  const Locator& peer,
                  Handlers handlers);

    // False, and nothing is queued, when the queue is full.
    [[nodiscard]] bool enqueue(std::uint16_t logical_port, ByteView message);
    // Writes as much of the queue as the kernel takes, and the rest when it can.
    void flush();
    // Passes on the messages that are waiting.
    void read();
    // Takes the result of the connection attempt, if there is one.
    void finish_connecting();
    // Drops the queue. No handler is called afterwards.
    void close();

    [[nodiscard]] bool is_closed() const { return state_ == State::closed; }
    // The peer has accepted the bind request, whatever happened later.
    [[nodiscard]] bool was_bound() const { return was_bound_; }
    [[nodiscard]] std::size_t queued_bytes() const { return queued_bytes_; }

  private:
    enum class State : std::uint8_t {
        connecting,
        connected,
        closed
    };

    void await_readable();
    void await_writable();
    void push(Buffer frames);
    // Consumes the complete frames of input_.
    void take_frames();
    void take_control(ByteView frame, ByteView body);
    void reject(ByteView frame);

    boost::asio::posix::stream_descriptor descriptor_;
    Arrival arrival_;  // of every message
    Handlers handlers_;
    State state_{State::connecting};
    bool was_bound_{false};
    bool awaits_writable_{false};
    Buffer input_;               // less than one frame between two calls of read()
    std::deque<Buffer> output_;  // each holds whole frames
    std::size_t written_{0};     // of output_.front()
    std::size_t queued_bytes_{0};
};

}  // namespace durability::net
