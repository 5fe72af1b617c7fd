#include "state/schema/grid_definition.hpp"

#include "state/schema/ros_schema.hpp"

#include <map>
#include <string>

namespace durability::state {

MessageDefinition grid_definition() {
    const std::map<std::string, std::string> fields{
        {"nav_msgs/msg/OccupancyGrid",
         "std_msgs/Header header\nnav_msgs/MapMetaData info\nint8[] data"},
        {"std_msgs/msg/Header", "builtin_interfaces/Time stamp\nstring frame_id"},
        {"builtin_interfaces/msg/Time", "int32 sec\nuint32 nanosec"},
        {"nav_msgs/msg/MapMetaData",
         "builtin_interfaces/Time map_load_time\nfloat32 resolution\nuint32 width\nuint32 height\n"
         "geometry_msgs/Pose origin"},
        {"geometry_msgs/msg/Pose",
         "geometry_msgs/Point position\ngeometry_msgs/Quaternion orientation"},
        {"geometry_msgs/msg/Point", "float64 x\nfloat64 y\nfloat64 z"},
        {"geometry_msgs/msg/Quaternion", "float64 x\nfloat64 y\nfloat64 z\nfloat64 w"}};
    const auto find = [&](const std::string& type) { return Result<std::string>(fields.at(type)); };
    return {std::string(ros_message_encoding),
            ros_schema("nav_msgs/msg/OccupancyGrid", find).value()};
}

}  // namespace durability::state
