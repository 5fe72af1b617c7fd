// A ROS 2 process with one node, on a host of the simulated world.
//
//     World world;
//     world.use_hosts(1);
//     world.config = packaged_config();
//     world.start_daemon();
//     RosProcess server(world, {.name = "map_server"});
//     server.publish(server.advertise("/map"), {7});
//     world.run(1s);
//     server.crash();
//     RosProcess viewer(world, {.name = "rviz", .vendor = vendor::eclipse});
//     const AppReader& map = viewer.subscribe("/map");
//     world.run(1s);
//     CHECK(heard_by(map) == "7");
#pragma once

#include "sim/world.hpp"

#include "support/places.hpp"
#include "support/ros_graph.hpp"

#include <csignal>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace durability::test {

// Loads durabilityd.yaml and conf.d of a directory.
[[nodiscard]] Config load_config_directory(const std::string& directory);

[[nodiscard]] inline const Config& packaged_config() {
    static const Config packaged = load_config_directory(source_path("config"));
    return packaged;
}

// The packaged rules, and behind them the one that covers every other latched topic.
[[nodiscard]] const Config& covering_config();

enum class RosRelease : std::uint8_t {
    humble,  // Gids of 24 octets
    iron     // Gids of 16 octets, and type hashes
};

struct RosNodeChoice {
    std::string name{"node"};
    VendorId vendor{vendor::eprosima};
    Placement placement{};
    RosRelease release{RosRelease::iron};
    std::uint32_t launch{0};  // see World::start_application()
    [[nodiscard]] bool is_tool() const {
        return name.starts_with("_ros2cli_") || name == "rosbag2_player" ||
               name.starts_with("rqt_gui_py_node_");
    }
    [[nodiscard]] bool is_launcher() const { return name.starts_with("launch_ros_"); }
};

struct RosQos {
    bool is_latched{true};
    std::int32_t depth{1};
    std::string_view type{};  // a DDS name in place of the topic's usual one; the payload stays
};

// A std_msgs/UInt32, or on tf_static a TFMessage in which every child frame has the value.
struct RosMessage {
    std::uint32_t value{0};
    std::vector<std::string> frames{};
    friend bool operator==(const RosMessage&, const RosMessage&) = default;
};
// The value of a payload that no RosProcess can have published, in whole or in part.
inline constexpr std::uint32_t malformed_value = 0xffffffffU;

[[nodiscard]] inline bool has_frames(std::string_view topic) {
    return topic.ends_with("/tf_static");
}
// Both for the topics that the days use.
[[nodiscard]] inline bool is_description(std::string_view topic) {
    return topic == "/map" || topic == "/robot_description" || has_frames(topic);
}
[[nodiscard]] inline bool is_command(std::string_view topic) {
    return topic == "/cmd_vel" || topic == "/goal";
}
// Nothing for a sample without data, which ROS 2 does not pass to a callback. Several for a
// tf_static message in which the daemon has joined the transforms of several.
[[nodiscard]] std::vector<RosMessage> ros_messages(const AppReader& reader,
                                                   const Delivered& sample);
// "7", or "7(camera,lidar)".
[[nodiscard]] std::string describe(const RosMessage& message);
// All messages in the order of arrival, as a callback that keeps up sees them: "7 8".
[[nodiscard]] std::string heard_by(const AppReader& reader);

// No member lets simulated time pass. The process belongs to the World and outlives this handle.
class RosProcess {
  public:
    RosProcess(World& world, const RosNodeChoice& choice);

    ModelWriter& advertise(const std::string& topic, RosQos qos = {});
    AppReader& subscribe(const std::string& topic, RosQos qos = {});
    void publish(ModelWriter& writer, const RosMessage& message);
    // Removes the node from the graph, disposes its endpoints and says goodbye.
    void exit(std::uint8_t status = 0);
    // The process ends without a goodbye.
    void crash(std::uint8_t signal = SIGKILL);

    [[nodiscard]] Application& application() const { return application_; }
    // The subscription to ros_discovery_info.
    [[nodiscard]] const AppReader& graph() const { return graph_reader_; }

  private:
    void publish_graph(const std::vector<RosNode>& nodes);

    World& world_;
    RosRelease release_;
    RosNode node_;
    Application& application_;
    ModelWriter& graph_writer_;
    AppReader& graph_reader_;
};

}  // namespace durability::test
