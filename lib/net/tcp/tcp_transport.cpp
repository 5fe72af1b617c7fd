#include "net/tcp/tcp_transport.hpp"

#include "base/clock.hpp"

#include <algorithm>
#include <utility>

namespace durability::net {
namespace {

constexpr Duration first_backoff = std::chrono::milliseconds{20};
constexpr Duration max_backoff = std::chrono::seconds{1};
// A live peer gets an announcement three times in each lease. If it has been idle for longer than
// this all the same, the next message opens a new connection.
constexpr Duration idle_timeout = std::chrono::minutes{2};
constexpr std::size_t max_logical_ports = 16;

}  // namespace

TcpTransport::TcpTransport(boost::asio::io_context& context,
                           std::function<std::size_t()> max_connections)
    : context_(context), ask_max_connections_(std::move(max_connections)) {}

std::vector<std::shared_ptr<TcpConnection>> TcpTransport::open_connections() const {
    std::vector<std::shared_ptr<TcpConnection>> connections;
    for (const auto& [key, peer] : peers_) {
        if (peer.is_open()) connections.push_back(peer.connection);
    }
    return connections;
}

void TcpTransport::poll() {
    for (const auto& connection : open_connections())
        connection->read();
}

void TcpTransport::poll_errors() {
    for (const auto& connection : open_connections())
        connection->finish_connecting();
}

void TcpTransport::close() {
    for (const auto& connection : open_connections())
        connection->close();
    peers_.clear();
}

void TcpTransport::forget_idle(MonoTime now) {
    if (now < next_sweep_) return;
    next_sweep_ = after(now, max_backoff);
    std::erase_if(peers_, [now](const auto& entry) {
        const Peer& peer = entry.second;
        if (now < after(peer.used, peer.is_open() ? idle_timeout : 4 * max_backoff)) return false;
        if (peer.is_open()) peer.connection->close();
        return true;
    });
}

TcpTransport::Peer* TcpTransport::peer_for(const Key& key, MonoTime now) {
    if (const auto ask = std::exchange(ask_max_connections_, nullptr)) max_connections_ = ask();
    if (peers_.size() >= max_connections_ && !peers_.contains(key)) return nullptr;
    Peer& peer = peers_[key];
    peer.used = now;
    return &peer;
}

void TcpTransport::connect(const Key& key, Peer& peer, const Locator& to, MonoTime now) {
    if (now < peer.next_attempt) return;
    if (peer.connection && peer.connection->was_bound()) peer.backoff = {};
    peer.backoff = std::clamp(peer.backoff * 2, first_backoff, max_backoff);
    peer.next_attempt = after(now, peer.backoff);
    TcpConnection::Handlers handlers;
    handlers.on_message = [this, participant = std::get<0>(key)](const Incoming& message) {
        if (handlers_.on_messages) handlers_.on_messages(participant, {&message, 1});
    };
    handlers.on_refused = [this, key] { report_refused(key); };
    handlers.on_input_end = [this] {
        if (handlers_.on_input_end) handlers_.on_input_end();
    };
    peer.connection = TcpConnection::open(context_, to, std::move(handlers));
}

void TcpTransport::report_refused(const Key& key) {
    if (!handlers_.on_refused) return;
    const std::set<Locator>& locators = peers_.at(key).locators;
    handlers_.on_refused(std::get<0>(key), std::vector<Locator>(locators.begin(), locators.end()));
    handlers_.on_input_end();
}

SendResult TcpTransport::send(std::size_t participant, std::span<const Outgoing> messages) {
    const MonoTime now = system_now().mono;
    forget_idle(now);
    std::size_t queued = 0;
    for (const auto& [key, peer] : peers_)
        queued += peer.connection ? peer.connection->queued_bytes() : 0;

    SendResult result;
    std::set<TcpConnection*> touched;
    for (const Outgoing& message : messages) {
        const Key key{participant, message.to.ip(), message.to.physical_port()};
        Peer* const peer = peer_for(key, now);
        if (peer != nullptr) {
            if (peer->locators.size() < max_logical_ports) peer->locators.insert(message.to);
            if (!peer->is_open()) connect(key, *peer, message.to, now);
            if (!peer->is_open()) continue;
        }
        // Peers that do not read must not take the whole budget from one that does.
        const bool has_budget =
            peer != nullptr && (queued < max_queued_bytes || peer->connection->queued_bytes() == 0);
        if (has_budget && peer->connection->enqueue(message.to.logical_port(), message.message)) {
            queued += message.message.size();
            touched.insert(peer->connection.get());
            ++result.sent;
        } else {
            ++result.dropped;
            result.dropped_to = message.to;
        }
    }
    for (TcpConnection* connection : touched)
        connection->flush();
    return result;
}

}  // namespace durability::net
