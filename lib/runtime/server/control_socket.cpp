#include "runtime/server/control_socket.hpp"

#include "base/clock.hpp"
#include "config/loader.hpp"

#include <boost/asio/dispatch.hpp>

#include <functional>
#include <utility>

namespace durability::runtime {

ControlSocket::ControlSocket(Runtime& runtime, ServiceHost& host)
    : runtime_(runtime),
      followers_(runtime.context(),
                 std::bind_front(&Runtime::events, &runtime),
                 std::to_string(system_now().wall.time_since_epoch().count())),
      handlers_(make_command_handlers(host, runtime, followers_, transfers_)) {}

Result<std::unique_ptr<ControlSocket>> ControlSocket::open(Runtime& runtime, ServiceHost& host) {
    std::unique_ptr<ControlSocket> socket(new ControlSocket(runtime, host));
    auto server = ControlServer::open(runtime.context(),
                                      config::control_socket(runtime.config()),
                                      std::bind_front(&ControlSocket::on_request, socket.get()),
                                      {},
                                      std::bind_front(&Runtime::disk_traffic, &runtime));
    if (!server) return tl::unexpected(server.error());
    socket->server_ = *std::move(server);
    socket->server_->on_transfer(std::bind_front(&TransferServer::take, &socket->transfers_));
    return socket;
}

void ControlSocket::on_request(const control::Request& request,
                               const ControlServer::Answer& answer) {
    if (is_closed_)
        return answer(control::encode_reply(Error{Errc::unavailable, 0, "the daemon is stopping"}));
    // A status is encoded on another thread.
    const auto send = [&loop = runtime_.context(), answer](std::string line) {
        boost::asio::dispatch(
            loop, [answer, reply = std::move(line)]() mutable { answer(std::move(reply)); });
    };
    control::row_of(request.command).serve(*handlers_, request, send);
}

void ControlSocket::close() {
    if (std::exchange(is_closed_, true)) return;
    server_->close();
    transfers_.close();
    followers_.close();
}

}  // namespace durability::runtime
