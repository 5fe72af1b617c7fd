// The transports of Fast DDS's LARGE_DATA and Easy Mode, without shared memory. Fast DDS 2.9 knows
// neither mode and 3.1 only the first, so they are put together from their parts.
#pragma once

#include "options.hpp"
#include <fastdds/dds/domain/qos/DomainParticipantQos.hpp>

namespace peer {

// Adds TCP to a participant that has a UDP transport, as `options.transport` says.
void add_tcp(const Options& options, eprosima::fastdds::dds::DomainParticipantQos& qos);

}  // namespace peer
