#include "net/udp/udp_transport.hpp"

#include "base/clock.hpp"

#include <algorithm>
#include <thread>
#include <utility>

namespace durability::net {
namespace {

// Batches read from one socket before the others, the store and the timers get their turn.
constexpr int max_receive_batches = 8;
// Enough for a full socket buffer. The bound matters only if the system clock is set back.
constexpr int max_merged_batches = 256;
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
    const std::size_t receiver = participant == all_participants ? 0 : participant;
    const UdpSocket& user = *participants_[receiver].user;
    Amount amount;
    bool has_more = true;
    for (int batch = 0; batch < max_receive_batches && has_more; ++batch) {
        has_more = receive_batch(socket, amount);
        if (batch_.empty()) break;
        if (&socket != &user && user.has_input()) {
            merge_with_user_data(participant, receiver, amount);
        } else {
            handlers_.on_messages(participant, batch_);
        }
    }
    return amount;
}

bool UdpTransport::receive_batch(UdpSocket& socket, Amount& amount) {
    const UdpSocket::Take take = [this, &amount](ByteView datagram, const Arrival& arrival) {
        ++amount.datagrams;
        amount.octets += datagram.size();
        batch_.push_back({datagram, arrival});
    };
    batch_.clear();
    return socket.receive(buffers_, take) == ReceiveBuffers::count;
}

// Delivers batch_, which is discovery traffic, and the waiting user data of `receiver` in the order
// of arrival. Otherwise a writer's deletion would overtake its last samples.
void UdpTransport::merge_with_user_data(std::size_t participant,
                                        std::size_t receiver,
                                        Amount& amount) {
    // The next system call overwrites the receive buffers.
    std::vector<Incoming> discovery = batch_;
    std::vector<Buffer> copies;
    copies.reserve(discovery.size());
    for (Incoming& one : discovery)
        one.message = copies.emplace_back(one.message.begin(), one.message.end());

    std::span<const Incoming> waiting = discovery;
    UdpSocket& user = *participants_[receiver].user;
    for (int batch = 0; batch < max_merged_batches && !waiting.empty() && user.has_input();
         ++batch) {
        receive_batch(user, amount);
        for (const Incoming& data : batch_) {
            for (; !waiting.empty() && waiting.front().arrival.time <= data.arrival.time;
                 waiting = waiting.subspan(1))
                handlers_.on_messages(participant, waiting.first(1));
            handlers_.on_messages(receiver, {&data, 1});
        }
    }
    if (!waiting.empty()) handlers_.on_messages(participant, waiting);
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
