#include "runtime/host_resolver.hpp"

#include "base/clock.hpp"
#include "model/host_port.hpp"

#include <algorithm>
#include <system_error>
#include <thread>
#include <tuple>
#include <utility>

#include <pthread.h>

namespace durability::runtime {
namespace {

constexpr Duration first_lookup_retry = std::chrono::seconds{1};
constexpr Duration lookup_period = std::chrono::seconds{30};

// A resolver may rotate the addresses of a name. One that is in use stays while it is listed.
std::vector<IpAddress> one_of_each_family(const std::vector<IpAddress>& listed,
                                          const std::vector<IpAddress>& in_use) {
    std::vector<IpAddress> chosen;
    for (const IpFamily family : {IpFamily::v4, IpFamily::v6}) {
        auto found = std::ranges::find_if(listed, [&](const IpAddress& one) {
            return one.family() == family && one.matches_any(in_use);
        });
        if (found == listed.end()) found = std::ranges::find(listed, family, &IpAddress::family);
        if (found != listed.end()) chosen.push_back(*found);
    }
    return chosen;
}

}  // namespace

HostResolver::HostResolver(boost::asio::io_context& context,
                           std::shared_ptr<LoopDoor> door,
                           service::EventLog& events,
                           const Config::Network& network,
                           std::function<void(bool)> on_result)
    : door_(std::move(door)),
      events_(events),
      on_result_(std::move(on_result)),
      with_ipv6_(network.ipv6) {
    const auto add = [&](const std::vector<std::string>& entries, std::string_view option) {
        for (const std::string& entry : entries) {
            const auto parsed = parse_host_port(entry);
            if (parsed && !parsed->address) hosts_.try_emplace(parsed->host, context, option);
        }
    };
    add(network.discovery_servers, "network.discovery_servers");
    add(network.peers, "network.peers");
}

void HostResolver::refresh() {
    for (const auto& [name, host] : hosts_)
        look_up(name);
}

void HostResolver::look_up(const std::string& name) {
    if (std::exchange(hosts_.at(name).is_pending, true)) return;
    const auto deliver =
        [name, door = door_, weak = std::weak_ptr(self_)](net::HostAddresses answer) {
            door->post([name, weak, addresses = std::move(answer)] {
                if (const auto self = weak.lock()) (*self)->on_answer(name, addresses);
            });
        };
    try {
        std::thread([name, deliver, with_ipv6 = with_ipv6_] {
            // The thread inherits the loop's scheduling policy, which may be a real-time one.
            const ::sched_param ordinary{};
            std::ignore = ::pthread_setschedparam(::pthread_self(), SCHED_OTHER, &ordinary);
            std::ignore = ::pthread_setname_np(::pthread_self(), "durab-resolve");
            deliver(net::resolve_host(name, with_ipv6));
        }).detach();
    } catch (const std::system_error& error) {
        deliver(tl::unexpected(std::string(error.what())));
    }
}

void HostResolver::on_answer(const std::string& name, const net::HostAddresses& answer) {
    Host& host = hosts_.at(name);
    host.is_pending = false;
    bool has_changed = false;
    if (answer) {
        host.retry_delay = {};
        std::vector<IpAddress>& in_use = resolved_[name];
        std::vector<IpAddress> chosen = one_of_each_family(*answer, in_use);
        has_changed = chosen != in_use;
        in_use = std::move(chosen);
    } else {
        if (host.retry_delay == Duration{}) {
            events_.report(service::make_event(EventKind::HostNameUnresolved,
                                               {{"host", name},
                                                {"option", std::string(host.option)},
                                                {"reason", answer.error()}}),
                           name,
                           system_now());
        }
        host.retry_delay = std::clamp(host.retry_delay * 2, first_lookup_retry, lookup_period);
    }
    host.timer.expires_after(answer ? lookup_period : host.retry_delay);
    host.timer.async_wait(
        [name, weak = std::weak_ptr(self_)](const boost::system::error_code& error) {
            if (const auto self = weak.lock(); self && !error) (*self)->look_up(name);
        });
    on_result_(has_changed);
}

}  // namespace durability::runtime
