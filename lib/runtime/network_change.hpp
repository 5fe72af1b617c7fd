// What a change of the machine's addresses means for a participant that peers know (fact
// sheet 12.3). Pure.
#pragma once

#include "host/interfaces.hpp"

#include "service/core/identity.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace durability::runtime {

enum class NetworkChange : std::uint8_t {
    none,
    // Peers that know the participant reach it as before; the others learn the new addresses.
    extended,
    // A peer sends to an address that is gone, and neither Cyclone DDS nor Fast DDS learns new
    // ones of a participant it knows: it has to meet another one.
    replaced
};

// `known`: addresses announced under the present identity; `used`: interfaces in use so far;
// `available`: all that are up; `chosen`: of these, those to be used; `peers`: those that may be
// there.
[[nodiscard]] NetworkChange judge_change(std::span<const IpAddress> known,
                                         std::span<const net::Interface> used,
                                         std::span<const net::Interface> available,
                                         std::span<const net::Interface> chosen,
                                         std::span<const service::PeerRoute> peers);

// `known` and those of `chosen`, ascending, each once. Loopback is no address that tells anybody
// which machine this is.
[[nodiscard]] std::vector<IpAddress> with_addresses(std::span<const IpAddress> known,
                                                    std::span<const net::Interface> chosen);

}  // namespace durability::runtime
