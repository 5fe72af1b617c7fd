#include "model/locator.hpp"

#include "base/bytes.hpp"
#include "model/ipv4.hpp"

#include <fmt/format.h>

namespace durability {

std::string to_string(const Locator& locator) {
    if (locator.is_udp_v4()) {
        return fmt::format("{}:{}", ipv4_text(locator.ipv4()), locator.port);
    }
    if (locator.is_tcp_v4()) {
        return fmt::format("tcp://{}:{}", ipv4_text(locator.ipv4()), locator.physical_port());
    }
    return fmt::format("kind {} {}:{}", locator.kind, to_hex(locator.address), locator.port);
}

}  // namespace durability
