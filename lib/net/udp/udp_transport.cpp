#include "net/udp/udp_transport.hpp"

#include "base/clock.hpp"

#include <algorithm>
#include <thread>
#include <utility>

namespace durability::net {
namespace {

// Batches read from one socket before the others, the store and the timers get their turn.
constexpr int max_receive_batches = 8;
// One new socket takes the announcements for about ten hosts.
constexpr int max_new_sockets = 16;

bool is_to_loopback(const Outgoing& message) {
    return message.to.ip().is_loopback();
}

}  // namespace

UdpTransport::UdpTransport(boost::asio::io_context& context,
                           ReceiveBuffers& buffers,
                           std::vector<Ports> participants,
                           UdpSocket* multicast)
    : context_(context),
      buffers_(buffers),
      participants_(std::move(participants)),
      multicast_(multicast) {
    batch_.reserve(ReceiveBuffers::count);
}

void UdpTransport::listen(Handlers handlers) {
    handlers_ = std::move(handlers);
    for (std::size_t participant = 0; participant < participants_.size(); ++participant) {
        watch(*participants_[participant].metatraffic, participant);
        watch(*participants_[participant].user, participant);
    }
    if (multicast_ != nullptr) watch(*multicast_, all_participants);
}

void UdpTransport::watch(UdpSocket& socket, std::size_t participant) {
    socket.wait_readable([this, &socket, participant] {
        if (coalescer_.on_wake_up(system_now().mono))
            std::this_thread::sleep_for(ReceiveCoalescer::delay);
        const Amount amount = read(socket, participant);
        read_errors(socket, participant);
        handlers_.on_input_end();
        coalescer_.on_idle(amount.datagrams, amount.octets, system_now().mono);
    });
}

void UdpTransport::poll() {
    if (!handlers_.on_messages) return;
    for (std::size_t participant = 0; participant < participants_.size(); ++participant) {
        read(*participants_[participant].metatraffic, participant);
        read(*participants_[participant].user, participant);
    }
    if (multicast_ != nullptr) read(*multicast_, all_participants);
}

void UdpTransport::poll_errors(std::size_t participant) {
    if (!handlers_.on_refused) return;
    read_errors(*participants_[participant].user, participant);
    read_errors(*participants_[participant].metatraffic, participant);
}

UdpTransport::Amount UdpTransport::read(UdpSocket& socket, std::size_t participant) {
    Amount amount;
    const UdpSocket::Take take = [this, &amount](ByteView datagram, const Arrival& arrival) {
        ++amount.datagrams;
        amount.octets += datagram.size();
        batch_.push_back({datagram, arrival});
    };
    for (int batch = 0; batch < max_receive_batches; ++batch) {
        batch_.clear();
        const std::size_t received = socket.receive(buffers_, take);
        if (received > 0) handlers_.on_messages(participant, batch_);
        if (received < ReceiveBuffers::count) break;
    }
    return amount;
}

void UdpTransport::read_errors(UdpSocket& socket, std::size_t participant) {
    std::vector<Locator> refused;
    socket.receive_errors([&](const Locator& port) { refused.push_back(port); });
    if (!refused.empty()) handlers_.on_refused(participant, refused);
}

// A datagram for a host that does not answer ARP occupies its socket's send buffer for seconds.
// So speculative datagrams never use the participant's socket, and datagrams for this host get a
// second chance when other hosts have filled that socket.
SendResult UdpTransport::send(std::size_t participant, std::span<const Outgoing> messages) {
    SendResult result;
    UdpSocket& socket = *participants_[participant].user;
    std::vector<Outgoing> diverted;
    if (std::ranges::none_of(messages, &Outgoing::is_speculative)) {
        send_from(socket, messages, result);
    } else {
        std::vector<Outgoing> others;
        for (const Outgoing& message : messages)
            (message.is_speculative ? diverted : others).push_back(message);
        send_from(socket, others, result);
    }
    for (const Outgoing& message : blocked_) {
        if (is_to_loopback(message)) {
            diverted.push_back(message);
        } else {
            ++result.dropped;
            result.dropped_to = message.to;
        }
    }
    if (!diverted.empty()) send_from_new_socket(std::move(diverted), result);
    return result;
}

void UdpTransport::send_from(UdpSocket& socket,
                             std::span<const Outgoing> messages,
                             SendResult& result) {
    blocked_.clear();
    result.sent += socket.send(messages, &blocked_);
}

// The kernel still sends what a closed socket has queued, and bounds that for each neighbour.
void UdpTransport::send_from_new_socket(std::vector<Outgoing> messages, SendResult& result) {
    for (int sockets = 0; sockets < max_new_sockets && !messages.empty(); ++sockets) {
        auto socket = UdpSocket::unicast(context_, 0, messages.front().to.ip().family());
        if (!socket) break;
        send_from(*socket, messages, result);
        messages.swap(blocked_);
    }
    result.dropped += messages.size();
    if (!messages.empty()) result.dropped_to = messages.front().to;
}

void UdpTransport::close() {
    for (const Ports& ports : participants_) {
        ports.metatraffic->close();
        ports.user->close();
    }
    if (multicast_ != nullptr) multicast_->close();
}

}  // namespace durability::net
