// A robot's day with ROS 2: nodes crash, are started again and say something else; the machine is
// started again. What a late reader ends with is what the newest life of a node said.
#include "sim/world.hpp"

#include "service/core/identity.hpp"
#include "service/ros/ros_graph.hpp"
#include "support/ros_graph.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace ros_test {

using namespace durability;
using namespace durability::test;

namespace {

const EndpointChoice latched{.topic = "rt/tf_static", .depth = 1};
const EndpointChoice graph{.topic = "ros_discovery_info",
                           .type = "rmw_dds_common::msg::dds_::ParticipantEntitiesInfo_",
                           .depth = 1};

// The rule that `topic: /*` makes.
TopicRule rule(StorageChoice storage) {
    TopicRule rule;
    rule.topic = "rt/*";
    rule.serve = ServeKind::transient_local;
    rule.storage = storage;
    rule.hold = 10s;
    rule.contract.scope = ContractScope::node;
    rule.contract.history = ContractHistory::keep_last;
    rule.contract.depth = 1;
    return rule;
}

struct Node {
    Application* process;
    ModelWriter* writer;
};
// A node of this name that writes `samples` samples; with none it is only there.
Node start_node(World& world, VendorId vendor, const std::string& name, int samples) {
    Application& process = world.start_application(vendor, Placement{});
    ModelWriter& info = world.create_writer(process, graph);
    ModelWriter& writer = world.create_writer(process, latched);
    world.say(
        process, info, participant_info(process.prefix(), {{"/", name, {}, {writer.guid()}}}));
    world.run(1s);
    if (samples > 0) {
        world.write(writer, samples);
        REQUIRE(world.run_until_kept(writer));
    }
    return {&process, &writer};
}

// What a late reader has in the end, by writer.
std::size_t late_count(World& world, VendorId vendor) {
    Application& process = world.start_application(vendor, Placement{});
    const AppReader& reader = world.create_reader(process, latched);
    world.run(20s);
    const std::size_t count = reader.count();
    world.end_application(process, Ending::farewell);
    return count;
}

std::uint64_t kept(const World& world) {
    std::uint64_t samples = 0;
    for (const TopicStatus& topic : const_cast<World&>(world).daemon().status().topics)
        samples += topic.topic == latched.topic ? topic.retained_samples : 0;
    return samples;
}

}  // namespace

TEST_CASE("a node that is started again replaces what its earlier life left, once it writes") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    CAPTURE(vendor.value);
    World world;
    world.use_hosts(1);
    world.config.topics = {rule(StorageChoice::memory)};
    world.start_daemon();
    const Node lidar = start_node(world, vendor, "lidar", 1);
    const Node camera = start_node(world, vendor, "camera", 1);
    CHECK(kept(world) == 2);
    world.end_application(*camera.process, Ending::killed);
    const Node again = start_node(world, vendor, "camera", 0);
    world.run(60s);
    // Late readers have the old until the new is there.
    CHECK(kept(world) == 2);
    const bool restarts = GENERATE(false, true);
    if (restarts) {
        world.end_daemon(Ending::killed);
        world.start_daemon();
        world.run(5s);
    }
    world.write(*again.writer);
    CHECK(world.run_until([&] { return again.writer->all_acknowledged(); }, 10s));
    world.run(1s);
    CHECK(kept(world) == 2);
    for (const Node& node : {lidar, again})
        world.end_application(*node.process, Ending::killed);
    world.run(60s);
    for (const VendorId reader : both_vendors)
        CHECK(late_count(world, reader) == 2);
}

TEST_CASE("`ros2 topic pub` replaces what its last call left, whatever its process is called") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    World world;
    world.use_hosts(1);
    world.config.topics = {rule(StorageChoice::memory)};
    world.start_daemon();
    for (const char* const name : {"_ros2cli_4711", "_ros2cli_4718", "_ros2cli_815"}) {
        const Node call = start_node(world, vendor, name, 1);
        world.run(1s);
        CHECK(kept(world) == 1);
        world.end_application(*call.process, Ending::farewell);
    }
    start_node(world, vendor, "_ros2", 1);
    CHECK(kept(world) == 2);
}

