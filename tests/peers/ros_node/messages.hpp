// The ROS 2 messages of the scripted node. Decoders throw std::out_of_range on a wrong layout.
#pragma once

#include "middleware.hpp"

namespace peer::ros {

// std_msgs/String.
Message encode_string(const std::string& text);
std::string decode_string(const Message& message);

// geometry_msgs/PoseWithCovarianceStamped in the frame `map`.
Message encode_pose(double x);

// tf2_msgs/TFMessage. A transform is written as CHILD=X. To encode one from another frame than
// base_link, write PARENT>CHILD=X.
Message encode_transforms(const std::vector<std::string>& transforms);
std::vector<std::string> decode_transforms(const Message& message);

// nav_msgs/OccupancyGrid: a square of free cells of 5 cm, with so many along a side.
Message encode_grid(std::size_t side);
std::size_t decode_grid(const Message& message);

// diagnostic_msgs/DiagnosticArray. Each status is given as "LEVEL MESSAGE".
std::vector<std::string> decode_diagnostics(const Message& message);

struct NodeEntities {
    std::string name;
    std::vector<Gid> readers;
    std::vector<Gid> writers;
};

// rmw_dds_common/ParticipantEntitiesInfo. A Gid has 24 bytes up to Humble and 16 from Iron on.
Message encode_graph(const Gid& participant,
                     const std::vector<NodeEntities>& nodes,
                     std::size_t gid_size);
std::vector<std::string> decode_node_names(const Message& message, std::size_t gid_size);

}  // namespace peer::ros
