// Fast DDS 3 only: what its endpoints say of their types.
#pragma once

#include <fastdds/dds/xtypes/type_representation/TypeObject.hpp>

#include <string>

namespace peer {

// Makes a type of peers.idl, keys.idl or the scripted ROS 2 node known to Fast DDS, as generated
// code does. Nothing for any other name: such a type stays undescribed.
eprosima::fastdds::dds::xtypes::TypeIdentifierPair describe(const std::string& name);

}  // namespace peer
