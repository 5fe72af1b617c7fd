// Keeps the addresses of the host names in network.peers and network.discovery_servers up to date.
// Each look-up runs on a thread of its own, which may outlive this object. Loop thread.
#pragma once

#include "base/time.hpp"
#include "durability/config.hpp"
#include "net/asio.hpp"
#include "net/host_name.hpp"
#include "runtime/loop_door.hpp"
#include "service/core/event_log.hpp"

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace durability::runtime {

// The last known addresses of each name that has had one: one of each family, IPv4 first.
using ResolvedHosts = std::map<std::string, std::vector<IpAddress>>;

class HostResolver {
  public:
    // `on_result` follows each look-up, with whether resolved() has changed.
    HostResolver(boost::asio::io_context& context,
                 std::shared_ptr<LoopDoor> door,
                 service::EventLog& events,
                 const Config::Network& network,
                 std::function<void(bool has_changed)> on_result);

    // Looks every name up now, and from then on periodically.
    void refresh();
    [[nodiscard]] const ResolvedHosts& resolved() const { return resolved_; }

  private:
    struct Host {
        Host(boost::asio::io_context& context, std::string_view option_name)
            : option(option_name), timer(context) {}
        std::string_view option;
        boost::asio::steady_timer timer;
        Duration retry_delay{};  // zero unless the last look-up failed
        bool is_pending{false};
    };

    void look_up(const std::string& name);
    void on_answer(const std::string& name, const net::HostAddresses& answer);

    std::shared_ptr<LoopDoor> door_;
    service::EventLog& events_;
    std::function<void(bool)> on_result_;
    bool with_ipv6_;
    std::map<std::string, Host> hosts_;
    ResolvedHosts resolved_;
    // Handlers hold a weak pointer to this, and do nothing once the object is gone.
    std::shared_ptr<HostResolver*> self_{std::make_shared<HostResolver*>(this)};
};

}  // namespace durability::runtime
