// A scripted stand-in for a ROS 2 node, with the names, QoS and graph messages of a real one.
//
//   ros_node_VENDOR NAME [iron | lyrical] [nameless] [lease=MS] [partition]
//       [localhost_only | localhost_range | initial_peer | profile]
//
// A lyrical node is an iron node that, on Fast DDS 3, announces and describes its message types.
// A nameless node sends no graph message, like one that ends before its first has arrived.
//
// The node prints READY, then answers each command on stdin with "DONE RESULT":
//
//   advertise TOPIC QOS...   the writer's GUID
//   subscribe TOPIC QOS...   the reader's GUID; each value is then printed as "GOT TOPIC VALUE"
//   publish TOPIC VALUE...   one word or, on a tf_static topic, any number of [PARENT>]CHILD=X
//   matched TOPIC            the publisher's number of subscriptions
//   acknowledged TOPIC       1 when all of them have acknowledged everything, else 0
//   alive TOPIC              the subscription's alive_count
//   publishers TOPIC         the subscription's number of publishers
//   withdraw TOPIC           deletes the publisher
//   exit [STATUS]            a clean shutdown, as at the end of stdin; not answered
//   raise SIGNAL             not answered
//
// QOS: volatile, depth=N, lifespan=MS, deadline=MS, liveliness=MS, strength=N. The default is
// latched with depth 1, and depth=0 is KEEP_ALL. The values of the topic ros_discovery_info are
// node names. A message in the wrong layout has the value MALFORMED.
//
// More words select the topic's type. With `flag` it is a Bool with the value 0 or 1. With
// `grid` it is a square OccupancyGrid of 5 cm cells, whose value is their number along a side. With
// `pose` it is a PoseWithCovarianceStamped, whose value is x; a subscriber prints "pose".
#include "messages.hpp"
#include "middleware.hpp"
#include "options.hpp"
#include "output.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <csignal>
#include <iostream>
#include <iterator>
#include <map>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <tuple>

namespace peer::ros {
namespace {

using Words = std::vector<std::string>;

constexpr const char* graph_topic = "ros_discovery_info";
constexpr const char* graph_type = "rmw_dds_common::msg::dds_::ParticipantEntitiesInfo_";
constexpr const char* diagnostics_type = "diagnostic_msgs::msg::dds_::DiagnosticArray_";
constexpr const char* transforms_type = "tf2_msgs::msg::dds_::TFMessage_";
constexpr const char* grid_type = "nav_msgs::msg::dds_::OccupancyGrid_";
constexpr const char* pose_type = "geometry_msgs::msg::dds_::PoseWithCovarianceStamped_";
constexpr const char* flag_type = "std_msgs::msg::dds_::Bool_";

// Words of the form NAME or NAME=NUMBER.
class Flags {
  public:
    explicit Flags(const Words& words) {
        for (const std::string& word : words) {
            const std::size_t equals = word.find('=');
            values_[word.substr(0, equals)] =
                equals == std::string::npos ? 1 : std::stoi(word.substr(equals + 1));
        }
    }
    int take(const std::string& name, int otherwise = 0) {
        const auto entry = values_.extract(name);
        return entry ? entry.mapped() : otherwise;
    }
    void refuse_rest() const {
        if (!values_.empty()) fail(exit_usage, "unknown option " + values_.begin()->first);
    }

  private:
    std::map<std::string, int> values_;
};

std::string type_of(const std::string& topic, Flags& flags) {
    if (flags.take("grid") != 0) return grid_type;
    if (flags.take("pose") != 0) return pose_type;
    if (flags.take("flag") != 0) return flag_type;
    if (topic == graph_topic) return graph_type;
    if (topic == "/diagnostics") return diagnostics_type;
    return topic.ends_with("/tf_static") ? transforms_type : "std_msgs::msg::dds_::String_";
}

std::string guid_text(const Gid& gid) {
    return fmt::format("{:02x}:{:02x}",
                       fmt::join(gid.begin(), gid.begin() + 12, ""),
                       fmt::join(gid.begin() + 12, gid.end(), ""));
}

Words values_of(const std::string& type, const Message& message, std::size_t gid_size) {
    try {
        if (type == graph_type) return decode_node_names(message, gid_size);
        if (type == diagnostics_type) return decode_diagnostics(message);
        if (type == transforms_type) return decode_transforms(message);
        if (type == pose_type) return {"pose"};
        if (type == grid_type) return {std::to_string(decode_grid(message))};
        return {type == flag_type ? std::to_string(message.at(0)) : decode_string(message)};
    } catch (const std::out_of_range&) {
        return {"MALFORMED"};
    }
}

Message message_of(const std::string& type, const Words& values) {
    if (type == transforms_type) return encode_transforms(values);
    if (type == pose_type) return encode_pose(std::stod(values.at(0)));
    if (type == grid_type) return encode_grid(std::stoul(values.at(0)));
    if (type == flag_type) return {static_cast<std::uint8_t>(std::stoi(values.at(0))), 0, 0, 0};
    return encode_string(values.at(0));
}

class Node {
  public:
    Node(std::optional<std::string> name, bool is_iron, const ParticipantSettings& settings)
        : name_(std::move(name)),
          is_iron_(is_iron),
          middleware_(make_middleware(settings)),
          graph_writer_(middleware_->advertise(endpoint(graph_topic, {}))),
          graph_reader_(subscribe(graph_topic, {"depth=1000"})) {
        announce();
    }

