// The endpoints on a buffer channel (model/ros_names.hpp). Each belongs to an endpoint of its own
// participant on the parent topic, and only that one appears in the ROS 2 graph. Pure.
#pragma once

#include "discovery/sedp.hpp"
#include "model/group.hpp"

namespace durability::service {

// group_key() with the topic that the writer announces, for the daemon's reader of that writer.
[[nodiscard]] GroupKey announced_key(const discovery::EndpointData& writer);

// The writer on the parent topic that a channel's writer belongs to. For any other writer, and
// without such a parent, the writer itself.
[[nodiscard]] Guid parent_writer(const discovery::Sedp& endpoints,
                                 const discovery::EndpointData& writer);

// Whether the two match. A channel's writer is taken for one of the parent topic.
[[nodiscard]] bool matches_as_parent(const discovery::EndpointData& writer,
                                     const discovery::EndpointData& reader);

// Whether the reader, or else its participant, subscribes to the topic that the writer announces.
[[nodiscard]] bool reads_topic_of(const discovery::Sedp& endpoints,
                                  const discovery::EndpointData& reader,
                                  const discovery::EndpointData& writer);

}  // namespace durability::service
