#include "fleet/nats/greeting.hpp"

#include "fleet/protocol/json.hpp"

#include "base/unique_fd.hpp"

#include <algorithm>
#include <memory>
#include <sstream>

#include <netdb.h>
#include <sys/socket.h>

namespace durability::fleet {
namespace {

std::string read_greeting(const addrinfo& address) {
    constexpr std::size_t longest = 64 * 1024;
    const timeval timeout{5, 0};
    const UniqueFd socket(::socket(address.ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
    if (!socket) return {};
    for (const int option : {SO_SNDTIMEO, SO_RCVTIMEO})
        ::setsockopt(socket.get(), SOL_SOCKET, option, &timeout, sizeof timeout);
    if (::connect(socket.get(), address.ai_addr, address.ai_addrlen) != 0) return {};
    std::string text;
    std::array<char, 4'096> buffer{};
    while (text.find('\n') == text.npos && text.size() < longest) {
        const ssize_t count = ::recv(socket.get(), buffer.data(), buffer.size(), 0);
        if (count <= 0) return {};
        text.append(buffer.data(), static_cast<std::size_t>(count));
    }
    return text.substr(0, text.find('\n'));
}

}  // namespace

std::optional<ServerVersion> parse_server_version(std::string text) {
    text.erase(0, text.find_first_of("0123456789"));
    std::ranges::replace(text, '.', ' ');
    ServerVersion version{};
    std::istringstream numbers(text);
    if (numbers >> version[0] >> version[1] >> version[2]) return version;
    return std::nullopt;
}

std::optional<Greeting> ask_greeting(const ServerAddress& server) {
    constexpr std::string_view verb = "INFO ";
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    if (::getaddrinfo(server.host.c_str(), std::to_string(server.port).c_str(), &hints, &found) !=
        0)
        return std::nullopt;
    const std::unique_ptr<addrinfo, void (*)(addrinfo*)> addresses(found, ::freeaddrinfo);
    for (const addrinfo* address = found; address != nullptr; address = address->ai_next) {
        const std::string greeting = read_greeting(*address);
        if (!greeting.starts_with(verb)) continue;
        const Json info = parse_json(bytes_of(greeting).subspan(verb.size()));
        if (const auto version = parse_server_version(text_of(info, "version")))
            return Greeting{*version, !text_of(info, "cluster").empty()};
    }
    return std::nullopt;
}

}  // namespace durability::fleet
