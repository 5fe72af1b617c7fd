// Exported files in readers by other authors. with_reader.sh runs these cases.
#include "commands.hpp"
#include "interop/instances.hpp"

#include "exchange/foreign_mcap.hpp"

#include <catch2/catch.hpp>

#include <cstdlib>
#include <fstream>

namespace durability::interop::mcap_readers_test {
namespace {

using Catch::Contains;

constexpr std::string_view keep_ros = "  - {topic: '/*', contract: {depth: 10}}\n";

std::string read_by_other(const std::string& path) {
    const char* const program = std::getenv("MCAP_READER_PROGRAM");
    const char* const script = std::getenv("MCAP_READER_SCRIPT");
    REQUIRE((program != nullptr && script != nullptr));
    return output_of({program, {script, path}, {}});
}

// A type that is installed, one that its writer describes, and one that nobody knows.
void record_ros_topics(const World& world) {
    const std::string payload = world.directory() / "payload";
    std::ofstream(payload) << test::text_of(test::transforms({"laser"}, 1.5));
    const auto record_as = [&](Vendor vendor, const char* topic, const char* type, Words more) {
        more.insert(more.end(), {"--topic", topic, "--type-name", type});
        record(world, vendor, std::move(more));
    };
    record_as(Vendor::fastdds,
              "rt/tf_static",
              "tf2_msgs::msg::dds_::TFMessage_",
              {"--count", "1", "--payload", payload, "--type-information", "no"});
    record_as(Vendor::cyclone,
              "rt/described",
              "my_msgs::msg::dds_::Described_",
              {"--count", "2", "--size", "4"});
    record_as(Vendor::fastdds,
              "rt/unknown",
              "my_msgs::msg::dds_::Unknown_",
              {"--count", "3", "--size", "1500000", "--type-information", "no"});
}

TEST_CASE("@mcap/core reads an export, and its schemas decode the messages", "[.][npm]") {
    World world(keep_ros);
    world.start_daemon();
    record_ros_topics(world);
    for (const KeyType& type : key_types) {
        Operator writer(
            world, Vendor::cyclone, std::string(type.name), type.name, {"--autodispose", "no"});
        writer.wait_matched(1);
        writer.run("w1 w2 w3 d3");
        writer.wait_acknowledged();
    }
    const std::string file = world.directory() / "all.mcap";
    CHECK_THAT(output_of(tool_in(world, {"export", file})),
               Contains("viewers cannot decode my_msgs/msg/Unknown") && !Contains("decode peers"));
    const std::string text = read_by_other(file);
    CHECK_THAT(text,
               Contains("profile \"\"\n") &&
                   Contains(R"("child_frame_id":"laser","transform":{"translation":{"x":1.5,)") &&
                   Contains(R"(/described my_msgs/msg/Described {"id":0,"seq":2,"payload":[)") &&
                   Contains(R"(/unknown my_msgs/msg/Unknown {"bytes":1500016})") &&
                   Contains(R"("id":769,"seq":1,"blob":[208,169,58]})"));
    for (const KeyType& type : key_types) {
        std::string messages;
        const std::string start = fmt::format("\n{0} peers::{0} ", type.name);
        for (std::size_t at = 0; (at = text.find(start, at)) != std::string::npos; ++at)
            messages += text.substr(at, text.find('\n', at + 1) - at);
        CAPTURE(messages, type.name);
        CHECK(std::ranges::count(messages, '\n') == 2);
        // The decoder parses these schemas, but reads neither optional members nor the DHEADER of
        // a sequence.
        if (type.name == "OptionalKey" || type.name == "MutableKey" || type.name == "AppendableKey")
            continue;
        CHECK_THAT(messages, Contains("\"seq\":1") && Contains("\"seq\":2"));
    }

    output_of(tool_in(world, {"export", file, "--force", "--topic", "/*"}));
    CHECK_THAT(read_by_other(file), Contains("profile \"ros2\"\n") && !Contains("peers::"));
}

TEST_CASE("rosbags reads an exported bag, from a daemon and from a stopped store", "[.][rosbags]") {
    World world(std::string(keep_ros).append(serve_latched));
    world.start_daemon();
    record_ros_topics(world);
    record(world, Vendor::cyclone, {"--topic", "latched_dds", "--count", "1"});
    const std::string live = world.directory() / "live";
    CHECK_THAT(output_of(tool_in(world, {"export", "--bag", live})),
               Contains("latched_dds is left out"));
    const std::string text = read_by_other(live);
    CHECK_THAT(text,
               Contains("/tf_static tf2_msgs/msg/TFMessage TRANSIENT_LOCAL 1\n") &&
                   Contains("/unknown my_msgs/msg/Unknown TRANSIENT_LOCAL 3\n") &&
                   Contains("child_frame_id='laser'") && Contains("(x=1.5, ") &&
                   Contains("Described(id=0, seq=2, ") && Contains("/unknown 1500016 bytes"));

    world.stop_daemon();
    const std::string stopped = world.directory() / "stopped";
    test::Launch launch = tool_in(world, {"export", "--bag", stopped});
    launch.arguments.back() = "--state-dir=" + world.state_directory().string();
    output_of(launch);
    CHECK(read_by_other(stopped) == text);
}

}  // namespace
}  // namespace durability::interop::mcap_readers_test
