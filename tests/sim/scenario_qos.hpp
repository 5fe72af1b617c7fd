// The daemon's rules and the endpoints' QoS for a scenario of the oracle, or for a story.
#pragma once

#include "oracle/scenario.hpp"
#include "sim/world.hpp"

namespace durability::test {

[[nodiscard]] std::string topic_name(const oracle::Topic& topic);
[[nodiscard]] Config config_of(const oracle::Scenario& scenario);
[[nodiscard]] VendorId vendor_of(const oracle::Endpoint& endpoint);
[[nodiscard]] EndpointChoice writer_choice(const oracle::Topic& topic,
                                           const oracle::Writer& writer);
[[nodiscard]] EndpointChoice reader_choice(const oracle::Topic& topic,
                                           const oracle::Reader& reader);

}  // namespace durability::test
