// What the arrival of a participant's announcements showed, as opposed to their contents.
#pragma once

#include "discovery/scope.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace durability::discovery {

struct Sighting {
    static constexpr std::size_t max_sources = 8;
    // The participant announced itself by multicast, or answered a multicast announcement.
    bool uses_multicast{false};
    // A source address belonged to this host at some time.
    bool is_local{false};
    // The daemon had only loopback when it found the participant.
    bool predates_network{false};
    // Source addresses, oldest first.
    std::vector<IpAddress> sources{};
    // The discovery servers that have listed the participant. Empty: it announced itself.
    std::vector<ServerId> servers{};
    friend bool operator==(const Sighting&, const Sighting&) = default;
};

}  // namespace durability::discovery