    std::string execute(const std::string& verb, const std::string& topic, const Words& words) {
        if (verb == "advertise") {
            const EndpointSettings settings = endpoint(topic, words);
            published_types_[topic] = settings.type;
            publishers_[topic] = middleware_->advertise(settings);
            announce();
            return guid_text(publishers_[topic]->gid());
        }
        if (verb == "subscribe") {
            subscriptions_[topic] = subscribe(topic, words);
            announce();
            return guid_text(subscriptions_[topic]->gid());
        }
        if (verb == "publish") {
            publishers_.at(topic)->publish(message_of(published_types_.at(topic), words));
            return {};
        }
        if (verb == "withdraw") {
            const auto leaving = publishers_.extract(topic);
            announce();
            return {};
        }
        if (verb == "raise") {
            std::ignore = std::signal(std::stoi(topic), SIG_DFL);
            return std::to_string(std::raise(std::stoi(topic)));
        }
        if (verb == "matched") return std::to_string(publishers_.at(topic)->matched());
        if (verb == "acknowledged") return publishers_.at(topic)->is_acknowledged() ? "1" : "0";
        if (verb == "publishers") return std::to_string(subscriptions_.at(topic)->publishers());
        if (verb == "alive") return std::to_string(subscriptions_.at(topic)->alive_count());
        fail(exit_usage, "unknown command " + verb);
    }

    // As in an RMW, an endpoint leaves the graph before it is deleted, and the node leaves last.
    void shut_down() {
        subscriptions_.clear();
        while (!publishers_.empty()) {
            const auto leaving = publishers_.extract(publishers_.begin());
            announce();
        }
        if (name_) graph_writer_->publish(encode_graph(middleware_->gid(), {}, gid_size()));
    }

  private:
    [[nodiscard]] std::size_t gid_size() const { return is_iron_ ? 16 : 24; }

    [[nodiscard]] EndpointSettings endpoint(const std::string& topic, const Words& qos) const {
        EndpointSettings settings;
        settings.topic = topic == graph_topic ? topic : "rt" + topic;
        Flags flags(qos);
        settings.type = type_of(topic, flags);
        if (is_iron_) {
            settings.user_data =
                fmt::format("typehash=RIHS01_{:064x};", std::hash<std::string>{}(settings.type));
        }
        settings.latched = flags.take("volatile") == 0;
        settings.depth = flags.take("depth", 1);
        settings.lifespan_ms = flags.take("lifespan");
        settings.deadline_ms = flags.take("deadline");
        settings.liveliness_ms = flags.take("liveliness");
        settings.strength = flags.take("strength");
        flags.refuse_rest();
        return settings;
    }

    std::unique_ptr<Subscription> subscribe(const std::string& topic, const Words& qos) {
        const EndpointSettings settings = endpoint(topic, qos);
        const auto print =
            [topic, type = settings.type, size = gid_size()](const Message& message) {
                for (const std::string& value : values_of(type, message, size))
                    emit(fmt::format("GOT {} {}", topic, value));
            };
        return middleware_->subscribe(settings, print);
    }

    void announce() {
        if (!name_) return;
        NodeEntities node{*name_, {}, {}};
        for (const auto& [topic, subscription] : subscriptions_)
            node.readers.push_back(subscription->gid());
        for (const auto& [topic, publisher] : publishers_)
            node.writers.push_back(publisher->gid());
        graph_writer_->publish(encode_graph(middleware_->gid(), {node}, gid_size()));
    }

    std::optional<std::string> name_;
    bool is_iron_;
    std::unique_ptr<Middleware> middleware_;
    std::unique_ptr<Publisher> graph_writer_;
    std::unique_ptr<Subscription> graph_reader_;
    std::map<std::string, std::unique_ptr<Publisher>> publishers_;
    std::map<std::string, std::string> published_types_;
    std::map<std::string, std::unique_ptr<Subscription>> subscriptions_;
};

// Returns the exit status.
int run_node(const std::string& name, Flags flags) {
    ParticipantSettings settings;
    settings.lease_ms = flags.take("lease");
    if (flags.take("localhost_only") != 0) settings.discovery = Discovery::localhost_only;
    if (flags.take("localhost_range") != 0) settings.discovery = Discovery::localhost_range;
    if (flags.take("initial_peer") != 0) settings.discovery = Discovery::initial_peer;
    if (flags.take("profile") != 0) settings.discovery = Discovery::profile;
    if (flags.take("partition") != 0) settings.partition = "robot";
    settings.describes_types = flags.take("lyrical") != 0;
    const bool is_iron = flags.take("iron") != 0 || settings.describes_types;
    const bool is_nameless = flags.take("nameless") != 0;
    flags.refuse_rest();

    Node node(is_nameless ? std::nullopt : std::optional(name), is_iron, settings);
    emit("READY");
    int status = 0;
    for (std::string line; std::getline(std::cin, line);) {
        std::istringstream in(line);
        std::string verb;
        std::string topic;
        in >> verb >> topic;
        if (verb == "exit") {
            status = topic.empty() ? 0 : std::stoi(topic);
            break;
        }
        const Words words(std::istream_iterator<std::string>{in}, {});
        emit("DONE " + node.execute(verb, topic, words));
    }
    node.shut_down();
    return status;
}

}  // namespace
}  // namespace peer::ros

int main(int argc, char** argv) {
    if (argc < 2) peer::fail(peer::exit_usage, "the node's name is missing");
    try {
        return peer::ros::run_node(argv[1],
                                   peer::ros::Flags(peer::ros::Words(argv + 2, argv + argc)));
    } catch (const std::exception& error) {
        peer::fail(peer::exit_usage, error.what());
    }
}
