#include "service/ros/buffer_channels.hpp"

#include "discovery/matching.hpp"
#include "model/ros_names.hpp"
#include "service/core/served_groups.hpp"

#include <algorithm>

namespace durability::service {

GroupKey announced_key(const discovery::EndpointData& writer) {
    GroupKey key = group_key(writer);
    key.topic = writer.topic;
    return key;
}

// A publisher creates its channel's writer after the parent, so the parent has a lower entity id.
Guid parent_writer(const discovery::Sedp& endpoints, const discovery::EndpointData& writer) {
    const std::string parent = parent_topic(writer.topic);
    Guid found = writer.guid;
    if (parent == writer.topic) return found;
    for (const Guid& other : endpoints.of_topic(parent)) {
        if (other.prefix == writer.guid.prefix && other.entity.is_writer() && other < writer.guid)
            found = other;
    }
    return found;
}

bool matches_as_parent(const discovery::EndpointData& writer,
                       const discovery::EndpointData& reader) {
    if (writer.topic == reader.topic)
        return discovery::match(writer, reader) == discovery::MismatchReason::none;
    discovery::EndpointData parent = writer;
    parent.topic = parent_topic(writer.topic);
    return discovery::match(parent, reader) == discovery::MismatchReason::none;
}

bool reads_topic_of(const discovery::Sedp& endpoints,
                    const discovery::EndpointData& reader,
                    const discovery::EndpointData& writer) {
    return reader.topic == writer.topic ||
           std::ranges::any_of(endpoints.of_topic(writer.topic), [&](const Guid& other) {
               return other.prefix == reader.guid.prefix && other.entity.is_reader();
           });
}

}  // namespace durability::service