TEST_CASE("whose message it was is forgotten with the message") {
    const bool expires = GENERATE(true, false);
    World world;
    world.use_hosts(1);
    world.config.topics = {rule(StorageChoice::memory)};
    if (expires) world.config.topics[0].contract.cleanup_delay = 5s;
    world.start_daemon();
    const auto authors = [&] {
        const store::Inventory stored = world.daemon().inventory();
        return std::ranges::count_if(stored.records, [](const store::Record& record) {
            return record.kind == store::RecordKind::identity &&
                   source_of_key(store::RecordType::publisher, record.key).has_value();
        });
    };
    const Node lidar = start_node(world, vendor::eclipse, "lidar", 1);
    start_node(world, vendor::eclipse, "camera", 1);
    CHECK(authors() == 2);
    world.end_application(*lidar.process, Ending::killed);
    if (!expires) {
        world.restart_machine();
        world.start_daemon();
    }
    world.run(120s);
    // The camera has said it again.
    CHECK(kept(world) == 1);
    CHECK(authors() == 1);
}

TEST_CASE("a node that is back before its end was noticed replaces what it left") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    World world;
    world.use_hosts(1);
    world.config.topics = {rule(StorageChoice::memory)};
    world.start_daemon();
    const Node yesterday = start_node(world, vendor, "state_publisher", 1);
    world.end_application(*yesterday.process, Ending::killed);
    const Node today = start_node(world, vendor, "state_publisher", 1);
    world.run(100ms);
    CHECK(kept(world) == 1);
    const AppReader& reader =
        world.create_reader(world.start_application(vendor, Placement{}), latched);
    world.run(5s);
    CHECK(reader.numbers_of(yesterday.writer->guid()).empty());
    CHECK(reader.numbers_of(today.writer->guid()) == "1");
}

TEST_CASE("a publisher goes on after a node has spoken of itself") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    World world;
    world.use_hosts(1);
    world.config.topics = {rule(StorageChoice::memory)};
    world.start_daemon();
    const Node slam = start_node(world, vendor, "slam", 1);
    start_node(world, vendor, "lidar", 0);
    world.write(*slam.writer);
    CHECK(world.run_until([&] { return slam.writer->all_acknowledged(); }, 10s));
    CHECK(kept(world) == 1);
}

TEST_CASE(
    "a node that ends before the crash of its earlier life was noticed leaves its last word") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    World world;
    world.use_hosts(1);
    world.config.topics = {rule(StorageChoice::memory)};
    world.start_daemon();
    const Node first = start_node(world, vendor, "map_server", 1);
    world.end_application(*first.process, Ending::killed);
    const Node second = start_node(world, vendor, "map_server", 1);
    CHECK(kept(world) == 1);
    world.end_application(*second.process, Ending::farewell);
    world.run(60s);
    CHECK(kept(world) == 1);
    CHECK(late_count(world, vendor) == 1);
}

TEST_CASE("a lifecycle node that makes its publisher anew replaces its message") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    World world;
    world.use_hosts(1);
    world.config.topics = {rule(StorageChoice::memory)};
    world.start_daemon();
    Application& process = world.start_application(vendor, Placement{});
    ModelWriter& info = world.create_writer(process, graph);
    const auto say = [&](const std::vector<Guid>& writers) {
        world.say(
            process, info, participant_info(process.prefix(), {{"/", "map_server", {}, writers}}));
    };
    for (int life = 0; life < 3; ++life) {
        ModelWriter& writer = world.create_writer(process, latched);
        say({writer.guid()});
        world.run(1s);
        world.write(writer);
        REQUIRE(world.run_until_kept(writer));
        world.run(1s);
        CHECK(kept(world) == 1);
        process.retract_writer(writer.guid().entity);
        say({});
        world.run(1s);
    }
    CHECK(kept(world) == 1);
}

