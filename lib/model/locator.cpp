#include "model/locator.hpp"

#include "base/bytes.hpp"
#include "model/ip_address.hpp"

#include <fmt/format.h>

namespace durability {

std::string to_string(const Locator& locator) {
    if (locator.is_udp_v4()) {
        return fmt::format("{}:{}", to_string(locator.ip()), locator.port);
    }
    if (locator.is_udp_v6()) return fmt::format("[{}]:{}", to_string(locator.ip()), locator.port);
    if (locator.is_tcp_v4()) {
        return fmt::format("tcp://{}:{}", to_string(locator.ip()), locator.physical_port());
    }
    return fmt::format("kind {} {}:{}", locator.kind, to_hex(locator.address), locator.port);
}

}  // namespace durability
