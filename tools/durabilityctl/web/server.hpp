// HTTP/1.1 for `durabilityctl web`: GET and HEAD, a bounded number of connections, each request
// bounded in size and time. The only file of the tool that knows Asio and Beast is server.cpp.
#pragma once

#include "durability/error.hpp"

#include <cstdint>
#include <functional>
#include <string>

namespace durability::ctl {

class Site;

struct ListenAt {
    std::string address{"127.0.0.1"};
    std::uint16_t port{7'480};
};
// "ADDRESS", "ADDRESS:PORT", "[::1]:PORT"; port 0 is one that is free. Error: invalid_argument.
[[nodiscard]] Result<ListenAt> parse_listen(const std::string& text);

// Whether only this machine reaches the address.
[[nodiscard]] bool is_loopback(const ListenAt& at);

// Serves until SIGINT or SIGTERM ends the program. `ready` is told the address of the page. `look`
// is called once a second, or less often without a browser, on a thread of its own; what it answers
// is called by the server's. Error: the address cannot be had, and what to do.
Status serve(const ListenAt& at,
             const Site& site,
             const std::function<void(const std::string& url)>& ready,
             const std::function<std::function<void()>()>& look);

}  // namespace durability::ctl