// The agent speaks for its clients; each has a participant of its own, and a new one after a reset.
TEST_CASE("a board with micro-ROS that is reset replaces what its earlier life left") {
    World world;
    world.config.topics = {rule(StorageChoice::disk)};
    world.start_daemon();
    Application& agent = world.start_local_application(vendor::eprosima);
    for (int life = 0; life < 3; ++life) {
        Application& client = world.start_local_application(vendor::eprosima);
        ModelWriter& info = world.create_writer(agent, graph);
        ModelWriter& writer = world.create_writer(client, latched);
        world.say(
            agent, info, participant_info(client.prefix(), {{"/", "board", {}, {writer.guid()}}}));
        world.run(1s);
        world.write(writer);
        REQUIRE(world.run_until_kept(writer));
        world.run(1s);
        CHECK(kept(world) == 1);
        world.end_application(client, Ending::farewell);
        world.say(agent, info, participant_info(client.prefix(), {}));
        world.run(1s);
    }
    const AppReader& late =
        world.create_reader(world.start_local_application(vendor::eprosima), latched);
    world.run(20s);
    CHECK(late.count() == 1);
}

// `ros2 run tf2_ros static_transform_publisher` has a new name at each start.
TEST_CASE("a transform that another node says again takes the place of the old one") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    World world;
    world.use_hosts(1);
    world.config.topics = {rule(StorageChoice::disk)};
    world.start_daemon();
    EndpointChoice transforms = latched;
    transforms.topic = "rt/tf_static";
    transforms.type = "tf2_msgs::msg::dds_::TFMessage_";
    const auto publish = [&](const std::string& node, const std::vector<std::string>& frames) {
        Application& process = world.start_application(vendor, Placement{});
        ModelWriter& info = world.create_writer(process, graph);
        ModelWriter& writer = world.create_writer(process, transforms);
        world.say(
            process, info, participant_info(process.prefix(), {{"/", node, {}, {writer.guid()}}}));
        world.run(1s);
        world.say(process, writer, transform_message(frames));
        REQUIRE(world.run_until_kept(writer));
        return &process;
    };
    const auto kept_transforms = [&] {
        std::uint64_t samples = 0;
        for (const TopicStatus& topic : world.daemon().status().topics)
            samples += topic.topic == transforms.topic ? topic.retained_samples : 0;
        return samples;
    };
    for (Application* process : {publish("publisher_a1", {"laser"}),
                                 publish("publisher_b1", {"camera", "imu"}),
                                 publish("publisher_c1", {"wheel"})})
        world.end_application(*process, Ending::farewell);
    world.run(1s);
    CHECK(kept_transforms() == 3);
    if (GENERATE(false, true)) {
        world.end_daemon(Ending::killed);
        world.start_daemon();
        world.run(5s);
    }
    publish("publisher_a2", {"laser"});
    publish("publisher_b2", {"camera"});
    world.run(1s);
    // What nobody says again stays.
    CHECK(kept_transforms() == 4);
    publish("publisher_b3", {"imu"});
    world.run(1s);
    CHECK(kept_transforms() == 4);
}

TEST_CASE("two nodes of one process, and two writers of one node, replace nothing of each other") {
    World world;
    world.use_hosts(1);
    world.config.topics = {rule(StorageChoice::memory)};
    world.start_daemon();
    Application& process = world.start_application(vendor::eclipse, Placement{});
    ModelWriter& info = world.create_writer(process, graph);
    std::vector<ModelWriter*> writers;
    for (int i = 0; i < 3; ++i)
        writers.push_back(&world.create_writer(process, latched));
    world.say(process,
              info,
              participant_info(process.prefix(),
                               {{"/", "a", {}, {writers[0]->guid(), writers[1]->guid()}},
                                {"/", "b", {}, {writers[2]->guid()}}}));
    for (ModelWriter* writer : writers) {
        world.write(*writer, 2);
        REQUIRE(world.run_until_kept(*writer));
    }
    CHECK(kept(world) == 3);
    world.end_application(process, Ending::killed);
    world.run(60s);
    CHECK(kept(world) == 3);
}

