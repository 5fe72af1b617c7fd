#include "acceptance/ports.hpp"

#include "base/unique_fd.hpp"

#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <vector>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

namespace durability::acceptance {
namespace {

// Of domain 0 (RTPS 2.5, 9.6.2.3): the two multicast ports, and those of the daemon's two
// participants. The peers of a run let the kernel choose.
constexpr std::array<std::uint16_t, 6> offsets{0, 1, 76, 77, 78, 79};
constexpr std::uint16_t first_base = 7'400;
constexpr std::uint16_t last_base = 32'000;
constexpr std::uint16_t step = 250;

Status hold(std::uint16_t port, std::vector<UniqueFd>& held) {
    UniqueFd socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    sockaddr_in own{};
    own.sin_family = AF_INET;
    own.sin_addr.s_addr = htonl(INADDR_ANY);
    own.sin_port = htons(port);
    if (!socket || ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&own), sizeof own) != 0) {
        return fail(Errc::unavailable, fmt::format("UDP 0.0.0.0:{}", port), errno);
    }
    held.push_back(std::move(socket));
    return {};
}

Status try_base(std::uint16_t base) {
    std::vector<UniqueFd> held;
    for (const std::uint16_t offset : offsets) {
        if (auto bound = hold(static_cast<std::uint16_t>(base + offset), held); !bound)
            return bound;
    }
    return {};
}

}  // namespace

Result<std::uint16_t> choose_port_base(std::optional<std::uint16_t> wanted) {
    if (wanted) {
        if (auto tried = try_base(*wanted); !tried) return tl::unexpected(tried.error());
        return *wanted;
    }
    for (std::uint16_t base = first_base; base <= last_base; base += step) {
        if (try_base(base)) return base;
    }
    return fail(
        Errc::unavailable,
        fmt::format("no port base from {} to {} has all its ports free", first_base, last_base));
}

}  // namespace durability::acceptance
