#include "runtime/local_socket_watch.hpp"

#include "base/clock.hpp"

#include <algorithm>

namespace durability::runtime {
namespace {

// Running nodes first get time to answer the multicast announcement, which shows their range.
constexpr Duration first_poll_delay = std::chrono::milliseconds{200};

bool has_node_without_multicast(const discovery::Spdp& spdp,
                                std::span<const discovery::LocalSocket> sockets,
                                MonoTime now) {
    return std::ranges::any_of(spdp.participants(), [&](const auto& entry) {
        const discovery::RemoteParticipant& remote = entry.second;
        // Fast DDS answers by unicast and by multicast, in either order.
        if (!remote.confirmed || remote.sighting.uses_multicast || !remote.user->is_on_this_host ||
            now < after(remote.found, discovery::SocketPollPace::shortest_period))
            return false;
        return std::ranges::any_of(sockets, [&remote](const discovery::LocalSocket& socket) {
            return std::ranges::count(
                       remote.data.metatraffic_unicast, socket.locator.port, &Locator::port) > 0;
        });
    });
}

}  // namespace

void LocalSocketWatch::start(Handlers handlers) {
    handlers_ = std::make_shared<const Handlers>(std::move(handlers));
    sockets_.clear();
    pace_.on_change(system_now().mono);
    poll_after(first_poll_delay);
}

void LocalSocketWatch::stop() {
    handlers_.reset();
    timer_.cancel();
}

void LocalSocketWatch::poll_after(Duration delay) {
    timer_.expires_after(delay);
    timer_.async_wait(
        [this, running = std::weak_ptr(handlers_)](const boost::system::error_code& error) {
            if (const auto handlers = running.lock(); handlers && !error) poll(system_now().mono);
        });
}

void LocalSocketWatch::poll(MonoTime now) {
    const discovery::Spdp* spdp = handlers_->discovery();
    auto sockets = spdp == nullptr ? sockets_ : handlers_->list();
    const bool has_changed = sockets != sockets_;
    sockets_ = std::move(sockets);
    if (has_changed || spdp == nullptr) pace_.on_change(now);
    if (spdp != nullptr && !pace_.is_needed() && has_node_without_multicast(*spdp, sockets_, now))
        pace_.on_node_without_multicast();
    poll_after(pace_.period(now));
    if (has_changed) handlers_->on_change(sockets_);
}

}  // namespace durability::runtime