TEST_CASE("after a start of the machine a publisher that is there speaks first") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    CAPTURE(vendor.value);
    World world;
    world.use_hosts(1);
    world.config.topics = {rule(StorageChoice::disk)};
    world.start_daemon();
    const Node yesterday = start_node(world, vendor, "state_publisher", 1);
    world.end_application(*yesterday.process, Ending::killed);
    world.restart_machine();
    world.run(60s);

    world.start_daemon();
    Application& control = world.start_application(vendor, Placement{});
    const AppReader& reader = world.create_reader(control, latched);
    // It is the start of the machine that counts: the daemon may begin anew soon after.
    const std::string_view again = GENERATE("", "killed", "replaced");
    CAPTURE(again);
    world.run(2s);
    if (again == "killed") {
        world.end_daemon(Ending::killed);
        world.start_daemon();
    } else if (again == "replaced") {
        world.replace_participants();
    }
    world.run(3s);
    CHECK(reader.count() == 0);
    const bool comes = GENERATE(true, false);
    if (comes) {
        const Node today = start_node(world, vendor, "state_publisher", 1);
        world.run(30s);
        CHECK(reader.count() == 1);
        CHECK(reader.numbers_of(today.writer->guid()) == "1");
    } else {
        world.run(10s);
        CHECK(reader.numbers_of(yesterday.writer->guid()) == "1");
    }
}

TEST_CASE("ROS 2 sees the daemon as a node with its endpoints") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    World world;
    world.use_hosts(1);
    world.config.topics = {rule(StorageChoice::memory)};
    world.config.compatibility.ros_node = GENERATE(true, false);
    const bool is_plain = GENERATE(true, false);
    if (is_plain) world.config.compatibility.ros_node_names = RosNodeNames::plain;
    world.start_daemon();
    Application& tool = *start_node(world, vendor, "tool", 0).process;
    const AppReader& listener = world.create_reader(tool, graph);
    const Node lidar = start_node(world, vendor, "lidar", 1);
    world.run(2s);
    const auto node_of = [&](const GuidPrefix& participant) {
        std::string name;
        for (const Delivered& message : listener.received) {
            const auto nodes = service::decode_participant_nodes(message.words);
            REQUIRE(nodes.has_value());
            if (nodes->participant != participant) continue;
            CHECK(nodes->guid_size == 16);
            // The endpoint that the topic is received or served with is among them.
            name = nodes->endpoints.empty() ? "" : nodes->endpoints.begin()->second;
        }
        return name;
    };
    const DaemonAddresses& daemon = world.daemon().addresses();
    const bool speaks = world.config.compatibility.ros_node;
    CHECK(node_of(lidar.process->prefix()) == "/lidar");
    const std::string hidden =
        "/_durabilityd_host0_" + to_string(daemon.prefixes[service::Side::ingest]).substr(18);
    const std::string ingest = is_plain ? "/durabilityd" : hidden;
    const std::string replay = is_plain ? "/durabilityd/replay" : hidden + "_replay";
    CHECK(node_of(daemon.prefixes[service::Side::ingest]) == (speaks ? ingest : ""));
    CHECK(node_of(daemon.prefixes[service::Side::replay]) == (speaks ? replay : ""));
    // A tool that comes later hears the same, also of the next run.
    if (!speaks) return;
    world.end_daemon(Ending::killed);
    world.start_daemon();
    world.run(5s);
    const AppReader& late =
        world.create_reader(*start_node(world, vendor, "late", 0).process, graph);
    world.run(5s);
    CHECK(late.count() == 4);  // two nodes, and the two participants of the daemon
}

TEST_CASE("what nodes write that keep to their host is for this host") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    World world;
    world.start_daemon();
    Application& robot = world.start_local_application(vendor);
    ModelWriter& writer = world.create_writer(robot, latched);
    world.run(1s);
    world.write(writer, 1);
    REQUIRE(world.run_until_kept(writer));
    world.end_application(robot, Ending::killed);
    const bool restarts = GENERATE(false, true);
    if (restarts) {
        world.end_daemon(Ending::killed);
        world.start_daemon();
        world.run(100ms);  // a reader from the downtime may have met the writer
    }
    const AppReader& here = world.create_reader(world.start_local_application(vendor), latched);
    const AppReader& elsewhere = world.create_reader(world.start_application(vendor), latched);
    world.run(60s);
    CHECK(here.count() == 1);
    CHECK(elsewhere.count() == 0);
    // Nobody elsewhere has heard of it.
    CHECK(world.daemon().status().readers.size() == 1);
}

}  // namespace ros_test
