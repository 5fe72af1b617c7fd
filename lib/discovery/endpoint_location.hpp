// Where an endpoint is (rule H3 of lib/semantics.md). Pure.
#pragma once

#include "discovery/endpoint_data.hpp"
#include "discovery/locator_choice.hpp"
#include "discovery/peer_facts.hpp"
#include "discovery/spdp.hpp"

namespace durability::discovery {

// The location of the endpoint's participant. If that announces no true default locator, the
// endpoint's own locators show whether its samples can leave the host.
[[nodiscard]] inline Location location_of(const Spdp& spdp, const EndpointData& endpoint) {
    Location location = spdp.location_of(endpoint.guid.prefix);
    if (peer_facts(endpoint.vendor).has_placeholder_locator && !location.has_only_loopback &&
        keeps_to_loopback(endpoint.unicast))
        location.is_confined = true;
    return location;
}

}  // namespace durability::discovery
