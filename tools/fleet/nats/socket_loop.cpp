#include "fleet/nats/socket_loop.hpp"

#include "fleet/nats/call_timeout.hpp"

#include "base/invariant.hpp"

#include <algorithm>

#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

namespace durability::fleet {
namespace {

int whole_milliseconds(Duration duration) {
    const auto bounded = std::clamp<Duration>(duration, {}, std::chrono::hours{1});
    return static_cast<int>(std::chrono::ceil<std::chrono::milliseconds>(bounded).count());
}

}  // namespace

// Newer versions of libnats leave the socket, and then also the connection, to the loop.
SocketLoop::~SocketLoop() {
    if (connection_ == nullptr) return;
    invariant(!wants_read_, "the connection is closed before its loop ends");
#if NATS_VERSION_NUMBER >= 0x030902
    natsConnection_ProcessCloseEvent(&socket_);
#endif
#if NATS_VERSION_NUMBER >= 0x030b00
    natsConnection_ProcessDetachedEvent(connection_);
#endif
}

natsStatus SocketLoop::serve(natsOptions* options) {
    const auto attach = [](void** self, void* loop, natsConnection* connection, natsSock socket) {
        auto* attached = static_cast<SocketLoop*>(*self = loop);
        attached->connection_ = connection;
        attached->socket_ = socket;
        attached->wants_read_ = true;
        return NATS_OK;
    };
    const auto read = [](void* self, bool is_wanted) {
        static_cast<SocketLoop*>(self)->wants_read_ = is_wanted;
        return NATS_OK;
    };
    const auto write = [](void* self, bool is_wanted) {
        static_cast<SocketLoop*>(self)->wants_write_ = is_wanted;
        return NATS_OK;
    };
    const auto detach = [](void* self) {
        auto* detached = static_cast<SocketLoop*>(self);
        detached->wants_read_ = detached->wants_write_ = false;
        return NATS_OK;
    };
    natsStatus status = natsOptions_SetSendAsap(options, true);
    if (status == NATS_OK) status = natsOptions_SetPingInterval(options, 0);
    if (status == NATS_OK)
        status = natsOptions_SetEventLoop(options, this, attach, read, write, detach);
    return status;
}

Traffic SocketLoop::run_once(Duration wait, Duration stall) {
    if (!wants_read_) return Traffic::none;
    const int unacknowledged = unacknowledged_bytes();
    pollfd events{socket_, static_cast<short>(wants_write_ ? POLLIN | POLLOUT : POLLIN), 0};
    if (::poll(&events, 1, whole_milliseconds(wait)) <= 0)
        return unacknowledged_bytes() < unacknowledged ? Traffic::sent : Traffic::none;
    if (wants_write_ && (events.revents & POLLOUT) != 0) {
        // With TLS, libnats blocks until all is written. The kernel ends that if nothing is
        // acknowledged, and lets a slow link take its time.
        const int limit = whole_milliseconds(stall);
        ::setsockopt(socket_, IPPROTO_TCP, TCP_USER_TIMEOUT, &limit, sizeof limit);
        natsConnection_ProcessWriteEvent(connection_);
    }
    if (!wants_read_ || (events.revents & (POLLIN | POLLERR | POLLHUP)) == 0) return Traffic::sent;
    const CallTimeout timeout(stall);
    natsConnection_ProcessReadEvent(connection_);
    return Traffic::received;
}

int SocketLoop::unacknowledged_bytes() const {
    int bytes = 0;
    return ::ioctl(socket_, SIOCOUTQ, &bytes) == 0 ? bytes : 0;
}

}  // namespace durability::fleet
