// The control socket of a running service, with everything that answers on it. The daemon and the
// library each say in a ServiceHost what differs between them. Belongs to the loop thread.
#pragma once

#include "runtime/server/command_handlers.hpp"
#include "runtime/server/control_server.hpp"

#include <memory>

namespace durability::runtime {

class ControlSocket {
  public:
    // Listens in the runtime directory. The arguments must outlive the result. Errors: those of
    // ControlServer::open().
    [[nodiscard]] static Result<std::unique_ptr<ControlSocket>> open(Runtime& runtime,
                                                                     ServiceHost& host);

    // Wakes the clients that follow the events.
    void on_event() { followers_.notify(); }
    // Ends all clients and removes the socket file, so that the loop can end.
    void close();

  private:
    ControlSocket(Runtime& runtime, ServiceHost& host);
    void on_request(const control::Request& request, const ControlServer::Answer& answer);

    Runtime& runtime_;
    EventFollowers followers_;
    TransferServer transfers_{runtime_};
    std::unique_ptr<control::Handlers> handlers_;
    std::unique_ptr<ControlServer> server_;
    bool is_closed_{false};
};

}  // namespace durability::runtime
